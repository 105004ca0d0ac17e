// `sluice kv put` and `delete`.
#include <fmt/format.h>

#include <memory>
#include <nlohmann/json.hpp>

#include "client/cli/base/typed_input.h"
#include "client/cli/base/values.h"
#include "client/cli/key_value/key_value.h"
#include "protocol/base/shell_word.h"

namespace sluice::cli {
namespace {

struct KeyWriteOptions : KeyOptions {
  std::optional<std::string> value, file;
  std::optional<std::int64_t> revision;
  bool if_absent = false;
};

int report_key_written(const Session& session, const KeyOptions& given, const Result<std::int64_t>& revision) {
  if (revision && given.output == "json") return session.print(config_json({{"revision", *revision}}));
  if (revision && session.terminal.err)
    session.note(fmt::format("revision {}: {} changed", *revision, visible(given.key)));
  if (revision) return kDone;
  const Error& error = revision.error();
  // Behind a transaction, `kv get` would show the old value.
  if (error.cause() == ErrorCause::open_transaction)
    return session.complain(error.code, visible(error.message),
                            error.code == ErrorCode::timed_out
                                ? "nothing was written; try again when the transaction has ended"
                                : "do not write it again; the change shows when the transaction has ended");
  if (error.code != ErrorCode::conflict && error.code != ErrorCode::outcome_unknown)
    return session.complain("cannot write the key", error);
  session.complain(error.code, visible(error.message),
                   fmt::format("`sluice kv get {} {} --json` shows its value and revision", shell_word(given.topic),
                               shell_word(visible(given.key))));
  return error.code == ErrorCode::conflict ? kKeyConflict : kFailed;
}

/// No value deletes the key.
int write_one_key(Session& session, const KeyWriteOptions& given, const std::optional<std::string>& value) {
  // An unset variable in a script must not become a key.
  if (value && given.key.empty()) return session.misused("the key is empty", "give a key behind the topic");
  if (given.revision && given.if_absent)
    return session.misused("--if-revision and --if-absent exclude each other", "give one of them");
  if (given.revision.value_or(0) < 0)
    return session.misused("--if-revision is negative", "take the revision from `sluice kv get --json`");
  const KeyValueWrite write{given.key, value, given.if_absent ? std::optional(KeyValue::kAbsent) : given.revision};
  return with_view(session, given, value && !given.revision, [&](const KeyValue& view) {
    return report_key_written(session, given, view.write_if({write}).get());
  });
}

int put_one_key(Session& session, KeyWriteOptions given) {
  if (const std::size_t equals = given.key.find('='); !given.value && !given.file && equals != std::string::npos) {
    given.value = given.key.substr(equals + 1);
    given.key.resize(equals);
  }
  if (const int wrong = read_value(session, given.file, given.value); wrong != kDone) return wrong;
  if (given.value) return write_one_key(session, given, given.value);
  return session.misused("the value is missing",
                         "for example `sluice kv put prices apple 3`; `sluice config` has the keys of `consul kv`");
}

Command key_write_verb(std::string name, std::string summary, KeyWriteOptions& given) {
  Command verb = key_verb(std::move(name), std::move(summary), given);
  verb.details = {R"(The change is on disk when the command ends. json is {"revision"}. )"
                  "The exit status is 4 if the condition does not hold."};
  verb.arguments.push_back({"KEY", "the key", &given.key});
  verb.flags.push_back(
      known_as("--revision", {"--if-revision", "N", "only if the key has this revision", &given.revision}));
  return verb;
}

}  // namespace

Command key_put_verb(Session& session) {
  auto given = std::make_shared<KeyWriteOptions>();
  Command verb = key_write_verb("put", "give a key a value", *given);
  verb.also = {"set"};
  verb.details.emplace_back("A missing topic is created, with one partition and cleanup.policy=compact.");
  verb.arguments.push_back({"VALUE", "its value; KEY=VALUE as one word works, too", &given->value, false});
  verb.flags.push_back({"--create", "", "create a missing topic without a warning", &given->expects_new_topic});
  verb.flags.push_back({"--if-absent", "", "only if the key does not exist", &given->if_absent});
  verb.flags.push_back({"--file",
                        "PATH",
                        "the value is the bytes of this file; - is standard input",
                        &given->file,
                        {},
                        Completes::files});
  verb.examples = {{"sluice kv put prices apple 3", "set a key"},
                   {"sluice kv put prices apple 4 --if-revision 0", "only if nobody has changed it since revision 0"},
                   {"sluice kv put logos shop --file logo.png", "the content of a file"}};
  verb.run = [given, &session] { return put_one_key(session, *given); };
  return verb;
}

Command key_delete_verb(Session& session) {
  auto given = std::make_shared<KeyWriteOptions>();
  Command verb = key_write_verb("delete", "delete a key", *given);
  verb.also = {"unset"};
  verb.details.emplace_back("A key that does not exist is no error.");
  verb.examples = {{"sluice kv delete prices apple", "delete a key"}};
  verb.run = [given, &session] { return write_one_key(session, *given, std::nullopt); };
  return verb;
}

}  // namespace sluice::cli
