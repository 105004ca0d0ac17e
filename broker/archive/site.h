// The Workers seam. All work on the archive blocks, so it runs in short jobs beside the shards. An archive that hangs
// then delays nothing else. The real workers are threads (broker/app), and the simulator runs each job at one instant.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "broker/archive/names.h"
#include "protocol/base/unique_function.h"
#include "storage/io/disk.h"
#include "storage/objects/sealed_objects.h"

namespace sluice::broker::archive {

/// The tools of one worker. The steps of a task may run on different workers, so they keep nothing of it.
struct Site {
  Site(storage::ObjectStore& of, std::string secret, storage::Disk& own_disk, Random& own_random)
      : store(of), objects(of, std::move(secret), own_random), disk(own_disk), random(own_random) {}

  /// Puts a new object of a group.
  Result<ObjectRef> put(const GroupFolder& folder, ObjectKind kind, std::uint64_t round, ByteSpan content) {
    const ObjectRef object{kind, round, random.next(), content.size()};
    return objects.put(folder.name_of(object), content).map([&] { return object; });
  }
  /// Gets an object into `buffer`.
  Result<void> get(const GroupFolder& folder, const ObjectRef& object) {
    Result<void> got = objects.get(folder.name_of(object), object.size_bytes, buffer);
    if (!got || buffer.size() == object.size_bytes) return got;
    return fail(Errc::corrupt, "the archive's object " + folder.name_of(object) + " is too short");
  }

  storage::ObjectStore& store;
  storage::SealedObjects objects;
  storage::Disk& disk;  ///< the node's files
  Random& random;
  storage::ObjectBuffer buffer;
};

/// Whether an error says that an object is lost, and not only out of reach.
inline bool is_loss(const Error& error) { return error.code == Errc::not_found || error.code == Errc::corrupt; }

/// One shard's way to the node's workers. Thread safety: the shard's thread.
class Workers {
 public:
  /// The controller's small jobs don't wait behind uploads.
  enum class Lane : std::uint8_t { control, data };
  virtual ~Workers() = default;

  /// `done` is called on this shard after `job`, never inside this call. Both are dropped if the node ends first, perhaps
  /// on another thread. A job may outlive the node, so it must own all that it uses. Callers limit their jobs.
  virtual void post(Lane lane, UniqueFunction<void(Site&)> job, UniqueFunction<void()> done) = 0;

  /// The same, and `done` gets the job's result.
  template <class Job, class Done>
  void run(Lane lane, Job job, Done done) {
    const auto result = std::make_shared<std::optional<std::invoke_result_t<Job, Site&>>>();
    post(
        lane, [result, job = std::move(job)](Site& site) mutable { result->emplace(job(site)); },
        [result, done = std::move(done)]() mutable { done(std::move(result->value())); });
  }
};

}  // namespace sluice::broker::archive
