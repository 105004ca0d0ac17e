#include "tests/sim/combined/kafka_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "tests/broker/caller.h"
#include "tests/sim/transactions/records.h"

namespace sluice::client::sim::combined {

void KafkaReader::step() {
  if (scene_.now() < fetches_at_) return;
  fetches_at_ = scene_.now() + scene_.between(1ms, 600ms);
  for (const Machine* const machine : scene_.running())
    for (std::int32_t nth = 0; machine->serves() && std::cmp_less(nth, topic.partitions()); ++nth)
      if (const auto at = broker::sim::replica_on(*machine->life(), {topic.name, PartitionIndex(nth)});
          at.replica != nullptr && at.replica->log().leads())
        fetch(*scene_.api_of(machine->id()), at.partition->state);
}

void KafkaReader::restart_after(Nanos time) {
  life_.renew();
  positions_.clear();
  seen_.clear();
  fetches_at_ = scene_.now() + time;
}

void KafkaReader::fetch(broker::ShardServices& api, const broker::PartitionState& partition) {
  const PartitionId id = partition.id();
  const Offset from = std::max(positions_[id], partition.start_offset());
  broker::FetchRequest request;
  request.max_wait = 100ms;
  request.isolation = broker::Isolation::read_committed;
  request.parts.push_back({{{}, id.topic}, id.index, from, std::size_t{64} << scene_.below(10), {}, {}});
  api.fetch(broker::kSomebody, std::move(request),
            life_.guard([this, id, from](const std::vector<broker::FetchPartResult>& answers) {
              take(id, from, answers.front());
            }));
}

void KafkaReader::take(const PartitionId& id, Offset from, const broker::FetchPartResult& answer) {
  if (answer.error && answer.error->code == Errc::offset_out_of_range && !topic.may_have_moved_start())
    scene_.violate(fmt::format("{} loses its position: {}", name, answer.error->message));
  if (answer.error) return;
  const auto poll = broker::sim::txn::poll_of(0, from, answer, [this](const RecordView& record) {
    const std::vector<RecordHeader> headers = parse_record_headers(record).value();
    for (const RecordHeader& header : headers)
      if (header.key == kNumberHeader) seen_.insert(topic.number_in(header.value.value()));
  });
  if (!poll) return scene_.violate(fmt::format("{} can't read: {}", name, poll.error().message));
  positions_[id] = std::max(positions_[id], poll->next);
}

std::string KafkaReader::waiting_work(const Contents& contents) { return unseen(contents, seen_, "checked fetchers"); }

}  // namespace sluice::client::sim::combined
