#include "broker/core/access/shared_keys.h"

#include <fmt/format.h>

#include "broker/core/access/denial.h"
#include "protocol/base/words.h"
#include "protocol/platform/bucket_names.h"
#include "protocol/platform/owner_lists.h"

namespace sluice::broker {
namespace {

constexpr Right kToAlterSharedKey{Resource::config, Operation::alter};

/// The right that lets a user be the owner of a thing.
struct OwnersRight {
  Right right;
  std::string name;
  bool is_pruned = true;  ///< apply removes the thing without --delete

  /// nullopt: the kind is one of a later release.
  static std::optional<OwnersRight> on(const std::string& id) {
    const std::string kind = id.substr(0, id.find('/')), thing = id.substr(id.find('/') + 1);
    if (kind == "route" || kind == "webhook") {
      const std::string item = thing.substr(thing.find('/') + 1),
                        set = item == thing ? std::string(gateway::kDefaultName) : thing.substr(0, thing.find('/'));
      return OwnersRight{kToAlterSharedKey, fmt::format("{}/{}/{}", set, kind, item)};
    }
    if (kind == "setting") return OwnersRight{kToAlterSharedKey, "config/" + thing};
    if (kind == "policy") return OwnersRight{{Resource::service, Operation::serve}, lower_cased(thing)};
    if (kind == "user" || kind == "role")
      return OwnersRight{{Resource::cluster, Operation::alter}, std::string(kClusterName)};
    if (kind == "queue") return OwnersRight{{Resource::group, Operation::alter_configs}, thing, false};
    if (kind != "topic" && kind != "bucket") return std::nullopt;
    return OwnersRight{
        {Resource::topic, Operation::alter_configs}, kind == "topic" ? thing : bucket_data_topic(thing), false};
  }
};

class SharedKeyJudge {
 public:
  SharedKeyJudge(const TableView& config, const SharedKeyWrite& write, const Access& access)
      : config_(config), write_(write), access_(access) {}

  /// A claim keeps the true owner out, and an administrator's next apply would remove the thing.
  Result<void> check_list(const std::string& key, const std::string& value) {
    const Row* const row = config_.find(key);
    const OwnerClaims before = row == nullptr ? OwnerClaims() : parse_owner_list(row->value, row->revision);
    for (const auto& [id, claim] : parse_owner_list(value, UINT64_MAX)) {
      const auto old = before.find(id);
      if (old != before.end() && claim.take_overs <= old->second.take_overs && claim.since >= old->second.since)
        continue;
      const auto needed = OwnersRight::on(id);
      if (!needed || access_.allows(needed->right, needed->name)) continue;
      // Of two owners that add a thing at once, the later one loses with such a claim.
      if (!needed->is_pruned && claim.take_overs == 0 && claim.since == UINT64_MAX) continue;
      return deny(fmt::format("the owner of {} needs the right to change it", gateway::quote(id)), key, needed->right,
                  needed->name);
    }
    return {};
  }

  /// Beyond the limit, a gateway that starts would refuse the last names, whoever has them.
  Result<void> check_count(const gateway::ItemKey& item) const {
    const std::string prefix = item.prefix();
    const std::size_t most = item.is_route() ? gateway::kMostRoutes : gateway::kMostWebhooks;
    std::size_t before = 0;
    config_.for_each(prefix, [&](const RowPtr&) { ++before; });
    std::size_t after = before;
    for (const auto& [key, change] : write_.changes)
      if (key.starts_with(prefix)) after = after + (change.value ? 1 : 0) - (config_.find(key) != nullptr ? 1 : 0);
    if (after <= std::max(before, most)) return {};
    return fail(Errc::limit_reached, fmt::format("a set of gateways has up to {} {}s", most, item.kind));
  }

  Result<void> check_places(const gateway::ItemKey& item, const gateway::RouteClaims& stored) {
    const std::string prefix = item.prefix();
    gateway::RouteClaims changes;
    for (const auto& [key, change] : write_.changes) {
      if (!key.starts_with(prefix)) continue;
      const std::string name = key.substr(prefix.size());
      changes[name] = change.value ? gateway::claim_of(name, *change.value) : nullptr;
    }
    Result<void> verdict;
    gateway::find_overlaps(stored, changes, [&](const gateway::Overlap& overlap) {
      // A restore brings both routes back as they were.
      if (stored.contains(overlap.other.first)) verdict = check_overlap(item, overlap);
      return verdict.has_value();
    });
    return verdict;
  }

 private:
  Result<void> check_overlap(const gateway::ItemKey& item, const gateway::Overlap& overlap) {
    using Kind = gateway::Overlap::Kind;
    const std::string key = item.prefix() + overlap.route.first, other_key = item.prefix() + overlap.other.first;
    const SharedKeyWrite::Change& change = write_.changes.at(key);
    const auto refuse = [&](std::string_view rest) {
      return fail(Errc::invalid_argument, overlap.text().append(rest), {.subject = key});
    };
    const std::string owner = owner_of_route(item.set, overlap.route.first),
                      other_owner = owner_of_route(item.set, overlap.other.first);
    // Apply validates a new route before it lists it.
    const bool has_same_owner =
        !other_owner.empty() && (owner == other_owner || (owner.empty() && write_.validate_only));
    const bool is_foreign = !access_.allows(kToAlterSharedKey, other_key) || (!other_owner.empty() && !has_same_owner);
    if (overlap.kind == Kind::collides) {
      // Apply and scripts may replace a route of their own in two writes.
      if (!is_foreign && (has_same_owner || !change.is_conditional)) return {};
      return refuse("; choose another path, host or method");
    }
    if (access_.denying_rule(kToAlterSharedKey, other_key) != nullptr)
      return deny(overlap.text(), key, kToAlterSharedKey, other_key);
    if (overlap.route.second->takes_over(change.flags)) return {};
    constexpr std::string_view kOrTakeOver = "or say --take-over to `sluice gateway route` or `sluice apply`";
    if (overlap.kind == Kind::opens)
      return refuse(fmt::format("; first add a closed route for that host and path, {}", kOrTakeOver));
    if (!is_foreign) return {};
    return refuse(fmt::format(", which belongs to {}; choose another path, {}",
                              other_owner.empty() ? "somebody else" : "the owner " + gateway::quote(other_owner),
                              kOrTakeOver));
  }

  std::string owner_of_route(std::string_view set, const std::string& name) {
    if (!std::exchange(knows_owners_, true))
      config_.for_each(kApplyKeys, [this](const RowPtr& row) {
        if (const std::string_view owner = owner_of_list(row->key); !owner.empty())
          owners_.add(owner, parse_owner_list(row->value, row->revision));
      });
    return owners_.owner_of(set == gateway::kDefaultName ? "route/" + name : fmt::format("route/{}/{}", set, name));
  }

  Result<void> deny(std::string_view why, const std::string& key, Right right, std::string_view name) const {
    return fail(denial_of_key(why, key, Denial::of(write_.login, access_, right, name).error()));
  }

  const TableView& config_;
  const SharedKeyWrite& write_;
  const Access& access_;
  WinningClaims owners_;
  bool knows_owners_ = false;
};

}  // namespace

bool is_shared_key(std::string_view key) {
  return gateway::ItemKey::parse(key).has_value() || !owner_of_list(key).empty();
}

Error denial_of_key(std::string_view why, const std::string& key, const Error& denial) {
  base::ErrorDetail detail = denial.detail ? *denial.detail : base::ErrorDetail();
  detail.subject = key;
  return {Errc::unauthorized, fmt::format("{}: {}", why, denial.message), base::shared(std::move(detail))};
}

Result<void> SharedKeys::check(const SharedKeyWrite& write, const Access& access) {
  SharedKeyJudge judge(config_, write, access);
  std::string checked;
  for (const auto& [key, change] : write.changes) {
    if (!change.value) continue;
    const auto item = gateway::ItemKey::parse(key);
    Result<void> verdict;
    if (!item) {
      if (!access.administrator()) verdict = judge.check_list(key, *change.value);
    } else if (std::exchange(checked, item->prefix()) != item->prefix()) {
      if (!runs_set(access, item->set)) verdict = judge.check_count(*item);
      if (verdict && item->is_route()) verdict = judge.check_places(*item, stored_claims(checked));
    }
    if (!verdict) return verdict;
  }
  return {};
}

gateway::RouteClaims SharedKeys::stored_claims(const std::string& prefix) {
  std::erase_if(known_, [&](const auto& one) { return config_.find(one.first) == nullptr; });
  gateway::RouteClaims claims;
  config_.for_each(prefix, [&](const RowPtr& row) {
    std::string name = row->key.substr(prefix.size());
    KnownClaim& known = known_[row->key];
    if (known.revision != row->revision) known = {row->revision, gateway::claim_of(name, row->value)};
    claims.emplace_hint(claims.end(), std::move(name), known.claim);
  });
  return claims;
}

}  // namespace sluice::broker
