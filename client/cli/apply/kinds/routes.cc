// The section `routes`. Its keys are the flags of `sluice gateway route set`.
#include <fmt/core.h>

#include "client/cli/apply/kinds.h"
#include "client/cli/apply/kinds/gateway_items.h"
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
    for (const auto& [name, entry] : *stored) {
      if (left.contains(name))
        plan.write_key(Stage::gateways, plan.leave(kRoute, name, false), entry.key, &entry, std::nullopt);
      else
        sets[GatewayItem(name).names.set][name] = {entry, gateway::decode_route(entry.value)};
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
      plan.write_key(Stage::gateways, change, item.key(kRoute), &old.entry, gateway::encode_route(route));
      plan.hints.emplace_back([names = item.names, added = &route](const Session& session, const Client& client) {
        note_obstacles({session, client, names}, *added, false);
      });
      old.value = route;
      changed.insert(name);
    }
    for (const auto& [set, routes] : sets) check_places(plan, routes, changed);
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
