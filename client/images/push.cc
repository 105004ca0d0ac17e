// The calls of the Store that add references.
#include "client/images/names.h"
#include "client/images/store.h"

namespace sluice::images {

namespace {

/// Makes one Addition. It plans again after each conflict.
class Push : public std::enable_shared_from_this<Push> {
 public:
  using Plan = std::function<Result<Addition>(const Index&)>;
  /// The bytes of the object, in case it is missing. A mount has none.
  struct Content {
    std::optional<Upload> upload = {};
    std::shared_ptr<const ManifestPush> manifest = {};
  };

  Push(Bucket bucket, Content content, Plan plan, Done<StoredManifest> done)
      : bucket_(std::move(bucket)), content_(std::move(content)), plan_(std::move(plan)), done_(std::move(done)) {}

  void attempt() {
    catch_up(bucket_, [self = shared_from_this()](Result<ViewedIndex> index) {
      auto addition = index ? self->plan_(*index) : index.error();
      addition ? self->write(std::move(*addition)) : self->end(addition.error());
    });
  }

 private:
  void write(Addition addition) {
    const auto self = shared_from_this();
    target_ = std::move(addition.target);
    if (!addition.stores_object && (content_.upload || content_.manifest)) {
      const KeyValueWrite& object = addition.writes.front();
      if (!std::exchange(has_read_copy_, true)) return read_copy(*object.value);
      if (object.value == unreadable_copy_) {
        addition.stores_object = object.revision;
        addition.writes.erase(addition.writes.begin());
      }
    }
    if (!addition.stores_object)
      return bucket_.write_rows(std::move(addition.writes)).then([self](Result<std::int64_t> written) {
        written ? self->end(self->target_) : self->write_failed(written.error());
      });
    if (!content_.upload) return upload_manifest();
    PutOptions options{.revision = addition.stores_object,
                       .digest = target_.digest.starts_with("sha256:") ? target_.digest : "",
                       .expires = false,
                       .rows = std::move(addition.writes)};
    content_.upload->finish(target_.digest, std::move(options)).then([self](Result<ObjectInfo> stored) {
      stored ? self->done_(self->target_) : self->write_failed(stored.error());
    });
  }

  /// The new bytes replace a stored copy that can't be read.
  void read_copy(const std::string& row) {
    read_through(bucket_, target_.digest, [self = shared_from_this(), row](const Result<void>& read) {
      if (!read) self->unreadable_copy_ = row;
      self->attempt();
    });
  }

  void write_failed(const Error& why) { may_try_again(why, attempts_) ? attempt() : end(why); }

  void upload_manifest() {
    const UploadOptions options{.note = content_.manifest->repository,
                                .expected_size = content_.manifest->bytes.size()};
    bucket_.upload(options).then([self = shared_from_this()](Result<Upload> upload) {
      if (!upload) return self->end(upload.error());
      self->content_.upload = *upload;
      upload->write(self->content_.manifest->bytes).then([self](Result<void> written) {
        written ? self->attempt() : self->end(written.error());
      });
    });
  }

  /// The upload of a blob outlives a failure, so that its client can try again. If the abort fails, it is collected.
  void end(Result<StoredManifest> outcome) {
    if (!content_.upload || (!outcome && !content_.manifest)) return done_(std::move(outcome));
    content_.upload->abort().then([self = shared_from_this(), outcome](const Result<void>&) { self->done_(outcome); });
  }

  const Bucket bucket_;
  Content content_;
  const Plan plan_;
  const Done<StoredManifest> done_;
  StoredManifest target_;
  Attempts attempts_;
  bool has_read_copy_ = false;
  std::string unreadable_copy_;  ///< the value of its row
};

Done<StoredManifest> without_value(Done<void> done) {
  return [done = std::move(done)](Result<StoredManifest> outcome) { outcome ? done({}) : done(outcome.error()); };
}

Result<void> check_link(std::string_view repository, std::string_view digest) {
  return check_repository(repository).and_then([&] { return check_digest(digest); });
}

}  // namespace

void Store::link(std::string repository, std::string digest, Upload upload, Done<void> done) const {
  const Push::Plan plan = [=](const Index& index) {
    return check_link(repository, digest).transform([&] { return plan_link(index, repository, digest); });
  };
  std::make_shared<Push>(bucket_, Push::Content{.upload = std::move(upload)}, plan, without_value(std::move(done)))
      ->attempt();
}

void Store::mount(std::string repository, std::string digest, std::string from, Done<void> done) const {
  const Push::Plan plan = [=](const Index& index) {
    return check_link(repository, digest).and_then([&] { return plan_mount(index, repository, digest, from); });
  };
  std::make_shared<Push>(bucket_, Push::Content(), plan, without_value(std::move(done)))->attempt();
}

void Store::put_manifest(ManifestPush push, Done<StoredManifest> done) const {
  auto checked = check_push(push);
  if (!checked) return done(checked.error());
  const auto shared = std::make_shared<const ManifestPush>(std::move(push));
  const Push::Plan plan = [shared, sound = std::move(*checked)](const Index& index) {
    return plan_manifest(index, *shared, sound);
  };
  std::make_shared<Push>(bucket_, Push::Content{.manifest = shared}, plan, std::move(done))->attempt();
}

}  // namespace sluice::images
