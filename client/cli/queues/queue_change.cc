// `sluice queue create`, `set`, `pause`, `resume` and `delete`.
#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "client/cli/queues/queue.h"
#include "client/cli/queues/topic_queues.h"

namespace sluice::cli {
namespace {

constexpr char kQueueSettingsHelp[] =
    "The settings are from (start, end or an age), lease, attempts (0 is no limit), backoff (the last step repeats), "
    "timeout, per_key, running, keep, isolation, paused and muted. `sluice queue describe QUEUE --settings` explains "
    "each. "
    "per_key is fixed once the queue has a topic.";

struct QueueChangeOptions {
  std::string name;
  std::vector<std::string> settings, unset, topics, remove_topics;
  bool yes = false;
};

template <class Pair>
int read_queue_settings(const Session& session, const std::vector<std::string>& words, std::vector<Pair>& into) {
  for (const std::string& word : words) {
    const std::size_t equals = word.find('=');
    if (equals == 0 || equals == std::string::npos)
      return session.misused(fmt::format("a setting is NAME=VALUE, not '{}'", visible(word)),
                             "for example attempts=5 backoff=5s,1m,1h; each topic needs its own --topic");
    into.push_back({word.substr(0, equals), word.substr(equals + 1)});
  }
  return kDone;
}

int check_queue_flags(const Session& session, const QueueChangeOptions& given) {
  note_timeout_flag(session);
  for (const std::string& topic : given.topics)
    if (topic.find_first_of("*>") != std::string::npos)
      return session.misused(
          fmt::format("--topic takes a name, and '{}' is a pattern", visible(topic)),
          "give the pattern to the workers, which add its topics: `sluice work PATTERN --queue QUEUE`");
  return kDone;
}

int note_queue_state(const Session& session, const std::string& name, std::string_view state) {
  if (session.terminal.err) session.note(fmt::format("the queue '{}' {}", visible(name), state));
  return kDone;
}

int create_queue(Session& session, const QueueChangeOptions& given) {
  if (const int wrong = check_queue_flags(session, given); wrong != kDone) return wrong;
  QueueSpec spec{given.name, given.topics};
  if (const int wrong = read_queue_settings(session, given.settings, spec.settings); wrong != kDone) return wrong;
  const auto client = session.connect();
  if (!client) return kFailed;
  const auto advice = client->admin().create_queue(spec, session.timeout()).get();
  if (!advice && advice.error().code == ErrorCode::queue_exists && session.options.if_missing)
    return session.skipped(given.name);
  if (!advice) return complain_of_queue(session, "create", given.name, advice.error());
  if (!advice->empty()) session.note(visible(*advice));
  return note_queue_state(session, given.name,
                          given.topics.empty() ? "is created; its workers add their topics" : "is created");
}

bool may_remove_queue_topics(const Session& session, const Admin& admin, const QueueChangeOptions& given) {
  if (given.remove_topics.empty() || given.yes) return true;
  std::string topics;
  for (const std::string& topic : given.remove_topics) {
    topics += fmt::format("{}'{}'", topics.empty() ? "" : ", ", visible(topic));
    for (const QueueInfo& queue : queues_of_topic(session, admin, topic))
      if (queue.name == given.name) topics += fmt::format(" ({})", jobs_text(queue));
  }
  return session.may_destroy(false,
                             fmt::format("Remove {} from '{}', and drop these jobs?", topics, visible(given.name)));
}

int set_queue(Session& session, const QueueChangeOptions& given) {
  if (const int wrong = check_queue_flags(session, given); wrong != kDone) return wrong;
  QueueChange change{{}, given.topics, given.remove_topics};
  for (const std::string& name : given.unset) change.settings.push_back({name, std::nullopt});
  if (const int wrong = read_queue_settings(session, given.settings, change.settings); wrong != kDone) return wrong;
  if (change.settings.empty() && change.add_topics.empty() && change.remove_topics.empty())
    return session.misused("no change is given", "for example `sluice queue set mailer attempts=5`");
  const auto client = session.connect();
  if (!client) return kFailed;
  const Admin admin = client->admin();
  if (!may_remove_queue_topics(session, admin, given)) return kFailed;
  const auto changed = admin.alter_queue(given.name, change, session.timeout()).get();
  if (!changed) return complain_of_queue(session, "change", given.name, changed.error());
  return note_queue_state(session, given.name, "is changed");
}

int pause_queue(Session& session, const std::string& name, bool pauses) {
  const auto client = session.connect();
  if (!client) return kFailed;
  const Admin admin = client->admin();
  const auto changed =
      (pauses ? admin.pause_queue(name, session.timeout()) : admin.resume_queue(name, session.timeout())).get();
  if (!changed) return complain_of_queue(session, pauses ? "pause" : "resume", name, changed.error());
  return note_queue_state(session, name, pauses ? "is paused; its running jobs go on" : "hands out jobs");
}

int delete_queue(Session& session, const QueueChangeOptions& given) {
  const auto client = session.connect();
  if (!client) return kFailed;
  const Admin admin = client->admin();
  const auto told = admin.describe_queue(given.name, session.timeout()).get();
  if (!told && told.error().code == ErrorCode::unknown_queue && session.options.if_exists)
    return session.skipped(given.name);
  if (told && std::ranges::count(told->workers, "kafka", &QueueDescription::Worker::protocol) != 0)
    session.note(
        fmt::format("warning: share consumers of '{}' are running. Unless you stop them first, they create the queue "
                    "again with Kafka's defaults",
                    visible(given.name)));
  if (!given.yes) {
    // A name without a queue can still have settings, or a claim that a crash has left.
    if (!told && told.error().code != ErrorCode::unknown_queue)
      return complain_of_queue(session, "delete", given.name, told.error());
    const std::string question =
        told ? fmt::format("Delete the queue '{}' ({}; {})?", visible(given.name), jobs_text(told->queue),
                           count_of(told->queue.workers, "worker"))
             : fmt::format("There is no queue '{}'. Delete any settings that were stored for it?", visible(given.name));
    if (!session.may_destroy(false, question)) return kFailed;
  }
  const auto deleted = admin.delete_queue(given.name, session.timeout()).get();
  if (!deleted && deleted.error().code == ErrorCode::unknown_queue && session.options.if_exists)
    return session.skipped(given.name);
  if (!deleted) return complain_of_queue(session, "delete", given.name, deleted.error());
  return note_queue_state(session, given.name, "is deleted");
}

Argument queue_settings_argument(std::vector<std::string>& into) {
  return {"NAME=VALUE",
          "settings",
          &into,
          false,
          Completes::nothing,
          {"attempts=", "backoff=", "from=", "isolation=", "keep=", "lease=", "per_key=", "running=", "timeout="}};
}

Flag queue_topic_flag(std::vector<std::string>& into) {
  return known_as("-t",
                  {"--topic", "TOPIC", "its records become jobs; as often as needed", &into, {}, Completes::topics});
}

}  // namespace

Command queue_create_verb(Session& session) {
  auto given = std::make_shared<QueueChangeOptions>();
  Command verb;
  verb.name = "create";
  verb.also = {"declare"};
  verb.summary = "make a queue with its topics and settings";
  verb.details = {"The first worker also creates its queue, with the defaults.", kQueueSettingsHelp};
  verb.arguments = {queue_argument(given->name), queue_settings_argument(given->settings)};
  verb.arguments.front().completes = Completes::nothing;
  verb.flags = {queue_topic_flag(given->topics)};
  verb.examples = {
      {"sluice queue create billing --topic orders per_key=1 backoff=5s,1m,1h", "the jobs of a key run in order"},
      {"sluice queue create mailer --topic mail from=end", "only new records become jobs"}};
  verb.foreign = {{"--timeout", kJobTimeoutAdvice}};
  verb.run = [given, &session] { return create_queue(session, *given); };
  return verb;
}

Command queue_set_verb(Session& session) {
  auto given = std::make_shared<QueueChangeOptions>();
  Command verb;
  verb.name = "set";
  verb.summary = "change a queue's settings or topics";
  verb.details = {"It makes all changes or none. The workers must stop only for --remove-topic.", kQueueSettingsHelp};
  verb.arguments = {queue_argument(given->name), queue_settings_argument(given->settings)};
  verb.flags = {{"--unset", "NAME", "back to its default; as often as needed", &given->unset},
                queue_topic_flag(given->topics),
                {"--remove-topic",
                 "TOPIC",
                 "the queue drops its jobs there; asks first",
                 &given->remove_topics,
                 {},
                 Completes::topics},
                known_as("-y", {"--yes", "", "do not ask", &given->yes})};
  verb.examples = {{"sluice queue set mailer attempts=5 timeout=10m", "give up sooner, and end jobs that hang"},
                   {"sluice queue set mailer --topic newsletters", "one more topic"}};
  verb.foreign = {{"--timeout", kJobTimeoutAdvice}};
  verb.run = [given, &session] { return set_queue(session, *given); };
  return verb;
}

Command queue_pause_verb(Session& session, bool pauses) {
  auto name = std::make_shared<std::string>();
  Command verb;
  verb.name = pauses ? "pause" : "resume";
  verb.summary = pauses ? "hand out no more jobs; the running ones go on" : "hand out jobs again";
  verb.arguments = {queue_argument(*name)};
  verb.examples = {{fmt::format("sluice queue {} mailer", verb.name),
                    pauses ? "the mail server is down" : "the mail server is back"}};
  verb.run = [name, pauses, &session] { return pause_queue(session, *name, pauses); };
  return verb;
}

Command queue_mute_verb(Session& session, bool mutes) {
  auto given = std::make_shared<QueueChangeOptions>();
  (mutes ? given->settings : given->unset).emplace_back(mutes ? "muted=true" : "muted");
  Command verb;
  verb.name = mutes ? "mute" : "unmute";
  verb.summary = mutes ? "report only the losses of a queue that runs only now and then"
                       : "report the problems of a muted queue again";
  verb.details = {
      "`sluice status` and the alerts leave out a muted queue, except for lost jobs, unreadable records and recreated "
      "topics. `sluice queue describe` still shows all problems."};
  verb.arguments = {queue_argument(given->name)};
  verb.examples = {{fmt::format("sluice queue {} mailer", verb.name),
                    mutes ? "its workers run only at night" : "its backlog counts again"}};
  verb.run = [given, &session] { return set_queue(session, *given); };
  return verb;
}

Command queue_delete_verb(Session& session) {
  auto given = std::make_shared<QueueChangeOptions>();
  Command verb;
  verb.name = "delete";
  verb.summary = "delete a queue with its jobs and settings";
  verb.details = {
      "Its workers end, and its topics keep their records. A worker that starts later creates the queue anew, and "
      "repeats the jobs of these records. So stop the workers first."};
  verb.arguments = {queue_argument(given->name)};
  verb.flags = {known_as("-y", {"--yes", "", "do not ask", &given->yes})};
  verb.examples = {{"sluice queue delete mailer", "asks first"}};
  verb.run = [given, &session] { return delete_queue(session, *given); };
  return verb;
}

}  // namespace sluice::cli
