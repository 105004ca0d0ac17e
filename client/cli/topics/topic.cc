// `sluice topic`: create, alter, delete. The other verbs have their own files.
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <set>

#include "client/cli/base/output.h"
#include "client/cli/base/ranges.h"
#include "client/cli/base/set_flag.h"
#include "client/cli/base/topic_facts.h"
#include "client/cli/objects/bucket_facts.h"
#include "client/cli/queues/topic_queues.h"
#include "client/cli/topics/topic_transactions.h"
#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

struct TopicOptions {
  std::string name;
  std::vector<std::string> names, set, settings, unset;
  std::optional<std::int64_t> partitions, replication;
  bool yes = false, dry_run = false, compact = false;
};
using Shared = std::shared_ptr<TopicOptions>;

bool is_no_count(const std::optional<std::int64_t>& given) { return given && (*given < 1 || *given > UINT32_MAX); }

// ---- create ----

int create_topic(const Session& session, Client& client, const TopicSpec& spec, const TopicOptions& given) {
  auto made = client.admin().create_topic(spec, session.timeout()).get();
  const bool is_last_pass = spec.validate_only == given.dry_run;
  if (!made && made.error().code == ErrorCode::topic_exists && session.options.if_missing)
    return is_last_pass ? session.skipped(spec.name) : kDone;
  if (!made) return session.complain(fmt::format("cannot create the topic '{}'", visible(spec.name)), made.error());
  if (session.terminal.err && is_last_pass)
    session.note(given.dry_run
                     ? fmt::format("'{}' could be made", spec.name)
                     : fmt::format("'{}' is made, with {}{}", spec.name, count_of(made->partitions.size(), "partition"),
                                   made->memory ? " in memory" : ""));
  return kDone;
}

int create(Session& session, const TopicOptions& given) {
  TopicSpec spec;
  if (is_no_count(given.partitions) || is_no_count(given.replication))
    return session.misused("--partitions and --replication are positive numbers",
                           "leave them out for the broker's default");
  spec.partitions = static_cast<std::uint32_t>(given.partitions.value_or(0));
  spec.compacted = given.compact;
  spec.replication = static_cast<std::uint32_t>(given.replication.value_or(0));
  for (const std::string& text : given.set) {
    auto setting = topic_setting_of(session, text);
    if (!setting) return kUsage;
    if (given.compact && setting->name == "cleanup.policy" && !policy_has(setting->value, "compact"))
      return session.misused("--compact contradicts this cleanup.policy",
                             "for both, give --set cleanup.policy=compact,delete");
    spec.settings.push_back(std::move(*setting));
  }
  auto client = session.connect();
  if (!client) return kFailed;
  const std::set<std::string> names(given.names.begin(), given.names.end());
  const auto create_all = [&](bool validate_only) {
    spec.validate_only = validate_only;
    return std::ranges::all_of(names, [&](const std::string& name) {
      spec.name = name;
      return create_topic(session, *client, spec, given) == kDone;
    });
  };
  // Check all topics first, so that a wrong name among them creates none.
  if (names.size() > 1 && !given.dry_run && !create_all(true)) return kFailed;
  return create_all(given.dry_run) ? kDone : kFailed;
}

Command create_verb(Session& session) {
  auto given = std::make_shared<TopicOptions>();
  Command verb;
  verb.name = "create";
  verb.summary = "make topics";
  verb.arguments = {topic_argument("their names: letters, digits, '.', '_', '-'; then settings as NAME=VALUE",
                                   &given->names, Completes::nothing)};
  verb.flags = {known_as("-p", {"--partitions", "N", "how many [the broker's default]", &given->partitions}),
                known_as("-r,--replicas,--replication-factor",
                         {"--replication", "N", "on how many nodes [the broker's default]", &given->replication}),
                known_as("-c,--config,--topic-config",
                         {"--set", "NAME=VALUE", "a setting, as often as needed; storage=memory makes a memory topic",
                          &given->set}),
                {"--compact", "", "keep the last record of each key for ever: cleanup.policy=compact", &given->compact},
                {"--dry-run", "", "only say whether it could be made", &given->dry_run}};
  verb.examples = {
      {"sluice topic create orders --partitions 3 retention.ms=1d", "three partitions, kept for a day"},
      {"sluice topic create placed paid shipped retention.bytes=1GiB", "three topics with the same settings"},
      {"sluice topic create customers --compact", "a table: a later record replaces the one with the same key"},
      {"sluice topic create prices storage=memory", "records that live in the broker's memory only"}};
  verb.run = [given, &session] {
    // No topic's name has an equals sign.
    for (const std::string& word : std::exchange(given->names, {}))
      (given->names.empty() || word.find('=') == std::string::npos ? given->names : given->set).push_back(word);
    return create(session, *given);
  };
  return verb;
}

// ---- alter ----

/// Warns that a lower retention deletes records within seconds, with their number if the broker can tell it.
void note_of_old(const Session& session, const Admin& admin, const TopicOptions& given,
                 const std::vector<SettingChange>& changes) {
  const auto change = std::ranges::find(changes, "retention.ms", &SettingChange::name);
  const std::int64_t ms =
      change == changes.end() || !change->value ? -1 : std::strtoll(change->value->c_str(), nullptr, 10);
  if (ms < 0) return;
  const auto told = admin.describe_topic(given.name, session.timeout()).get();
  if (!told || first_unknown(*told) != nullptr || told->topic.memory || retention_of(*told).compacts) return;
  Ranges ranges;
  for (std::size_t at = 0; at < told->partitions.size(); ++at)
    ranges[static_cast<std::int32_t>(at)] = {told->partitions[at].start_offset, told->partitions[at].end_offset};
  const auto places = places_in(admin, given.name, ranges, {From::At::time, wall_ms() - ms}, session.timeout(), true);
  if (!places) return;
  std::uint64_t records = 0;
  for (const auto& [partition, range] : ranges)
    records += static_cast<std::uint64_t>(std::max<std::int64_t>(0, places->at(partition) - range.start));
  if (records != 0)
    session.note(fmt::format("{} of '{}' {} older than {}: the broker {} {} soon",
                             at_most_if(has_gaps(*told)) + count_of(records, "record"), given.name,
                             records == 1 ? "is" : "are", duration_text(ms), given.dry_run ? "would delete" : "deletes",
                             records == 1 ? "it" : "them"));
}

/// `retention.bytes` waits for no queue.
void note_of_excess(const Session& session, const Admin& admin, const TopicOptions& given, const TopicDescription& told,
                    const std::vector<SettingChange>& changes) {
  const auto change = std::ranges::find(changes, "retention.bytes", &SettingChange::name);
  if (change == changes.end() || !change->value || told.topic.memory) return;
  char* rest = nullptr;
  const std::int64_t limit = std::strtoll(change->value->c_str(), &rest, 10);
  const auto exceeds = [limit](const PartitionDescription& one) {
    return one.size_bytes > static_cast<std::uint64_t>(limit);
  };
  if (*rest != '\0' || limit < 0 || std::ranges::none_of(told.partitions, exceeds)) return;
  session.note(
      fmt::format("'{}' has partitions above this retention.bytes, so the broker {} delete their oldest segments",
                  given.name, given.dry_run ? "could" : "can"));
  warn_of_unfinished_jobs(session, admin, given.name, "those of the deleted records can be lost");
}

/// Returns what the change would break in a compacted topic, as sentences; empty: nothing.
std::string risks_of(const TopicDescription& told, const TopicOptions& given,
                     const std::vector<SettingChange>& changes) {
  std::string risks;
  if (!retention_of(told).compacts) return risks;
  if (given.partitions > std::ssize(told.partitions))
    risks += " More partitions move its keys, so their old values are never replaced.";
  for (const SettingChange& change : changes)
    for (const SettingInfo& setting : told.settings)
      if (setting.name == change.name && starts_deleting(setting, change))
        risks += " The policy 'delete' removes all old records, also the last value of a key.";
  return risks.empty() ? risks : fmt::format("'{}' is compacted.{}", given.name, risks);
}

int alter(Session& session, const TopicOptions& given) {
  std::vector<SettingChange> changes;
  for (const std::string& text : given.set) {
    auto setting = topic_setting_of(session, text);
    if (!setting) return kUsage;
    changes.push_back({setting->name, setting->value});
  }
  for (const std::string& name : given.unset) changes.push_back({name, std::nullopt});
  if (changes.empty() && !given.partitions)
    return session.misused("there is nothing to change", "give NAME=VALUE, --set, --unset or --partitions");
  if (is_no_count(given.partitions))
    return session.misused("--partitions is a positive number", "partitions can be added, not taken away");
  auto client = session.connect();
  if (!client) return kFailed;
  const Admin admin = client->admin();
  const std::string attempt = fmt::format("cannot change the topic '{}'", given.name);
  const auto told = admin.describe_topic(given.name, session.timeout()).get();
  if (told) warn_of_bucket(session, told->topic);
  if (const std::string risks = told ? risks_of(*told, given, changes) : ""; !risks.empty()) {
    if (given.dry_run)
      session.note(risks);
    else if (!session.may_destroy(given.yes, risks + " Change it?"))
      return kFailed;
  }
  if (given.partitions) {
    auto grown =
        Admin(admin)
            .grow_topic(given.name, static_cast<std::uint32_t>(*given.partitions), given.dry_run, session.timeout())
            .get();
    if (!grown) return session.complain(attempt, grown.error());
  }
  if (!changes.empty()) {
    auto changed = Admin(admin).alter_topic(given.name, changes, given.dry_run, session.timeout()).get();
    if (!changed)
      return session.complain(
          given.partitions && !given.dry_run ? attempt + " further, which has its new partitions" : attempt,
          changed.error());
    note_of_old(session, admin, given, changes);
    if (told) note_of_excess(session, admin, given, *told, changes);
  }
  if (session.terminal.err)
    session.note(fmt::format("'{}' {}", given.name, given.dry_run ? "could be changed" : "is changed"));
  return kDone;
}

Command alter_verb(Session& session) {
  auto given = std::make_shared<TopicOptions>();
  Command verb;
  verb.name = "set";
  verb.also = {"alter-config"};
  verb.summary = "change a topic's settings, or give it more partitions";
  verb.arguments = {topic_argument("its name", &given->name), {"NAME=VALUE", "settings", &given->settings, false}};
  verb.flags = {
      known_as("-c,--config,--add-config", {"--set", "NAME=VALUE", "a setting, as often as needed", &given->set}),
      known_as("--delete-config", {"--unset", "NAME", "back to the default", &given->unset}),
      {"--partitions", "N", "how many it is to have; keys go to other partitions then", &given->partitions},
      {"--dry-run", "", "only say whether it could be changed", &given->dry_run},
      known_as("-y", {"--yes", "", "do not ask before a change that harms a compacted topic", &given->yes})};
  verb.examples = {
      {"sluice topic set orders max.message.bytes=8MiB", "take messages of up to 8 MiB"},
      {"sluice topic set orders --unset retention.ms --partitions 6", "the default retention, and six partitions"}};
  verb.run = [given, &session] {
    given->set.insert(given->set.end(), given->settings.begin(), given->settings.end());
    return alter(session, *given);
  };
  return verb;
}

// ---- delete ----

int remove(Session& session, const TopicOptions& given) {
  auto client = session.connect();
  if (!client) return kFailed;
  Admin admin = client->admin();
  // Check all topics first, so that a wrong name among them deletes none.
  std::string question;
  std::vector<std::string> found;
  const auto may_skip = [&](const Error& error) {
    return session.options.if_exists && error.code == ErrorCode::unknown_topic;
  };
  for (const std::string& name : given.names) {
    auto told = admin.describe_topic(name, session.timeout()).get();
    if (!told && may_skip(told.error())) {
      session.skipped(name);
      continue;
    }
    if (!told) return session.complain(fmt::format("cannot delete the topic '{}'", name), told.error());
    found.push_back(name);
    warn_of_bucket(session, told->topic);
    DeletedBelow deleted;
    for (std::int32_t partition = 0; const PartitionDescription& one : told->partitions) {
      if (!one.error && one.start_offset < one.end_offset) deleted[partition] = one.end_offset;
      ++partition;
    }
    const bool has_transaction = warn_of_open_transactions(session, admin, name, deleted);
    warn_of_unfinished_jobs(session, admin, name, "they are deleted with the topic", has_transaction);
    question += fmt::format("{}'{}' with {}", question.empty() ? "Delete " : ", ", name, records_phrase(*told));
  }
  if (!found.empty() && !session.may_destroy(given.yes, question + "?")) return kFailed;
  for (const std::string& name : found) {
    if (auto gone = admin.delete_topic(name, session.timeout()).get(); !gone && !may_skip(gone.error()))
      return session.complain(fmt::format("cannot delete the topic '{}'", name), gone.error());
    if (session.terminal.err) session.note(fmt::format("'{}' is deleted", name));
  }
  return kDone;
}

Command delete_verb(Session& session) {
  auto given = std::make_shared<TopicOptions>();
  Command verb;
  verb.name = "delete";
  verb.summary = "delete topics with all their records";
  verb.arguments = {topic_argument("their names", &given->names)};
  verb.flags = {known_as("-y", {"--yes", "", "do not ask", &given->yes})};
  verb.examples = {{"sluice topic delete orders", "asks first"},
                   {"sluice topic delete orders prices --yes", "for scripts"}};
  verb.run = [given, &session] { return remove(session, *given); };
  return verb;
}

}  // namespace

Command topic_verbs(Session& session) {
  Command family;
  family.name = "topic";
  family.also = {"topics"};
  family.summary = "create, list, describe, change, trim and delete topics";
  family.aliases = {{"produce", "produce"},       {"consume", "consume"},           {"--list", "topic list"},
                    {"--create", "topic create"}, {"--describe", "topic describe"}, {"--alter", "topic set"},
                    {"--delete", "topic delete"}};
  family.foreign = {
      {"add-partitions", "`sluice topic set TOPIC --partitions N`, where N is how many the topic is to have in all"},
      {"describe-storage", "`sluice topic describe TOPIC` shows its size"}};
  family.commands = {create_verb(session), topic_list_verb(session),   topic_describe_verb(session),
                     alter_verb(session),  topic_schema_verb(session), topic_trim_verb(session),
                     delete_verb(session)};
  return family;
}

}  // namespace sluice::cli
