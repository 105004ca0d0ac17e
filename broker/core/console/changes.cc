#include "broker/core/console/changes.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>

#include "broker/core/access/issuer_rows.h"
#include "broker/core/access/mesh_ca.h"
#include "broker/core/access/rows.h"
#include "broker/core/cluster/cluster_view.h"
#include "broker/core/cluster/log_level_row.h"
#include "broker/core/console/phrases.h"
#include "broker/core/console/schema_row.pb.h"
#include "broker/core/queues/queue_rows.h"
#include "broker/core/registry/instance_json.h"
#include "broker/core/tables/row_attributes.h"
#include "broker/core/tables/table_feed.h"
#include "broker/core/tables/tables.h"
#include "broker/core/topics/schema_rows.h"
#include "broker/core/topics/topic_author.h"
#include "broker/core/topics/topic_defaults.h"
#include "protocol/base/crc32c.h"
#include "protocol/base/log_level.h"
#include "protocol/base/size_text.h"
#include "protocol/base/utf8.h"

namespace sluice::broker {
namespace {

constexpr std::string_view kBetweenFacts = "; ";

std::string cut_value(std::string_view value) {
  if (value.size() <= Change::kMostValueBytes) return to_utf8(value);
  std::size_t size = Change::kMostValueBytes;
  while (size > 0 && (static_cast<unsigned char>(value[size]) & 0xc0) == 0x80) --size;
  return to_utf8(value.substr(0, size)) + fmt::format("... ({})", size_text(value.size()));
}

Change log_level_change(const FeedRecord& record) {
  Change change{"log_level", std::string(record.key.substr(kLogLevelKeys.size()))};
  const auto row = decode_log_level_row(record.value.value_or(""));
  if (!row) return change;
  change.after = std::string(log_level_name(row->level));
  // The record is a moment younger than the request, so the seconds are rounded.
  if (row->until_ms != 0)
    *change.after += fmt::format(" for {} s", std::max<std::int64_t>(0, (row->until_ms - record.time_ms + 500) / 1000));
  return change;
}

Change schema_change(const FeedRecord& record) {
  Change change{"schema", std::string(record.key.substr(kSchemaKeys.size()))};
  pb::SchemaRow row;
  if (!record.value || !row.ParseFromString(*record.value)) return change;
  change.after =
      fmt::format("{}{}checksum {:08x}", row.schema().name(), kBetweenFacts, crc32c(as_bytes(*record.value)));
  if (!row.schema().message_type().empty())
    *change.after += fmt::format("{}message {}", kBetweenFacts, row.schema().message_type());
  return change;
}

Change queue_change(std::string_view name, const FeedRecord& record) {
  Change change{"queue", std::string(name)};
  const auto queue = decode_queue_row(name, record.value.value_or(""));
  if (!record.value || !queue || !queue->exists()) return change;
  change.after = queue->made_by == WorkerKind::kafka ? "Kafka's defaults" : "Sluice's defaults";
  for (const auto& [setting, value] : queue->given)
    *change.after += fmt::format("{}{}={}", kBetweenFacts, setting, value);
  return change;
}

std::optional<Change> cluster_change(const FeedRecord& record) {
  if (record.key.starts_with(kLogLevelKeys)) return log_level_change(record);
  if (record.key == kBalancePausedKey) return Change{"balance", "", {}, record.value ? "paused" : "resumed"};
  if (record.key.starts_with(kSchemaKeys)) return schema_change(record);
  if (const auto name = queue_of_row(record.key)) return queue_change(*name, record);
  if (record.key.starts_with(kDefaultKeys))
    return Change{
        "default", std::string(record.key.substr(kDefaultKeys.size())), {}, std::optional<std::string>(record.value)};
  if (const auto name = topic_of_row(record.key)) {
    Change change{"topic", std::string(*name)};
    if (is_reserved_topic_name(*name)) return std::nullopt;
    const auto topic = decode_topic_row(*name, record.value.value_or(""));
    if (!topic || topic->phase == TopicPhase::deleting) return change;
    change.after = phrase::count(topic->partitions.size() + topic->growing.size(), "partition");
    for (const TopicSettingText& setting : describe_topic_settings(topic->settings))
      if (!setting.is_default) *change.after += fmt::format("{}{}={}", kBetweenFacts, setting.name, setting.value);
    return change;
  }
  const auto node =
      record.key.starts_with("node/") ? decode_node_row(record.value.value_or("")) : fail(Errc::not_found, "");
  if (!node || node->peer_host.empty()) return std::nullopt;
  Change change{"node", std::to_string(node->id.value)};
  if (node->state != NodeState::removed)
    change.after = fmt::format("{}{}{}{}level {}", node->peer_host, kBetweenFacts,
                               node->state == NodeState::leaving ? "leaving"
                               : node->drained                   ? "drained"
                                                                 : "member",
                               kBetweenFacts, node->level);
  return change;
}

/// The text lacks the counter of a rollout, so its signs of life are no changes.
Change route_change(const FeedRecord& record) {
  Change change{
      "route", std::string(record.key.substr(kRouteKeys.size())), {}, std::optional<std::string>(record.value)};
  if (const auto rollout = decode_rollout(record.value.value_or("")).value_or(std::nullopt))
    change.after = fmt::format("rollout of {} at {} %", rollout->version, rollout->percent);
  return change;
}

Change service_policy_change(const FeedRecord& record) {
  Change change{"service_policy", std::string(record.key.substr(kPolicyKeys.size())), {}, {}};
  if (!record.value) return change;
  const PolicyRow policy = decode_stored_policy(*record.value);
  change.after = fmt::format(
      "mesh {1}{0}deadline {2}{0}retry {3}", kBetweenFacts, kMeshSwitchNames[static_cast<std::size_t>(policy.mesh)],
      policy.deadline_ms == 0 ? "none" : fmt::format("{} ms", policy.deadline_ms), policy.retry ? "on" : "off");
  return change;
}

std::string rule_text(const Rule& rule) {
  return fmt::format("{} {} to {} {} {}{}", rule.deny ? "deny" : "allow", rule.principal,
                     operation_name(rule.operation), resource_name(rule.resource), rule.name, rule.prefixed ? ">" : "");
}

std::string issuer_text(const Issuer& issuer) {
  std::vector<std::string> facts = {issuer.issues_tokens() ? issuer.url : "certificates",
                                    issuer.logins ? "logins" : "only gateways", "name " + issuer.name_claim};
  for (const std::string& audience : issuer.audiences) facts.push_back("audience " + audience);
  if (issuer.audience_claim != "aud") facts.push_back("audience claim " + issuer.audience_claim);
  if (!issuer.keys_url.empty()) facts.push_back("keys from " + issuer.keys_url);
  if (issuer.has_given_keys) facts.emplace_back("given keys");
  for (const std::string& der : issuer.authorities) facts.push_back(fmt::format("CA {:08x}", crc32c(as_bytes(der))));
  for (const ClaimMatch& match : issuer.requirements) facts.push_back("require " + match_text(match));
  for (const ClaimMatch& match : issuer.roles) facts.push_back("role " + match_text(match));
  return fmt::format("{}", fmt::join(facts, kBetweenFacts));
}

/// A failed fetch leaves this text as it is, so it is no change.
std::string keys_text(const IssuerKeys& known) {
  return fmt::format("{}{}checksum {:08x}", phrase::count(known.keys.size(), "key"), kBetweenFacts,
                     crc32c(as_bytes(sasl::write_key_set(known.keys))));
}

std::string mesh_cas_text(const MeshCas& cas) {
  std::string text;
  for (const MeshCa& ca : cas.all)
    text += fmt::format("{}{} {}", text.empty() ? "" : ", ", ca.id, stage_name(ca.stage));
  return text;
}

std::optional<Change> auth_change(const FeedRecord& record) {
  using Kind = AuthKey::Kind;
  const auto key = parse_auth_key(record.key);
  if (!key) return std::nullopt;
  const std::string_view value = record.value.value_or("");
  const auto change = [&](std::string_view kind, std::string after) {
    return Change{kind, std::string(key->name), {}, record.value ? std::optional(std::move(after)) : std::nullopt};
  };
  switch (key->kind) {
    case Kind::policy: {
      const Policy policy = decode_policy(value).value_or(Policy());
      return change("policy", fmt::format("login {}{}TLS {}", policy.login ? "required" : "optional", kBetweenFacts,
                                          policy.tls ? "required" : "optional"));
    }
    case Kind::user: return change("user", decode_user(value).value_or(User()).enabled ? "enabled" : "disabled");
    case Kind::secret: return change("secret", "");
    case Kind::role: return change("role", std::string(key->role));
    case Kind::rule:
      return Change{
          "rule", "", {}, record.value ? std::optional(decode_rule(value).map(rule_text).value_or("?")) : std::nullopt};
    case Kind::limit: return change("limit", std::string(value));
    case Kind::issuer: return change("issuer", decode_issuer(value).map(issuer_text).value_or("?"));
    case Kind::issuer_keys: return change("keys", decode_issuer_keys(value).map(keys_text).value_or("?"));
    case Kind::signing_key:
      if (record.key != kMeshCaKey) return std::nullopt;
      return change("keys", decode_mesh_cas(value).map(mesh_cas_text).value_or("?"));
    case Kind::link: {
      Change link = change("link", "user " + decode_link(value).value_or(SubjectLink{"?"}).user);
      link.subject.append(":").append(key->subject);
      return link;
    }
    default: return std::nullopt;
  }
}

std::vector<std::string_view> facts_of(std::string_view text) {
  std::vector<std::string_view> facts;
  for (std::size_t end = 0; !text.empty(); text.remove_prefix(std::min(end + kBetweenFacts.size(), text.size()))) {
    end = std::min(text.find(kBetweenFacts), text.size());
    facts.push_back(text.substr(0, end));
  }
  return facts;
}

/// The facts that only `one` has.
std::string facts_beyond(std::string_view one, std::string_view other) {
  std::vector<std::string_view> own = facts_of(one);
  for (const std::string_view shared : facts_of(other)) std::erase(own, shared);
  return own.empty() ? "(default)" : fmt::format("{}", fmt::join(own, kBetweenFacts));
}

/// Whether the key was acquired or released, or its session has ended.
bool is_of_lock(const FeedRecord& record) {
  return std::ranges::any_of(record.headers, [](const RecordHeader& header) {
    return header.key == attribute::kReason && header.value != "removed";
  });
}

/// Each run of `sluice apply` writes, renews and removes the key apply/OWNER/lock.
bool is_lock_of_apply(std::string_view key) {
  return key.starts_with("apply/") && key.ends_with("/lock") && std::ranges::count(key, '/') == 2;
}

}  // namespace

std::string Change::text() const {
  if (kind == "setting" && (before == "" || after == ""))
    return Change{kind, subject, before == "" ? "(empty)" : before, after == "" ? "(empty)" : after, knows_before}
        .text();
  if (kind == "setting")
    return fmt::format("{}: {} -> {}", subject.starts_with("config/") ? subject.substr(7) : subject,
                       before.value_or(knows_before ? "(unset)" : "(unknown)"), after.value_or("(unset)"));
  if (kind == "default")
    return fmt::format("default {}: {} -> {}", subject, before.value_or(knows_before ? "(unset)" : "(unknown)"),
                       after.value_or("(unset)"));
  if (kind == "log_level") return fmt::format("log level of node {}: {}", subject, after.value_or("(unset)"));
  if (kind == "balance") return fmt::format("{} balancing", after.value_or(""));
  if (kind == "version") return fmt::format("service {} has the new version {}", subject, after.value_or(""));
  if (kind == "secret") return fmt::format("{} a secret of {}", after ? "set" : "removed", subject);
  const std::string what =
      subject.empty() ? std::string(kind)
      : kind == "service_policy"
          ? "policy of " + subject
          : fmt::format(
                "{} {}{}", kind,
                kind == "role" || kind == "limit" || kind == "route" || kind == "keys" || kind == "link" ? "of " : "",
                subject);
  if (!after) return fmt::format("removed {} ({})", what, before.value_or("unknown"));
  if (!before) return fmt::format("{} {} ({})", knows_before ? "created" : "set", what, *after);
  return fmt::format("{}: {} -> {}", what, facts_beyond(*before, *after), facts_beyond(*after, *before));
}

std::optional<Change> ChangeReader::take(const FeedRecord& record) {
  if (!has_first_record_) has_first_record_ = record.offset == 0;
  const auto value = record.value ? std::optional(std::string(*record.value)) : std::nullopt;
  std::optional<Change> change;
  if (table_ == kClusterTable)
    change = cluster_change(record);
  else if (table_ == kAuthTable)
    change = auth_change(record);
  else if (table_ == kConfigTable && !is_lock_of_apply(record.key))
    change = Change{"setting", std::string(record.key), {}, value};
  else if (table_ == kDiscoveryTable && record.key.starts_with(kRouteKeys))
    change = route_change(record);
  else if (table_ == kDiscoveryTable && record.key.starts_with(kPolicyKeys))
    change = service_policy_change(record);
  if (change && !compare(record, *change)) return std::nullopt;
  if (table_ == kDiscoveryTable && !change) change = new_version(record);
  if (!change) return std::nullopt;

  change->table = table_;
  change->time_ms = record.time_ms;
  change->offset = record.offset;
  std::vector<RecordHeader> headers = record.headers;
  if (table_ == kClusterTable && record.key.starts_with(topic_row_key("")))
    for (const RowAttribute& one : decode_topic_author(record.value.value_or("")))
      headers.push_back({one.name, one.value});
  for (const RecordHeader& header : headers) {
    const std::string text = header.value.value_or("");
    if (header.key == kRevisionHeader) std::from_chars(text.data(), text.data() + text.size(), change->revision);
    if (header.key == attribute::kBy) change->by = text;
    if (header.key == attribute::kFrom) change->from = text;
    if (header.key == attribute::kComment) change->comment = cut_value(text);
  }
  return change;
}

bool ChangeReader::compare(const FeedRecord& record, Change& change) {
  if (change.after) change.after = cut_value(*change.after);
  const auto last = rows_.find(record.key);
  change.knows_before = last != rows_.end() || has_first_record_ == true;
  // Elections would bury the changes that people have made. A setting counts even if somebody locks it.
  const bool by_lock = table_ == kConfigTable && !record.key.starts_with("config/") && is_of_lock(record);
  const bool is_only_lock = by_lock && (last == rows_.end() || last->second.is_only_lock);
  if (last != rows_.end()) {
    change.before = std::move(last->second.value);
    change.before_offset = last->second.offset;
    rows_.erase(last);
  }
  if (change.after) rows_.emplace(record.key, Last{*change.after, record.offset, is_only_lock});
  if (by_lock)
    return !is_only_lock &&
           (change.before != change.after || record.value.value_or("").size() > Change::kMostValueBytes);
  // Only a part of these values is shown, but each of their records is a change.
  return change.before != change.after || change.kind == "setting" || change.kind == "secret" ||
         change.kind == "default" || change.kind == "log_level" || change.kind == "issuer";
}

std::optional<Change> ChangeReader::new_version(const FeedRecord& record) {
  const auto instance = decode_instance(record.value.value_or(""));
  if (!instance || instance->version.empty()) return std::nullopt;
  if (versions_.size() >= kMostInstances) versions_.clear();
  std::string service(instance_name(record.key).service);
  if (!versions_.emplace(service, instance->version).second) return std::nullopt;
  return Change{"version", std::move(service), {}, instance->version};
}

}  // namespace sluice::broker
