#include "client/core/objects/bucket_index.h"

#include "client/core/objects/bucket_topics.h"

namespace sluice::objects {

std::optional<ObjectRow> row_of(const KeyValueEntry& entry) {
  std::optional<ObjectRow> row = decode_object_row(entry.value);
  if (!row || row->chunk_bytes > BucketOptions().chunk_bytes) return std::nullopt;
  if (entry.key.starts_with(kObjectRows) ? row->digest.empty() : !entry.key.ends_with(row->upload)) return std::nullopt;
  return row;
}

std::vector<KeyValueWrite> moves_to_trash(const KeyValueEntry& entry, std::int64_t time_ms) {
  std::vector<KeyValueWrite> writes{{.key = entry.key, .revision = entry.revision}};
  if (std::optional<ObjectRow> row = row_of(entry)) {
    row->time_ms = time_ms;
    row->expires_ms = 0;
    row->digest = row->note = "";
    writes.push_back({trash_key(row->upload), encode_object_row(*row)});
  }
  return writes;
}

BucketIndex::~BucketIndex() {
  if (view_ && !core_->ended) view_->let_go();
}

bool BucketIndex::is_loaded() const {
  return view_ && view_->is_open && !view_->ended && view_->follower->position(0) >= 0;
}

Error BucketIndex::explained(const Error& why) const {
  return why.code == ErrorCode::unknown_topic ? no_bucket(bucket_) : why;
}

void BucketIndex::catch_up(const Done<void>& done) {
  if (const auto valid = check_bucket_name(bucket_); !valid) return done(valid);
  if (!view_ || view_->ended) {
    auto view = make_view(core_, bucket_index_topic(bucket_), {.create = false});
    if (!view) return done(client_closed());
    const std::lock_guard lock(mutex_);
    view_ = std::move(view);
  }
  view_->call({}, options_.timeout, on_loop<std::int64_t>(core_, [this, view = view_, done](const auto& caught) {
                if (!caught) return done(explained(caught.error()));
                if (view->ended) return done(*view->ended);
                view->is_open = true;
                done({});
              }));
}

void BucketIndex::write(std::vector<KeyValueWrite> writes, const Done<std::int64_t>& done) {
  std::int64_t more_rows = 0;
  for (const KeyValueWrite& write : writes)
    more_rows += (write.value ? 1 : 0) - (revision_of(write.key) != KeyValue::kAbsent ? 1 : 0);
  if (more_rows > 0 && size_bytes() >= options_.max_index_bytes)
    return done(
        bucket_error(ErrorCode::limit_reached, bucket_,
                     fmt::format("has a full index of {}; remove objects and collect them, or use another bucket",
                                 size_text(options_.max_index_bytes))));
  await(core_, KeyValue(view_).write_if(std::move(writes), options_.timeout),
        [this, done](const Result<std::int64_t>& stored) { stored ? done(stored) : done(explained(stored.error())); });
}

std::int64_t BucketIndex::revision_of(std::string_view key) const {
  const ViewEntries::Copy* const copy = view_->entries.shown(key);
  return copy != nullptr ? copy->revision : KeyValue::kAbsent;
}

std::vector<KeyValueEntry> BucketIndex::page(const ObjectQuery& query) const {
  if (core_->runtime->inherited()) return {};
  const std::lock_guard lock(mutex_);
  if (!view_) return {};
  const auto entries_lock = view_->locked();
  return view_->entries.with_prefix(query.prefix, query.after, query.limit);
}

void BucketIndex::scan(std::string_view prefix, std::string after,
                       const std::function<bool(const KeyValueEntry&)>& visit) const {
  constexpr std::size_t kPageRows = 32;
  while (true) {
    const std::vector<KeyValueEntry> rows = view_->entries.with_prefix(prefix, after, kPageRows);
    if (!std::ranges::all_of(rows, std::cref(visit)) || rows.size() < kPageRows) return;
    after = rows.back().key;
  }
}

}  // namespace sluice::objects
