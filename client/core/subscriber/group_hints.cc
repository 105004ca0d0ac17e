#include "client/core/subscriber/group_hints.h"

#include <fmt/format.h>

#include <set>

#include "client/core/positions.h"
#include "protocol/base/topic_pattern.h"
#include "protocol/native/topics.pb.h"

namespace sluice {

void warn_of_missing_topics(Core& core, const SubscribeOptions& options) {
  auto question = std::make_shared<native::pb::Layout>();
  for (const std::string& topic : options.topics)
    if (TopicPattern::parse(topic)->is_literal()) question->add_names(topic);
  if (question->names_size() == 0) return;
  core.cluster.ask(
      native::FrameKind::layout, question, true, core.deadline({}),
      [on = core.shared_from_this(), group = options.group, question](const Result<native::Frame>& answer) {
        native::pb::LayoutReply reply;
        if (!answer || !parse_header(*answer, reply)) return;
        std::set<std::string> missing(question->names().begin(), question->names().end());
        for (const auto& topic : reply.topics()) missing.erase(topic.name());
        for (const std::string& topic : missing)
          on->cluster.log(
              LogLevel::warn,
              fmt::format("group '{}' waits for the topic '{}', which does not exist; check its name, or create it",
                          group, topic));
      });
}

void warn_of_skipped_records(Core& core, const SubscribeOptions& options, const std::vector<Inbox::PartPtr>& parts) {
  if (const Position unset = SubscribeOptions().from; options.from.at != unset.at || options.from.value != unset.value)
    return;
  auto question = std::make_shared<native::pb::Offsets>();
  std::vector<std::int64_t> positions;
  for (const Inbox::PartPtr& part : parts) {
    if (part->from_start || part->fetched == 0) continue;
    auto* into = question->add_parts();
    into->set_topic(part->name.topic);
    into->set_partition(part->name.partition);
    fill_position(*into->mutable_position(), Position::start());
    positions.push_back(part->fetched);
  }
  if (positions.empty()) return;
  const auto warn = [on = core.shared_from_this(), group = options.group,
                     positions](const Result<native::Frame>& answer) {
    native::pb::OffsetsReply starts;
    if (!answer || !parse_header(*answer, starts) || starts.parts_size() != std::ssize(positions)) return;
    std::int64_t skipped = 0;  // markers and gaps count too
    for (auto position = positions.begin(); const auto& start : starts.parts()) {
      if (!start.has_error()) skipped += std::max<std::int64_t>(*position - start.offset(), 0);
      ++position;
    }
    if (skipped == 0) return;
    on->cluster.log(LogLevel::warn,
                    fmt::format("group '{}' begins at the end, and skips up to {} older record{}; `sluice group reset` "
                                "moves it back, and `.from = Position::start()` lets a new group read them",
                                group, skipped, skipped == 1 ? "" : "s"));
  };
  core.cluster.ask(native::FrameKind::offsets, question, true, core.deadline({}), warn);
}

}  // namespace sluice
