#include "client/core/worker/worker_topics.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocol/base/topic_pattern.h"
#include "protocol/native/values.h"

namespace sluice {
namespace {
constexpr Millis kSearchPatience{3'000}, kEnlistPatience{10'000}, kNextRoundAfter{200};
constexpr std::size_t kTopicsInAnEnlist = 256;
}  // namespace

WorkerTopics::WorkerTopics(Core& core, const WorkOptions& options, Owner& owner)
    : core_(core), options_(options), owner_(owner) {
  for (const std::string& text : options.topics)
    (TopicPattern::parse(text)->is_literal() ? names_ : patterns_).insert(text);
}

template <class Reply, class Then>
void WorkerTopics::ask(native::FrameKind kind, std::shared_ptr<ProtoMessage> question, Millis patience, Then then) {
  core_.cluster.ask(
      kind, std::move(question), true, core_.deadline(patience),
      [alive = std::weak_ptr(alive_), then](const Result<native::Frame>& answer) {
        if (alive.expired()) return;
        if (!answer) return then(answer.error());
        Reply reply;
        if (const auto parsed = parse_header(*answer, reply); !parsed) return then(to_public(parsed.error()));
        then(std::move(reply));
      },
      native::kFeatureQueues);
}

bool WorkerTopics::lacks_layout(const TopicId& id, const std::string& name) const {
  const TopicLayout* const known = core_.cluster.known_topic(name);
  return known == nullptr || known->id != id;
}

void WorkerTopics::layout_changed() {
  if (!alive_ || in_round_ || look_ == core_.cluster.looks()) return;
  if (!patterns_.empty() || topics_.size() < names_.size() ||
      std::ranges::any_of(topics_, [this](const auto& topic) { return lacks_layout(topic.first, topic.second); }))
    search();
}

void WorkerTopics::enlist_all() {
  if (in_round_) return;
  doubts_queue_ = true;
  search();
}

void WorkerTopics::search() {
  in_round_ = true;
  look_ = core_.cluster.looks();
  const auto question = std::make_shared<native::pb::Layout>();
  for (const std::string& name : names_) question->add_names(name);
  for (const std::string& pattern : patterns_) question->add_patterns(pattern);
  question->set_create_missing(!stands_ && options_.create && options_.create_topics);
  ask<native::pb::LayoutReply>(
      native::FrameKind::layout, question, kSearchPatience,
      [this](const Result<native::pb::LayoutReply>& reply) { reply ? found(*reply) : repeat_or_fail(reply.error()); });
}

void WorkerTopics::found(const native::pb::LayoutReply& reply) {
  for (const auto& told : reply.errors()) {
    Error why = to_public(told);
    if (why.code == ErrorCode::unknown_topic && stands_) continue;
    if (why.code == ErrorCode::unknown_topic && !options_.create) why.code = ErrorCode::not_found;
    return repeat_or_fail(why);
  }
  std::set<TopicId> present;
  joining_.clear();
  for (const auto& topic : reply.topics()) {
    const auto id = native::to_topic_id(topic.topic_id());
    if (!id || (topic.storage() == native::pb::STORAGE_MEMORY && !names_.contains(topic.name()))) continue;
    if (present.insert(*id).second && (doubts_queue_ || !topics_.contains(*id)))
      joining_.emplace_back(*id, topic.name());
  }
  std::erase_if(topics_, [&](const auto& topic) {
    return !present.contains(topic.first) && lacks_layout(topic.first, topic.second);
  });
  std::erase_if(left_out_, [&](const TopicId& id) { return !present.contains(id); });
  enlist();
}

void WorkerTopics::enlist() {
  if (joining_.empty() && !doubts_queue_) return finish_round();
  const std::size_t count = std::min(kTopicsInAnEnlist, joining_.size());
  const auto question = std::make_shared<native::pb::Enlist>();
  question->set_queue(options_.queue);
  question->set_queue_id(stands_ ? queue_id_ : 0);
  question->set_create(options_.create);
  for (std::size_t nth = 0; nth < count; ++nth) question->add_topics(joining_[nth].second);
  ask<native::pb::Enlisted>(native::FrameKind::enlist, question, kEnlistPatience,
                            [this, count](const Result<native::pb::Enlisted>& reply) {
                              reply ? joined(*reply, count) : repeat_or_fail(reply.error());
                            });
}

void WorkerTopics::joined(const native::pb::Enlisted& reply, std::size_t count) {
  doubts_queue_ = false;
  queue_id_ = reply.queue_id();
  if (reply.created()) owner_.queue_created(reply.hint());
  // The first topic of a pattern may come after its queue.
  if (!reply.created() && !reply.hint().empty()) core_.cluster.log(LogLevel::warn, reply.hint());
  std::map<std::string, Error> refusals;
  for (const auto& told : reply.refused()) refusals.emplace(told.topic(), to_public(told));
  for (; count > 0; --count, joining_.pop_front()) {
    const auto& [id, name] = joining_.front();
    const auto refusal = refusals.find(name);
    if (refusal == refusals.end()) {
      topics_.emplace(id, name);
      continue;
    }
    const Error& why = refusal->second;
    if (why.retriable || (!stands_ && names_.contains(name))) return repeat_or_fail(why);
    topics_.erase(id);
    if (left_out_.insert(id).second)
      core_.cluster.log(LogLevel::warn, fmt::format("the worker of queue '{}' leaves out topic '{}': {}",
                                                    options_.queue, name, why.message));
  }
  enlist();
}

void WorkerTopics::finish_round() {
  stands_ = true;
  in_round_ = false;
  obstacle_.clear();
  for (const auto& [id, name] : topics_)
    if (lacks_layout(id, name)) {
      core_.cluster.topic(name, false);
      core_.cluster.refresh_layout();
    }
  core_.cluster.follow_nodes();
  owner_.enlisted();
}

void WorkerTopics::repeat_or_fail(const Error& why) {
  if (!why.retriable) return owner_.fail(why);
  obstacle_ = why.message;
  core_.runtime->clock().call_after(kNextRoundAfter, [this, alive = std::weak_ptr(alive_)] {
    if (!alive.expired()) search();
  });
}

}  // namespace sluice
