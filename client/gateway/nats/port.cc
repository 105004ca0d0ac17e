#include "client/gateway/nats/port.h"

#include "client/gateway/nats/session.h"
#include "protocol/base/patience.h"

namespace sluice::gateway::nats {
namespace {

class WiredPort final : public Port {
 public:
  WiredPort(Desk& desk, Admission& admission, const FollowedKeys& auth, const web::Server& http,
            std::function<void()> started)
      : admission_(admission),
        http_(http),
        started_(std::move(started)),
        logins_(desk, admission, auth),
        hub_(desk.context, desk.logins.view()) {
    next_look_.set({});
  }
  ~WiredPort() override { connections_.clear(); }

  bool has_started() const override { return !started_; }
  std::size_t connections() const override { return connections_.by_id().size(); }

  void accept(web::StreamPtr stream, Listening& at) override {
    const web::IpAddress address = web::IpAddress::of_peer(stream->peer()).value_or(web::IpAddress());
    std::shared_ptr<void>& newcomers = newcomers_[address.site()];
    if (!newcomers) newcomers = std::make_shared<char>();
    const bool floods = std::cmp_greater(newcomers.use_count(), hub_.options.newcomers_of_a_site) &&
                        !web::is_within(address, hub_.context.options.trusted_proxies);
    auto owned = std::make_unique<Session>(connections_, board_, logins_, at, std::move(stream), newcomers);
    Session& session = *owned;
    connections_.add(std::move(owned));
    if (!admits()) return session.close("starting", "the gateway does not know the present users and topics");
    if (floods) return session.close("limit", "its address has --max-address-connections without a CONNECT");
    if (connections() + http_.connections() <= hub_.options.connections) return session.greet();
    hub_.report_limit("it has --max-connections");
    session.close("limit", "the gateway has --max-connections");
  }

  void review_users() override {
    hub_.users.review();
    const std::optional<std::string> holder = own_holder();
    if (holder) hub_.self = hub_.users.get(*holder);
    knows_self_ |= holder.has_value();
    if (knows_self_) board_.review();
    for_each_session(&Session::review_login);
  }

  NatsFigures figures() const override {
    constexpr std::size_t kShownClients = 100;
    NatsFigures all = hub_.figures;
    all.connections = connections();
    board_.add_figures(all);
    std::map<std::array<std::string_view, 3>, NatsClients> alike;
    for_each_session([&](const Session& session) {
      if (!session.user) return;
      NatsClients& clients = alike[{session.options.name, session.options.lang, session.user->principal}];
      if (clients.connections == 0) clients = {session.options.name, session.options.lang, session.user->principal};
      ++clients.connections;
      clients.subscriptions += session.subscriptions();
    });
    for (auto& [key, clients] : alike) all.clients.push_back(std::move(clients));
    std::ranges::sort(all.clients, std::greater(), &NatsClients::connections);
    all.clients.resize(std::min(all.clients.size(), kShownClients));
    return all;
  }

  void drain() override {
    hub_.drains = true;
    review_users();
  }
  void end_connections(Nanos within) override {
    // The first half is for clients that leave by themselves, or wait for a reply.
    const auto half = static_cast<std::uint64_t>(within.count()) / 2;
    for_each_session([&](Session& session) { session.end_after(Nanos(half + hub_.random.below(half + 1))); });
  }
  void finish() override {
    connections_.clear();
    board_.finish();
  }
  bool is_settled() const override { return board_.is_settled(); }

 private:
  void for_each_session(const std::function<void(Session&)>& visit) const {
    for (const auto& [id, connection] : connections_.by_id())
      if (!connection->is_closed()) visit(static_cast<Session&>(*connection));
  }

  bool admits() { return admission_.trusts_logins() && logins_.needs_login().has_value() && has_been_ready_; }

  /// nullopt: that is not known yet.
  std::optional<std::string> own_holder() {
    const std::string principal = hub_.context.clients.control.principal();
    if (!admission_.trusts_logins() || principal.empty() || !logins_.needs_login().has_value()) return std::nullopt;
    if (principal == broker::kAnonymous) return "";
    std::string name = principal.substr(broker::kUserPrefix.size());
    if (!broker::subject_in(principal)) return name;
    ask_for_own_roles();
    return own_roles_ ? std::optional(name + *own_roles_) : std::nullopt;
  }

  /// An issuer gives roles that no row shows.
  void ask_for_own_roles() {
    if (std::exchange(asks_for_roles_, true)) return;
    hub_.client.admin().auth_status().then(
        hub_.context.on_loop(life_, [this](const Result<sluice_auth::AuthStatus>& status) {
          if (status) {
            own_roles_.emplace();
            for (const std::string& role : status->roles) *own_roles_ += "\n" + role;
            review_users();
          }
          asks_for_roles_ = false;
        }));
  }

  void look() {
    next_look_.set(started_ || hub_.drains ? Millis(20) : Millis(500));
    if (!knows_self_) review_users();
    has_been_ready_ |= board_.is_ready();
    if (started_ && (admits() || hub_.clock.steady() >= starts_by_)) std::exchange(started_, nullptr)();
    if (!admission_.trusts_logins())
      for_each_session([](Session& session) {
        if (session.user && session.user->id != 0)
          session.close("logins_unavailable", "the users are older than --trust-stale");
      });
    for_each_session(&Session::look);
    std::erase_if(newcomers_, [](const auto& site) { return site.second.use_count() == 1; });
    hub_.users.forget_unused(hub_.clock.steady());
    hub_.end_old_problems();
    board_.look();
    if (has_started() && !admits())
      closed_.raise({"nats_closed",
                     "the NATS port admits no clients: the gateway does not know the present users and topics",
                     "Check the broker and the gateway's rights: sluice status"});
    else
      closed_.clear();
  }

  const Admission& admission_;
  const web::Server& http_;
  std::function<void()> started_;
  BrokerLogins logins_;
  Hub hub_;
  const SteadyTime starts_by_ = hub_.clock.steady() + with_patience(std::chrono::seconds(4));
  bool knows_self_ = false, has_been_ready_ = false, asks_for_roles_ = false;
  std::optional<std::string> own_roles_;                       ///< as in a holder
  std::map<web::IpAddress, std::shared_ptr<void>> newcomers_;  ///< each session holds a copy until its CONNECT
  Connections connections_{hub_};
  Switchboard board_{hub_, connections_};
  ProblemSlot closed_{hub_.context.problems};
  Deadline next_look_{hub_.clock, [this] { look(); }};
  Lifetime life_;
};

}  // namespace

std::unique_ptr<Port> Port::make(Desk& desk, Admission& admission, const FollowedKeys& auth, const web::Server& http,
                                 std::function<void()> started) {
  return std::make_unique<WiredPort>(desk, admission, auth, http, std::move(started));
}

}  // namespace sluice::gateway::nats
