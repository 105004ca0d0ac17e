#include "client/core/objects/upload.h"

#include "client/core/key_value/view_call.h"
#include "client/core/objects/collection.h"
#include "client/core/objects/reader.h"

namespace sluice::objects {

void UploadContent::add(std::string_view bytes, std::size_t chunk_bytes) {
  if (hash) hash->add(bytes);
  while (!bytes.empty()) {
    if (chunks.empty() || chunks.back().size() == chunk_bytes)
      chunks.emplace_back();
    else
      chunks.back().reserve(chunk_bytes);  // only now, so that a small object takes little memory
    const std::string_view part = bytes.substr(0, chunk_bytes - chunks.back().size());
    chunks.back().append(part);
    bytes.remove_prefix(part.size());
  }
}

Result<void> check_put(std::string_view name, const PutOptions& options) {
  constexpr std::string_view kPrefix = "sha256:";
  const std::string& digest = options.digest;
  const bool is_digest = digest.starts_with(kPrefix) && digest.size() == kPrefix.size() + 64 &&
                         digest.find_first_not_of("0123456789abcdef", kPrefix.size()) == std::string::npos;
  if (digest.empty() || is_digest) return check_object_name(name);
  return make_error(ErrorCode::invalid_argument,
                    quoted_key(digest) + " is no digest: write 'sha256:' and 64 lower-case hexadecimal digits");
}

Result<void> check_object_size(const Bucket::Impl& bucket, std::uint64_t size) {
  if (size <= bucket.options.max_object_bytes) return {};
  return bucket.error(ErrorCode::too_large, fmt::format("takes objects of up to {}; split this one",
                                                        size_text(bucket.options.max_object_bytes)));
}

}  // namespace sluice::objects

namespace sluice_objects {

using namespace sluice;
using namespace sluice::objects;

Upload::Impl::Impl(BucketPtr in, const ObjectRow& row, std::int64_t revision)
    : bucket(std::move(in)),
      id(row.upload),
      note(row.note),
      chunk_bytes(row.chunk_bytes),
      size(row.size()),
      writer(bucket, row, revision) {
  if (const auto kept = bucket->paused.find(id); kept != bucket->paused.end() && kept->second.size == size)
    content.hash = kept->second.hash.copy();
  else if (size > 0)
    content.hash.reset();
}

void Upload::Impl::pause(const Done<void>& done) {
  const Done<void> paused = or_fail(done, [this, done] {
    if (content.hash) bucket->keep_hash(id, {size, content.hash->copy()});
    done({});
  });
  writer.send(content.chunks, true, or_fail(done, [this, paused] { writer.pause(paused); }));
}

void Upload::Impl::read(const Done<ReaderPtr>& done) {
  pause(or_fail(done, [this, done] {
    done(std::make_shared<ObjectReader::Impl>(bucket, upload_key(id),
                                              StoredObject{id, writer.revision(), writer.written()},
                                              ObjectRange{.check_digest = false}));
  }));
}

void Upload::Impl::digest(const Done<std::string>& done) {
  if (content.hash) return done(content.hash->digest());
  read(or_fail(done, [this, done](const ReaderPtr& reader) {
    const auto hash = std::make_shared<ContentHash>();
    reader->read_all([hash](std::string_view bytes) { hash->add(bytes); }, or_fail(done, [this, hash, done] {
                       content.hash = std::move(*hash);
                       done(content.hash->digest());
                     }));
  }));
}

void Upload::Impl::abort(const Done<void>& done) {
  bucket->paused.erase(id);
  writer.abort(or_fail(done, [this, done] { collect_piece(bucket, [done] { done({}); }); }));
}

// ---- Finishing ----

void Upload::Impl::finish(std::string name, PutOptions options, const Done<ObjectInfo>& done) {
  if (const auto valid = check_put(name, options); !valid) return done(valid.error());
  finish_ = {std::move(name), std::move(options)};
  const Done<std::string> hashed = or_fail(done, [this, done](const std::string& actual) {
    const std::string& expected = finish_.options.digest;
    if (expected.empty() || expected == actual) return prepare_commit(done);
    done(bucket->error(ErrorCode::corrupt, fmt::format("did not store {}, because its digest is {} and not {}",
                                                       quoted_key(finish_.name), actual, quoted_key(expected))));
  });
  writer.send(content.chunks, true, or_fail(done, [this, hashed] { digest(hashed); }));
}

/// A commit needs the bucket's ttl. Only a view that has caught up may refuse an expected revision.
void Upload::Impl::prepare_commit(const Done<ObjectInfo>& done) {
  const auto commit_with = [this, done](Millis ttl) {
    if (finish_.options.expires) finish_.ttl = ttl;
    finish_.deadline = bucket->core->deadline(bucket->options.timeout);
    commit(done);
  };
  if ((writer.ttl() || !finish_.options.expires) && bucket->check_revision(finish_.name, finish_.options.revision))
    return commit_with(writer.ttl().value_or(Millis(0)));
  bucket->survey(false, or_fail(done, [commit_with](const BucketState& state) { commit_with(state.info.ttl); }));
}

void Upload::Impl::commit(const Done<ObjectInfo>& done) {
  if (const auto owned = writer.check_row(); !owned) return lost_row(owned.error(), done);
  if (const auto same = bucket->check_revision(finish_.name, finish_.options.revision); !same)
    return done(same.error());
  StoredObject object{.name = finish_.name, .row = writer.written()};
  object.row.note.clear();
  object.row.digest = content.hash->digest();
  object.row.time_ms = bucket->now_ms();
  if (finish_.ttl.count() > 0) object.row.expires_ms = object.row.time_ms + finish_.ttl.count();

  const std::string key = object_key(finish_.name);
  std::vector<KeyValueWrite> writes{{.key = key, .revision = Bucket::kAbsent}};
  if (const auto earlier = bucket->index.get(key)) writes = moves_to_trash(*earlier, object.row.time_ms);
  writes.front().value = encode_object_row(object.row);
  writes.push_back({.key = upload_key(id), .revision = writer.revision()});
  writes.insert(writes.end(), finish_.options.rows.begin(), finish_.options.rows.end());
  bucket->index.write(
      std::move(writes), [this, info = object.info(), done](const Result<std::int64_t>& stored) mutable {
        info.revision = stored.value_or(0);
        if (stored) return finished(info, done);
        const ErrorCode code = stored.error().code;
        may_be_finished_ |= code == ErrorCode::outcome_unknown || code == ErrorCode::no_space;
        if (code != ErrorCode::conflict) return done(stored.error());
        const bool rows_hold = std::ranges::all_of(finish_.options.rows, [this](const KeyValueWrite& row) {
          return !row.revision || row.revision == bucket->index.revision_of(row.key);
        });
        const bool tries_again = rows_hold && bucket->core->runtime->clock().steady() < finish_.deadline;
        tries_again || !writer.check_row() ? commit(done) : done(stored.error());
      });
}

void Upload::Impl::lost_row(const Error& why, const Done<ObjectInfo>& done) {
  if (!may_be_finished_ || why.code != ErrorCode::not_found) return done(writer.fail(why));
  const Result<StoredObject> object = bucket->find(finish_.name);
  if (object && object->row.upload == id && object->row.digest == content.hash->digest())
    return finished(object->info(), done);
  done(writer.fail(bucket->error(why.code, fmt::format("has neither the upload {} nor its object; that may have been "
                                                       "stored and replaced",
                                                       id))));
}

void Upload::Impl::finished(const ObjectInfo& info, const Done<ObjectInfo>& done) {
  writer.fail(no_upload(*bucket, id));
  bucket->paused.erase(id);
  collect_piece(bucket, [info, done] { done(info); });
}

}  // namespace sluice_objects
