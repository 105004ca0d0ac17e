#include "client/cli/gateway/gateway_set.h"

#include <fmt/format.h>

#include "protocol/base/shell_word.h"

namespace sluice::cli {
namespace {

template <class Definition>
Result<std::map<std::string, Stored<Definition>>> read_definitions(
    const GatewaySet& set, std::string_view what, const std::string& prefix,
    base::Result<Definition> (*decode)(std::string_view)) {
  const auto keys = set.admin().read_config({prefix}, set.timeout).get();
  if (!keys) return keys.error();
  std::map<std::string, Stored<Definition>> all;
  for (const ConfigEntry& entry : keys->entries) {
    const std::string name = entry.key.substr(prefix.size());
    all[name] = {entry, gateway::check_item_name(what, name).and_then([&] { return decode(entry.value); })};
  }
  return all;
}

}  // namespace

Result<StoredRoutes> GatewaySet::routes() const {
  return read_definitions(*this, "route", names.route_keys(), gateway::decode_route);
}

Result<StoredWebhooks> GatewaySet::webhooks() const {
  return read_definitions(*this, "webhook", names.webhook_keys(), gateway::decode_webhook);
}

Result<std::uint64_t> GatewaySet::write(const ConfigEntry& old, std::optional<std::string> value,
                                        ConfigWriteOptions options) const {
  return admin()
      .write_config({{old.key, std::move(value), old.revision, old.flags}}, std::move(options), timeout)
      .get();
}

Result<void> GatewaySet::read_topic(const std::string& topic, Position from,
                                    const std::function<bool(const Record&)>& take) const {
  const auto unless_missing = [](const Error& why) {
    return why.code == ErrorCode::unknown_topic ? Result<void>() : Result<void>(why);
  };
  const auto range = admin().offsets({{{topic, 0}, from}, {{topic, 0}, Position::end()}}, timeout).get();
  if (!range) return unless_missing(range.error());
  for (const OffsetAnswer& answer : *range)
    if (answer.error) return unless_missing(*answer.error);
  const std::int64_t first = range->front().offset, end = range->back().offset;
  if (first < 0 || first >= end) return {};
  const auto reader =
      client.subscribe({.partitions = {{{topic, 0}, Position::offset(first)}}, .empty_batches = true}, timeout).get();
  if (!reader) return unless_missing(reader.error());
  for (auto heard = std::chrono::steady_clock::now(); std::chrono::steady_clock::now() < heard + timeout;) {
    const auto batch = reader->poll(std::chrono::milliseconds(200));
    if (!batch) return batch.error();
    if (const auto extent = batch->extent()) {
      if (extent->damaged) return Error{ErrorCode::corrupt, fmt::format("the topic '{}' has damaged records", topic)};
      if (!std::all_of(batch->begin(), batch->end(), take) || extent->caught_up) return {};
      heard = std::chrono::steady_clock::now();
    } else {  // retention may have deleted the rest
      for (const PartitionPosition& at : reader->positions())
        if (at.position >= std::max(end, at.high_watermark)) return {};
    }
  }
  return Error{ErrorCode::timed_out, fmt::format("the records of '{}' have not come in time", topic)};
}

std::string GatewaySet::command(std::string_view verb, std::string_view name) const {
  return fmt::format("`sluice gateway {}{}{}`", verb, name.empty() ? "" : " " + shell_word(visible(name)),
                     names.flag());
}

gateway::RouteClaims claims_of(const StoredRoutes& routes) {
  gateway::RouteClaims claims;
  for (const auto& [name, route] : routes)
    claims[name] = route.value ? gateway::claim_of(*route.value) : gateway::claim_of(name, route.entry.value);
  return claims;
}

std::optional<std::string> ClaimedPlaces::rival_of(const std::string& name, const gateway::Route& route) const {
  const gateway::RouteClaimPtr claim = gateway::claim_of(route);
  for (const auto* const other : map_.serving(route.place.host, route.place.path))
    if (other->first != name && claim->collides_with(*other->second)) return other->first;
  return std::nullopt;
}

}  // namespace sluice::cli
