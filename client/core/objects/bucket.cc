#include "client/core/objects/bucket.h"

#include "client/core/key_value/view_call.h"
#include "client/core/objects/collection.h"
#include "protocol/base/utf8.h"

namespace sluice::objects {

Result<void> check_object_name(std::string_view name) {
  if (name.size() > kMaxObjectNameBytes)
    return make_error(ErrorCode::too_large, fmt::format("the bucket takes names of up to {} bytes, and {} has {}",
                                                        kMaxObjectNameBytes, quoted_key(name), name.size()))
        .with_detail({ErrorCause::bucket});
  if (!name.empty() && is_printable(name)) return {};
  return make_error(ErrorCode::invalid_argument,
                    fmt::format("{} is no object's name: use 1 to {} bytes of UTF-8 without control characters",
                                quoted_key(name), kMaxObjectNameBytes));
}

}  // namespace sluice::objects

namespace sluice_objects {

using namespace sluice;
using namespace sluice::objects;

namespace {

constexpr Nanos kCompactionRequestPause = std::chrono::seconds(10);

/// A large index takes long to count.
Nanos pause_after_count(const BucketIndex& index) { return std::chrono::seconds(index.size_bytes() >> 22); }

BucketOptions within_limits(BucketOptions options) {
  const BucketOptions most;
  for (const auto limit : {&BucketOptions::chunk_bytes, &BucketOptions::chunks_in_flight,
                           &BucketOptions::reserved_chunks, &BucketOptions::max_extents, &BucketOptions::max_uploads})
    options.*limit = std::clamp(options.*limit, 1U, most.*limit);
  options.max_object_bytes = std::min(options.max_object_bytes, most.max_object_bytes);
  options.max_index_bytes = std::min(options.max_index_bytes, most.max_index_bytes);
  return options;
}

std::string full_text(const BucketUsage& usage, std::uint64_t bytes) {
  const BucketInfo& bucket = usage.bucket;
  const std::string collect = bucket.name == kImageBucket ? "image collect" : "object collect " + bucket.name;
  std::string text =
      fmt::format("has no room for {} more: it uses {} of {}, and {} of it is garbage. ", size_text(bytes),
                  size_text(bucket.used_bytes), size_text(bucket.max_bytes), size_text(usage.garbage_bytes));
  if (bucket.used_bytes + bytes <= bucket.max_bytes) text += "Other uploads of the last minute have claimed the rest. ";
  if (usage.garbage_bytes > 0) text += fmt::format("`sluice {} --now` frees garbage. ", collect);
  if (usage.uploads > 0)
    text += fmt::format(
        "Unfinished uploads have {}, and their latest chunks count as garbage. `sluice {} --now --idle 1h` "
        "ends the idle ones. ",
        size_text(usage.upload_bytes), collect);
  return text + fmt::format("`sluice bucket set {} --max-size SIZE` raises the limit", bucket.name);
}

}  // namespace

Bucket::Impl::Impl(CorePtr on, std::string bucket, const BucketOptions& chosen)
    : core(std::move(on)),
      name(std::move(bucket)),
      options(within_limits(chosen)),
      topics(core, name, options.timeout),
      index(core, name, options),
      data(core, name, options.timeout) {}

// ---- Objects ----

Result<StoredObject> Bucket::Impl::find(const std::string& object) const {
  if (const auto valid = check_object_name(object); !valid) return valid.error();
  const std::optional<KeyValueEntry> entry = index.get(object_key(object));
  std::optional<ObjectRow> row = entry ? row_of(*entry) : std::nullopt;
  if (entry && !row)
    return error(ErrorCode::corrupt, fmt::format("has an unreadable row for {}; upgrade this program, or store the "
                                                 "object again",
                                                 quoted_key(object)));
  if (!row || row->is_expired(now_ms())) return error(ErrorCode::not_found, "has no object " + quoted_key(object));
  return StoredObject{object, entry->revision, std::move(*row)};
}

Result<void> Bucket::Impl::check_revision(const std::string& object, std::optional<std::int64_t> expected) const {
  if (!expected) return {};
  const bool is_absent = find(object).error_or({}).code == ErrorCode::not_found;
  const std::int64_t actual = is_absent ? kAbsent : index.revision_of(object_key(object));
  if (actual == *expected) return {};
  return make_error(ErrorCode::conflict,
                    fmt::format("the object {} of '{}' {}, and the call expects {}", quoted_key(object), name,
                                is_absent ? "does not exist" : fmt::format("has revision {}", actual),
                                *expected == kAbsent ? "a new name" : fmt::format("revision {}", *expected)));
}

std::vector<ObjectInfo> Bucket::Impl::list(const ObjectQuery& query) const {
  std::vector<ObjectInfo> found;
  index.scan(object_key(query.prefix), object_key(query.after), [&, now = now_ms()](const KeyValueEntry& entry) {
    std::string object = entry.key.substr(kObjectRows.size());
    if (auto row = row_of(entry); row && !row->is_expired(now) && check_object_name(object))
      found.push_back(StoredObject{std::move(object), entry.revision, std::move(*row)}.info());
    return query.limit == 0 || found.size() < query.limit;
  });
  return found;
}

void Bucket::Impl::remove(const std::string& object, std::optional<std::int64_t> revision, SteadyTime deadline,
                          const Done<void>& done) {
  if (const auto found = find(object); !found && found.error().code != ErrorCode::corrupt) return done(found.error());
  if (const auto expected = check_revision(object, revision); !expected) return done(expected);
  index.write(moves_to_trash(*index.get(object_key(object)), now_ms()),
              [self = shared_from_this(), object, revision, deadline, done](const Result<std::int64_t>& stored) {
                if (stored) return collect_piece(self, [done] { done({}); });
                if (stored.error().code != ErrorCode::conflict || self->core->runtime->clock().steady() >= deadline)
                  return done(stored.error());
                self->remove(object, revision, deadline, done);
              });
}

void Bucket::Impl::keep_hash(const std::string& upload, PausedHash hash) {
  paused.insert_or_assign(upload, std::move(hash));
  if (paused.size() <= options.max_uploads) return;
  std::erase_if(paused, [this](const auto& one) { return index.revision_of(upload_key(one.first)) == kAbsent; });
  if (paused.size() > options.max_uploads) paused.erase(paused.begin());
}

// ---- Space ----

void Bucket::Impl::survey(bool create, const Done<BucketState>& done) {
  const Done<BucketState> described = or_fail(done, [self = shared_from_this(), done](const BucketState& state) {
    self->stopped = state.stopped;
    self->index.catch_up(or_fail(done, [self, whole = state, done]() mutable {
      self->add_unserved_bytes(whole);
      done(whole);
    }));
  });
  create ? topics.describe_or_create(options.limits, described) : topics.describe(described);
}

void Bucket::Impl::add_unserved_bytes(BucketState& state) {
  for (std::int32_t at = 0; at < std::ssize(state.partitions); ++at) {
    if (!state.partitions[static_cast<std::size_t>(at)].error) continue;
    if (const SteadyTime now = core->runtime->clock().steady(); now >= next_listing_) {
      listed_bytes_ = listed_bytes(index);
      next_listing_ = now + pause_after_count(index);
    }
    state.info.used_bytes += listed_bytes_[at];
  }
}

void Bucket::Impl::refuse_as_full(const BucketState& state, std::uint64_t bytes, const Done<void>& done) {
  collect_piece(shared_from_this(), [this, self = shared_from_this(), state, bytes, done] {
    const SteadyTime now = core->runtime->clock().steady();
    if (now >= next_usage_) {
      usage_when_full_ = usage(state.info);
      next_usage_ = now + pause_after_count(index);
    }
    const BucketUsage& used = usage_when_full_;
    std::set<std::int32_t> partitions;
    if (used.garbage_bytes - used.trash_bytes > state.info.used_bytes / 100 && now >= next_compaction_) {
      next_compaction_ = now + kCompactionRequestPause;
      for (std::size_t at = 0; at < state.partitions.size(); ++at)
        if (state.partitions[at].size_bytes > 0) partitions.insert(static_cast<std::int32_t>(at));
    }
    data.request_compaction(
        partitions, [full = error(ErrorCode::no_space, full_text(used, bytes)), done](const auto&) { done(full); });
  });
}

}  // namespace sluice_objects
