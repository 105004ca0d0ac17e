// Knows which subjects are topics. It warns when a subject in use changes its kind, because its clients can't tell.
// Thread safety: the loop's thread. Owner: Port.
#pragma once

#include <array>

#include "client/gateway/nats/hub.h"

namespace sluice::gateway::nats {

struct Topic {
  std::string id;
  bool memory = false;
  bool is_new = false;  ///< it was created since the last list; only during Topics' callback
  std::optional<SteadyTime> published = {};
  bool has_taken_requests = false;  ///< it came by mistake, so its deletion needs no warning
};

class Topics {
 public:
  using ByName = std::map<std::string, Topic, std::less<>>;

  Topics(Hub& hub, std::function<void()> changed);

  /// Begins to follow them, and begins again if the gateway's own rights have changed.
  void follow();
  bool are_known() const { return seen_with_.has_value(); }
  Topic* find(std::string_view subject) const {
    const auto found = index_.find(subject);
    return found == index_.end() ? nullptr : found->second;
  }
  /// Whether a topic with this name would be missing here, for lack of a right.
  bool may_be_hidden(std::string_view subject) const;
  /// It has neither Sluice's own topics, nor any that look like an inbox.
  const ByName& by_name() const { return by_name_; }
  /// Notes that a request to a live subject has found a server.
  void note_request(std::string_view subject);

 private:
  struct Request {
    std::size_t subject_hash = 0;
    SteadyTime time{0};
  };
  void take(const std::vector<TopicInfo>& listed);
  void report_change(const std::string& what, std::string advice, const std::string& name);

  Hub& hub_;
  const std::function<void()> changed_;
  ByName by_name_;
  tsl::robin_map<std::string_view, Topic*> index_;
  std::optional<User> followed_with_;
  std::optional<User> seen_with_;         ///< the gateway's rights at the last list
  std::array<Request, 16'384> requests_;  ///< by hash; a newer subject takes the place
  Admin::TopicWatch follower_;
  Lifetime life_;
};

}  // namespace sluice::gateway::nats
