// The section `routes`. Its keys are the flags of `sluice gateway route set`.
#include <fmt/format.h>

#include "client/cli/apply/kinds.h"
#include "client/cli/apply/kinds/gateway_items.h"
#include "client/cli/auth/auth_table.h"
#include "client/cli/gateway/gateway_set.h"
#include "client/cli/gateway/route_doubts.h"
#include "client/cli/gateway/route_flags.h"
#include "client/cli/gateway/target_checks.h"

namespace sluice::cli::applying {
namespace {

constexpr char kRoute[] = "route";

void read_route_flag(const Entry& entry, const std::vector<Flag>& flags) {
  const auto flag = std::ranges::find(flags, "--" + entry.key, &Flag::name);
  if (flag == flags.end()) {
    std::string known;
    for (const Flag& other : flags) known.append(known.empty() ? "" : ", ").append(other.name.substr(2));
    return entry.unknown(known);
  }
  if (const auto* const on = std::get_if<bool*>(&flag->into)) **on = entry.truth();
  if (const auto* const word = std::get_if<std::optional<std::string>*>(&flag->into)) **word = entry.word();
  if (const auto* const words = std::get_if<std::vector<std::string>*>(&flag->into))
    for (const Entry& element : entry.elements()) (*words)->push_back(element.word());
}

Fields route_fields(const gateway::Route& route) {
  Fields fields;
  for (const auto& [key, typed] : typed_flags_of(route))
    fields.emplace_back(key, typed.on ? "true" : typed.word ? scalar_text(*typed.word) : list_text(typed.words));
  return fields;
}

void compare_routes(Change& change, const gateway::Route& before, const gateway::Route& after) {
  std::map<std::string, std::string> old;
  for (const auto& [key, value] : route_fields(before)) old[key] = value;
  for (const auto& [key, value] : route_fields(after)) change.compare(key, std::exchange(old[key], ""), value);
  for (const auto& [key, value] : old) change.compare(key, value, "");
}

void check_route_topic(Plan& plan, const Change& change, const gateway::Route& route, bool is_changed) {
  const std::string name = route.publish + route.stream;
  if (name.empty() || !(is_changed || (plan.topics.contains(name) && plan.topics.at(name).changes))) return;
  const TopicState topic = plan.need_topic(change, name, false);
  if (topic.exists && route.is_public && !route.publish.empty() && !topic.memory && !topic.has_size)
    plan.refuse(
        change.id(),
        fmt::format("anybody could fill the disk through it; give the topic '{}' a retention.bytes, or use `allow`",
                    name));
  if (!route.stream.empty() && topic.partitions > gateway::kMostStreamedPartitions)
    plan.refuse(change.id(), fmt::format("a stream takes up to {} partitions; name a topic with fewer",
                                         gateway::kMostStreamedPartitions));
}

/// Checks the changed routes of a set against all that it will have.
void check_places(Plan& plan, const StoredRoutes& routes, const Names& changed) {
  const ClaimedPlaces places(routes);
  std::size_t doubted = 0;  // each doubt costs a look at all routes
  for (const auto& [name, route] : routes) {
    if (!changed.contains(name)) continue;
    const std::string id = id_of(kRoute, name);
    if (const auto rival = places.rival_of(name, *route.value))
      plan.refuse(id, fmt::format("the route '{}' takes the same calls; choose another path, host or method", *rival));
    else if (++doubted <= Findings::kMostMistakes)
      for (const std::string& doubt : doubts_about(name, *route.value, routes))
        plan.findings.warnings.push_back({plan.files.things.at(id), doubt});
  }
}

/// The broker refuses these too, but `diff` may not ask it. `before` has the set as it is stored.
void check_overlaps(Plan& plan, const gateway::RouteClaims& before, const gateway::RouteClaims& changes) {
  using Way = gateway::Overlap::Kind;
  for (const std::string& doubt : doubts_about_left_places(before, changes))
    if (plan.findings.warnings.size() < Findings::kMostMistakes) plan.findings.warnings.push_back({{}, doubt});
  if (plan.options.take_over) return;
  gateway::find_overlaps(before, changes, [&](const gateway::Overlap& overlap) {
    const std::string id = id_of(kRoute, overlap.route.first),
                      owner = plan.owners.owner_of(id_of(kRoute, overlap.other.first));
    if (overlap.kind == Way::opens)
      plan.refuse(id, overlap.text() + "; add a closed route for that host and path, or say --take-over");
    else if (overlap.kind == Way::takes && !owner.empty() && owner != plan.files.owner)
      plan.refuse(id, fmt::format("{}, which belongs to the owner '{}'; choose another path, or say --take-over",
                                  overlap.text(), owner));
    return plan.findings.mistake_count <= Findings::kMostMistakes;
  });
}

/// An owner learns of each route between its things and those of others, whichever came first.
void warn_of_neighbours(Plan& plan, const StoredRoutes& routes, const Names& changed) {
  const auto is_own = [&](const std::string& name) { return plan.files.things.contains(id_of(kRoute, name)); };
  const auto warn = [&](const std::string& id, const std::string& text) {
    if (plan.findings.warnings.size() < Findings::kMostMistakes)
      plan.findings.warnings.push_back({plan.files.things.at(id), text});
  };
  const gateway::RouteClaims claims = claims_of(routes);
  const gateway::RouteMap map(claims);
  const auto foreign = [&](const std::string& name) {
    const gateway::Place& place = claims.at(name)->place;
    return fmt::format("the route {} at {}{} is not in the files", gateway::quote(name), place.host, place.path);
  };
  for (const auto& [name, claim] : claims) {
    if (!claim || plan.findings.warnings.size() >= Findings::kMostMistakes) continue;
    const StoredRoute& route = routes.at(name);
    for (const auto* const outer : map.displaced_by(claim->place))
      if (!is_own(name) && is_own(outer->first))
        warn(id_of(kRoute, outer->first), fmt::format("{}, and takes calls of '{}'", foreign(name), outer->first));
      else if (is_own(name) && !is_own(outer->first) && outer->second->place.path != "/" &&
               !claim->takes_over(route.entry.flags))
        warn(id_of(kRoute, name), fmt::format("{}, and gets the paths around '{}'", foreign(outer->first), name));
    const std::string topic = route.value ? route.value->publish + route.value->stream : "", id = id_of("topic", topic),
                      owner = plan.owners.owner_of(id),
                      opens = fmt::format("opens the topic '{}' to {}", topic,
                                          claim->allow.empty() ? "everybody" : "its callers");
    if (plan.files.things.contains(id)) {
      if (!is_own(name)) warn(id, fmt::format("{}, and {}", foreign(name), opens));
    } else if (changed.contains(name) && !owner.empty() && owner != plan.files.owner) {
      warn(id_of(kRoute, name),
           fmt::format("the route '{}' {}, but that topic has the owner '{}'", name, opens, owner));
    }
  }
}

/// The users, roles and issuers as the plan leaves them; nullopt: the caller may not read them.
std::optional<AuthRows> planned_callers(const Plan& plan) {
  using namespace broker::auth_key;
  if (!plan.caller.complete) return std::nullopt;
  auto keys = plan.admin.read_auth({std::string(kUsers), std::string(kRoles), std::string(kIssuers)}).get();
  if (!keys) return std::nullopt;
  std::map<std::string, std::optional<std::string>> planned;
  if (plan.rows.contains(Stage::access))
    for (const auto& [rank, row] : plan.rows.at(Stage::access)) planned[row.write.key] = row.write.value;
  std::erase_if(keys->entries, [&](const ConfigEntry& entry) { return planned.contains(entry.key); });
  for (const auto& [key, value] : planned)
    if (value) keys->entries.push_back({.value = *value, .key = key});
  return AuthRows(*keys);
}

void warn_of_unknown_callers(Plan& plan, const std::map<std::string, gateway::Route>& wanted, const Names& changed) {
  const auto rows = changed.empty() ? std::nullopt : planned_callers(plan);
  if (!rows) return;
  for (const std::string& name : changed)
    for (const std::string& doubt : unknown_callers(*rows, wanted.at(name)))
      if (plan.findings.warnings.size() < Findings::kMostMistakes)
        plan.findings.warnings.push_back({plan.files.things.at(id_of(kRoute, name)), doubt});
}

class RouteSection final : public Section {
 public:
  void read(const Entry& entry) override {
    const std::size_t mistakes = entry.findings->mistake_count;
    const auto name = define_item(entry, kRoute);
    if (!name) return;
    RouteFlags typed;
    std::vector<Flag> flags = typed.flags(true);
    std::erase_if(flags, [](const Flag& flag) { return flag.name == "--unset"; });
    for (const Entry& member : entry.members()) read_route_flag(member, flags);
    if (entry.findings->mistake_count != mistakes) return;
    const auto route = typed.applied_to({});
    if (!route) return refuse_item(entry, route.error().message);
    wanted_[*name] = *route;
  }

  Result<void> plan(Plan& plan) const override {
    const Names left = plan.left(kRoute);
    const auto stored = read_sets(plan.admin, kRoute, names_in(wanted_, left));
    if (!stored) return stored.error();
    std::map<std::string, StoredRoutes> sets;
    std::map<std::string, gateway::RouteClaims> before, changes;  // by set
    for (const auto& [name, entry] : *stored) {
      const GatewayItem item(name);
      before[item.names.set][name] = gateway::claim_of(item.item, entry.value);
      if (left.contains(name)) {
        plan.write_key(Stage::gateways, plan.leave(kRoute, name, false), entry.key, &entry, std::nullopt);
        changes[item.names.set][name] = nullptr;
      } else {
        sets[item.names.set][name] = {entry, gateway::decode_route(entry.value)};
      }
    }
    Names changed;
    for (const auto& [name, route] : wanted_) {
      const GatewayItem item(name);
      StoredRoute& old = sets[item.names.set][name];
      Change& change = plan.want(kRoute, name, stored->contains(name));
      const bool is_changed = !old.value || *old.value != route;
      check_route_topic(plan, change, route, is_changed);
      if (!is_changed) continue;
      if (!old.value) note_unreadable(change);
      compare_routes(change, old.value.value_or(gateway::Route()), route);
      change.credit(old.entry);
      const gateway::RouteClaimPtr claim = gateway::claim_of(route);
      changes[item.names.set][name] = claim;
      if (plan.options.take_over) old.entry.flags = claim->take_over_flags(old.entry.flags);
      plan.write_key(Stage::gateways, change, item.key(kRoute), &old.entry, gateway::encode_route(route));
      plan.hints.emplace_back([names = item.names, added = &route](const Session& session, const Client& client) {
        note_obstacles({session, client, names}, *added, false);
      });
      old.value = route;
      changed.insert(name);
    }
    for (const auto& [set, routes] : sets) check_places(plan, routes, changed);
    for (const auto& [set, claims] : changes) check_overlaps(plan, before[set], claims);
    warn_of_unknown_callers(plan, wanted_, changed);
    for (const auto& [set, routes] : sets) warn_of_neighbours(plan, routes, changed);
    check_set_sizes(plan, kRoute, *stored, gateway::kMostRoutes);
    return {};
  }

  Result<void> write(Export& out) const override {
    const auto stored = read_all_sets(out.admin, kRoute);
    if (!stored) return stored.error();
    for (const auto& [name, entry] : *stored) {
      const auto route = gateway::decode_route(entry.value);
      if (!route)
        out.session.note(fmt::format("warning: the route '{}' has an error, and is left out", name));
      else if (const std::string topic = route->publish + route->stream;
               out.takes(name, std::vector(topic.empty() ? 0 : 1, topic)))
        out.things[name] = route_fields(*route);
    }
    return {};
  }

 private:
  std::map<std::string, gateway::Route> wanted_;
};

}  // namespace

std::unique_ptr<Section> route_section() { return std::make_unique<RouteSection>(); }

}  // namespace sluice::cli::applying
