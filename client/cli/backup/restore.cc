// `sluice restore`: creates the topics of a backup again. It checks everything before it changes anything.
#include <fmt/format.h>
#include <sluice/cluster.h>

#include <algorithm>
#include <memory>
#include <mutex>
#include <nlohmann/json.hpp>
#include <numeric>

#include "client/cli/backup/backup_check.h"
#include "client/cli/backup/backup_defaults.h"
#include "client/cli/backup/backup_groups.h"
#include "client/cli/backup/backup_instances.h"
#include "client/cli/backup/backup_json.h"
#include "client/cli/backup/restore_platform.h"
#include "client/cli/backup/restore_queues.h"
#include "client/cli/backup/restore_room.h"
#include "client/cli/backup/restore_topic.h"
#include "client/cli/base/moment.h"
#include "client/cli/gateway/webhook_queue.h"
#include "client/cli/verbs.h"
#include "protocol/platform/bucket_names.h"
#include "protocol/platform/setting_units.h"

namespace sluice::cli {
namespace {

struct RestoreOptions {
  std::string directory, output = "table";
  std::vector<std::string> names, set;
  bool skip_existing = false, dry_run = false, without_groups = false;
};

/// The command with which the user can delete these topics.
std::string delete_command(const std::vector<std::string>& names) {
  std::string command = "`sluice topic delete";
  for (std::size_t at = 0; at < std::min<std::size_t>(names.size(), 8); ++at) command += " " + names[at];
  return command + (names.size() > 8 ? " ...`" : "`");
}

// ---- Checks ----

Outcome change_settings(const RestoreOptions& given, Backup& backup) {
  // The retention of a bucket's topics has another meaning, and another policy would delete its files.
  std::set<const BackupTopic*> of_buckets;
  for (const BackupBucket& bucket : buckets_of(backup))
    of_buckets.insert({&backup.topics[bucket.index], &backup.topics[bucket.data]});
  for (const std::string& text : given.set) {
    const std::size_t equals = text.find('=');
    if (equals == std::string::npos || equals == 0)
      return Problem{fmt::format("'{}' is no setting", text), "--set takes NAME=VALUE, for example retention.ms=-1"};
    const std::string name = text.substr(0, equals), typed = text.substr(equals + 1);
    const auto value = without_units(name, typed);
    if (!value) return Problem{visible(wrong_units_text(name, typed)), "for example --set retention.ms=3d"};
    const Setting setting{name, *value};
    if (setting.name == "storage")
      return Problem{"a restore does not change where records are kept", "leave --set storage out"};
    for (BackupTopic& topic : backup.topics) {
      if (of_buckets.contains(&topic)) continue;
      std::erase_if(topic.settings, [&](const Setting& old) { return old.name == setting.name; });
      topic.settings.push_back(setting);
      if (setting.name == "retention.ms") topic.retention_ms = std::strtoll(setting.value.c_str(), nullptr, 10);
    }
  }
  return {};
}

void leave_out_groups(const Session& session, Backup& backup) {
  backup.groups.clear();
  std::vector<std::string> names;
  for (const BackupQueue& queue : std::exchange(backup.queues, {})) names.push_back(visible(queue.name));
  if (!names.empty()) session.note("these queues are left out, and begin as their `from` says: " + names_text(names));
}

/// Refuses topics that already exist, or removes them from `backup`.
Outcome meet_existing(const Session& session, const Admin& admin, const RestoreOptions& given, Backup& backup) {
  const auto there = admin.list_topics({}, session.timeout()).get();
  if (!there) return Problem{"cannot list the topics: " + there.error().message, std::string(there.error().advice())};
  std::vector<std::string> existing, unfinished;
  for (const BackupTopic& topic : backup.topics) {
    const auto found = std::ranges::lower_bound(*there, topic.name, {}, &TopicInfo::name);
    if (found == there->end() || found->name != topic.name) continue;
    (is_unfinished(*found) ? unfinished : existing).push_back(topic.name);
  }
  std::string of_buckets;
  // One topic of a bucket does not fit the other one from a backup.
  for (const BackupBucket& bucket : buckets_of(backup)) {
    const std::string &index = backup.topics[bucket.index].name, &data = backup.topics[bucket.data].name;
    const bool has_index = std::ranges::binary_search(existing, index);
    if (has_index)
      of_buckets = fmt::format(". `sluice bucket delete {}` deletes both topics of that bucket", bucket.name);
    if (has_index == std::ranges::binary_search(existing, data)) continue;
    if (unfinished.empty())
      return Problem{fmt::format("the broker has only one of the two topics of the bucket '{}'", bucket.name),
                     delete_command({has_index ? index : data}) + ", then restore again"};
    unfinished.push_back(has_index ? index : data);
  }
  if (!unfinished.empty())
    return Problem{fmt::format("{} {} left by a restore that did not end", names_text(unfinished),
                               unfinished.size() == 1 ? "is" : "are"),
                   delete_command(unfinished) +
                       ", then restore again. That also deletes what producers have written since, so stop them and "
                       "save that first"};
  if (std::ranges::binary_search(existing, bucket_index_topic(kImageBucket)))
    session.note(
        "warning: the bucket 'oci' exists, so no image is restored. If a registry has just created it, stop the "
        "gateways, and run `sluice bucket delete oci`");
  if (!existing.empty() && !given.skip_existing)
    return Problem{fmt::format("{} {} already", names_text(existing), existing.size() == 1 ? "exists" : "exist"),
                   "delete what is to be replaced, name the topics to restore, or leave those that exist as they are "
                   "with --skip-existing. `sluice consume --json` first saves what producers have written since" +
                       of_buckets};
  std::erase_if(backup.topics,
                [&](const BackupTopic& topic) { return std::ranges::binary_search(existing, topic.name); });
  for (const BackupQueue& queue : backup.queues)
    if (std::ranges::any_of(queue.partitions, [&](const SavedJobs& jobs) { return !backup.find(jobs.topic); }))
      session.note(fmt::format("the queue '{}' is not restored in the topics that exist", visible(queue.name)));
  drop_other_positions(backup);
  return {};
}

/// Asks the broker whether it would create the topics.
Outcome ask_broker(const Session& session, const Admin& admin, const Backup& backup, Crew& crew) {
  std::mutex mutex;
  Outcome problem;
  crew.run(backup.topics.size(), [&](std::size_t nth) {
    const BackupTopic& topic = backup.topics[nth];
    TopicSpec spec = spec_of(topic, false);
    spec.validate_only = true;
    const auto told = admin.create_topic(std::move(spec), session.timeout()).get();
    if (told) return;
    const std::lock_guard lock(mutex);
    crew.begin_no_more();
    problem = told.error().code == ErrorCode::unsupported
                  ? Problem{fmt::format("'{}' does not begin at offset 0, and this broker is too old for such topics",
                                        topic.name),
                            "upgrade the broker"}
                  : Problem{fmt::format("'{}' cannot be made: {}", topic.name, told.error().message),
                            std::string(told.error().advice())};
  });
  return problem;
}

/// A broker takes offsets with gaps if it takes compacted topics.
Outcome ask_for_gaps(const Session& session, const Admin& admin, const Backup& backup) {
  const auto topic = std::ranges::find_if(backup.topics, &BackupTopic::has_gaps);
  if (topic == backup.topics.end()) return {};
  TopicSpec spec{.name = topic->name, .settings = {{"cleanup.policy", "compact"}}};
  spec.validate_only = true;
  const auto told = admin.create_topic(std::move(spec), session.timeout()).get();
  if (told || told.error().code != ErrorCode::invalid_setting) return {};  // ask_broker() reports other errors
  return Problem{fmt::format("the offsets of '{}' have gaps, and this broker does not take them yet", topic->name),
                 "upgrade the broker; in a cluster, run `sluice cluster upgrade --finish` after that"};
}

void warn_of_old(const Session& session, const BackupCheck& found) {
  const std::uint64_t records = std::accumulate(found.too_old.begin(), found.too_old.end(), std::uint64_t{0});
  const auto topics = std::ranges::count_if(found.too_old, [](std::uint64_t count) { return count != 0; });
  if (records == 0) return;
  session.note(
      fmt::format("{} of {} {} older than the retention: the broker deletes {} soon after the restore.\n"
                  "  next:   keep them with --set retention.ms=-1",
                  count_of(records, "record"), count_of(static_cast<std::uint64_t>(topics), "topic"),
                  records == 1 ? "is" : "are", records == 1 ? "it" : "them"));
}

/// The broker of the backup may have had no such default.
void warn_of_large(const Session& session, const Admin& admin, const Backup& backup, const BackupCheck& found) {
  const std::string name = "retention.bytes";
  std::map<std::string, std::string> defaults;
  if (ask_defaults(session, admin, defaults) || !defaults.contains(name)) return;
  const std::int64_t most_bytes = std::strtoll(defaults[name].c_str(), nullptr, 10);
  std::vector<std::string> large;
  for (std::size_t nth = 0; const BackupTopic& topic : backup.topics)
    if (std::cmp_greater(found.largest_bytes[nth++], most_bytes) && most_bytes >= 0 && topic.has_policy("delete") &&
        std::ranges::count(topic.settings, name, &Setting::name) == 0)
      large.push_back(topic.name);
  if (!large.empty())
    session.note(fmt::format(
        "warning: this broker's default for retention.bytes can delete records of {} soon after the restore.\n"
        "  next:   keep them with --set retention.bytes=-1",
        names_text(large)));
}

// ---- The restore ----

int finish(const Session& session, const RestoreOptions& given, const Backup& backup,
           const std::vector<RestoreState>& states, bool interrupted) {
  constexpr const char* kNames[] = {"not_begun", "unfinished", "restored"};
  std::vector<std::string> unfinished;
  for (std::size_t at = 0; at < states.size(); ++at)
    if (states[at] == RestoreState::unfinished) unfinished.push_back(backup.topics[at].name);
  const auto whole = static_cast<std::uint64_t>(std::ranges::count(states, RestoreState::restored));
  const bool all = whole == states.size();
  if (!all) {
    const std::string then = fmt::format("`sluice restore {} --skip-existing`", path_text(given.directory));
    (void)session.complain(
        fmt::format("{} of {} restored{}{}", whole, count_of(states.size(), "topic"),
                    unfinished.empty() ? "" : "; not whole: ", names_text(unfinished)),
        unfinished.empty()
            ? then
            : delete_command(unfinished) + ", then " + then +
                  ". If programs have written to them, first stop these, and save their records with `sluice backup`");
  }
  const int status = all ? kDone : interrupted ? kInterrupted : kFailed;
  if (given.output == "json") {
    nlohmann::ordered_json told = backup_json(given.directory, backup);
    for (std::size_t at = 0; at < states.size(); ++at)
      told["topics"][at]["state"] = kNames[static_cast<std::size_t>(states[at])];
    const int printed = session.print(json_text(told));
    return status == kDone ? printed : status;
  }
  if (!all) return status;
  return session.print(fmt::format("{} with {} {} restored{}\n", count_of(states.size(), "topic"),
                                   count_of(backup.records(), "record"), states.size() == 1 ? "is" : "are",
                                   other_parts_text(backup)));
}

std::vector<RestoreState> restore_all(Session& session, const RestoreOptions& given, const Backup& backup, Crew& crew,
                                      std::vector<Problem>& problems) {
  // A client that publishes checks all topics that it ever used
  // whenever a topic is created. So each client gets only a few.
  constexpr std::size_t kTopicsOfClient = 32, kLeastClients = 8;
  std::vector<std::size_t> order(backup.topics.size());  // the longest first, so that no long one is left at the end
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::map<std::size_t, BackupBucket> buckets;  // by the place of the data, which stands for both topics
  for (const BackupBucket& bucket : buckets_of(backup)) {
    buckets.emplace(bucket.data, bucket);
    order.erase(std::ranges::lower_bound(order, bucket.index));
  }
  std::ranges::sort(order, std::greater(), [&](std::size_t at) { return backup.topics[at].records(); });
  const std::size_t clients = std::min(order.size(), std::max(kLeastClients, order.size() / kTopicsOfClient));
  std::vector<RestoreState> states(backup.topics.size());
  std::mutex mutex;
  crew.run(clients, [&](std::size_t first) {
    std::unique_lock lock(mutex);
    const auto client = session.connect();
    lock.unlock();
    if (!client) return crew.begin_no_more();
    const RestoreContext context{*client, given.directory, session.timeout(), crew, backup.queues};
    for (std::size_t nth = first; nth < order.size() && crew.goes_on(); nth += clients) {
      const std::size_t at = order[nth];
      if (auto problem = buckets.contains(at) ? restore_bucket(context, backup, buckets.at(at), states)
                                              : restore_topic(context, backup.topics[at], states[at])) {
        crew.begin_no_more();
        lock.lock();
        problems.push_back(std::move(*problem));
        lock.unlock();
      }
    }
  });
  return states;
}

/// The records are whole without their schema, so a failure is only noted.
void restore_schemas(const Session& session, const Admin& admin, const BackupTopic& topic) {
  for (const TopicSchema& schema : topic.schemas)
    if (const auto set = admin.set_schema(schema, session.timeout()).get(); !set)
      session.note(fmt::format("'{}' lacks its schema {}, whose texts are in manifest.json: {}", topic.name,
                               visible(schema.name), visible(set.error().message)));
}

/// New records get the offsets of lost ones. Consumers notice that by a higher leader epoch, but a key's revision has none.
void warn_of_running_programs(const Session& session, const Admin& admin, const Backup& backup) {
  const auto there = admin.list_topics({}, session.timeout()).get();
  if (!there) return;
  std::vector<std::string> low, with_keys;
  for (const TopicInfo& topic : *there) {
    const BackupTopic* const saved = backup.find(topic.name);
    if (saved == nullptr) continue;
    const auto is_low = [&](const PartitionInfo& one) {
      return one.leader_epoch >= 0 && one.leader_epoch <= saved->leader_epoch;
    };
    if (std::ranges::any_of(topic.partitions, is_low)) low.push_back(topic.name);
    if (saved->has_policy("compact") && !bucket_of_topic(topic.name)) with_keys.push_back(topic.name);
  }
  if (!low.empty())
    session.note(
        fmt::format("warning: the leader epochs of {} are not above the old ones. Restart Kafka consumers that have "
                    "kept running, because they could skip records",
                    names_text(low)));
  if (!with_keys.empty())
    session.note(fmt::format("the revisions of keys in {} can come again, so restart the programs that hold an old one",
                             names_text(with_keys)));
}

bool add_platform(const Session& session, const Client& client, const RestoreOptions& given,
                  const BackupPlatform& platform, const std::set<std::string>& saved_queues) {
  restore_webhook_queues(session, client, platform.config, saved_queues);
  const Outcome problem = restore_platform(session, client.admin(), platform);
  if (problem)
    (void)session.complain(
        problem->what, fmt::format("`sluice restore {} --skip-existing` adds the rest", path_text(given.directory)));
  else if (!platform.auth.empty())
    session.note(
        "a backup has no CA; if this is a new installation, clients with TLS need its CA from `sluice auth ca`, or the "
        "new hash after ?ca= in their lines");
  return !problem;
}

int restore(Session& session, const RestoreOptions& given) {
  Backup backup;
  if (auto problem = read_manifest(given.directory, given.names, backup))
    return session.complain(problem->what, problem->next);
  if (auto problem = change_settings(given, backup)) return session.misused(problem->what, problem->next);
  auto client = session.connect();
  if (!client) return kFailed;
  const Interrupt interrupt;
  const Admin admin = client->admin();
  const auto refused = [&](const Problem& problem) {
    return session.complain(problem.what + "; nothing was changed", problem.next);
  };
  if (given.without_groups) leave_out_groups(session, backup);
  // An earlier run may have restored the topics of these queues.
  std::set<std::string> saved_queues;
  for (const BackupQueue& queue : backup.queues) saved_queues.insert(queue.name);
  if (auto problem = meet_existing(session, admin, given, backup)) return refused(*problem);
  if (auto problem = check_reach(session, admin, backup, ", or restore into the first node before the others join"))
    return refused(*problem);
  if (auto problem = check_groups(session, admin, backup)) return refused(*problem);
  if (auto problem = check_queues(session, admin, backup)) return refused(*problem);
  if (auto problem = ask_for_room(session, admin, backup)) return refused(*problem);
  if (auto problem = ask_for_shares(session, admin, backup)) return refused(*problem);
  if (auto problem = ask_for_gaps(session, admin, backup)) return refused(*problem);
  if (backup.platform)
    if (auto problem = check_platform(session, admin, given.skip_existing, *backup.platform)) return refused(*problem);
  BackupCheck found;
  {
    Progress progress(session.terminal.err, "checked");
    Crew crew(interrupt, progress);
    if (auto problem = ask_broker(session, admin, backup, crew)) return refused(*problem);
  }
  {
    Progress progress(session.terminal.err, "checked");
    Crew crew(interrupt, progress);
    found = check_backup(given.directory, backup, wall_ms(), crew);
  }
  if (interrupt.raised()) {
    session.note("interrupted; nothing was changed");
    return kInterrupted;
  }
  if (!found.problems.empty()) return refused(found.problems.front());
  if (auto problem = ask_for_disk_space(session, admin, given.directory, backup, found.plain_bytes))
    return refused(*problem);
  warn_of_old(session, found);
  warn_of_large(session, admin, backup, found);
  for (const std::string& warning : found.warnings) session.note(warning);
  warn_of_lacks(session, backup);
  if (given.dry_run) {
    if (given.output == "json") return session.print(json_text(backup_json(given.directory, backup)));
    session.note(fmt::format("this would be restored{}:", other_parts_text(backup)));
    return session.print(backup_table(backup, session.terminal.colour_out));
  }

  if (backup.platform)
    if (auto problem = restore_defaults(session, admin, backup.platform->topic_defaults)) return refused(*problem);
  if (auto problem = create_queues(session, admin, backup)) return session.complain(problem->what, problem->next);
  Progress progress(session.terminal.err, "restored");
  Crew crew(interrupt, progress);
  std::vector<Problem> problems;
  const std::vector<RestoreState> states = restore_all(session, given, backup, crew, problems);
  progress.clear();
  for (const Problem& problem : problems) (void)session.complain(problem.what, problem.next);
  std::set<std::string> restored;
  for (std::size_t at = 0; at < states.size(); ++at)
    if (states[at] == RestoreState::restored) restored.insert(backup.topics[at].name);
  for (const BackupTopic& topic : backup.topics)
    if (restored.contains(topic.name)) restore_schemas(session, admin, topic);
  const bool has_groups = restore_groups(session, admin, backup, restored);
  for (const BackupQueue& queue : backup.queues) warn_of_jobs_without_room(session, admin, queue);
  const bool has_instances = !backup.platform || restore_instances(session, admin, backup.platform->instances);
  warn_of_running_programs(session, admin, backup);
  // The users come last, because a service that logs in would write to topics that are not whole.
  const bool has_platform = !backup.platform || (restored.size() == states.size() &&
                                                 add_platform(session, *client, given, *backup.platform, saved_queues));
  if (!has_platform) backup.platform.reset();
  const int status = finish(session, given, backup, states, interrupt.raised());
  return status == kDone && !(has_groups && has_instances && has_platform) ? kFailed : status;
}

}  // namespace

Command restore_verb(Session& session) {
  auto given = std::make_shared<RestoreOptions>();
  Command verb;
  verb.name = "restore";
  verb.summary = "make topics anew from a backup";
  verb.details = {
      "Topics come back with their settings and their records, at their old offsets, with their times and headers. "
      "First the backup is checked, and whether the broker takes its topics: a topic that exists is refused before "
      "anything is changed.",
      "A topic gets its own settings when all its records are there. The broker then deletes records that are older "
      "than "
      "its retention: `--set retention.ms=-1` keeps them.",
      "Consumer groups get their positions in these topics back, and queues their jobs. They must have no members or "
      "workers meanwhile.",
      "A backup that was made with --all also restores the defaults for topics, the configuration, the traffic "
      "splits, the instances of `service register`, and the users with their secrets "
      "and rules. That needs an administrator. A user that exists stays as it is. If you name topics, only these are "
      "restored.",
      "Let nobody write to a topic while it is restored: its records would get other offsets. The restore notices it "
      "and names the topic."};
  verb.arguments = {{"DIR", "what `sluice backup` wrote", &given->directory, true, Completes::files},
                    {"TOPIC", "names or patterns: `orders.*` one token, `orders.>` one or more [all]", &given->names,
                     false, Completes::topics}};
  verb.flags = {
      known_as("-c,--config", {"--set", "NAME=VALUE",
                               "another setting for all topics but those of buckets, as often as needed", &given->set}),
      {"--skip-existing", "", "leave the topics, keys and traffic splits that exist as they are",
       &given->skip_existing},
      {"--without-groups", "", "leave out the positions of consumer groups, and the queues", &given->without_groups},
      {"--dry-run", "", "check everything, and change nothing", &given->dry_run},
      output_flag(given->output)};
  verb.examples = {{"sluice restore /backup/monday", "all topics"},
                   {"sluice restore /backup/monday orders --set retention.ms=-1", "one topic, with its old records"},
                   {"sluice restore /backup/monday --dry-run", "could it be restored, and what is in it?"}};
  verb.run = [given, &session] { return restore(session, *given); };
  return verb;
}

}  // namespace sluice::cli
