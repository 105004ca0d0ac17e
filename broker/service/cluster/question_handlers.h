// Passes each question of another node (questions.proto) to the service that has added a handler for it. So the
// services of the cluster know none of the services that answer.
//
// Invariants: services add their handlers in their constructors. A question has one subject, and so one handler. A
// handler for a leader runs only while this node leads the question's group.
// Owner: ShardServices. Thread safety: the shard's thread.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "broker/service/questions.pb.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

void set_error(pb::Answer& answer, const Error& error);
pb::Answer refusing_answer(const Error& error);
/// A name that errc_name() never returns gives `internal`.
Errc errc_named(std::string_view name);
std::optional<Error> error_of(const pb::Answer& answer);
/// The error for a group that this node does not lead.
Error not_served(RaftGroupId group);

/// These two make the result of a QuestionHandlers::GroupOf.
inline std::optional<RaftGroupId> group_if(bool is_own, std::uint32_t group) {
  return is_own ? std::optional(RaftGroupId(group)) : std::nullopt;
}
inline std::optional<RaftGroupId> controller_if(bool is_own) { return group_if(is_own, kControllerGroup.value); }

class QuestionHandlers {
 public:
  static constexpr ServiceName kName = ServiceName::questions;

  /// A handler calls its reply once, perhaps inside the call. The question is valid only during the call.
  using Reply = UniqueFunction<void(pb::Answer)>;
  using RawReply = UniqueFunction<void(SharedBytes)>;
  using NodeHandler = UniqueFunction<void(const pb::Question&, RawReply)>;
  using LeaderHandler = UniqueFunction<void(const pb::Question&, Reply)>;
  /// Whether the question is one of the handler's.
  using IsOwn = bool (*)(const pb::Question&);
  /// Returns the group whose leader must answer; nullopt: the question is not one of the handler's.
  using GroupOf = std::optional<RaftGroupId> (*)(const pb::Question&);

  explicit QuestionHandlers(ServiceContext& context) : context_(context) { context.offer(*this); }

  /// Adds a handler of questions that every node answers for itself.
  void add_for_node(IsOwn is_own, NodeHandler handler) { for_node_.emplace_back(is_own, std::move(handler)); }
  /// Adds a handler of questions that only a group's leader answers. Its answers get the group's applied index.
  void add_for_leader(GroupOf group_of, LeaderHandler handler) {
    for_leader_.emplace_back(group_of, std::move(handler));
  }

  /// As in PeerService.
  void answer(const SharedBytes& bytes, RawReply done);
  /// Answers a question for a leader, from this node or another one.
  void answer_as_leader(const pb::Question& question, Reply done);

 private:
  /// A question without a handler is one for the controller, and gets nullptr.
  std::pair<RaftGroupId, LeaderHandler*> find_for_leader(const pb::Question& question);

  ServiceContext& context_;
  std::vector<std::pair<IsOwn, NodeHandler>> for_node_;
  std::vector<std::pair<GroupOf, LeaderHandler>> for_leader_;
};

}  // namespace sluice::broker
