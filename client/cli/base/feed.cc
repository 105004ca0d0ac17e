#include "client/cli/base/feed.h"

namespace sluice::cli {

Result<void> read_feed(const Session& session, const Client& client, const std::string& table,
                       const std::function<bool(const Record&, bool)>& take, const std::function<void()>& at_gap) {
  const TopicPartition feed{table, 0};
  const auto ends =
      client.admin().offsets({{feed, Position::start()}, {feed, Position::end()}}, session.timeout()).get();
  if (!ends) return ends.error();
  for (const OffsetAnswer& answer : *ends)
    if (answer.error) return answer.error->code == ErrorCode::unknown_topic ? Result<void>() : *answer.error;
  const std::int64_t start = ends->front().offset, end = ends->back().offset;
  if (start == end) return {};
  SubscribeOptions options;
  options.partitions = {{feed, Position::offset(start)}};
  options.empty_batches = true;
  const auto subscriber = client.subscribe(std::move(options), session.timeout()).get();
  if (!subscriber) return subscriber.error();
  std::int64_t next = start;
  bool complete = start == 0;
  const auto reach = [&](std::int64_t offset) {
    if (offset == next) return;
    session.note("damage has taken some changes from the history of " + table);
    next = offset;
    complete = false;
    at_gap();
  };
  while (next < end) {
    const auto batch = subscriber->poll(session.timeout());
    if (!batch) return batch.error();
    const auto extent = batch->extent();
    if (!extent) return Error{ErrorCode::timed_out, "the history did not come in time", true, 0};
    if (extent->from > next || extent->damaged)
      return Error{ErrorCode::offset_out_of_range, "a part of the history is missing", true, 0};
    for (const Record& record : *batch) {
      reach(record.offset);
      ++next;
      if (!take(record, complete)) return {};
    }
    reach(extent->to);
  }
  return {};
}

}  // namespace sluice::cli
