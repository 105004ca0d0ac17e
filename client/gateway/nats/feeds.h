// Reads the topics that subscriptions match. One subscriber serves each pair of topic and queue group.
//
// Invariants: a feed counts the interests that want it. So each change of topics or rights needs a review().
// Thread safety: the loop's thread. Owner: Port.
#pragma once

#include "client/gateway/nats/router.h"
#include "client/gateway/nats/topics.h"

namespace sluice::gateway::nats {

class Feeds {
 public:
  Feeds(Hub& hub, Interests& interests, Router& router, const Topics& topics)
      : hub_(hub), interests_(interests), router_(router), topics_(topics) {}

  /// The interest has got a member. Returns false if a topic stays unread, because of the limit.
  bool add(const Interest& interest, const Hold& hold);
  /// The interest has lost its last member.
  void remove(const Interest& interest);
  void review();
  bool has_room_again() const { return lacks_room_ && feeds_.size() < hub_.options.feeds; }

 private:
  struct Key {
    std::string topic, topic_id, queue_group;
    std::uint64_t user = 0;
    friend auto operator<=>(const Key&, const Key&) = default;
  };
  class Feed;
  struct Wanted {
    std::shared_ptr<Feed> feed;
    std::size_t interests = 0;
  };

  static Key key_of(const Topics::ByName::value_type& topic, const Interest& interest);
  std::vector<Key> keys_of(const Interest& interest) const;
  /// nullptr: there is no room for it.
  Wanted* find_or_start(const Key& key);

  Hub& hub_;
  Interests& interests_;
  Router& router_;
  const Topics& topics_;
  std::map<Key, Wanted> feeds_;
  bool lacks_room_ = false;  ///< some interests are not counted, so only review() starts feeds
};

}  // namespace sluice::gateway::nats
