#include "tests/sim/archive/sim_objects.h"

#include "broker/service/archive/archive_seams.h"

namespace sluice::broker::sim {

class SimObjects::SimWorkers final : public archive::Workers {
 public:
  SimWorkers(SimObjects& objects, SimStore& disk, OwnerId owner)
      : objects_(objects), own_(objects.scheduler_, objects, disk, objects.random_.next()), owner_(owner) {}

  void post(Lane lane, UniqueFunction<void(archive::Site&)> job, UniqueFunction<void()> done) override {
    SteadyTime& at = busy_until_[lane];
    at = std::max({at, objects_.scheduler_.now(), objects_.hangs_until}) + delay(lane);
    if (lane == Lane::data) at += objects_.least_job;
    objects_.scheduler_.schedule_at(at, owner_, [this, lane, job = std::move(job), done = std::move(done)]() mutable {
      objects_.lane_ = lane;
      job(own_.site);
      objects_.lane_.reset();
      objects_.scheduler_.schedule_after(delay(lane), owner_, std::move(done));
    });
  }

 private:
  Nanos delay(Lane lane) {
    const Nanos most = lane == Lane::data ? objects_.longest_job : Millis(2);
    return Nanos(1 + own_.random.below(static_cast<std::uint64_t>(most.count())));
  }

  SimObjects& objects_;
  SimSite own_;
  const OwnerId owner_;
  std::map<Lane, SteadyTime> busy_until_;
};

void SimObjects::connect(NodeLife& life, SimStore& disk) {
  for (std::uint32_t shard = 0; shard < life.shard_count(); ++shard)
    life.unit(shard).connect_archive(
        {std::make_unique<SimWorkers>(*this, disk, life.owner()), [](pb::ArchiveManifest&) { return Result<void>(); }});
}

bool SimObjects::fails() {
  return lane_ && (scheduler_.now() < down_until || (fails_one_in != 0 && random_.one_in(fails_one_in)));
}

void SimObjects::note_call(const std::string& name, bool is_put) const {
  if (on_upload_call && lane_ == archive::Workers::Lane::data) on_upload_call(name, is_put);
}

Result<void> SimObjects::change(const std::function<void()>& apply) {
  if (!fails()) return apply(), Result<void>();
  // A request is late by less than the archive's hour.
  if (random_.one_in(2)) scheduler_.schedule_after(Millis(random_.one_in(2) ? 0 : random_.below(500)), 0, apply);
  return fail(Errc::timed_out, "the store has not answered");
}

Result<void> SimObjects::put(const std::string& name, ByteSpan content) {
  CHECK(!objects.contains(name), "an object never changes");
  note_call(name, true);
  return change([this, name, text = std::string(as_text(content))] { objects[name] = text; });
}

Result<void> SimObjects::remove(const std::string& name) {
  return change([this, name] { removed += objects.erase(name); });
}

Result<std::size_t> SimObjects::get(const std::string& name, std::uint64_t position, MutableByteSpan into) {
  note_call(name, false);
  if (fails()) return fail(Errc::io_error, "the store is down");
  const auto found = objects.find(name);
  if (found == objects.end()) return fail(Errc::not_found, name + " is missing");
  const std::string& text = found->second;
  const std::size_t count =
      text.copy(reinterpret_cast<char*>(into.data()), into.size(), std::min(position, text.size()));
  has_flipped_ = !has_flipped_ && count > 0 && fails();
  if (has_flipped_) into[random_.below(count)] ^= std::byte{4};
  return count;
}

Result<std::vector<storage::ListedObject>> SimObjects::list(const std::string& folder) {
  if (fails()) return fail(Errc::io_error, "the store is down");
  std::vector<storage::ListedObject> found;
  for (auto one = objects.lower_bound(folder); one != objects.end() && one->first.starts_with(folder); ++one)
    found.push_back({one->first, one->second.size()});
  return found;
}

Result<std::vector<std::string>> SimObjects::folders() {
  if (fails()) return fail(Errc::io_error, "the store is down");
  std::vector<std::string> found;
  for (auto one = objects.begin(); one != objects.end(); one = objects.lower_bound(found.back() + "0"))
    found.push_back(one->first.substr(0, one->first.find('/')));
  return found;
}

}  // namespace sluice::broker::sim
