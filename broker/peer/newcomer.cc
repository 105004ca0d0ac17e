#include "broker/peer/newcomer.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "broker/service/cluster/leaders.h"

namespace sluice::broker {

namespace {

constexpr Nanos kAskEvery = std::chrono::milliseconds(200), kAnswerWithin = std::chrono::seconds(5);
constexpr std::size_t kMostAnswering = 64;

NodeInfo without_clients(NodeInfo node) {
  node.kafka_host = node.native_host = "";
  node.kafka_port = node.native_port = 0;
  return node;
}

}  // namespace

/// One JOIN in each direction. The side that asks sends first.
class Newcomer::Exchange final : private Channel::Events {
 public:
  using Answered = UniqueFunction<void(const Result<SharedBytes>&)>;
  /// Without `answered`, it waits for the other side's question.
  Exchange(std::unique_ptr<Stream> stream, Clock& clock, const std::string& own, Answered answered)
      : own_(SharedBytes::copy_of(as_bytes(own))),
        answered_(std::move(answered)),
        channel_(std::move(stream), clock, *this) {
    if (!answered_) return;
    due_ = true;
    channel_.greeted();
    channel_.want_to_write();
  }

 private:
  void writable(native::FrameWriter& urgent) override {
    if (std::exchange(due_, false)) urgent.add(peer::kJoin, 0, peer::pb::Join(), std::span(&own_, 1));
  }
  Result<void> received(const native::Frame& frame) override {
    if (frame.kind != peer::kJoin) return fail(Errc::malformed, "it does not answer as a node of a cluster");
    if (answered_) {
      channel_.close();
      answered_(frame.share(frame.payload));
    } else {
      due_ = true;
      channel_.want_to_write();
    }
    return {};
  }
  void failed(const Error& why) override {
    if (answered_) answered_(fail(why));
  }

  const SharedBytes own_;
  Answered answered_;
  bool due_ = false;
  Channel channel_;
};

Newcomer::Newcomer(Clock& clock, DialPeer dial, NewcomerOptions options, Done done)
    : clock_(clock),
      dial_(std::move(dial)),
      options_(std::move(options)),
      done_(std::move(done)),
      asked_(options_.list.size()) {
  ask_all();
}

Newcomer::~Newcomer() {
  clock_.cancel(timer_);
  for (Asked& asked : asked_)
    if (asked.give_up) asked.give_up();
}

std::string Newcomer::list_text() const {
  std::string text;
  for (const HostPort& node : options_.list) text += (text.empty() ? "" : ",") + host_port_text(node.host, node.port);
  return text;
}

void Newcomer::accept(std::unique_ptr<Stream> stream) {
  if (answering_.size() >= kMostAnswering) answering_.pop_front();
  pb::Joined answer;
  answer.mutable_newcomer()->set_instance(options_.self.instance);
  answer.mutable_newcomer()->set_list(list_text());
  answer.mutable_newcomer()->set_has_data(options_.has_data);
  answering_.emplace_back(clock_.steady(),
                          std::make_unique<Exchange>(std::move(stream), clock_, answer.SerializeAsString(), nullptr));
}

void Newcomer::ask_all() {
  timer_ = clock_.call_after(kAskEvery, [this] { ask_all(); });
  const SteadyTime now = clock_.steady();
  while (!answering_.empty() && now - answering_.front().first > kAskEvery * 5) answering_.pop_front();
  for (std::size_t nth = 0; nth < asked_.size() && done_; ++nth) {
    if (asked_[nth].since && now - *asked_[nth].since > kAnswerWithin)
      take(asked_[nth], fail(Errc::timed_out, "it does not answer"));
    if (!asked_[nth].since) ask(nth);
  }
}

void Newcomer::ask(std::size_t nth) {
  Asked& asked = asked_[nth];
  if (asked.give_up) asked.give_up();
  asked.exchange.reset();
  asked.since = clock_.steady();
  asked.give_up = dial_(
      options_.list[nth].host, options_.list[nth].port, ShardId(0),
      [this, alive = std::weak_ptr(alive_), &asked, attempt = ++asked.attempt](Result<std::unique_ptr<Stream>> stream) {
        if (alive.expired() || attempt != asked.attempt) return;
        if (!stream) return take(asked, fail(stream.error()));
        pb::Join join;
        join.set_node_row(encode_node_row(without_clients(options_.self)));
        join.set_whole_row(encode_node_row(options_.self));
        join.set_only_looks(options_.has_data);
        join.set_cluster_id(options_.cluster_id);
        asked.exchange =
            std::make_unique<Exchange>(std::move(*stream), clock_, join.SerializeAsString(),
                                       [this, &asked](const Result<SharedBytes>& bytes) { take(asked, bytes); });
      });
}

void Newcomer::take(Asked& asked, const Result<SharedBytes>& bytes) {
  asked.since.reset();
  asked.newcomer.reset();
  pb::Joined joined;
  if (!bytes || !joined.ParseFromString(as_text(*bytes))) {
    asked.trouble = bytes ? "its answer can't be read" : bytes.error().message;
    return;
  }
  if (joined.has_newcomer()) {
    const bool same = joined.newcomer().list() == list_text();
    asked.trouble = same ? "" : "it has another cluster.join: " + joined.newcomer().list();
    if (same) asked.newcomer = joined.newcomer();
    return decide();
  }
  pb::Answer answer;
  answer.set_error(joined.error());
  answer.set_why(joined.why());
  if (const auto error = error_of(answer)) {
    asked.trouble = error->message;
    if (error->code == Errc::config || error->code == Errc::limit_reached || error->code == Errc::malformed)
      end(fail(*error));
    return;
  }
  joined.set_own_shards(options_.self.shards);
  if (joined.node() != 0) return end(std::move(joined));
  end(fail(Errc::config,
           "the nodes of cluster.join are a cluster already, and this node has data of its own. Empty its "
           "data directory to let it join, or remove the setting"));
}

std::uint32_t Newcomer::founders() const {
  std::set<std::string> instances;
  for (const Asked& asked : asked_)
    if (asked.newcomer) instances.insert(asked.newcomer->instance());
  return static_cast<std::uint32_t>(instances.size());
}

void Newcomer::decide() {
  if (!options_.cluster_id.empty() ||
      !std::ranges::all_of(asked_, [](const Asked& asked) { return asked.newcomer.has_value(); }))
    return;
  std::set<std::string> with_data;
  for (const Asked& asked : asked_)
    if (asked.newcomer->has_data()) with_data.insert(asked.newcomer->instance());
  if (options_.has_data) with_data.insert(options_.self.instance);
  if (with_data.size() > 1) {
    asked_.front().trouble = "several nodes have data of their own. Empty the data directories of all but one";
    return;
  }
  if ((with_data.empty() ? asked_.front().newcomer->instance() : *with_data.begin()) == options_.self.instance)
    end(std::nullopt);
}

void Newcomer::end(Result<std::optional<pb::Joined>> outcome) {
  if (done_) std::exchange(done_, nullptr)(std::move(outcome));
}

std::string Newcomer::waits_for() const {
  std::string text;
  for (std::size_t nth = 0; nth < asked_.size(); ++nth)
    if (!asked_[nth].trouble.empty())
      text += fmt::format("{}{}: {}", text.empty() ? "" : "; ",
                          host_port_text(options_.list[nth].host, options_.list[nth].port), asked_[nth].trouble);
  if (text.empty() && !options_.cluster_id.empty())
    return "none of them is a member; get a new invitation from a member";
  return text.empty() ? "the first node has not founded the cluster yet" : text;
}

}  // namespace sluice::broker
