// TOPIC_USAGE: the amount of data in topics, one page at a time. A page ends with the topic that brings it to
// kPagePartitions partitions. So the size of a reply, and the work for it, do not grow with the number of topics.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "broker/native/handlers.h"
#include "protocol/base/topic_pattern.h"
#include "protocol/native/topics.pb.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kPagePartitions = 1024;
constexpr std::size_t kMostPatterns = 256;  ///< each is compared with every topic

/// The topics that a question is about. The broker's own topics are found only by name.
class Wanted {
 public:
  static Result<Wanted> parse(const proto::Repeated<std::string>& topics) {
    Wanted wanted;
    for (const std::string& text : topics) {
      auto pattern = TopicPattern::parse(text);
      if (!pattern) return fail(pattern.error());
      if (pattern->is_literal())
        wanted.names_.insert(text);
      else if (wanted.patterns_.size() == kMostPatterns)
        return fail(Errc::invalid_argument, fmt::format("a question has at most {} patterns", kMostPatterns));
      else
        wanted.patterns_.push_back(std::move(*pattern));
    }
    return wanted;
  }
  bool has(const TopicInfo& topic) const {
    if (topic.phase != TopicPhase::live) return false;
    if (names_.contains(topic.name)) return true;
    if (topic.internal) return false;
    return (names_.empty() && patterns_.empty()) ||
           std::ranges::any_of(patterns_, [&](const TopicPattern& pattern) { return pattern.matches(topic.name); });
  }

 private:
  std::set<std::string, std::less<>> names_;
  std::vector<TopicPattern> patterns_;
};

struct Page {
  struct Topic {
    std::string name;
    std::size_t partitions = 0;
  };
  std::vector<Topic> topics;
  std::size_t partitions = 0;  ///< of all topics on the page
  bool more = false;
};

/// Fills `parts` with the partitions to ask for, in the order of the topics.
Page page_of(const NativeCall& call, const Wanted& wanted, const std::string& after,
             std::vector<DescribePartitionPart>& parts) {
  const ClusterView& cluster = call.cluster();
  Page page;
  for (auto at = cluster.topics().upper_bound(after); at != cluster.topics().end(); ++at) {
    const TopicInfo& topic = at->second;
    if (!wanted.has(topic) || !call.allows(kSeeTopic, topic.name)) continue;
    if (page.partitions >= kPagePartitions) {
      page.more = true;
      break;
    }
    page.topics.push_back({topic.name, topic.partitions.size()});
    page.partitions += topic.partitions.size();
    for (std::size_t i = 0; i < topic.partitions.size(); ++i)
      parts.push_back({{topic.name, {}}, PartitionIndex(static_cast<std::int32_t>(i)), true});
  }
  return page;
}

void answer(NativeCall& call, const Page& page, const std::vector<PartitionDescription>& partitions) {
  CHECK(partitions.size() == page.partitions, "one description a partition");
  const std::int64_t now_ms = call.context().clock.wall().count();
  native::pb::TopicUsageReply reply;
  reply.set_more(page.more);
  auto next = partitions.begin();
  for (const Page::Topic& topic : page.topics) {
    auto& to = *reply.add_topics();
    to.set_name(topic.name);
    std::uint64_t records = 0, bytes = 0;
    std::int64_t newest_ms = -1;
    for (const auto end = next + static_cast<std::ptrdiff_t>(topic.partitions); next != end; ++next) {
      if (next->error) {
        if (!to.has_error()) call.fill(*to.mutable_error(), *next->error);
        to.set_missing_partitions(to.missing_partitions() + 1);
        continue;
      }
      records += static_cast<std::uint64_t>(next->high_watermark.value - next->log_start_offset.value);
      bytes += next->size_bytes;
      if (next->has_gaps) to.set_has_gaps(true);
      newest_ms = std::max(newest_ms, next->newest_ms);
    }
    to.set_records(records);
    to.set_size_bytes(bytes);
    to.set_newest_ms(std::min(newest_ms, now_ms));
  }
  call.reply(native::FrameKind::topic_usage_reply, reply);
}

}  // namespace

void handle_topic_usage(NativeCallPtr call) {
  const auto asked = call->parse_short<native::pb::TopicUsage>();
  if (!asked || call->offloaded(call->cluster().partition_count())) return;
  if (call->may_lack_any()) return NativeCall::catch_up(std::move(call), &handle_topic_usage);
  const Result<Wanted> wanted = Wanted::parse(asked->topics());
  if (!wanted) return call->fail(wanted.error());
  std::vector<DescribePartitionPart> parts;
  Page page = page_of(*call, *wanted, asked->after(), parts);
  BrokerApi& broker = call->broker();
  const CallerPtr caller = call->caller();
  const Millis timeout = call->context().settings.usual_timeout;
  broker.describe_partitions(
      caller, std::move(parts), timeout,
      [call = std::move(call), page = std::move(page)](const std::vector<PartitionDescription>& partitions) {
        answer(*call, page, partitions);
      });
}

}  // namespace sluice::broker
