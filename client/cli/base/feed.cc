#include "client/cli/base/feed.h"

namespace sluice::cli {

Result<void> read_feed(const Session& session, const Client& client, const std::string& table,
                       const std::function<bool(const Record&, bool)>& take) {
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
  const auto subscriber = client.subscribe(std::move(options), session.timeout()).get();
  if (!subscriber) return subscriber.error();
  for (std::int64_t next = start; next < end;) {
    const auto batch = subscriber->poll(session.timeout());
    if (!batch) return batch.error();
    if (batch->empty()) return Error{ErrorCode::timed_out, "the history did not come in time", true, 0};
    for (const Record& record : *batch) {
      if (record.offset != next++)
        return Error{ErrorCode::offset_out_of_range, "a part of the history is missing", true, 0};
      if (!take(record, start == 0)) return {};
    }
  }
  return {};
}

}  // namespace sluice::cli
