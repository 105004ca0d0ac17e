#include "broker/app/membership.h"

#include <fmt/format.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <future>
#include <utility>

#include "broker/app/directory/auth_files.h"
#include "broker/app/directory/journal_directory.h"
#include "broker/app/node_certificates.h"
#include "broker/app/node_thread.h"
#include "broker/core/cluster/node_changes.h"
#include "broker/core/topics/telemetry_share.h"
#include "broker/peer/newcomer.h"
#include "protocol/base/log.h"
#include "protocol/sasl/crypto.h"
#include "protocol/transport/net/resolve.h"
#include "protocol/transport/net/tcp.h"
#include "protocol/transport/process/log_writer.h"
#include "protocol/transport/process/service_manager.h"

namespace sluice::broker {

namespace {

constexpr Millis kLookEvery{20};
constexpr Nanos kSayWhyEvery = std::chrono::seconds(10);
/// The old member at a rebuilt machine's address has to be silent for 10 seconds.
constexpr Nanos kJoinWithin = std::chrono::seconds(20);
/// Nodes that have exchanged their addresses write their rows at about the same time.
constexpr Nanos kAddressMovesWithin = std::chrono::seconds(2);

/// Tells systemd about a wait for other nodes. A long wait counts as a finished start, because the gateway's unit and
/// the upgrade of a package would otherwise hang for as long as the other machines are down.
class WaitForNodes {
 public:
  explicit WaitForNodes(std::string_view whom) {
    tell_service_manager(fmt::format("STATUS=Serves no clients yet: waits for {}", whom));
  }
  void has_lasted(Nanos time) {
    constexpr Nanos kHoldsUnitsFor = std::chrono::seconds(5);
    if (time >= kHoldsUnitsFor && !std::exchange(counts_as_started_, true)) tell_service_manager("READY=1");
  }

 private:
  bool counts_as_started_ = false;
};

[[noreturn]] void exit_dismissed(const Error& why) {
  log_error("{}", why.message);
  finish_log();
  ::_exit(3);
}

/// Kubernetes restarts a pod that does not answer while it waits for the others. open_metrics() reports errors later.
std::unique_ptr<OperatorServer> answer_probes(EventLoop& loop, const std::string& listen) {
  const auto address = parse_host_port("metrics.listen", listen);
  if (listen.empty() || !address) return nullptr;
  auto listener = listen_tcp(loop, {.host = address->first, .port = address->second, .reuse_port = false});
  if (!listener) return nullptr;
  auto server = std::make_unique<OperatorServer>(loop, std::vector<Health::AskShard>(), loop, nullptr);
  server->health().waits_for_cluster(false);
  server->listen(std::move(*listener));
  return server;
}

}  // namespace

// ---- The peer port ----

Result<std::unique_ptr<Listener>> Membership::listen_for_peers(EventLoop& loop) {
  const auto self = std::ranges::find(identity_.peers, identity_.node, &PeerAddress::id);
  const int last_port = peer_port_ != 0 || self == identity_.peers.end() ? peer_port_ : self->port;
  const auto address = parse_host_port("peer.listen", peer_listen_address(settings_, last_port));
  if (!address) return fail(address.error());
  auto listener = listen_tcp(
      loop, {.host = address->first, .port = address->second != 0 ? address->second : last_port, .reuse_port = false});
  if (!listener) return fail("peer.listen", std::move(listener.error()));
  peer_port_ = (*listener)->port();
  return listener;
}

Result<void> Membership::describe_peer(NodeInfo& self) const {
  const auto listen = parse_host_port("peer.listen", peer_listen_address(settings_, 0));
  if (!listen) return fail(listen.error());
  std::string advertise = settings_.peer_advertise;
  // An operator who names an interface for the nodes means that one.
  const bool is_named =
      settings_.peer_listen != "auto" && !listen->first.empty() && listen->first != "0.0.0.0" && listen->first != "::";
  if (advertise.empty() && !is_named && !settings_.kafka_advertise.empty())
    advertise = host_port_text(
        NodeListeners::advertised("kafka.advertise", settings_.kafka_advertise, {.host = {}, .port = 1, .address = {}})
            ->first,
        peer_port_);
  const auto peer = NodeListeners::advertised("peer.advertise", advertise, {listen->first, peer_port_, {}});
  if (!peer) return fail(peer.error());
  std::tie(self.peer_host, self.peer_port) = *peer;
  self.shards = identity_.shards;
  self.instance = key_.instance;
  self.zone = settings_.cluster_zone;
  self.level = settings_.level;
  self.max_batch_bytes = settings_.kafka_max_request_bytes;
  if (struct statvfs disk{}; ::statvfs(settings_.data_dir.c_str(), &disk) == 0)
    self.telemetry_bytes = percent_of(std::uint64_t{disk.f_frsize} * disk.f_blocks,
                                      static_cast<std::uint64_t>(settings_.telemetry_disk_percent));
  return {};
}

Result<void> Membership::open_peers() {
  auto stored = read_cluster_key(settings_.data_dir);
  if (!stored) return fail(stored.error());
  if (!settings_.cluster_key_file.empty() && key_of_setting(settings_).value_or("") != stored->key)
    log_warn("cluster.key_file is ignored: this node keeps the key with which it has joined");
  const auto key = TlsKey::make(stored->key);
  if (!key) return fail(key.error());
  // All nodes have to share one CA, so it has to exist before the first of them joins.
  if (certificates_->offers_tls())
    if (auto made = certificates_->ensure(); !made) return fail(made.error());
  const auto auth_key = load_auth_key(settings_.data_dir);
  if (!auth_key) return fail(auth_key.error());

  Result<std::unique_ptr<Listener>> listener;
  on_thread(*threads_.shards.front(), [&](NodeThread& thread) { listener = listen_for_peers(thread.loop); });
  if (!listener) return fail(listener.error());
  key_ = std::move(*stored);
  on_thread(*threads_.long_requests, [](NodeThread& thread) {
    if (thread.operators) thread.operators->health().is_member();
  });
  const std::uint64_t life = os_seed();
  // A node with the operator's certificate passes on the CA that it has got earlier.
  const auto authority = [certificates = certificates_, unused = read_authority_file(settings_.data_dir)] {
    const HeldCa own = certificates->own_ca();
    return own.text.empty() ? unused : own.text;
  };
  std::vector<NodeThread*> shards;
  for (const auto& thread : threads_.shards) shards.push_back(thread.get());
  return threads_.on_every_shard([&](NodeThread& thread) -> Result<void> {
    thread.unit->connect_peers({dial_peers(thread.loop, *key), life, *auth_key, authority, exit_dismissed, founders_});
    if (&thread != shards.front()) return {};
    thread.shared_ca = std::make_unique<SharedCa>(thread.unit->services().context(), certificates_);
    thread.peer_port = std::make_unique<PeerPort>(
        thread.loop, std::move(*listener), [shards, key = *key](ShardId id, LooseSocket socket) {
          if (id.value >= shards.size()) return;
          shards[id.value]->loop.post([&to = *shards[id.value], key, socket = std::move(socket)]() mutable {
            if (to.unit) to.unit->accept_peer(open_peer_socket(to.loop, *key, std::move(socket)));
          });
        });
    return {};
  });
}

// ---- The start ----

Result<std::optional<pb::Joined>> Membership::ask_to_join(const ClusterKey& key, NewcomerOptions options,
                                                          std::optional<Nanos> patience) {
  const auto tls = TlsKey::make(key.key);
  if (!tls) return fail(tls.error());
  EventLoop loop({.spin = Nanos(0)});
  auto listener = listen_for_peers(loop);
  if (!listener) return fail(listener.error());
  const std::uint32_t shards = options.self.shards;
  if (auto described = describe_peer(options.self); !described) return fail(described.error());
  options.self.id = NodeId(1);
  options.self.shards = shards;
  options.self.instance = key.instance;

  std::optional<Result<std::optional<pb::Joined>>> outcome;
  Newcomer newcomer(loop, dial_peers(loop, *tls), std::move(options), [&](auto ended) { outcome = std::move(ended); });
  const PeerPort port(loop, std::move(*listener), [&](ShardId, LooseSocket socket) {
    if (auto stream = open_peer_socket(loop, **tls, std::move(socket))) newcomer.accept(std::move(stream));
  });
  const auto probes = patience ? nullptr : answer_probes(loop, settings_.metrics_listen);
  const SteadyTime begun = loop.steady();
  SteadyTime say_why = begun + std::chrono::seconds(2);
  std::optional<WaitForNodes> wait;
  if (!patience) wait.emplace("the nodes of cluster.join");
  while (!outcome) {
    bool due = false;
    const Clock::TimerId timer = loop.call_after(kLookEvery, [&] { due = true; });
    loop.run_while([&] { return !due && !outcome; });
    if (!due) loop.cancel(timer);
    if (outcome) break;
    if (patience && loop.steady() - begun > *patience)
      return fail(Errc::invalid_argument, "no node of the invitation has admitted this one. " + newcomer.waits_for());
    if (patience) continue;
    wait->has_lasted(loop.steady() - begun);
    if (pause_(Millis(0))) return fail(Errc::shutting_down, "a signal has ended the wait for the cluster");
    if (loop.steady() < say_why) continue;
    say_why = loop.steady() + kSayWhyEvery;
    log_info("this node waits for the nodes of cluster.join. {}", newcomer.waits_for());
  }
  if (*outcome && !patience) founders_ = **outcome ? (**outcome)->founders() : newcomer.founders();
  return std::move(*outcome);
}

Result<void> Membership::find_cluster(storage::Disk& disk, const std::optional<FoundIdentity>& found,
                                      std::uint32_t new_shards) {
  if (found && found->identity.in_cluster()) return {};
  const auto key = key_of_setting(settings_).and_then(
      [&](std::string secret) { return store_cluster_key(settings_.data_dir, std::move(secret)); });
  if (!key) return fail(key.error());
  NewcomerOptions options{
      {}, parse_peer_list("cluster.join", settings_.cluster_join).value(), {}, found && found->finished};
  options.self.shards = found ? found->identity.shards : new_shards;
  // A journal without its data directory has acknowledged records, and joining would remove it.
  if (!options.has_data)
    if (auto none = check_no_journals(disk, settings_); !none) return none;
  const auto joined = ask_to_join(*key, std::move(options), std::nullopt);
  if (!joined) return fail(joined.error());
  if (*joined) return write_joining(settings_.data_dir, **joined);
  log_info("this node founds the cluster");
  founds_ = true;
  if (!found) return {};
  NodeIdentity identity = found->identity;
  identity.add_need(kNeedsCluster);
  return (found->finished ? write_identity : write_unfinished_identity)(disk, settings_.data_dir, identity);
}

Result<NodeInfo> Membership::describe_self() const {
  NodeInfo self;
  self.id = identity_.node;
  self.name = settings_.node_name;
  if (auto described = listeners_.describe(self); !described) return fail(described.error());
  if (!has_peer_port()) return self;
  return describe_peer(self).map([&] { return self; });
}

Result<void> Membership::enter() {
  if (identity_.in_cluster()) return await_cluster();
  threads_.wait_for_every_shard(
      [](NodeThread& thread, std::function<void()> done) { thread.when_ready = std::move(done); });
  return announce();
}

Result<void> Membership::announce() {
  const auto self = describe_self();
  if (!self) return fail(self.error());
  std::promise<Result<void>> done;
  NodeThread& controller = *threads_.shards[0];  // group 0 is pinned to shard 0
  controller.loop.post(
      [&] { controller.unit->announce_node(*self, [&](Result<void> result) { done.set_value(std::move(result)); }); });
  return done.get_future().get();
}

Result<void> Membership::await_cluster() {
  if (auto opened = open_peers(); !opened) return opened;
  const auto self = describe_self();
  if (!self) return fail(self.error());
  on_thread(*threads_.shards.front(), [&](NodeThread& thread) {
    listeners_.open_admin_socket(thread);
    thread.unit->announce_node(*self, [](const Result<void>&) {});
    thread.metrics = std::make_unique<MetricsPage>(*thread.unit, thread.loop);
  });
  on_thread(*threads_.long_requests, [](NodeThread& thread) {
    if (thread.operators) thread.operators->health().waits_for_cluster(true);
  });
  WaitForNodes wait("a majority of its cluster");
  // Clients of an ordinary start may wait for its links and elections.
  constexpr Nanos kClientsWaitFor = std::chrono::seconds(2);
  bool refuses = false;
  for (Nanos waited = kLookEvery, shared_for{0};; waited += kLookEvery) {
    bool may_serve = false, is_led = false;
    Result<void> has_own_addresses;
    on_thread(*threads_.shards.front(), [&](NodeThread& thread) {
      may_serve = thread.unit->services().members().may_serve();
      if (may_serve) thread.shared_ca->begin();
      may_serve = may_serve && !thread.shared_ca->holds_up_clients();
      is_led = thread.unit->services().cluster().leadership(kControllerGroup).ready;
      has_own_addresses = check_client_addresses(thread.unit->services().cluster().nodes(), *self);
    });
    if (may_serve && (has_own_addresses || shared_for >= kAddressMovesWithin)) {
      tell_service_manager("STATUS=");
      return has_own_addresses;
    }
    wait.has_lasted(waited);
    if (may_serve) shared_for += kLookEvery;
    if (!is_led && waited >= kClientsWaitFor && !std::exchange(refuses, true)) listeners_.refuse_clients();
    if (pause_(kLookEvery)) return fail(Errc::shutting_down, "a signal has ended the wait for the cluster");
    if (waited % kSayWhyEvery == Nanos(0))
      log_warn(
          "this node serves no clients until it has the cluster's newest rows; `sluice cluster status` shows which "
          "nodes it reaches, and whether its disk is full. If the others are lost for good, `sluiced recover` makes a "
          "single node of it");
  }
}

// ---- Invite and join ----

decltype(UnitSeams::change_process) Membership::chores_for(NodeThread& thread) {
  return [this, &thread](ClusterChange change, UniqueFunction<void(Result<ClusterChanged>)> done) {
    const std::lock_guard lock(chores_mutex_);
    chores_.emplace_back([this, &thread, change = std::move(change), done = std::move(done)]() mutable {
      auto outcome = change.what == ClusterChange::What::invite ? invite() : join(change.invitation);
      on_thread(thread, [&](NodeThread&) { done(std::move(outcome)); });
    });
    wake_();
  };
}

bool Membership::do_chores() {
  std::vector<UniqueFunction<void()>> chores;
  {
    const std::lock_guard lock(chores_mutex_);
    chores.swap(chores_);
  }
  for (auto& chore : chores)
    if (!admitted_) chore();
  return admitted_.has_value();
}

Result<ClusterChanged> Membership::invite() {
  if (key_.key.empty()) {
    if (auto reachable = listeners_.check_reachable(); !reachable) return fail(reachable.error());
    sasl::SecureRandom random;
    if (auto stored = store_cluster_key(settings_.data_dir, sasl::random_bytes(random, TlsKey::kBytes)); !stored)
      return fail(stored.error());
    // A directory that is marked needs its port at every start, so the port is tried first.
    Result<void> marked;
    on_thread(*threads_.shards.front(),
              [&](NodeThread& thread) { marked = listen_for_peers(thread.loop).map([](const auto&) {}); });
    std::promise<Result<void>> written;
    if (marked) {
      on_thread(*threads_.shards.front(), [&](NodeThread& thread) {
        thread.unit->found_cluster([&](Result<void> outcome) { written.set_value(std::move(outcome)); });
      });
      marked = written.get_future().get();
    }
    if (auto opened = marked.and_then([this] { return open_peers(); }).and_then([this] { return announce(); }); !opened)
      return fail(opened.error());
    on_thread(*threads_.shards.front(), [](NodeThread& thread) { thread.shared_ca->begin(); });
  }
  constexpr std::size_t kMostInviters = 12;  // a terminal takes lines of 4 KiB
  Invitation invitation{identity_.cluster_id, key_.key, {}};
  on_thread(*threads_.shards.front(), [&](NodeThread& thread) {
    for (const auto& [id, row] : thread.unit->services().cluster().nodes())
      if (row.state == NodeState::member && row.peer_port != 0 && invitation.nodes.size() < kMostInviters)
        invitation.nodes.push_back({row.peer_host, row.peer_port});
  });
  return ClusterChanged{invitation_text(invitation)};
}

bool Membership::has_topics() {
  bool found = false;
  on_thread(*threads_.shards.front(), [&](NodeThread& thread) {
    found = std::ranges::any_of(thread.unit->services().cluster().topics(),
                                [](const auto& topic) { return !topic.second.internal; });
  });
  return found;
}

Result<ClusterChanged> Membership::join(const std::string& text) {
  const auto invitation = parse_invitation(text);
  if (!invitation) return fail(invitation.error());
  if (invitation->cluster_id == identity_.cluster_id) return ClusterChanged{{}, identity_.node};
  if (!key_.key.empty())
    return fail(Errc::invalid_argument,
                "this node has invited others, or is part of another cluster. To let it join this one, stop it and "
                "empty its data directory");
  if (has_topics())
    return fail(Errc::invalid_argument,
                "this node has topics, which joining would erase. Let the node with the data invite the others, or "
                "delete the topics");
  if (auto reachable = listeners_.check_reachable(); !reachable) return fail(reachable.error());
  const auto key = store_cluster_key(settings_.data_dir, invitation->key);
  if (!key) return fail(key.error());
  const auto self = describe_self();
  if (!self) return fail(self.error());
  NewcomerOptions options{*self, invitation->nodes, invitation->cluster_id};
  options.self.shards = identity_.shards;
  auto joined = ask_to_join(*key, std::move(options), kJoinWithin);
  if (!joined) return fail(Errc::invalid_argument, joined.error().message);
  if (auto sound = identity_of(joined->value(), identity_.shards); !sound) return fail(sound.error());
  admitted_ = std::move(*joined);
  return ClusterChanged{{}, NodeId(admitted_->node())};
}

void Membership::review_admission() {
  if (admitted_ && has_topics()) {
    log_error(
        "a client has created a topic meanwhile, so this node stays a single one. `sluice node remove {}` makes the "
        "cluster forget it",
        admitted_->node());
    admitted_.reset();
  }
}

void Membership::store_admission() {
  if (const auto admitted = std::exchange(admitted_, std::nullopt))
    if (auto written = write_joining(settings_.data_dir, *admitted); !written)
      log_error("this node stays a single one: {}", written.error().message);
}

}  // namespace sluice::broker
