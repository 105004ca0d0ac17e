// The broker's side of the console. It checks each call's rights, as the gate does for BrokerApi.
// Owner: PlatformUnit. Thread safety: the platform's thread.
#pragma once

#include "broker/api/console_api.h"
#include "broker/service/console/inspection.h"
#include "broker/service/console/survey.h"

namespace sluice::broker {

class ConsoleService final : public ConsoleApi {
 public:
  /// `search_thread` has the SearchService.
  ConsoleService(ServiceContext& context, AccessApi& access, Survey& survey, ShardId search_thread)
      : context_(context), access_(access), survey_(survey), search_thread_(search_thread) {}
  /// The node serves.
  void begin() { survey_.begin(); }

  void figures(bool fresh, UniqueFunction<void(FiguresPtr)> done) override;
  const History& history(bool recent) const override { return survey_.history(recent); }
  InspectionApi& inspection() override { return inspection_; }
  void group(const CallerPtr& caller, std::string id, bool fresh,
             UniqueFunction<void(Result<GroupFigures>)> done) override;
  void clients(const CallerPtr& caller, std::string_view topic,
               UniqueFunction<void(Result<TopicClientList>)> done) override;
  void search(const CallerPtr& caller, SearchRequest request, UniqueFunction<void(Result<SearchStep>)> done) override;
  void changes(const CallerPtr& caller, ChangeQuery query, UniqueFunction<void(Result<ChangePage>)> done) override;
  void listing(const CallerPtr& caller, ListingQuery query, UniqueFunction<void(Result<ListingPage>)> done) override;
  void send(const CallerPtr& caller, ProducePart part, UniqueFunction<void(Result<Offset>)> done) override;
  void change_group(const CallerPtr& caller, GroupChange request, UniqueFunction<void(Result<void>)> done) override;
  void remove_group(const CallerPtr& caller, std::string group, UniqueFunction<void(Result<void>)> done) override;
  void drain_node(const CallerPtr& caller, NodeId node, bool drained, UniqueFunction<void(Result<void>)> done) override;
  void pause_balance(const CallerPtr& caller, bool paused, UniqueFunction<void(Result<void>)> done) override;

 private:
  /// Calls `work(context, answer)` on another thread, and `done` with the answer here.
  template <class Outcome, class Work>
  void on_thread(ShardId thread, Work work, UniqueFunction<void(Outcome)> done);
  /// The same on the thread of searches, for a caller who may read the topic.
  template <class Value, class Work>
  void read_topic(const CallerPtr& caller, const std::string& topic, Work work,
                  UniqueFunction<void(Result<Value>)> done);
  void add_history(GroupFigures group, UniqueFunction<void(Result<GroupFigures>)> done);
  void ask_coordinator(const Caller& caller, std::string_view group, pb::ConsoleQuestion question,
                       UniqueFunction<void(Result<void>)> done);
  void ask_for_change(const Caller& caller, RaftGroupId group, pb::ConsoleQuestion question, ConsoleAnswered done);
  void follow_leader(RaftGroupId group, pb::ConsoleQuestion question, SteadyTime until, ConsoleAnswered done);

  ServiceContext& context_;
  AccessApi& access_;
  Survey& survey_;
  Inspection inspection_{context_, access_};
  const ShardId search_thread_;
  bool has_changed_ = false;  ///< something, since the last figures
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::broker
