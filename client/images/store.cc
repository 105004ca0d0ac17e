// The calls of the Store that read and remove. push.cc and referrers.cc have the others.
#include "client/images/store.h"

#include <fmt/format.h>

namespace sluice::images {

namespace {

using Names = std::vector<std::string>;

template <class T, class Read>
void answer_from_rows(const Bucket& bucket, Done<T> done, Read read) {
  catch_up(bucket, [done = std::move(done), read = std::move(read)](Result<ViewedIndex> index) {
    index ? done(read(*index)) : done(index.error());
  });
}

/// Returns the keys of a page, without the prefix.
Names names_of(const Bucket& bucket, const ObjectQuery& page) {
  Names names;
  for (const KeyValueEntry& row : bucket.rows(page)) names.push_back(row.key.substr(page.prefix.size()));
  return names;
}

/// A failure does not matter: either a push came between, or a collector removes the row.
void forget_if_empty(const Bucket& bucket, const std::string& repository, const Done<void>& done) {
  const std::string key = repository_key(repository);
  const auto rows = bucket.rows({.prefix = key, .limit = 1});
  const bool is_empty = bucket.rows({.prefix = manifest_key(repository, ""), .limit = 1}).empty();
  if (!is_empty || rows.empty() || rows.front().key != key) return done({});
  bucket.write_rows({{.key = key, .revision = rows.front().revision}}).then([done](const Result<std::int64_t>&) {
    done({});
  });
}

void write_removal(const Bucket& bucket, const std::shared_ptr<Removal>& plan, std::size_t next,
                   const Done<void>& done) {
  if (next == plan->writes.size()) return forget_if_empty(bucket, plan->repository, done);
  bucket.write_rows(std::move(plan->writes[next])).then([=](Result<std::int64_t> written) {
    if (written) return write_removal(bucket, plan, next + 1, done);
    Error why = written.error();
    if (why.code == ErrorCode::conflict)
      why.message = fmt::format("the images of '{}' have changed since the plan, so {} was removed", plan->repository,
                                next == 0 ? "nothing" : "only a part");
    done(why);
  });
}

void try_to_delete(const Store& store, const std::string& name, const std::string& reference,
                   const RunningTags& running, Attempts attempts, const Done<void>& done) {
  store.repository(name, [=](Result<Repository> repository) {
    auto plan = repository ? plan_delete(*repository, reference) : repository.error();
    const bool was_deleted = !plan && plan.error().code == ErrorCode::not_found && attempts.outages > 0;
    if (!plan) return was_deleted ? done({}) : done(plan.error());
    store.remove(std::move(*plan), running, [=](Result<void> removed) {
      Attempts counted = attempts;
      if (removed || !may_try_again(removed.error(), counted)) return done(removed);
      try_to_delete(store, name, reference, running, counted, done);
    });
  });
}

}  // namespace

void find_running(const Admin& admin, std::string_view repository, Done<Names> done) {
  admin.instance_versions(std::string(service_of(repository))).then([done = std::move(done)](Result<Names> versions) {
    const bool is_no_service = !versions && versions.error().code == ErrorCode::invalid_argument;
    is_no_service ? done(Names()) : done(std::move(versions));
  });
}

void Store::find_blob(std::string repository, std::string digest, Done<LinkedBlob> done) const {
  answer_from_rows(bucket_, done, [=](const Index& index) { return read_blob(index, repository, digest); });
}

void Store::find_manifest(std::string repository, std::string reference, Done<StoredManifest> done) const {
  answer_from_rows(bucket_, done, [=](const Index& index) { return read_manifest(index, repository, reference); });
}

void Store::tags(std::string repository, std::string after, std::size_t most, Done<Names> done) const {
  answer_from_rows(bucket_, done, [=, bucket = bucket_](const Index& index) -> Result<Names> {
    if (!index.get(repository_key(repository)) && bucket.rows({.prefix = link_key(repository, ""), .limit = 1}).empty())
      return unknown_repository(repository);
    return names_of(bucket, {tag_key(repository, ""), tag_key(repository, after), most});
  });
}

void Store::repositories(Done<Names> done) const {
  answer_from_rows(bucket_, done, [bucket = bucket_](const Index&) { return names_of(bucket, {repository_key("")}); });
}

void Store::repository(std::string name, Done<Repository> done) const {
  answer_from_rows(bucket_, done, [=](const Index& index) { return read_repository(index, name); });
}

void Store::delete_manifest(std::string repository, std::string reference, const RunningTags& running,
                            Done<void> done) const {
  try_to_delete(*this, repository, reference, running, {}, done);
}

void Store::remove(Removal plan, const RunningTags& running, Done<void> done) const {
  if (const auto idle = check_not_running(plan, running); !idle) return done(idle);
  write_removal(bucket_, std::make_shared<Removal>(std::move(plan)), 0, done);
}

}  // namespace sluice::images
