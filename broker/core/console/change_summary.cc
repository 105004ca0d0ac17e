#include "broker/core/console/change_summary.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <charconv>
#include <nlohmann/json.hpp>

#include "broker/core/console/phrases.h"
#include "broker/core/console/system_names.h"
#include "broker/core/registry/instance_json.h"
#include "protocol/base/crc32c.h"
#include "protocol/base/size_text.h"
#include "protocol/gateway/names.h"
#include "protocol/platform/bucket_settings.h"
#include "protocol/platform/owner_lists.h"

namespace sluice::broker {
namespace {

/// Takes Change::before or Change::after. nullopt: the value is cut off, or belongs to something else.
using Rewording = std::optional<std::string> (*)(const std::string& stored);

std::optional<std::string> split_in_words(const std::string& stored) {
  const auto split = decode_split(stored);
  if (!split) return stored;  // a rollout has its words already
  double sum = 0;
  for (const SplitPart& part : *split) sum += part.weight;
  std::vector<std::string> shares;
  for (const SplitPart& part : *split)
    shares.push_back(fmt::format("{:.4g} % to {}", sum > 0 ? 100 * part.weight / sum : 0, part.versions));
  return fmt::format("{}", fmt::join(shares, ", "));
}

/// Returns 0 for a setting that the topic lacks.
std::int64_t number_among_facts(const std::string& facts, std::string_view setting) {
  const std::string start = fmt::format(" {}=", setting);
  std::int64_t number = 0;
  if (const std::size_t at = facts.find(start); at != std::string::npos)
    std::from_chars(facts.data() + at + start.size(), facts.data() + facts.size(), number);
  return number;
}

bool are_facts_of_bucket(const std::string& facts) {
  return (facts + ";").find(" cleanup.policy=compact;") != std::string::npos;
}

std::optional<std::string> bucket_in_words(const std::string& stored) {
  if (!are_facts_of_bucket(stored)) return std::nullopt;
  const std::int64_t bytes = number_among_facts(stored, kBucketSizeSetting);
  const std::int64_t ttl_ms = number_among_facts(stored, kBucketTtlSetting);
  return fmt::format("size {}{}", size_text(bytes > 0 ? static_cast<std::uint64_t>(bytes) : kDefaultBucketBytes),
                     ttl_ms > 0 ? "; lifetime " + phrase::duration(ttl_ms) : "");
}

/// The fields of a route or a webhook. A webhook's salt stands for its secret.
std::optional<std::string> fields_in_words(const std::string& stored) {
  using nlohmann::ordered_json;
  const auto fields = ordered_json::parse(stored, nullptr, false);
  if (!fields.is_object()) return std::nullopt;
  std::vector<std::string> facts;
  for (const auto& [name, value] : fields.items()) {
    std::vector<std::string> words;
    for (const ordered_json& one : value) words.push_back(one.is_string() ? one.get<std::string>() : one.dump());
    if (name == "salt")
      facts.push_back(fmt::format("secret id {:08x}", crc32c(as_bytes(value.dump()))));
    else if (!name.starts_with("previous_"))
      facts.push_back(value == true ? name : fmt::format("{} {}", name, fmt::join(words, ", ")));
  }
  return fmt::format("{}", fmt::join(facts, "; "));
}

std::string reworded_text(const Change& change, std::string_view kind, std::string subject, Rewording reword) {
  const Change reworded{kind, std::move(subject), change.before ? reword(*change.before) : std::nullopt,
                        change.after ? reword(*change.after) : std::nullopt, change.knows_before};
  const bool shows_change = reworded.before.has_value() == change.before.has_value() &&
                            reworded.after.has_value() == change.after.has_value() && reworded.before != reworded.after;
  return shows_change ? reworded.text() : change.text();
}

std::string gateway_key_summary(const Change& change) {
  const gateway::Names names{change.subject.substr(0, change.subject.find('/'))};
  const std::string of_set = names.set == gateway::kDefaultName ? "" : " of " + names.set;
  for (const auto& [kind, keys] : {std::pair("gateway route", names.route_keys()), {"webhook", names.webhook_keys()}})
    if (change.subject.starts_with(keys))
      return reworded_text(change, kind, change.subject.substr(keys.size()) + of_set, fields_in_words);
  return change.text();
}

}  // namespace

std::string summary_of(const Change& change) {
  if (change.kind == "route") return reworded_text(change, "traffic split of", change.subject, split_in_words);
  if (change.kind == "setting" && is_system_key(change.subject) && !is_system_change(change))
    return gateway_key_summary(change);
  if (const auto part = bucket_of_topic(change.subject); change.kind == "topic" && part && !part->is_index)
    return reworded_text(change, "bucket", std::string(part->bucket), bucket_in_words);
  return change.text();
}

bool is_system_change(const Change& change) {
  if (change.kind == "setting") return change.subject.starts_with(kApplyKeys);
  // Sluice creates its topics and queues, but a new setting of one may be an operator's work.
  if (change.before && change.after) return false;
  if (change.kind == "queue") return is_system_queue(change.subject);
  if (change.kind != "topic") return false;
  if (const auto part = bucket_of_topic(change.subject))
    return part->is_index && are_facts_of_bucket(change.after.value_or(change.before.value_or("")));
  return change.after && is_system_topic(change.subject);
}

}  // namespace sluice::broker
