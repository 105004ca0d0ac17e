// The part of ShardUnit that belongs to a cluster: its links, and the changes that operators ask for.
#include <algorithm>
#include <functional>
#include <utility>

#include "broker/app/shard_unit.h"
#include "broker/service/archive/archive_service.h"
#include "broker/service/balance/balancer.h"
#include "broker/service/cluster/on_shard.h"
#include "broker/service/recovery/inquiry.h"
#include "broker/service/tables/row_checks.h"
#include "protocol/base/log.h"

namespace sluice::broker {

bool ShardUnit::ready() {
  if (!links_) return !identity_.in_cluster() && shard_.ready();
  if (services_.cluster().is_sidelined(identity_.node)) return false;
  return shard_.id() != ShardId(0) || services_.members().was_in_sync();
}

void ShardUnit::found_cluster(UniqueFunction<void(Result<void>)> done) {
  identity_file_->change([](NodeIdentity& stored) { stored.add_need(kNeedsCluster); }, std::move(done));
}

void ShardUnit::connect_peers(ClusterSeams seams) {
  constexpr std::uint64_t kLeastWindow = 1U << 20;
  LinkOptions options{.cluster_id = identity_.cluster_id,
                      .self = identity_.node,
                      .shard = shard_.id(),
                      .shards = identity_.shards,
                      .life = seams.life};
  options.window_bytes = std::clamp<std::uint64_t>(kafka_settings(settings_, identity_).max_requests_memory / 4,
                                                   kLeastWindow, options.window_bytes);
  options.listed = parse_peer_list("cluster.join", settings_.cluster_join).value_or(std::vector<HostPort>());
  links_ = std::make_unique<Links>(std::move(options), LinkSeams{clock_, shard_, &services_.members()},
                                   std::move(seams.dial));
  shard_.connect_peers([this](RaftGroupId group, RaftMessage message) { links_->send(group, std::move(message)); },
                       [this](NodeId node, const CopyQuestion& question, CopyAnswered done) {
                         links_->ask(node, question, std::move(done));
                       });
  native().await_cluster();
  const auto remember = [this](const std::vector<PeerAddress>& peers, std::uint32_t level) {
    identity_file_->change(
        [&](NodeIdentity& stored) {
          stored.peers = peers;
          stored.level = level;
        },
        [](const Result<void>& written) {
          if (!written) log_warn("the addresses of the other nodes are not stored: {}", written.error().message);
        });
  };
  services_.members().connect(
      *links_,
      {identity_.peers, identity_.level, std::move(seams.auth_key), std::move(seams.authority), remember,
       std::move(seams.dismissed), [this] { return kafka_.tell_growth(); }, [this] { native_.send_clients_away(); },
       replicas_of(shard_.id(), identity_), std::bind_front(&ShardUnit::store_replica, this), seams.founders});
}

void ShardUnit::store_replica(RaftGroupId group, bool listed, UniqueFunction<void(Result<void>)> done) {
  on_shard_of(services_.context(), kControllerGroup, std::chrono::seconds(30), std::move(done),
              [first = units_.front(), group, listed](ServiceContext&, auto written) {
                first->identity_file_->change([&](NodeIdentity& stored) { list_replica(stored, group, listed); },
                                              std::move(written));
              });
}

/// The answer stays on this shard, because it holds a connection's memory. Only its number travels.
void ShardUnit::change_cluster(ClusterChange change, UniqueFunction<void(Result<ClusterChanged>)> done) {
  using enum ClusterChange::What;
  constexpr std::size_t kMostChanges = 16;
  const bool of_process = change.what == invite || change.what == join;
  if (of_process && !change_process_) return done(fail(Errc::unsupported, "this node can't be part of a cluster"));
  if (of_process && identity_.has_need(kNeedsDrill))
    return done(
        fail(Errc::invalid_argument, "this node is a drill, which stays alone; restore the point without --drill"));
  if (changes_.size() >= kMostChanges)
    return done(fail(Errc::busy, "many changes of the cluster are under way; retry"));
  changes_.emplace(++last_change_, std::move(done));
  const auto answer = [this, number = last_change_](Result<ClusterChanged> outcome) {
    changes_.extract(number).mapped()(std::move(outcome));
  };
  RowAttributes author = attributes_of(*std::exchange(change.caller, nullptr));
  if (of_process) return change_process_(std::move(change), answer);
  services_.post(ShardId(0), [change, answer, author = std::move(author), origin = shard_.id()](ServiceContext& there) {
    const auto reply = [&there, answer, origin](const Result<ClusterChanged>& outcome) {
      there.post(origin, [answer, outcome](ServiceContext&) { answer(outcome); });
    };
    const auto changed = [reply](const Result<void>& outcome) { reply(outcome.map([] { return ClusterChanged(); })); };
    if (change.what == archive_now || change.what == archive_anew)
      return wish_for_point(there, change.what == archive_anew, [reply](const Result<std::uint64_t>& round) {
        reply(round.map([](std::uint64_t least) { return ClusterChanged{.round = least}; }));
      });
    if (change.what == ClusterChange::What::recover)
      return recover_groups(there, change.recovery, author, [reply](const Result<std::vector<PlannedRestart>>& plan) {
        reply(plan.map([](const auto& restarts) { return ClusterChanged{.restarts = restarts}; }));
      });
    Members& members = there.service<Members>();
    if (change.what == finish_upgrade) return members.finish_upgrade(changed);
    if (change.what == remove) return remove_member(there, change.node, author, changed);
    if (change.what == pause || change.what == resume)
      return pause_balance(there, change.what == pause, author, changed);
    members.drain(change.node, change.what == drain, author, changed);
  });
}

}  // namespace sluice::broker
