#include "tests/sim/client/billing.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

namespace sluice::client::sim {
namespace {

using namespace std::chrono_literals;

constexpr const char* kLedger = "ledger";
constexpr const char* kGroup = "billing";
constexpr std::size_t kMostHeldEntries = 4;
constexpr std::uint64_t kMostUnacknowledged = 300;  ///< not acknowledged

}  // namespace

Billing::Billing(SimScheduler& scheduler, Promises& promises, std::uint64_t seed, Process& publisher,
                 std::vector<Process*> members)
    : scheduler_(scheduler), promises_(promises), random_(seed), publisher_(publisher) {
  ProducerOptions options;
  options.delivery_timeout = 300s;
  options.batch_bytes = 200 + below(2'000);
  options.on_delivery = [this, weak = std::weak_ptr(alive_)](const DeliveryReport& report) {
    if (weak.expired()) return;
    if (report.error) return promises_.broken("an entry is not published: " + report.error->text());
    acknowledged_ += report.count;
  };
  producer_ = publisher_.client.producer(std::move(options));
  for (Process* process : members) members_.emplace_back().process = process;
}

Billing::~Billing() { alive_.reset(); }

void Billing::make_topic() {
  if (std::exchange(making_, true)) return;
  publisher_.client.admin()
      .create_topic({.name = kLedger, .partitions = kPartitions}, 3'000ms)
      .then([this, weak = std::weak_ptr(alive_)](const Result<TopicInfo>& made) {
        if (weak.expired()) return;
        making_ = false;
        made_ = made || made.error().code == ErrorCode::topic_exists;
      });
}

void Billing::step(bool publishing) {
  if (!made_) return make_topic();
  for (Member& member : members_) {
    let_go(member);
    if (!member.joined) {
      if (!member.leaving && scheduler_.now() >= member.back_at) join(member);
      continue;
    }
    member.by_record ? loop(member) : poll(member);
    if (publishing && random_.one_in(2'000)) leave(member);
  }
  if (publishing && random_.one_in(3)) publish();
}

void Billing::publish() {
  for (std::uint64_t count = below(random_.one_in(20) ? 60 : 5); count > 0; --count) {
    if (counts_.published - acknowledged_ >= kMostUnacknowledged) return;
    const auto partition = static_cast<std::int32_t>(below(kPartitions));
    const std::string text = std::to_string(processed_[partition].size()) + ':' + std::string(below(100), '.');
    if (!producer_.send(kLedger, {.value = text, .partition = partition})) return;
    processed_[partition].push_back(0);
    ++counts_.published;
  }
}

void Billing::join(Member& member) {
  if (std::exchange(member.joining, true)) return;
  SubscribeOptions options;
  options.topics = {kLedger};
  options.group = kGroup;
  options.from = Position::start();
  options.commit_every = Millis(20 + below(1'000));
  options.credit_records = 1 + below(random_.one_in(2) ? 10 : 1'000);
  options.max_poll_records = static_cast<std::uint32_t>(1 + below(40));
  member.by_record = random_.one_in(2);
  options.on_notice = [this, weak = std::weak_ptr(alive_)](const SubscriptionNotice& notice) {
    if (!weak.expired()) told(notice);
  };
  member.process->client.subscribe(std::move(options), 30'000ms)
      .then([this, &member, weak = std::weak_ptr(alive_)](Result<Subscriber> made) {
        if (weak.expired()) return;
        member.joining = false;
        if (!made) {
          if (!made.error().retriable) promises_.broken("no member: " + made.error().text());
          return;
        }
        member.subscriber = *made;
        member.joined = true;
      });
}

void Billing::told(const SubscriptionNotice& notice) {
  using Kind = SubscriptionNotice::Kind;
  if (notice.kind == Kind::joined) ++counts_.moved;
  if (notice.kind == Kind::gone && notice.why) {
    ++counts_.lost;
    if (strict_) promises_.broken("a member lost its partition: " + notice.why->text());
  }
  if (notice.kind == Kind::reset || notice.kind == Kind::corrupt)
    promises_.broken(fmt::format("ledger {}: notice {} from {} to {}", notice.partition.partition,
                                 static_cast<int>(notice.kind), notice.from, notice.to));
}

void Billing::poll(Member& member) {
  if (member.held.size() >= kMostHeldEntries || std::exchange(member.polling, true)) return;
  member.subscriber.next(std::chrono::milliseconds(1 + below(100)))
      .then([this, &member, leaves = member.leaves, weak = std::weak_ptr(alive_)](Result<Batch> batch) {
        if (weak.expired()) return;
        member.polling = false;
        // A waiting call keeps its subscriber alive after the member has left. That subscriber commits nothing more.
        if (batch && leaves != member.leaves)
          batch->redeliver();
        else if (batch)
          take(member, std::move(*batch));
        else if (batch.error().code != ErrorCode::closed)
          promises_.broken("a member ended: " + batch.error().text());
      });
}

void Billing::take(Member& member, Batch batch) {
  if (batch.empty()) return;
  const std::int32_t partition = batch.records().front().partition;
  if (random_.one_in(100)) {
    // The member's other batches of the partition come again, too.
    ++counts_.given_back;
    excuse(partition);
    return batch.redeliver();
  }
  for (const Record& record : batch) process(record);
  if (!random_.one_in(3)) member.held.emplace_back(scheduler_.now() + Millis(below(60)), std::move(batch));
}

/// The loop stays at its present record between two steps, as a coroutine does. Sometimes it is left there.
void Billing::loop(Member& member) {
  if (random_.one_in(50)) member.loop.reset();
  if (!member.loop) member.at = member.loop.emplace(member.subscriber.records(0ms)).begin();
  for (std::uint64_t count = below(20); count > 0 && member.at != std::default_sentinel; --count, ++member.at)
    process(*member.at);
  if (member.at == std::default_sentinel) member.loop.reset();
}

void Billing::process(const Record& record) {
  const std::int32_t partition = record.partition;
  std::vector<int>& processed = processed_[partition];
  const auto number = static_cast<std::size_t>(std::atoll(std::string(record.value.value_or("")).c_str()));
  if (number >= processed.size() || static_cast<std::int64_t>(number) != record.offset)
    return promises_.broken(fmt::format("entry {} of {} is at offset {}", number, partition, record.offset));
  if (++processed[number] == 1) {
    ++counts_.processed;
  } else {
    ++counts_.repeated;
    if (strict_ && number >= excused_[partition])
      return promises_.broken(fmt::format("entry {} of partition {} comes twice", number, partition));
  }
  promises_.note(5, number);
}

void Billing::let_go(Member& member) {
  std::erase_if(member.held, [&](const auto& one) { return one.first <= scheduler_.now(); });
}

/// Commits first, to know whether the next reader begins behind what was processed here.
void Billing::leave(Member& member) {
  ++counts_.left;
  ++member.leaves;
  member.joined = false;
  member.leaving = true;
  member.held.clear();
  member.loop.reset();
  const auto left = [this, &member, weak = std::weak_ptr(alive_)](const Result<void>& done) {
    if (weak.expired()) return;
    if (!done)
      for (std::int32_t partition = 0; partition < kPartitions; ++partition) excuse(partition);
    if (random_.one_in(2)) member.subscriber.close().forget();
    member.subscriber = Subscriber();  // dropping the handle is enough
    member.leaving = false;
    member.back_at = scheduler_.now() + Millis(below(500));
  };
  member.subscriber.commit().then(left);
}

std::string Billing::unsettled() const {
  if (acknowledged_ != counts_.published)
    return fmt::format("{} entries published, {} acknowledged", counts_.published, acknowledged_);
  for (std::int32_t partition = 0; partition < kPartitions; ++partition)
    for (std::size_t number = 0; number < processed_[partition].size(); ++number)
      if (processed_[partition][number] == 0)
        return fmt::format("entry {} of partition {} was processed by nobody; {} of {} were", number, partition,
                           counts_.processed, counts_.published);
  const bool all = std::ranges::all_of(members_, [](const Member& member) { return member.joined; });
  return all ? "" : "a member has not joined the group";
}

void Billing::close() {
  const auto closed = [this, weak = std::weak_ptr(alive_)](const auto&) {
    if (!weak.expired() && --closing_ == 1) look_at_positions();
  };
  closing_ = 2;
  producer_.close(5'000ms).then(closed);
  for (Member& member : members_) {
    member.held.clear();
    member.loop.reset();
    if (!member.joined) continue;
    ++closing_;
    member.subscriber.close().then(closed);
  }
}

void Billing::look_at_positions() {
  publisher_.client.admin().describe_group(kGroup).then(
      [this, weak = std::weak_ptr(alive_)](const Result<GroupDescription>& told) {
        if (weak.expired()) return;
        closing_ = 0;
        if (!told) return promises_.broken("the group is not described: " + told.error().text());
        // The node waits 45 seconds for a member that could not say that it leaves.
        if (strict_ && !told->members.empty()) promises_.broken("a member has not left the group");
        if (told->partitions.size() != kPartitions) promises_.broken("the group has not all positions");
        for (const GroupPartition& partition : told->partitions)
          if (partition.lag() != 0)
            promises_.broken(fmt::format("the position in partition {} is {}, and the end {}",
                                         partition.partition.partition, partition.position, partition.end_offset));
      });
}

}  // namespace sluice::client::sim
