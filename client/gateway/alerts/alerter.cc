#include "client/gateway/alerts/alerter.h"

#include <fmt/format.h>

#include <algorithm>

#include "client/gateway/alerts/courier.h"
#include "client/gateway/alerts/ledger.h"
#include "client/gateway/alerts/peers.h"
#include "client/gateway/alerts/posted.h"
#include "client/gateway/alerts/set_watch.h"
#include "client/gateway/alerts/tracker.h"
#include "protocol/base/log.h"

namespace sluice::gateway::alerts {
namespace {

/// A node with a stuck shard answers after 5 seconds.
constexpr Millis kAnswerLimit{8'000};

/// Rounds come a little early or late, so the time ends between two of them.
std::optional<Millis> renewal_for(const Receiver& receiver, Millis round) {
  if (receiver.format != Format::alertmanager) return std::nullopt;
  return kRoundsToEnd * std::min(round, kUsualRound) - round / 2;
}

struct Channel {
  Channel(const Context& context, const Receiver& receiver, const Rank& rank, Millis round)
      : courier(context.seams.outside, receiver, context.options.machine),
        ledger(receiver.mark(), rank, renewal_for(receiver, round)),
        failing(context.problems) {}

  Courier courier;
  Ledger ledger;
  ProblemSlot failing;
  Counts::Posts posts;
};

class WiredAlerter final : public Alerter {
 public:
  WiredAlerter(const Settings& settings, Context context)
      : context_(std::move(context)),
        round_(settings.round),
        tracker_(round_, settings.muted_codes, context_.clock.steady()) {
    for (const Receiver& receiver : settings.receivers) channels_.emplace_back(context_, receiver, rank_, round_);
    next_round_.set(kAnswerLimit);  // the first attempt to connect gets as much time as a question
  }

  void connect(const Result<Client>& client) override {
    client_ = client;
    if (client || rounds_ == 0) next_round_.set({});
    if (!client) return;
    connected_.emplace(Context{context_.options, context_.seams, {*client, {}, {}, {}}, context_.problems});
    peers_.emplace(*connected_, [this] { return note(); });
    set_watch_.emplace(*connected_);
    posted_.emplace(*connected_);
    loaded_by_ = context_.clock.steady() + kAnswerLimit;
  }

  Counts counts() const override {
    Counts all{open_.size(), rounds_};
    for (const Channel& channel : channels_) all.receivers[channel.courier.receiver().name] = channel.posts;
    return all;
  }

 private:
  void begin_round() {
    began_ = context_.clock.steady();
    if (!client_) return take(client_.error());
    set_watch_->look();
    if (!tracker_.has_cluster_id())
      client_->admin().cluster(kAnswerLimit).then(context_.on_loop(life_, [this](const Result<ClusterInfo>& cluster) {
        if (cluster) tracker_.set_cluster_id(cluster->cluster_id);
      }));
    client_->admin().problems(kAnswerLimit).then(context_.on_loop(life_, [this](const BrokerAnswer& answer) {
      answer ? take(answer) : take(answer.error().with_grant(context_.options.names.right()));
    }));
  }

  void take(const BrokerAnswer& answer) {
    restore_once();
    std::list<Problem> of_gateways = context_.problems.present;
    if (set_watch_) set_watch_->add_problems(peers_->registered(), of_gateways);
    tracker_.take(answer, of_gateways, context_.clock.steady(), context_.clock.wall());
    open_ = tracker_.open();
    if (answer) return peers_->ask([this] { end_round(); });
    if (peers_) peers_->miss();
    end_round();
  }

  void restore_once() {
    if (!posted_ || !posted_->is_loaded() || std::exchange(is_restored_, true)) return;
    for (Channel& channel : channels_)
      for (const Alert& alert : posted_->open_at(channel.courier.receiver().mark())) {
        tracker_.restore(alert);
        channel.ledger.restore(alert, began_);
      }
  }

  void end_round() {
    ++rounds_;
    next_round_.set(std::max<Nanos>(began_ + round_ - context_.clock.steady(), {}));
    if (!is_restored_ && began_ < loaded_by_) return;
    const std::vector<Note> notes = peers_ ? peers_->notes() : std::vector<Note>();
    for (Channel& channel : channels_) {
      if (channel.courier.is_busy()) continue;
      const std::vector<Alert> planned = channel.ledger.plan(open_, notes, began_, context_.clock.wall());
      if (planned.empty() && !channel.failing.is_raised()) continue;
      channel.courier.post(
          planned, [this, &channel, planned](const base::Result<void>& outcome) { settle(channel, planned, outcome); });
    }
  }

  /// A failure becomes an alert itself. The posts go on, even if they are empty, until the receiver is back.
  void settle(Channel& channel, const std::vector<Alert>& planned, const base::Result<void>& outcome) {
    if (outcome && posted_) posted_->note(channel.courier.receiver().mark(), planned);
    const std::string& name = channel.courier.receiver().name;
    channel.ledger.settle(planned, outcome.has_value());
    ++(outcome ? channel.posts.delivered : channel.posts.failed);
    log_debug("a post to {} has {}; alerts in it: {}", name, outcome ? "arrived" : "failed", planned.size());
    if (outcome) return channel.failing.clear();
    channel.failing.raise({"alerts_failing",
                           fmt::format("the gateway on {} can't post alerts to {}: {}", context_.options.machine, name,
                                       outcome.error().message),
                           "Check the receiver, and try its URL with --alert-test", false});
  }

  Note note() const {
    Note own{rank_};
    for (const auto& [mark, alert] : open_) own.open.insert(mark);
    for (const Channel& channel : channels_) own.receivers[channel.courier.receiver().mark()] = channel.ledger.posts();
    return own;
  }

  const Context context_;  ///< without clients
  const Millis round_;
  const Rank rank_{context_.clock.wall().count(), context_.run};
  Result<Client> client_ = Error{ErrorCode::not_connected, "no node has accepted a connection"};
  Tracker tracker_;
  OpenAlerts open_;
  std::list<Channel> channels_;
  // These exist from the first connection on.
  std::optional<Context> connected_;
  std::optional<Peers> peers_;
  std::optional<SetWatch> set_watch_;
  std::optional<Posted> posted_;
  SteadyTime loaded_by_{0};  ///< later posts don't wait for `posted_`, and may repeat an alert
  bool is_restored_ = false;
  SteadyTime began_{0};
  std::uint64_t rounds_ = 0;
  Deadline next_round_{context_.clock, [this] { begin_round(); }};
  Lifetime life_;
};

}  // namespace

std::unique_ptr<Alerter> Alerter::make(const Settings& settings, Options options, Seams seams, Problems& problems) {
  return std::make_unique<WiredAlerter>(settings, Context{std::move(options), std::move(seams), {}, problems});
}

}  // namespace sluice::gateway::alerts
