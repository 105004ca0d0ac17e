#include "broker/core/access/author_rights.h"

#include <fmt/format.h>

#include "broker/core/access/denial.h"
#include "broker/core/tables/config_layers.h"
#include "protocol/base/words.h"
#include "protocol/gateway/webhook.h"
#include "protocol/platform/label.h"

namespace sluice::broker {
namespace {

/// No row has the roles of a subject's token, so each role that its issuer can give counts.
bool has_right_by_a_role(const AuthView& auth, const std::string& principal, const ItemTarget& target) {
  const auto subject = subject_in(principal);
  const Issuer* const issuer = subject ? auth.issuer(subject->issuer) : nullptr;
  return issuer != nullptr && std::ranges::any_of(issuer->roles, [&](const ClaimMatch& match) {
           return target.missing_in(auth.access_of(principal.substr(kUserPrefix.size()) + "\n" + match.role)).empty();
         });
}

bool is_called_by_address(const ItemTarget& target) {
  return target.right.resource == Resource::service && !target.is_subject && !target.name.empty();
}

/// The user who deploys a service has `--configure` for it, and often neither `--call` nor `--serve`.
bool configures_target(const Access& access, const ItemTarget& target) {
  for (std::string_view service = target.name; !service.empty(); service = without_last_word(service)) {
    if (service != kAllServices &&
        access.allows_all_below({Resource::config, Operation::alter}, fmt::format("config/{}/", service)))
      return true;
    if (!target.is_subject) break;
  }
  return false;
}

}  // namespace

Result<ItemTarget> ItemTarget::of(const gateway::ItemKey& item, std::string_view value) {
  if (auto named = gateway::check_item_name(item.kind, item.name); !named) return fail(named.error());
  if (!item.is_route()) {
    const auto webhook = gateway::decode_webhook(value);
    if (!webhook) return fail(webhook.error());
    return ItemTarget{{Resource::topic, Operation::read}, webhook->topic};
  }
  const auto route = gateway::decode_route(value);
  if (!route) return fail(route.error());
  if (!route->publish.empty()) return ItemTarget{{Resource::topic, Operation::write}, route->publish};
  if (!route->stream.empty()) return ItemTarget{{Resource::topic, Operation::read}, route->stream};
  // Both `call` and `serve` imply this operation.
  return ItemTarget{
      {Resource::service, Operation::describe}, lower_cased(route->service + route->request), !route->request.empty()};
}

std::string ItemTarget::missing_in(const Access& access) const {
  const std::string deciding = is_subject ? access.deciding_service(right.operation, name) : name;
  if (name.empty() || access.allows(right, deciding)) return {};
  if (right.resource == Resource::service && configures_target(access, *this) &&
      access.denying_rule({Resource::service, Operation::call}, deciding) == nullptr)
    return {};
  return deciding.empty() ? name : deciding;
}

bool runs_set(const Access& access, std::string_view set) {
  return access.allows_all_below({Resource::config, Operation::alter}, std::string(set) + "/");
}

void ItemReview::set(const std::string& key, std::string_view value, const std::string& by, std::uint64_t flags) {
  remove(key);
  const auto item = gateway::ItemKey::parse(key);
  if (!item) return;
  if (by.starts_with(kUserPrefix) && by != kOwner)
    if (auto target = ItemTarget::of(*item, value)) authored_.emplace(key, Authored{by, std::move(*target)});
  if (const auto claim = item->is_route() ? gateway::claim_of(item->name, value) : nullptr) {
    claims_.emplace(item->name, claim);
    if (claim->takes_over(flags)) taking_over_.emplace(item->name);
  }
}

void ItemReview::remove(const std::string& key) {
  authored_.erase(key);
  if (const auto item = gateway::ItemKey::parse(key); item && item->is_route()) {
    claims_.erase(std::string(item->name));
    taking_over_.erase(std::string(item->name));
  }
}

std::vector<ItemReview::Finding> ItemReview::unentitled(const AuthView& auth) const {
  std::vector<Finding> all;
  for (const auto& [key, one] : authored_) {
    if (all.size() == kMostFindings) break;
    const Login author{Login::Kind::user, one.principal.substr(kUserPrefix.size())};
    const std::string name = one.target.missing_in(auth.access_of(author));
    if (name.empty() || has_right_by_a_role(auth, one.principal, one.target)) continue;
    const gateway::ItemKey item = gateway::ItemKey::parse(key).value_or(gateway::ItemKey());
    const Denial denial = Denial::of(author, auth.access_of(author), one.target.right, name);
    const User* const user = auth.user(author.user);
    const bool is_gone = !subject_in(one.principal) && (user == nullptr || !user->enabled);
    all.push_back(
        {"author_lacks_right",
         fmt::format("{} has an author without the right on its target: {} {} '{}'", item.text(), one.principal,
                     is_gone ? "is removed or disabled, and has opened"
                             : fmt::format("lacks '{}' on", operation_name(denial.right.operation)),
                     name),
         fmt::format("It keeps working. Remove it, {}or become its author: sluice gateway {} set {} --take-over{}",
                     is_gone ? "" : fmt::format("give the right with `{}`, ", denial.command), item.kind, item.name,
                     gateway::Names{std::string(item.set)}.flag())});
  }
  add_taken(auth, all);
  return all;
}

void ItemReview::add_taken(const AuthView& auth, std::vector<Finding>& all) const {
  const gateway::RouteMap map(claims_);
  for (const auto& [key, one] : authored_) {
    const gateway::ItemKey item = gateway::ItemKey::parse(key).value_or(gateway::ItemKey());
    const std::string name(item.name), user = one.principal.substr(kUserPrefix.size());
    if (!item.is_route() || runs_set(auth.access_of(user), item.set)) continue;
    for (const auto* const other : map.displaced_by(claims_.at(name)->place)) {
      if (all.size() == kMostFindings) return;
      // Every route lies below a public site, also those that came first.
      if (other->second->place.path == "/" && other->second->allow.empty() && !taking_over_.contains(name)) continue;
      const auto known = authored_.find(item.prefix() + other->first);
      if (known != authored_.end() && known->second.principal == one.principal) continue;
      const ItemTarget needed{{Resource::config, Operation::alter}, item.prefix() + other->first};
      if (needed.missing_in(auth.access_of(user)).empty() || has_right_by_a_role(auth, one.principal, needed)) continue;
      // Without a take-over, either route may have come first.
      const bool has_taken = taking_over_.contains(name);
      all.push_back(
          {"route_taken",
           has_taken ? fmt::format("{} takes calls of the route {}: its author {} may not change that route",
                                   item.text(), gateway::quote(other->first), one.principal)
                     : fmt::format("{} and the route {} overlap: they belong to different users, and the first gets "
                                   "the calls that both match",
                                   item.text(), gateway::quote(other->first)),
           fmt::format("{}, or approve it as a user who may change both: sluice gateway route set {} --take-over{}",
                       has_taken ? "Remove it" : "Move the one that does not belong there", name,
                       gateway::Names{std::string(item.set)}.flag())});
    }
  }
}

bool ItemReview::needs_addresses(const AuthView& auth) const {
  return std::ranges::any_of(authored_, [&](const auto& one) {
    return is_called_by_address(one.second.target) &&
           !auth.access_of(one.second.principal.substr(kUserPrefix.size())).administrator();
  });
}

std::vector<ItemReview::Finding> ItemReview::misdirected(const AuthView& auth,
                                                         const ServicesByAddress& addresses) const {
  std::map<std::string, std::vector<const ServicesByAddress::value_type*>> by_service;
  for (const auto& address : addresses)
    for (const std::string& service : address.second) by_service[service].push_back(&address);
  std::vector<Finding> all;
  for (const auto& [key, one] : authored_) {
    if (!is_called_by_address(one.target) || all.size() == kMostFindings) continue;
    const auto is_foreign = [&auth, &route = one](const std::string& service) {
      const ItemTarget reached{route.target.right, service};
      return service != route.target.name &&
             !reached.missing_in(auth.access_of(route.principal.substr(kUserPrefix.size()))).empty() &&
             !has_right_by_a_role(auth, route.principal, reached);
    };
    for (const auto* const address : by_service[one.target.name]) {
      const auto other = std::ranges::find_if(address->second, is_foreign);
      if (other == address->second.end()) continue;
      all.push_back({"shared_address",
                     fmt::format("{} may reach another service than '{}': {} is also an address of '{}', which its "
                                 "author {} may not call",
                                 gateway::ItemKey::parse(key).value_or(gateway::ItemKey()).text(), one.target.name,
                                 address->first, *other, one.principal),
                     "Remove the wrong instance with `sluice service delete`. If one program serves both, give the "
                     "author --call for both"});
      break;
    }
  }
  return all;
}

std::vector<ItemReview::Finding> ItemReview::opened() const {
  std::vector<Finding> all;
  gateway::find_overlaps({}, claims_, [&](const gateway::Overlap& overlap) {
    const gateway::Place &place = overlap.route.second->place, &closed = overlap.other.second->place;
    const bool is_exact = same_word(place.path, closed.path);
    if (is_exact && taking_over_.contains(overlap.route.first)) return true;
    all.push_back({"hidden_route", overlap.text() + ": more callers reach its target there",
                   is_exact ? "Give both the same --allow, or confirm the first one with `route set --take-over`"
                            : fmt::format("Add a route for {} with --host {}", closed.path, place.host)});
    return all.size() < kMostFindings;
  });
  return all;
}

}  // namespace sluice::broker
