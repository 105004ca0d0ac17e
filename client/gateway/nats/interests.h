// The subscriptions of all gateways. Those with the same pattern, queue group and user are one Interest, so a message
// costs one check of rights for them, and the bus one announcement. Thread safety: the loop's thread. Owner: Port.
#pragma once

#include "client/gateway/nats/connection.h"
#include "client/gateway/nats/subjects.h"

namespace sluice::gateway::nats {

/// Stands for this gateway, among the ids of the others.
inline constexpr std::uint64_t kHere = 0;

struct Interest;

struct Subscription {
  Connection& connection;
  std::string_view sid = {};
  std::uint64_t delivered = 0, most = UINT64_MAX;
  Interest* interest = nullptr;  ///< null: it works on a queue
  std::size_t place = 0;         ///< among the members
};

struct Interest : SubjectTree::Entry {
  std::string_view key;  ///< `PATTERN GROUP HOLDER`; the other views refer to it
  std::string_view queue_group;
  UserPtr user;
  bool is_literal = false;
  std::uint64_t gateway = kHere;
  std::vector<Subscription*> members;  ///< only here
  std::uint64_t remote_members = 0;
  bool is_doubted = false;  ///< its gateway lists all its interests, and has not named this one yet

  /// Plain subscriptions of inboxes come and go with each request, and no other gateway has to choose them.
  bool is_announced() const { return !queue_group.empty() || !is_inbox(pattern); }
};

class Interests {
 public:
  using ByKey = std::map<std::string, Interest, std::less<>>;

  /// Each message that matches costs a check for each of them, and such a SUB needs no right.
  static constexpr std::size_t kMostWildcardGroups = 1'000;

  explicit Interests(Users& users) : users_(users) {}

  /// Returns the interest with this key, which may be new; nullptr: the key is malformed.
  Interest* get(std::uint64_t gateway, std::string_view key);
  void erase(Interest& interest);
  void forget(std::uint64_t gateway);
  ByKey& of(std::uint64_t gateway) { return by_gateway_[gateway]; }

  Interest& join(Subscription& subscription, std::string_view pattern, std::string_view queue_group);
  /// The interest stays, also without members.
  static void leave(Subscription& subscription);

  /// `visit` must not call this object.
  template <class Visit>
  void for_each_match(std::string_view subject, Visit visit) {
    tree_.match(subject, found_);
    for (SubjectTree::Entry* const entry : found_) visit(static_cast<Interest&>(*entry));
  }
  /// Whether a SUB would be the user's first in its queue group, among too many groups with this wildcard pattern.
  bool has_too_many_groups(std::string_view pattern, std::string_view queue_group, const User& user);
  std::size_t words() const { return tree_.nodes(); }

 private:
  Users& users_;
  std::map<std::uint64_t, ByKey> by_gateway_;
  SubjectTree tree_;
  std::map<std::pair<std::string, std::uint64_t>, std::size_t> wildcard_groups_;  ///< here, by pattern and user
  std::vector<SubjectTree::Entry*> found_;
};

}  // namespace sluice::gateway::nats
