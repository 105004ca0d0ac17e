#include "tests/sim/client/users.h"

#include <fmt/format.h>

namespace sluice::client::sim {

Users::Users(SimScheduler& scheduler, SimNetwork& network, Random& random, Promises& promises,
             const std::string& address)
    : scheduler_(scheduler), random_(random) {
  const auto millis = [&](std::uint64_t least, std::uint64_t most) {
    return Millis(least + random.below(most - least));
  };
  const auto add_process = [&](Millis timeout = ClientOptions().timeout) {
    ClientOptions options;
    options.timeout = timeout;
    options.brokers = {address};
    options.log = [](LogLevel, std::string_view) {};
    options.connect_timeout = millis(50, 3'000);
    options.reconnect_least = millis(1, 30);
    options.reconnect_most = options.reconnect_least + millis(10, 500);
    return processes_.emplace_back(std::make_unique<Process>(scheduler, network, random.next(), options)).get();
  };
  Process& publisher = *add_process();
  Process& reader = *add_process();
  Process& server = *add_process();
  flow.emplace(scheduler, promises, random.next(), publisher, reader, server);
  asking.emplace(scheduler, promises, random.next(), publisher, server);
  for (std::uint64_t count = random.one_in(4) ? 2 + random.below(3) : 1; count > 0; --count)
    workers_.push_back(add_process());
  jobs.emplace(scheduler, promises, random.next(), publisher, workers_);
  for (std::uint64_t count = 1 + random.below(4); count > 0; --count) members_.push_back(add_process());
  billing.emplace(scheduler, promises, random.next(), publisher, members_);
  transfers.emplace(promises, random.next(), publisher, members_);
  const std::chrono::hours patience(1);
  const std::vector holders = {add_process(patience), add_process(patience)};
  tally.emplace(promises, random.next(), holders);
}

Users::~Users() {
  // The handles go first: they belong to the clients, which end with their processes.
  transfers.reset();
  tally.reset();
  billing.reset();
  jobs.reset();
  asking.reset();
  flow.reset();
  for (const auto& process : processes_) {
    process->client = Client();
    scheduler_.run_for(Millis(1));
    scheduler_.cancel_owner(process->owner());
  }
}

std::vector<OwnerId> Users::owners() const {
  std::vector<OwnerId> owners;
  owners.reserve(processes_.size());
  for (const auto& process : processes_) owners.push_back(process->owner());
  return owners;
}

void Users::step(bool busy) {
  flow->step(busy);
  asking->step(busy);
  jobs->step(busy);
  billing->step(busy);
  transfers->step(busy);
  tally->step(busy);
}

std::string Users::unsettled() const {
  if (!flow->settled()) return flow->unsettled();
  if (!jobs->settled()) return jobs->unsettled();
  if (!billing->settled()) return billing->unsettled();
  if (std::string missing = transfers->unsettled(); !missing.empty()) return missing;
  if (std::string missing = tally->unsettled(); !missing.empty()) return missing;
  return asking->settled() ? "" : "requests are under way or unanswered";
}

void Users::close() {
  flow->close();
  asking->close();
  jobs->close();
  billing->close();
  tally->close();
}

bool Users::closed() const { return flow->closed() && asking->closed() && jobs->closed() && billing->closed(); }

std::string Users::summary() const {
  const Flow::Counts flowed = flow->counts();
  const Asking::Counts& asked = asking->counts();
  const Jobs::Counts worked = jobs->counts();
  const Billing::Counts& billed = billing->counts();
  return fmt::format(
      "{} published, {} acknowledged, {} sent again, {} not taken; {} read, {} loose, {} in memory, {} resets, {} "
      "pauses, "
      "{} seeks, {} subscriptions made again; {} replies, {} unserved, {} busy, {} gone, {} late, {} refused, {} lost; "
      "{} jobs, {} done by {} workers, {} left, {} came back; {} entries, {} processed by {} members, {} again, {} "
      "left, "
      "{} given back, {} partitions moved, {} lost",
      flowed.published, flowed.acknowledged, flowed.retries, flowed.refused, flowed.received, flowed.loose,
      flowed.in_memory, flowed.resets, flowed.pauses, flowed.sought, flowed.reconnects, asked.replies, asked.unserved,
      asked.busy, asked.gone, asked.late, asked.refused, asked.lost, worked.published, worked.done, workers_.size(),
      worked.left, worked.reconnects, billed.published, billed.processed, members_.size(), billed.repeated, billed.left,
      billed.given_back, billed.moved, billed.lost);
}

}  // namespace sluice::client::sim
