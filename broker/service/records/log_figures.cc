#include "broker/service/records/log_figures.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <numeric>
#include <utility>

#include "broker/core/cluster/spread.h"
#include "broker/service/ask_leaders.h"
#include "broker/service/cluster/peers.h"
#include "broker/service/cluster/question_handlers.h"
#include "broker/service/records/figure_messages.h"
#include "broker/service/records/own_figures.h"

namespace sluice::broker {
namespace {

/// The further passes bridge a hand-over of a group, but no election.
constexpr int kPassesAtLeaders = 3;
constexpr Millis kBetweenFigurePasses{100}, kFiguresAnsweredWithin{3'000};

/// One call. A pass asks for all logs that still lack their figures. The messages and pauses under way keep it alive.
class LogCensus : public std::enable_shared_from_this<LogCensus> {
 public:
  enum class Source : std::uint8_t { own_replicas, own_leaders, all_leaders };

  LogCensus(ServiceContext& context, AskedLogs asked, TakeLogFigures done)
      : context_(context), asked_(std::move(asked)), figures_(asked_.logs.size()), done_(std::move(done)) {}

  void begin(Source source) {
    source_ = source;
    passes_left_ = source == Source::all_leaders ? kPassesAtLeaders : 1;
    lacking_.resize(figures_.size());
    std::iota(lacking_.begin(), lacking_.end(), 0);
    end_within(asked_.options.limit);
    begin_pass();
  }

 private:
  using Places = std::vector<std::size_t>;

  void begin_pass() {
    if (!done_) return;
    std::map<ShardId, Places> by_shard;
    std::map<NodeId, Places> by_node;
    const NodeId self = context_.options.node;
    for (const std::size_t place : std::exchange(lacking_, {})) {
      const RaftGroupId group = asked_.logs[place].group;
      const NodeId leader = source_ == Source::all_leaders ? context_.view.leadership(group).leader : self;
      if (leader == NodeId())
        take(place, {Error{Errc::not_leader, fmt::format("Raft group {} has no leader; retry", group.value)}});
      else
        (leader == self ? by_shard[context_.shard_of(group)] : by_node[leader]).push_back(place);
    }
    waiting_ = by_shard.size() + by_node.size();
    if (waiting_ == 0) return context_.defer([call = shared_from_this()] { call->end_pass(); });
    if (!by_node.empty()) end_within(asked_.options.leaders_limit);
    for (auto& [shard, places] : by_shard) ask_shard(shard, std::move(places));
    for (auto& [node, places] : by_node) ask_other_node(node, std::move(places));
  }

  /// A question is about the last ones of `places`, and its answer removes them.
  AskedLogs last_of(const Places& places, std::size_t most) const {
    AskedLogs some{{}, asked_.options};
    for (const std::size_t place : std::span(places).last(std::min(most, places.size())))
      some.logs.push_back(asked_.logs[place]);
    return some;
  }

  /// Returns whether the same source has to be asked for more.
  bool take_last(Places& places, std::vector<LogFigures> told) {
    if (!done_) return false;
    const std::size_t first = places.size() - told.size();
    for (std::size_t nth = 0; nth < told.size(); ++nth) take(places[first + nth], std::move(told[nth]));
    places.resize(first);
    if (first == 0 && --waiting_ == 0) end_pass();
    return first > 0;
  }

  void take(std::size_t place, LogFigures told) {
    if (told.error && (told.error->code == Errc::not_leader || told.error->code == Errc::not_ready))
      lacking_.push_back(place);
    figures_[place] = std::move(told);
  }

  void ask_shard(ShardId shard, Places places) {
    AskedLogs some = last_of(places, kAskedAtOnce);
    context_.post(shard, [call = shared_from_this(), some = std::move(some), places = std::move(places),
                          only_led = source_ != Source::own_replicas,
                          origin = context_.id](ServiceContext& there) mutable {
      there.post(origin, [call = std::move(call), places = std::move(places), asked = there.id,
                          told = read_own_figures(there, some.logs, some.options, only_led)](ServiceContext&) mutable {
        if (call->take_last(places, std::move(told))) call->ask_shard(asked, std::move(places));
      });
    });
  }

  /// The shards of the controller's group are always linked.
  void ask_other_node(NodeId node, Places places) {
    pb::Question question;
    question.set_figures(encode_logs_question(last_of(places, kMostLogsAQuestion)));
    auto ask = [call = shared_from_this(), node, places = std::move(places), text = question.SerializeAsString(),
                origin = context_.id](ServiceContext& there) mutable {
      auto answered = [call = std::move(call), node, places = std::move(places), origin,
                       &there](const Result<SharedBytes>& bytes) mutable {
        there.post(origin, [call = std::move(call), node, places = std::move(places),
                            answer = std::string(bytes ? as_text(*bytes) : "")](ServiceContext&) mutable {
          call->take_answer(node, std::move(places), answer);
        });
      };
      if (there.nodes == nullptr || !there.nodes->reachable(node, kControllerGroup)) return answered(SharedBytes());
      there.nodes->ask(node, kControllerGroup, SharedBytes::copy_of(as_bytes(text)), std::move(answered));
    };
    context_.post(context_.shard_of(kControllerGroup), std::move(ask));
  }

  void take_answer(NodeId node, Places places, std::string_view bytes) {
    pb::Answer answer;
    if (!answer.ParseFromString(bytes)) answer.Clear();
    auto told = decode_logs_answer(answer.body(), std::min(places.size(), kMostLogsAQuestion), node);
    if (!told) {
      const Error silent{Errc::not_ready, fmt::format("its leader, node {}, has not answered; retry", node.value)};
      told = std::vector<LogFigures>(places.size(), {silent});
    }
    if (take_last(places, std::move(*told))) ask_other_node(node, std::move(places));
  }

  void end_pass() {
    if (lacking_.empty() || context_.draining) return end();
    if (source_ == Source::own_replicas && context_.view.level() >= kLevelOfGroupRows) {
      source_ = Source::all_leaders;
      return begin_pass();
    }
    if (--passes_left_ == 0) return end();
    context_.clock.call_after(kBetweenFigurePasses, [call = shared_from_this()] { call->begin_pass(); });
  }

  void end_within(Millis limit) {
    const SteadyTime time = context_.clock.steady() + limit;
    if (time >= deadline_) return;
    deadline_ = time;
    if (timer_ != 0) context_.clock.cancel(timer_);
    timer_ = context_.clock.call_at(time, [weak = weak_from_this()] {
      const auto call = weak.lock();
      if (!call) return;
      call->timer_ = 0;
      call->end();
    });
  }

  void end() {
    if (!done_) return;
    if (timer_ != 0) context_.clock.cancel(timer_);
    for (LogFigures& one : figures_)
      if (!one.error && one.end.value < 0) one.error = Error{Errc::timed_out, "there was no answer in time; retry"};
    std::exchange(done_, nullptr)(std::move(figures_));
  }

  ServiceContext& context_;
  const AskedLogs asked_;
  std::vector<LogFigures> figures_;
  TakeLogFigures done_;  ///< empty: the call is over
  Source source_ = Source::own_replicas;
  Places lacking_;           ///< for the next pass
  std::size_t waiting_ = 0;  ///< shards and nodes
  int passes_left_ = 0;
  SteadyTime deadline_ = SteadyTime::max();
  Clock::TimerId timer_ = 0;
};

void answer_about_logs(ServiceContext& context, const pb::Question& question, QuestionHandlers::RawReply done) {
  const auto bytes_of_answer = [](const pb::Answer& answer) {
    return SharedBytes::copy_of(as_bytes(answer.SerializeAsString()));
  };
  auto asked = decode_logs_question(question.figures());
  if (!asked) return done(bytes_of_answer(refusing_answer(asked.error())));
  asked->options.limit = kFiguresAnsweredWithin;
  auto reply = [bytes_of_answer, done = std::move(done)](const std::vector<LogFigures>& figures) mutable {
    pb::Answer answer;
    answer.set_body(encode_logs_answer(figures));
    done(bytes_of_answer(answer));
  };
  std::make_shared<LogCensus>(context, std::move(*asked), std::move(reply))->begin(LogCensus::Source::own_leaders);
}

}  // namespace

void ask_log_figures(ServiceContext& context, std::vector<WantedLog> logs, LogFigureOptions options,
                     TakeLogFigures done) {
  std::make_shared<LogCensus>(context, AskedLogs{std::move(logs), options}, std::move(done))
      ->begin(options.only_leaders || has_spread_groups(context.view) ? LogCensus::Source::all_leaders
                                                                      : LogCensus::Source::own_replicas);
}

void ask_routed_figures(ServiceContext& context, const std::vector<Result<WantedLog>>& routed, LogFigureOptions options,
                        TakeLogFigures done) {
  std::vector<WantedLog> logs;
  std::map<std::size_t, Error> refused;
  for (std::size_t nth = 0; nth < routed.size(); ++nth)
    routed[nth] ? logs.push_back(*routed[nth]) : void(refused.emplace(nth, routed[nth].error()));
  if (refused.empty()) return ask_log_figures(context, std::move(logs), options, std::move(done));
  ask_log_figures(context, std::move(logs), options,
                  [refused = std::move(refused), done = std::move(done)](std::vector<LogFigures> told) mutable {
                    std::vector<LogFigures> all(told.size() + refused.size());
                    for (auto& [nth, why] : refused) all[nth].error = std::move(why);
                    for (auto next = told.begin(); LogFigures & one : all)
                      if (!one.error) one = std::move(*next++);
                    done(std::move(all));
                  });
}

void add_figures_handler(ServiceContext& context) {
  context.service<QuestionHandlers>().add_for_node(
      [](const pb::Question& question) { return !question.figures().empty(); },
      [&context](const pb::Question& question, QuestionHandlers::RawReply done) {
        answer_about_logs(context, question, std::move(done));
      });
}

}  // namespace sluice::broker
