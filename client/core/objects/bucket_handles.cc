// The public classes Bucket and Buckets. They run on the calling thread, and pass the work to the loop's thread.
#include "client/core/objects/bucket_handles.h"

#include "client/core/key_value/view_call.h"
#include "client/core/no_handle.h"
#include "client/core/objects/collection.h"
#include "client/core/objects/reader.h"
#include "client/core/objects/upload.h"

namespace sluice_objects {

using namespace sluice;
using namespace sluice::objects;

namespace {

constexpr NoHandle kNoBucket{"Bucket", "Client::objects()"}, kNoBuckets{"Buckets", "Client::buckets()"};

template <class T>
Pending<T> call_bucket(const BucketPtr& handle, UniqueFunction<void(const BucketPtr&, const Done<T>&)> first) {
  if (!handle) return kNoBucket;
  return start_call<T>(handle->core, [bucket = handle->shared_from_this(),
                                      first = std::move(first)](const Done<T>& done) mutable { first(bucket, done); });
}

/// A view that the program has got keeps its bucket open.
struct LentView {
  void let_go() {}
  BucketPtr bucket;
  std::shared_ptr<KeyValue::Impl> view;
};

KeyValue lend_view(const BucketPtr& bucket) {
  const auto lent = handle_of(*bucket->core, std::make_shared<LentView>(LentView{bucket, bucket->index.view()}));
  return KeyValue(std::shared_ptr<KeyValue::Impl>(lent, lent->view.get()));
}

void read_into_memory(const ReaderPtr& reader, std::size_t max_bytes, const Done<std::string>& done) {
  if (reader->bytes_left() > max_bytes)
    return done(reader->bucket->error(
        ErrorCode::too_large,
        fmt::format("has {} in {}, and this get() takes {}; use read()", size_text(reader->bytes_left()),
                    quoted_key(reader->object.name), size_text(max_bytes))));
  const auto all = std::make_shared<std::string>();
  all->reserve(reader->bytes_left());
  reader->read_all([all](std::string_view bytes) { all->append(bytes); },
                   or_fail(done, [all, done] { done(std::move(*all)); }));
}

}  // namespace

// ---- Objects ----

Pending<ObjectInfo> Bucket::put(std::string name, std::string_view bytes, PutOptions options) const {
  if (!impl_) return kNoBucket;
  for (const Result<void>& valid : {check_put(name, options), check_object_size(*impl_, bytes.size())})
    if (!valid) return impl_->core->refuse<ObjectInfo>(valid.error());
  const auto object = std::make_shared<WholeObject>(WholeObject{std::move(name), std::move(options), bytes.size()});
  object->content.add(bytes, impl_->options.chunk_bytes);
  return call_bucket<ObjectInfo>(impl_,
                                 [object](const auto& bucket, const auto& done) { put_object(bucket, object, done); });
}

Pending<Upload> Bucket::upload(UploadOptions options) const {
  return call_bucket<Upload>(impl_, [options = std::move(options)](const auto& bucket, const auto& done) {
    begin_upload(bucket, options, as_handle(done));
  });
}

Pending<Upload> Bucket::resume(std::string id) const {
  return call_bucket<Upload>(impl_, [id = std::move(id)](const auto& bucket, const auto& done) {
    resume_upload(bucket, id, as_handle(done));
  });
}

Pending<ObjectReader> Bucket::read(std::string name, ObjectRange range) const {
  return call_bucket<ObjectReader>(impl_, [name = std::move(name), range](const auto& bucket, const auto& done) {
    open_reader(bucket, name, range, as_handle(done));
  });
}

Pending<std::string> Bucket::get(std::string name, ObjectRange range, std::size_t max_bytes) const {
  return call_bucket<std::string>(
      impl_, [name = std::move(name), range, max_bytes](const auto& bucket, const auto& done) {
        open_reader(bucket, name, range, or_fail(done, [max_bytes, done](const ReaderPtr& reader) {
                      read_into_memory(reader, max_bytes, done);
                    }));
      });
}

Pending<ObjectInfo> Bucket::stat(std::string name) const {
  return call_bucket<ObjectInfo>(impl_, [name = std::move(name)](const auto& bucket, const auto& done) {
    bucket->index.catch_up(
        or_fail(done, [bucket, name, done] { done(bucket->find(name).transform(&StoredObject::info)); }));
  });
}

Pending<std::vector<ObjectInfo>> Bucket::list(ObjectQuery query) const {
  return call_bucket<std::vector<ObjectInfo>>(impl_, [query = std::move(query)](const auto& bucket, const auto& done) {
    bucket->index.catch_up(or_fail(done, [bucket, query, done] { done(bucket->list(query)); }));
  });
}

Pending<void> Bucket::remove(std::string name, std::optional<std::int64_t> revision) const {
  return call_bucket<void>(impl_, [name = std::move(name), revision](const auto& bucket, const auto& done) {
    bucket->survey(false, or_fail(done, [bucket, name, revision, done](const BucketState&) {
                     bucket->remove(name, revision, bucket->core->deadline(bucket->options.timeout), done);
                   }));
  });
}

Pending<BucketUsage> Bucket::usage() const {
  return call_bucket<BucketUsage>(impl_, [](const auto& bucket, const auto& done) {
    bucket->survey(false, or_fail(done, [bucket, done](const BucketState& state) { done(bucket->usage(state.info)); }));
  });
}

Pending<CollectReport> Bucket::collect(CollectOptions options) const {
  return call_bucket<CollectReport>(
      impl_, [options](const auto& bucket, const auto& done) { collect_garbage(bucket, options, done); });
}

// ---- Rows ----

Pending<KeyValue> Bucket::index(bool create) const {
  return call_bucket<KeyValue>(impl_, [create](const auto& bucket, const auto& done) {
    const auto lend = or_fail(done, [bucket, done](const auto&...) { done(lend_view(bucket)); });
    create && !bucket->index.is_loaded() ? bucket->survey(true, lend) : bucket->index.load(lend);
  });
}

std::vector<KeyValueEntry> Bucket::rows(const ObjectQuery& query) const {
  return impl_ ? impl_->index.page(query) : std::vector<KeyValueEntry>();
}

Pending<std::int64_t> Bucket::write_rows(std::vector<KeyValueWrite> writes) const {
  return call_bucket<std::int64_t>(impl_, [writes = std::move(writes)](const auto& bucket, const auto& done) mutable {
    bucket->index.load(or_fail(done, [bucket, writes = std::move(writes), done]() mutable {
      bucket->index.write(std::move(writes), keeping(bucket, done));
    }));
  });
}

std::vector<KeyValueWrite> Bucket::trash_writes(const KeyValueEntry& row) const {
  return impl_ ? moves_to_trash(row, impl_->now_ms()) : std::vector<KeyValueWrite>();
}

// ---- Buckets ----

struct Buckets::Impl {
  void let_go() {}
  CorePtr core;
};

Pending<BucketInfo> Buckets::create(BucketSpec spec) const {
  if (!impl_) return kNoBuckets;
  return start_call<BucketInfo>(impl_->core, [core = impl_->core, spec = std::move(spec)](const auto& done) {
    BucketTopics(core, spec.name).create(spec, done);
  });
}

Pending<void> Buckets::set(std::string name, BucketLimits limits, bool validate_only) const {
  if (!impl_) return kNoBuckets;
  const BucketTopics topics(impl_->core, std::move(name));
  return start_call<void>(
      impl_->core, [topics, limits, validate_only](const auto& done) { topics.set(limits, validate_only, done); });
}

Pending<std::vector<BucketInfo>> Buckets::list() const {
  if (!impl_) return kNoBuckets;
  return start_call<std::vector<BucketInfo>>(impl_->core,
                                             [core = impl_->core](const auto& done) { list_buckets(core, done); });
}

Pending<void> Buckets::remove(std::string name) const {
  if (!impl_) return kNoBuckets;
  const BucketTopics topics(impl_->core, std::move(name));
  return start_call<void>(impl_->core, [topics](const auto& done) { topics.remove(done); });
}

}  // namespace sluice_objects

namespace sluice {

Bucket make_bucket(const std::shared_ptr<Core>& core, std::string name, const BucketOptions& options) {
  return Bucket(handle_of(*core, std::make_shared<Bucket::Impl>(core, std::move(name), options)));
}

Buckets make_buckets(const std::shared_ptr<Core>& core) {
  return Buckets(handle_of(*core, std::make_shared<Buckets::Impl>(Buckets::Impl{core})));
}

}  // namespace sluice
