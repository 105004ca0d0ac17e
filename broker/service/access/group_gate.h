// The part of the gate for consumer groups (gate.h). Owner: Gate.
#pragma once

#include "broker/api/group_api.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

using GroupsDescribed = UniqueFunction<void(std::vector<ConsumerGroupDescription>)>;
/// Calls `describe` for the groups that the caller may describe. A group whose topics it may not describe gets an error.
void describe_allowed_groups(ServiceContext& context, const CallerPtr& caller, std::vector<std::string> groups,
                             GroupsDescribed done,
                             UniqueFunction<void(std::vector<std::string>, GroupsDescribed)> describe);

class GroupGate final : public GroupApi {
 public:
  GroupGate(ServiceContext& context, BrokerApi& services) : context_(context), services_(services) {}

  void find_coordinators(const CallerPtr& caller, std::vector<std::string> groups, Millis timeout,
                         UniqueFunction<void(std::vector<Result<void>>)> done) override;
  void join(const CallerPtr& caller, std::string group, JoinRequest request,
            UniqueFunction<void(JoinReply)> done) override;
  void sync(const CallerPtr& caller, std::string group, SyncRequest request,
            UniqueFunction<void(SyncReply)> done) override;
  void heartbeat(const CallerPtr& caller, std::string group, MemberName member, std::int32_t generation,
                 UniqueFunction<void(Result<void>)> done) override;
  void leave(const CallerPtr& caller, std::string group, std::vector<MemberName> members,
             UniqueFunction<void(std::vector<Result<void>>)> done) override;
  void beat(const CallerPtr& caller, std::string group, ConsumerBeat request,
            UniqueFunction<void(ConsumerBeatReply)> done) override;
  void commit(const CallerPtr& caller, CommitRequest request, UniqueFunction<void(CommitReply)> done) override;
  void offsets(const CallerPtr& caller, OffsetsRequest request, UniqueFunction<void(OffsetsReply)> done) override;
  void list(const CallerPtr& caller, UniqueFunction<void(GroupList)> done) override;
  void describe(const CallerPtr& caller, std::vector<std::string> groups,
                UniqueFunction<void(std::vector<GroupDescription>)> done) override;
  void describe_consumers(const CallerPtr& caller, std::vector<std::string> groups,
                          UniqueFunction<void(std::vector<ConsumerGroupDescription>)> done) override;
  void change(const CallerPtr& caller, GroupChange change, UniqueFunction<void(Result<void>)> done) override;
  void remove(const CallerPtr& caller, std::vector<std::string> groups,
              UniqueFunction<void(std::vector<Result<void>>)> done) override;
  void remove_offsets(const CallerPtr& caller, std::string group, std::vector<OffsetsRequest::Part> parts,
                      UniqueFunction<void(CommitReply)> done) override;

 private:
  GroupApi& inner() { return services_.groups(); }

  ServiceContext& context_;
  BrokerApi& services_;
};

}  // namespace sluice::broker
