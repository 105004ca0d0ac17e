#include "client/cli/key_value/key_value.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>

#include "client/cli/base/ranges.h"

namespace sluice::cli {
namespace {

bool lacks_topic(const Session& session, const Admin& admin, const std::string& topic) {
  const auto found = admin.list_topics({topic}, session.timeout()).get();
  return !found && found.error().code == ErrorCode::unknown_topic;
}

/// Whether an open transaction hides records of the topic. It is false if the broker does not tell.
bool hides_changes(const Session& session, const Admin& admin, const std::string& topic) {
  const auto told = admin.describe_topic(topic, session.timeout()).get();
  if (!told) return false;
  std::vector<std::int32_t> partitions(told->partitions.size());
  std::iota(partitions.begin(), partitions.end(), 0);
  const auto all = ranges_of(admin, topic, partitions, session.timeout(), true);
  if (!all) return false;
  const auto stable = ranges_of(admin, topic, partitions, session.timeout());
  return stable &&
         std::ranges::any_of(*stable, [&](const auto& one) { return one.second.end < all->at(one.first).end; });
}

}  // namespace

Command key_verb(std::string name, std::string summary, KeyOptions& given) {
  Command verb;
  verb.name = std::move(name);
  verb.summary = std::move(summary);
  verb.arguments = {topic_argument("the compacted topic", &given.topic)};
  verb.flags = {output_flag(given.output)};
  return verb;
}

int with_view(Session& session, const KeyOptions& given, bool create, const std::function<int(const KeyValue&)>& use) {
  constexpr std::size_t kMostViewBytes = std::size_t{2} << 30;
  session.warns = true;
  const auto client = session.connect();
  if (!client) return kFailed;
  // Scripts have always got their topics silently.
  const bool warns =
      session.terminal.err && create && !given.expects_new_topic && lacks_topic(session, client->admin(), given.topic);
  const auto view =
      client->key_value(given.topic, {.max_bytes = kMostViewBytes, .prefix = given.key, .create = create}).get();
  if (view && warns)
    session.note(fmt::format("warning: the topic '{}' did not exist, and is created; give --create if that is meant",
                             given.topic));
  if (view && hides_changes(session, client->admin(), given.topic))
    session.note(
        fmt::format("reading of '{}' ends before an open transaction, so later changes do not show yet; `sluice "
                    "transaction list` names it",
                    given.topic));
  if (view) return use(*view);
  const std::string attempt = fmt::format("cannot load the keys of '{}'", visible(given.topic));
  if (view.error().code != ErrorCode::unknown_topic) return session.complain(attempt, view.error());
  return session.complain(ErrorCode::unknown_topic, fmt::format("{}: {}", attempt, visible(view.error().message)),
                          "`sluice topic list` shows the topics, and `sluice kv put` creates one");
}

Command key_value_verbs(Session& session) {
  Command family;
  family.name = "kv";
  family.summary = "read and write a compacted topic as keys with values";
  family.details = {
      "A key's value is its last record, and its revision is that record's offset. Each verb reads the whole topic, so "
      "it needs the right to read it. The exit status is 3 if `get` finds no key, and 4 if a condition does not hold.",
      "These are not the keys of `consul kv`. `sluice config` works with those."};
  family.examples = {{"sluice kv put prices apple 3 --create", "set a key, and create the topic if it is missing"},
                     {"sluice kv get prices apple", "print its value"},
                     {"sluice kv watch prices", "all keys, and then each change"}};
  family.commands = {key_get_verb(session), key_put_verb(session), key_delete_verb(session), key_list_verb(session),
                     key_watch_verb(session)};
  family.foreign = {{"import", "`sluice config import` reads the files of `consul kv export`"},
                    {"export", "`sluice config export` prints the keys of `consul kv`"}};
  return family;
}

}  // namespace sluice::cli
