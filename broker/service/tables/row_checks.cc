#include "broker/service/tables/row_checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "broker/core/registry/instance_json.h"
#include "protocol/base/utf8.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostCommentBytes = 3U << 10;  ///< the other attributes have the rest
constexpr std::size_t kRowFramingBytes = 64;         ///< in an entry, at most

Result<void> check_table(std::string_view table) {
  if (is_platform_table(table)) return {};
  return fail(Errc::not_found, fmt::format("there is no such table for clients; there are {}, {} and {}", kConfigTable,
                                           kDiscoveryTable, kAuthTable));
}

/// Instances change only through their registration.
Result<void> check_route_or_policy(const RowChange& row) {
  const bool is_policy = row.key.starts_with(kPolicyKeys);
  if ((!is_policy && !row.key.starts_with(kRouteKeys)) || row.key != lower_cased(row.key))
    return fail(Errc::invalid_argument,
                fmt::format("clients write only the keys route/SERVICE and policy/SERVICE of {}, in lower case",
                            kDiscoveryTable));
  const std::string_view service = std::string_view(row.key).substr(row.key.find('/') + 1);
  if (auto legal = check_service_name(service); !legal || !row.value) return legal;
  if (is_policy && *row.value == kSettleMeshJson) return {};
  if (is_policy) return decode_new_policy(*row.value).map([](const PolicyRow&) {});
  if (auto rollout = decode_rollout(*row.value); !rollout) return fail(rollout.error());
  return decode_split(*row.value).map([](const Split&) {});
}

}  // namespace

Result<void> check_row(const RowChange& row) {
  if (row.key.empty()) return fail(Errc::invalid_argument, "a key is empty");
  if (row.key.size() > kMostKeyBytes)
    return fail(Errc::too_large, fmt::format("a key has {} bytes, and may have {}", row.key.size(), kMostKeyBytes));
  if (!is_printable(row.key)) return fail(Errc::invalid_argument, "a key has to be UTF-8 without control characters");
  if (row.key.starts_with('/')) return fail(Errc::invalid_argument, fmt::format("the key '{}' begins with /", row.key));
  if (row.key.starts_with(kOwnKeys))
    return fail(Errc::invalid_argument, fmt::format("keys below {} belong to the broker: choose another", kOwnKeys));
  if (row.value && row.value->size() > kMostValueBytes)
    return fail(Errc::too_large, fmt::format("the value of '{}' has {} bytes, and may have {}", row.key,
                                             row.value->size(), kMostValueBytes));
  return {};
}

RowAttributes attributes_of(const Caller& caller) {
  RowAttributes attributes;
  add_attribute(attributes, attribute::kBy,
                caller.login.is_anonymous() ? to_utf8(caller.client_id) : caller.login.principal());
  add_attribute(attributes, attribute::kFrom, caller.host());
  return attributes;
}

Result<WriteTableCommand> command_of(const Caller& caller, WriteRowsRequest request) {
  if (auto known = check_table(request.table); !known) return fail(known.error());
  if (request.rows.empty()) return fail(Errc::invalid_argument, "the write names no key");
  if (request.rows.size() > kMostRowsAWrite)
    return fail(Errc::too_large, fmt::format("the write has {} keys, and may have {}: make several writes",
                                             request.rows.size(), kMostRowsAWrite));
  if (!is_utf8(request.comment)) return fail(Errc::invalid_argument, "the comment is not UTF-8");
  if (request.comment.size() > kMostCommentBytes)
    return fail(Errc::too_large,
                fmt::format("the comment has {} bytes, and may have {}", request.comment.size(), kMostCommentBytes));
  std::set<std::string_view> keys;
  for (const RowChange& row : request.rows) {
    auto sound = check_row(row);
    if (sound && request.table == kDiscoveryTable) sound = check_route_or_policy(row);
    if (!sound) return fail(sound.error().code, sound.error().message, {.subject = row.key.substr(0, kMostKeyBytes)});
    if (!keys.insert(row.key).second)
      return fail(Errc::invalid_argument, fmt::format("the write names '{}' twice", row.key), {.subject = row.key});
  }
  RowAttributes shared = attributes_of(caller);
  add_attribute(shared, attribute::kComment, request.comment);
  WriteTableCommand command{std::move(request.table), {}, true};
  std::size_t bytes = 0;
  for (RowChange& row : request.rows) {
    TableWrite write{std::move(row.key), std::move(row.value), row.expected_revision, shared};
    if (!write.value) add_attribute(write.attributes, attribute::kReason, "removed");
    if (write.value && row.flags != 0) add_attribute(write.attributes, attribute::kFlags, std::to_string(row.flags));
    bytes += write.key.size() + (write.value ? write.value->size() : 0) + attribute_bytes(write.attributes) +
             kRowFramingBytes;
    if (bytes > kMostBytesAWrite)
      return fail(Errc::too_large, fmt::format("the write has more than {} bytes, with the comment counted for each "
                                               "key: make several writes",
                                               kMostBytesAWrite));
    command.writes.push_back(std::move(write));
  }
  return command;
}

Result<void> settle_mesh(WriteTableCommand& command, const RegistryView& registry) {
  for (TableWrite& write : command.writes) {
    if (!write.key.starts_with(kPolicyKeys) || write.value != kSettleMeshJson) continue;
    const std::string service = write.key.substr(kPolicyKeys.size());
    MeshCensus census;
    registry.for_each(instance_keys(service), [&](const Row&, const Instance& one) {
      if (one.state() != InstanceState::down) census.count(one.endpoints, false);
    });
    const PolicyRow policy = registry.policy(service);
    if (policy.mesh != MeshSwitch::unset || census.inside == 0 || census.outside != 0)
      return fail(Errc::conflict,
                  fmt::format("the mesh of '{}' is set already, or an instance is outside it", service));
    const Row* const stored = registry.table().find(write.key);
    write.value = fmt::format(R"({{"mesh":"on","deadline_ms":{},"retry":{}}})", policy.deadline_ms, policy.retry);
    write.expected_revision = stored == nullptr ? 0 : stored->revision;
  }
  return {};
}

Result<void> keep_mesh_on(WriteTableCommand& command, const TableView& discovery) {
  for (TableWrite& write : command.writes) {
    if (!write.key.starts_with(kPolicyKeys)) continue;
    if (write.value && decode_stored_policy(*write.value).mesh != MeshSwitch::unset) continue;
    const Row* const stored = discovery.find(write.key);
    if (stored != nullptr && decode_stored_policy(stored->value).mesh == MeshSwitch::on)
      return fail(Errc::invalid_argument,
                  fmt::format("the mesh is on for '{0}', and only `off` ends its encryption: keep `on`, or first run "
                              "`sluice service policy {0} --mesh off`",
                              write.key.substr(kPolicyKeys.size())));
    write.expected_revision = stored == nullptr ? 0 : stored->revision;
  }
  return {};
}

Result<void> check_read(const ReadRowsRequest& request) {
  if (auto known = check_table(request.table); !known) return known;
  const auto too_long = [](const std::string& prefix) { return prefix.size() > kMostKeyBytes; };
  if (request.prefixes.empty() || request.prefixes.size() > kMostPrefixesARead ||
      std::ranges::any_of(request.prefixes, too_long))
    return fail(Errc::invalid_argument,
                fmt::format("a read names 1 to {} prefixes of at most {} bytes", kMostPrefixesARead, kMostKeyBytes));
  if (!request.names.empty() &&
      (request.names.size() > kMostNamesARead || request.prefixes.size() > 1 || request.follow))
    return fail(
        Errc::invalid_argument,
        fmt::format("a read by names has one prefix and at most {} names, and does not follow", kMostNamesARead));
  return {};
}

}  // namespace sluice::broker
