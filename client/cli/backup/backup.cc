// `sluice backup`: copies topics with all their records into a directory.
#include <fmt/format.h>
#include <sluice/config.h>
#include <sys/stat.h>

#include <algorithm>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>

#include "broker/core/access/rows.h"
#include "client/cli/backup/backup_buckets.h"
#include "client/cli/backup/backup_check.h"
#include "client/cli/backup/backup_cut.h"
#include "client/cli/backup/backup_defaults.h"
#include "client/cli/backup/backup_groups.h"
#include "client/cli/backup/backup_json.h"
#include "client/cli/backup/backup_platform.h"
#include "client/cli/backup/backup_queues.h"
#include "client/cli/backup/restore_topic.h"
#include "client/cli/base/moment.h"
#include "client/cli/verbs.h"
#include "protocol/platform/bucket_names.h"
#include "protocol/platform/recovered_epochs.h"

namespace sluice::cli {
namespace {

using nlohmann::ordered_json;

struct BackupOptions {
  std::string directory, output = "table";
  std::vector<std::string> names;
  bool verify = false, all = false;
};

// ---- The topics ----

/// Gets the retention and the cleanup.policy of each topic: its own settings, or the broker's defaults.
Outcome ask_retention(const Session& session, const Admin& admin, Backup& backup) {
  if (backup.topics.empty()) return {};
  // Memory topics and the broker's own ones do not inherit the default policy, so another one has to tell it.
  const auto is_special = [](const BackupTopic& one) { return std::pair(one.memory, one.name.starts_with('_')); };
  const std::string& any = std::ranges::min_element(backup.topics, {}, is_special)->name;
  const auto told = admin.describe_topic(any, session.timeout()).get();
  if (!told)
    return Problem{fmt::format("cannot read the settings of '{}': {}", any, told.error().message),
                   std::string(told.error().advice())};
  for (BackupTopic& topic : backup.topics)
    for (const SettingInfo& usual : told->settings) {
      const auto own = std::ranges::find(topic.settings, usual.name, &Setting::name);
      const bool is_own = own != topic.settings.end();
      if (usual.name == "retention.ms")
        topic.retention_ms = std::strtoll((is_own ? own->value : usual.default_value).c_str(), nullptr, 10);
      // Another broker's default must not delete the keys.
      if (usual.name == "cleanup.policy" && !is_own && !topic.memory && usual.default_value != "delete")
        topic.settings.push_back({usual.name, usual.default_value});
    }
  return {};
}

void ask_schemas(const Session& session, const Admin& admin, Backup& backup) {
  const auto lacks = [&](std::string_view what, const Error& error) {
    if (error.code != ErrorCode::unsupported && error.code != ErrorCode::unknown_topic)
      backup.lacks(what, error.message);
  };
  const auto listed = admin.schemas({}, session.timeout()).get();
  if (!listed) return lacks("all schemas", listed.error());
  std::set<std::string> names;
  for (const TopicSchema& schema : *listed) names.insert(schema.topic);
  for (BackupTopic& topic : backup.topics) {
    if (!names.contains(topic.name)) continue;
    if (auto schemas = admin.schemas(topic.name, session.timeout()).get())
      topic.schemas = std::move(*schemas);
    else
      lacks(fmt::format("the schemas of '{}'", topic.name), schemas.error());
  }
}

// ---- The directory ----

/// The directory of the backup, which contains nothing else. The
/// destructor removes the written files unless keep() was called.
class Destination {
 public:
  explicit Destination(std::filesystem::path path) : path_(std::move(path)) {}
  ~Destination() {
    if (!backup_) return;
    std::error_code error;  // ignored: the problem that led here is reported
    for (const BackupTopic& topic : backup_->topics) remove(topic);
    std::filesystem::remove(path_ / kPlatformFile, error);
    if (made_) std::filesystem::remove(path_, error);
  }
  Destination(const Destination&) = delete;
  Destination& operator=(const Destination&) = delete;

  Outcome make(const Backup& of) {
    std::error_code error;
    const bool there = std::filesystem::exists(path_, error);
    if (there && !std::filesystem::is_empty(path_, error) && !error)
      return Problem{fmt::format("{} is there already, and not empty", path_text(path_)),
                     "name a directory that is new or empty: each backup has its own"};
    if (!error) std::filesystem::create_directories(path_, error);
    if (error) return file_problem("make", path_, error.value());
    made_ = !there;
    backup_ = &of;
    return {};
  }
  void remove(const BackupTopic& topic) const {
    std::error_code error;
    for (std::size_t index = 0; index < topic.partitions.size(); ++index)
      std::filesystem::remove_all(partition_file(path_, topic.name, index, 0).parent_path(), error);
  }
  Outcome keep() {
    if (auto problem = sync_directory(path_)) return problem;
    if (made_)
      if (auto problem = sync_directory(std::filesystem::absolute(path_).lexically_normal().parent_path()))
        return problem;
    if (auto problem = write_manifest(path_, *backup_)) return problem;
    backup_ = nullptr;
    return {};
  }

 private:
  const std::filesystem::path path_;
  const Backup* backup_ = nullptr;
  bool made_ = false;
};

// ---- The verb ----

Outcome drop_unreadable(const BackupCopy& copy, const Destination& target, Backup& backup) {
  const std::vector<BackupTopic> before = backup.topics;
  if (auto problem = leave_out_topics(copy.unreadable(), backup)) return problem;
  for (const BackupTopic& topic : before)
    if (backup.find(topic.name) == nullptr) target.remove(topic);
  return {};
}

Outcome drop_gone(const Session& session, const Admin& admin, const std::vector<TopicInfo>& before,
                  std::set<std::string> gone, const Destination& target, Backup& backup) {
  auto now = admin.list_topics({}, session.timeout()).get();
  if (!now) return Problem{"cannot list the topics: " + now.error().message, std::string(now.error().advice())};
  for (const TopicInfo& topic : before) {
    const auto found = std::ranges::lower_bound(*now, topic.name, {}, &TopicInfo::name);
    if (found != now->end() && found->name == topic.name && found->id != topic.id) gone.insert(topic.name);
  }
  Backup lost = backup;
  choose_topics(lost, [&](const std::string& name) { return gone.contains(name); });
  for (const BackupTopic& topic : lost.topics) gone.insert(topic.name);
  std::erase_if(backup.topics, [&](const BackupTopic& topic) {
    if (!gone.contains(topic.name)) return false;
    target.remove(topic);
    session.note(fmt::format("'{}' was deleted meanwhile, and is not in the backup", topic.name));
    return true;
  });
  return {};
}

int print_backup_json(const Session& session, const BackupOptions& given, const Backup& backup,
                      const ordered_json& lacking) {
  ordered_json told = backup_json(given.directory, backup);
  if (!lacking.empty()) told["held_back"] = lacking;
  return session.print(json_text(told));
}

int finish(const Session& session, const BackupOptions& given, const Backup& backup) {
  const auto in_memory = std::ranges::count_if(backup.topics, &BackupTopic::memory);
  if (in_memory != 0)
    session.note(fmt::format("of {} only the settings are in it, and no records",
                             count_of(static_cast<std::uint64_t>(in_memory), "memory topic")));
  const ordered_json lacking = warn_of_lacks(session, backup);
  if (!lacking.empty())
    session.note("`sluice transaction list` shows the open transactions; back up again when they have ended");
  if (given.output == "json") return print_backup_json(session, given, backup, lacking);
  return session.print(fmt::format("{} with {} {} in {} ({}, checked){}\n", count_of(backup.topics.size(), "topic"),
                                   count_of(backup.records(), "record"), backup.topics.size() == 1 ? "is" : "are",
                                   path_text(given.directory), size_text(backup.bytes()), other_parts_text(backup)));
}

/// A client that has logged in is a user itself. It is not asked to read rows, since it may lack the right.
bool has_users_or_rules(const Session& session, const Client& client) {
  const std::string principal = client.principal();
  if (!principal.empty() && principal != broker::kAnonymous && principal != broker::kOwner) return true;
  const auto rows =
      client.admin()
          .read_auth({std::string(broker::auth_key::kUsers), std::string(broker::auth_key::kRules)}, session.timeout())
          .get();
  return rows && !rows->entries.empty();
}

void note_what_is_left_out(const Session& session, const Client& client) {
  const Admin admin = client.admin();
  // This prefix and this service have no rows, so each answer is only a revision. It is 1 until the first change.
  if (const auto catalog = admin.catalog("application", session.timeout()).get(); catalog && catalog->revision > 1)
    session.note(
        "instances and splits of services are not in the backup; --all adds the splits, and what `service register` "
        "has registered");
  if (const auto keys = admin.read_config({".sluice/"}, session.timeout()).get(); keys && keys->revision > 1)
    session.note("the configuration is not in the backup; --all adds it, and `sluice config export` prints it");
  if (std::map<std::string, std::string> defaults; !ask_defaults(session, admin, defaults) && !defaults.empty())
    session.note("the defaults for topics are not in the backup; --all adds them");
  if (has_users_or_rules(session, client)) session.note("users and rules are not in the backup; --all adds them");
}

/// A restore compares its leader epochs with those that consumers have seen. No consumer has seen the raised ones of a drill.
void forget_epochs_of_drill(const Session& session, const Admin& admin, Backup& backup) {
  if (std::ranges::none_of(backup.topics,
                           [](const BackupTopic& one) { return one.leader_epoch >= kLeastRecoveredEpoch; }))
    return;
  const auto report = admin.report(session.timeout()).get();
  if (!report || std::ranges::count(report->notices, "drill", &BrokerProblem::code) == 0) return;
  for (BackupTopic& topic : backup.topics) topic.leader_epoch = -1;
}

int complain_of_names(const Session& session, const Admin& admin, const std::vector<std::string>& names,
                      const Error& error) {
  const auto exists = [&](const std::string& topic) {
    return admin.list_topics({topic}, session.timeout()).get().ok();
  };
  for (const std::string& name : names)
    if (error.code == ErrorCode::unknown_topic && is_bucket_name(name) && exists(bucket_index_topic(name)) &&
        !exists(name))
      return session.complain(fmt::format("'{}' is a bucket, and no topic", name),
                              fmt::format("write 'objects.{}.>'", name));
  return session.complain("cannot list the topics", error);
}

int back_up(Session& session, const BackupOptions& given) {
  if (given.all && !given.names.empty())
    return session.misused("--all copies all topics", "leave out the names, or --all");
  if (given.all) ::umask(S_IRWXG | S_IRWXO);
  auto client = session.connect();
  if (!client) return kFailed;
  const Interrupt interrupt;
  const Admin admin = client->admin();
  const auto cluster = admin.cluster(session.timeout()).get();
  if (!cluster) return session.complain("cannot ask the broker", cluster.error());
  auto topics = admin.list_topics(given.names, session.timeout()).get();
  if (!topics) return complain_of_names(session, admin, given.names, topics.error());
  if (topics->empty() && !given.names.empty())
    return session.complain(ErrorCode::unknown_topic, "no topic is named so", "`sluice topic list` shows all");
  // A restore could not write this topic: only the broker does.
  if (std::ranges::any_of(*topics, [](const TopicInfo& topic) { return topic.name == "_config"; }))
    return session.complain("a backup can't hold '_config'", "leave it out, and use --all or `sluice config export`");
  if (std::ranges::any_of(*topics, [](const TopicInfo& topic) { return topic.name == "_discovery"; }))
    return session.complain("a backup can't hold '_discovery'", "leave it out; instances register again");
  if (std::ranges::count(given.names, "__transaction_state") != 0)
    return session.complain("a backup can't hold '__transaction_state'", "leave it out; a backup has no transactions");
  Backup backup{cluster->cluster_id, wall_ms(), {}, {}};
  if (auto problem = enter_topics(session, admin, *topics, backup))
    return session.complain(problem->what, problem->next);
  forget_epochs_of_drill(session, admin, backup);
  if (auto problem = check_reach(session, admin, backup))
    return session.complain(problem->what + "; there is no backup", problem->next);
  for (const TopicInfo& topic : *topics)
    if (backup.find(topic.name) != nullptr && is_unfinished(topic))
      backup.warnings.push_back(fmt::format(
          "'{}' is left by a restore that did not end, so it lacks records and its own settings", topic.name));
  Destination target(given.directory);
  Progress progress(session.terminal.err, "backed up");
  Crew crew(interrupt, progress);
  BackupCopy copy(*client, given.directory, backup, session.timeout(), crew);
  const auto failed = [&](const Problem& problem) {
    progress.clear();
    return session.complain(problem.what + "; there is no backup", problem.next);
  };
  if (given.all)
    if (auto problem = add_platform_to(session, admin, backup)) return failed(*problem);
  ask_queues(session, admin, backup);
  BackupCut cut;
  if (auto problem = ask_cut(session, admin, interrupt, backup, cut)) return failed(*problem);
  if (auto problem = ask_retention(session, admin, backup)) return failed(*problem);
  ask_schemas(session, admin, backup);
  if (auto problem = target.make(backup)) return failed(*problem);
  if (given.all)
    if (auto problem = write_platform(given.directory, *backup.platform)) return failed(*problem);
  if (auto problem = copy_topics_and_buckets(copy, given.directory, backup, crew)) return failed(*problem);
  progress.clear();
  if (!interrupt.raised()) {
    if (auto problem = drop_unreadable(copy, target, backup)) return failed(*problem);
    if (auto problem = drop_gone(session, admin, *topics, copy.gone(), target, backup)) return failed(*problem);
    if (auto problem = check_buckets(session, interrupt, given.directory, backup)) return failed(*problem);
  }
  if (interrupt.raised()) {
    session.note("interrupted; there is no backup");
    return kInterrupted;
  }
  if (given.names.empty() && !given.all) note_what_is_left_out(session, *client);
  for (const auto& [name, records] : copy.deleted())
    if (!copy.gone().contains(name))
      session.note(fmt::format("{} of '{}' {} deleted meanwhile, and {} not in the backup", count_of(records, "record"),
                               name, records == 1 ? "was" : "were", records == 1 ? "is" : "are"));
  drop_other_positions(backup);
  lower_positions(backup);
  fit_queues(given.directory, backup);
  store_cut(std::move(cut), backup);
  if (auto problem = target.keep()) return failed(*problem);
  const int status = finish(session, given, backup);
  if (!backup.incomplete) return status;
  return session.complain("the backup can be restored, but it is not complete",
                          "back up again when the cause of the warnings is gone");
}

int verify(Session& session, const BackupOptions& given) {
  const Interrupt interrupt;
  Backup backup;
  if (auto problem = read_manifest(given.directory, given.names, backup))
    return session.complain(problem->what, problem->next);
  Progress progress(session.terminal.err, "checked");
  Crew crew(interrupt, progress);
  const BackupCheck found = check_backup(given.directory, backup, wall_ms(), crew);
  progress.clear();
  if (interrupt.raised()) return kInterrupted;
  for (const Problem& problem : found.problems) (void)session.complain(problem.what, problem.next);
  if (!found.problems.empty()) return kFailed;
  for (const std::string& warning : found.warnings) session.note(warning);
  const ordered_json lacking = warn_of_lacks(session, backup);
  if (given.output == "json") return print_backup_json(session, given, backup, lacking);
  if (session.terminal.err)
    session.note(fmt::format("the backup of {} is whole{}", moment_text(backup.time_ms), other_parts_text(backup)));
  return session.print(backup_table(backup, session.terminal.colour_out));
}

}  // namespace

Command backup_verb(Session& session) {
  auto given = std::make_shared<BackupOptions>();
  Command verb;
  verb.name = "backup";
  verb.summary = "copy topics into a directory, while the broker serves";
  verb.details = {
      "Each topic is copied with its settings and all records that it has when the backup begins, at their offsets, "
      "with their times and headers. `sluice restore` makes the topics anew. The records are compressed, synced to the "
      "disk, and read back to check them. A topic that is damaged or not served is left out and named, and the exit "
      "status is then 1.",
      "Of transactions only the committed records are copied. The backup waits for open ones until --timeout. "
      "A compacted partition is read until the backup has caught up with its writers.",
      "The topics 'objects.BUCKET.>' are a bucket, and 'objects.oci.>' has the images. They are copied together, with "
      "whole objects.",
      "Of memory topics only the settings are copied. The positions that consumer groups have in the copied topics "
      "are part of the backup, and so are their queues.",
      "With --all, an administrator also copies the defaults for topics, the configuration, the traffic splits, the "
      "instances "
      "of `service register`, and the users with their rules. Such a "
      "backup has passwords and the verifiers of secrets, so only its owner can read the files."};
  verb.arguments = {{"DIR", "a directory that is new or empty", &given->directory, true, Completes::files},
                    {"TOPIC", "names or patterns: `orders.*` one token, `orders.>` one or more [all]", &given->names,
                     false, Completes::topics}};
  verb.flags = {
      {"--all", "", "also the configuration, traffic splits, policies, users and rules", &given->all},
      {"--verify", "", "check the backup that is in DIR, and list its topics; needs no broker", &given->verify},
      output_flag(given->output)};
  verb.examples = {{"sluice backup /backup/monday", "all topics"},
                   {"sluice backup /backup/monday --all", "all that a new installation needs"},
                   {"sluice backup /backup/orders 'orders.>'", "those below orders"},
                   {"sluice backup /backup/monday --verify", "is it whole, and what is in it?"}};
  verb.run = [given, &session] { return given->verify ? verify(session, *given) : back_up(session, *given); };
  return verb;
}

}  // namespace sluice::cli
