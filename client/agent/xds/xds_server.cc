#include "client/agent/xds/xds_server.h"

#include <fmt/format.h>

#include <mutex>

#include "client/agent/process/quiet_thread.h"
#include "client/agent/xds/ads_endpoint.h"
#include "client/agent/xds/configuration.h"
#include "client/agent/xds/followed_service.h"
#include "client/agent/xds/loop_signal.h"
#include "protocol/base/plain_text.h"
#include "protocol/transport/net/unix_socket.h"
#include "protocol/transport/web/server/server.h"

namespace sluice::agent::xds {
namespace {

/// gRPC opens a connection for each target of each process.
constexpr std::size_t kMostConnections = 4'096, kMostServices = 1'024;
/// A program that makes a channel for each call finds its service still followed.
constexpr std::chrono::minutes kUnusedFor{10};

class RunningServer final : public XdsServer {
 public:
  RunningServer(Client& client, Identity& identity, Options options, Events events)
      : identity_(identity),
        events_(std::move(events)),
        configuration_(std::move(options)),
        context_{client,
                 loop_,
                 broker::make_host_resolver(*loop_),
                 identity.credentials().user,
                 configuration_.options.upstreams,
                 std::bind_front(&RunningServer::take_destination, this),
                 std::bind_front(&RunningServer::note, this)},
        endpoint_(configuration_,
                  {.rejected = [this](const std::string& what) { note(rejection_line(what)); },
                   .broken = [this](const std::string& why) { note("a stream of xDS has ended: " + why); },
                   .stirred = [this] { turn_soon(); }}) {}

  ~RunningServer() override {
    loop_->stop();
    if (thread_.joinable()) thread_.join();
    server_.close();
  }

  Result<void> listen() {
    const std::string& path = configuration_.options.paths.socket;
    const std::size_t slash = path.rfind('/');
    auto listener =
        broker::listen_unix(*loop_, path.substr(0, slash), path.substr(slash + 1), broker::UnixPeers::by_mode);
    if (!listener) return Error{ErrorCode::invalid_argument, listener.error().message};
    server_.listen(std::move(*listener));
    take_own_state();
    identity_.watch(own_state_changed_);
    thread_ = quiet_thread([this] { loop_->run(); });
    return {};
  }

  void admit(bool open) override {
    if (admits_.exchange(open) != open) own_state_changed_();
  }
  void turn_away(bool turns_away) override {
    if (turns_away_.exchange(turns_away) != turns_away) own_state_changed_();
  }
  bool turns_away() const override {
    const std::lock_guard lock(mutex_);
    return verdict_.turns_away;
  }
  bool accepted() const override {
    const std::lock_guard lock(mutex_);
    return verdict_.accepted;
  }
  std::string rejection() const override {
    const std::lock_guard lock(mutex_);
    return verdict_.rejection;
  }

 private:
  struct Verdict {
    bool accepted = false, turns_away = false;
    std::string rejection;
    friend bool operator==(const Verdict&, const Verdict&) = default;
  };

  void note(const std::string& line) const {
    if (events_.note) events_.note(visible(line));
  }

  std::string rejection_line(const std::string& what) const {
    return fmt::format("{} rejects {}", configuration_.options.mode == Mode::envoy ? "Envoy" : "gRPC", what);
  }

  void take_own_state() {
    configuration_.admits = admits_;
    configuration_.turns_away = turns_away_;
    if (configuration_.options.program_port != 0)
      configuration_.callers = identity_.callers(configuration_.options.service);
    outdate();
  }

  void take_destination(const std::string& service, const Destination& destination) {
    configuration_.destinations[service] = destination;
    outdate();
  }

  void outdate() {
    endpoint_.outdate();
    turn_soon();
  }

  void turn_soon() {
    if (!next_turn_.is_set()) next_turn_.set({});
  }

  void turn() {
    follow_wanted_services();
    endpoint_.respond();
    Verdict now;
    now.turns_away = configuration_.turns_away;
    for (const AdsStream* stream : endpoint_.streams()) {
      now.turns_away = now.turns_away && stream->has_answered(Kind::routes);
      now.accepted = now.accepted || configuration_.is_complete_at(*stream);
      if (const std::string what = stream->rejection(); !what.empty()) now.rejection = visible(rejection_line(what));
    }
    {
      const std::lock_guard lock(mutex_);
      if (std::exchange(verdict_, now) == now) return;
    }
    if (events_.changed) events_.changed();
  }

  void follow_wanted_services() {
    wanted_ = configuration_.upstream_services();
    for (const AdsStream* stream : endpoint_.streams()) wanted_.merge(Configuration::services_of(*stream));
    if (services_.size() + wanted_.size() > kMostServices) drop_unwanted_services();
    for (const std::string& name : wanted_)
      if (services_.size() < kMostServices) services_.try_emplace(name, context_, name);
    if (services_.size() > wanted_.size() && !next_drop_.is_set()) next_drop_.set(kUnusedFor);
    if (wanted_.size() > kMostServices && !std::exchange(told_limit_, true))
      note(fmt::format("the program calls more than {} services, and calls to the others fail", kMostServices));
  }

  void drop_unwanted_services() {
    const auto is_unwanted = [this](const auto& one) { return !wanted_.contains(one.first); };
    std::erase_if(services_, is_unwanted);
    std::erase_if(configuration_.destinations, is_unwanted);
  }

  const std::shared_ptr<broker::EventLoop> loop_ =
      std::make_shared<broker::EventLoop>(broker::EventLoopOptions{.spin = {}});
  const std::function<void()> own_state_changed_ = loop_signal(loop_, [this] { take_own_state(); });
  std::atomic<bool> admits_ = false, turns_away_ = false;
  mutable std::mutex mutex_;
  Verdict verdict_;  ///< under mutex_

  // The rest belongs to the loop's thread while that runs.
  Identity& identity_;
  const Events events_;
  Configuration configuration_;
  const FollowedService::Context context_;
  Names wanted_;
  std::map<std::string, FollowedService> services_;
  bool told_limit_ = false;
  Deadline next_turn_{*loop_, [this] { turn(); }}, next_drop_{*loop_, [this] { drop_unwanted_services(); }};
  AdsEndpoint endpoint_;
  web::Server server_{*loop_,
                      {.most_connections = kMostConnections, .most_of_a_site = kMostConnections, .local_grpc = true},
                      endpoint_};
  std::thread thread_;
};

}  // namespace

Result<std::unique_ptr<XdsServer>> XdsServer::start(Client& client, Identity& identity, Options options,
                                                    Events events) {
  auto server = std::make_unique<RunningServer>(client, identity, std::move(options), std::move(events));
  if (const Result<void> listens = server->listen(); !listens) return listens.error();
  return std::unique_ptr<XdsServer>(std::move(server));
}

}  // namespace sluice::agent::xds
