// A GroupApi that records its calls. Owner: FakeBroker.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "broker/api/group_api.h"

namespace sluice::broker {

/// A coordinator that records the requests of groups, for the test to answer.
class FakeGroups final : public GroupApi {
 public:
  template <class Request, class Outcome>
  struct Asked {
    std::string group;
    Request request;
    UniqueFunction<void(Outcome)> done;
  };
  struct Beat {
    MemberName member;
    std::int32_t generation;
  };
  struct Nothing {};
  using Results = std::vector<Result<void>>;
  std::deque<Asked<std::vector<std::string>, Results>> finds, removals;
  std::deque<Asked<JoinRequest, JoinReply>> joins;
  std::deque<Asked<SyncRequest, SyncReply>> syncs;
  std::deque<Asked<Beat, Result<void>>> beats;
  std::deque<Asked<std::vector<MemberName>, Results>> leaves;
  std::deque<Asked<ConsumerBeat, ConsumerBeatReply>> consumer_beats;
  std::deque<Asked<std::vector<std::string>, std::vector<ConsumerGroupDescription>>> consumer_descriptions;
  std::deque<Asked<CommitRequest, CommitReply>> commits;
  std::deque<Asked<GroupChange, Result<void>>> changes;
  std::deque<Asked<OffsetsRequest, OffsetsReply>> questions;
  std::deque<Asked<Nothing, GroupList>> lists;
  std::deque<Asked<std::vector<std::string>, std::vector<GroupDescription>>> descriptions;
  std::deque<Asked<std::vector<OffsetsRequest::Part>, CommitReply>> offset_removals;

  void find_coordinators(const CallerPtr&, std::vector<std::string> groups, Millis,
                         UniqueFunction<void(Results)> done) override {
    finds.push_back({"", std::move(groups), std::move(done)});
  }
  void join(const CallerPtr&, std::string group, JoinRequest request, UniqueFunction<void(JoinReply)> done) override {
    joins.push_back({std::move(group), std::move(request), std::move(done)});
  }
  void sync(const CallerPtr&, std::string group, SyncRequest request, UniqueFunction<void(SyncReply)> done) override {
    syncs.push_back({std::move(group), std::move(request), std::move(done)});
  }
  void heartbeat(const CallerPtr&, std::string group, MemberName member, std::int32_t generation,
                 UniqueFunction<void(Result<void>)> done) override {
    beats.push_back({std::move(group), {std::move(member), generation}, std::move(done)});
  }
  void leave(const CallerPtr&, std::string group, std::vector<MemberName> members,
             UniqueFunction<void(Results)> done) override {
    leaves.push_back({std::move(group), std::move(members), std::move(done)});
  }
  void beat(const CallerPtr&, std::string group, ConsumerBeat request,
            UniqueFunction<void(ConsumerBeatReply)> done) override {
    consumer_beats.push_back({std::move(group), std::move(request), std::move(done)});
  }
  void describe_consumers(const CallerPtr&, std::vector<std::string> groups,
                          UniqueFunction<void(std::vector<ConsumerGroupDescription>)> done) override {
    consumer_descriptions.push_back({"", std::move(groups), std::move(done)});
  }
  void commit(const CallerPtr&, CommitRequest request, UniqueFunction<void(CommitReply)> done) override {
    commits.push_back({request.group, std::move(request), std::move(done)});
  }
  void offsets(const CallerPtr&, OffsetsRequest request, UniqueFunction<void(OffsetsReply)> done) override {
    questions.push_back({request.group, std::move(request), std::move(done)});
  }
  void list(const CallerPtr&, UniqueFunction<void(GroupList)> done) override {
    lists.push_back({"", {}, std::move(done)});
  }
  void describe(const CallerPtr&, std::vector<std::string> groups,
                UniqueFunction<void(std::vector<GroupDescription>)> done) override {
    descriptions.push_back({"", std::move(groups), std::move(done)});
  }
  void change(const CallerPtr&, GroupChange change, UniqueFunction<void(Result<void>)> done) override {
    changes.push_back({change.group, std::move(change), std::move(done)});
  }
  void remove(const CallerPtr&, std::vector<std::string> groups, UniqueFunction<void(Results)> done) override {
    removals.push_back({"", std::move(groups), std::move(done)});
  }
  void remove_offsets(const CallerPtr&, std::string group, std::vector<OffsetsRequest::Part> parts,
                      UniqueFunction<void(CommitReply)> done) override {
    offset_removals.push_back({std::move(group), std::move(parts), std::move(done)});
  }
};

}  // namespace sluice::broker
