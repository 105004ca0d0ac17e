#include "client/gateway/nats/feeds.h"

#include <fmt/format.h>

#include "client/gateway/logins/caller.h"
#include "client/gateway/nats/headers.h"
#include "protocol/base/utf8.h"

namespace sluice::gateway::nats {

class Feeds::Feed : public std::enable_shared_from_this<Feed> {
 public:
  Feed(Hub& hub, Router& router, Key key, Position from)
      : hub_(hub), router_(router), key_(std::move(key)), from_(from) {
    start();
  }
  void hold_until_start(const Hold& hold) {
    if (holds_) keep(*holds_, hold);
  }

 private:
  /// Members of one name would take each other's records, whoever their users are.
  std::string native_group() const {
    constexpr std::size_t kMostNameBytes = 200;
    const std::string& name = key_.queue_group;
    const std::string plain =
        name.size() <= kMostNameBytes && is_utf8(name) ? name : fmt::format("{:016x}", id_of(name));
    return key_.user == 0 ? plain : fmt::format("{}.{:016x}.{}", hub_.context.options.names.set, key_.user, plain);
  }

  void start() {
    const auto started = [this] {
      from_ = Position::end();
      holds_.reset();
      problem_.clear();
    };
    const auto ended = [this](const Error& why) {
      holds_.reset();
      const bool is_gone = why.code == ErrorCode::unknown_topic || why.code == ErrorCode::unknown_topic_id;
      if (!is_gone)
        problem_.raise("NATS' clients get no records of " + key_.topic, why.with_grant("--consume " + key_.topic));
      next_start_.set(Millis(1'000));
    };
    tail_.emplace(hub_,
                  SubscribeOptions{
                      .topics = {key_.topic}, .from = from_, .queue_group = native_group(), .credit_bytes = 512U << 10},
                  Tail::Events{started, [this](Batch batch) { shared_from_this()->deliver(std::move(batch)); },
                               [this](std::uint64_t records) { hub_.drop("retention", records); }, ended});
  }

  void deliver(Batch batch) {
    hub_.wanted_pause = {};
    for (std::string headers; const Record& record : batch) {
      headers.clear();
      add_headers_of(headers, record);
      const Msg msg{key_.topic, {}, headers, record.value.value_or("")};
      if (msg.payload_bytes() > hub_.options.max_payload_bytes)
        hub_.drop("too_large");
      else
        router_.deliver_record(msg, {key_.queue_group, key_.user});
    }
    // The broker sends more only after the batch's end.
    if (hub_.wanted_pause > Nanos(0)) hub_.clock.call_after(hub_.wanted_pause, [held = std::move(batch)] {});
  }

  Hub& hub_;
  Router& router_;
  const Key key_;
  Position from_;
  std::optional<std::vector<Hold>> holds_{std::in_place};
  std::optional<Tail> tail_;
  ProblemSlot problem_{hub_.context.problems, key_.topic};
  Deadline next_start_{hub_.clock, [this] { start(); }};
};

Feeds::Key Feeds::key_of(const Topics::ByName::value_type& topic, const Interest& interest) {
  return {topic.first, topic.second.id, std::string(interest.queue_group),
          interest.queue_group.empty() ? 0 : interest.user->id};
}

std::vector<Feeds::Key> Feeds::keys_of(const Interest& interest) const {
  std::vector<Key> keys;
  const std::string_view start = literal_start(interest.pattern);
  const Topics::ByName& all = topics_.by_name();
  for (auto topic = all.lower_bound(start); topic != all.end() && topic->first.starts_with(start); ++topic) {
    if (matches(interest.pattern, topic->first) && interest.user->may_consume(topic->first))
      keys.push_back(key_of(*topic, interest));
    if (interest.is_literal) break;
  }
  return keys;
}

Feeds::Wanted* Feeds::find_or_start(const Key& key) {
  if (const auto found = feeds_.find(key); found != feeds_.end()) return &found->second;
  if (!lacks_room_ && feeds_.size() < hub_.options.feeds) {
    const Position from = topics_.find(key.topic)->is_new ? Position::start() : Position::end();
    return &(feeds_[key] = {std::make_shared<Feed>(hub_, router_, key, from)});
  }
  if (!std::exchange(lacks_room_, true))
    hub_.report_limit(
        fmt::format("it reads {} pairs of topic and queue group, so {} stays unread", feeds_.size(), key.topic));
  return nullptr;
}

bool Feeds::add(const Interest& interest, const Hold& hold) {
  bool reads_all = true;
  for (const Key& key : keys_of(interest)) {
    Wanted* const wanted = find_or_start(key);
    reads_all &= wanted != nullptr;
    if (wanted == nullptr) continue;
    wanted->interests += interest.members.size() == 1 ? 1 : 0;
    wanted->feed->hold_until_start(hold);
  }
  return reads_all;
}

void Feeds::remove(const Interest& interest) {
  for (const Key& key : keys_of(interest))
    if (const auto found = feeds_.find(key); found != feeds_.end() && --found->second.interests == 0)
      feeds_.erase(found);
}

void Feeds::review() {
  lacks_room_ = false;
  for (auto& [key, wanted] : feeds_) wanted.interests = 0;
  for (const auto& topic : topics_.by_name())
    interests_.for_each_match(topic.first, [&](const Interest& interest) {
      if (interest.gateway != kHere || !interest.user->may_consume(topic.first)) return;
      if (Wanted* const wanted = find_or_start(key_of(topic, interest))) ++wanted->interests;
    });
  if (std::erase_if(feeds_, [](const auto& one) { return one.second.interests == 0; }) > 0 && lacks_room_) review();
}

}  // namespace sluice::gateway::nats
