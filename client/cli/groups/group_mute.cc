// `sluice group mute` and `unmute`: they decide whether the broker reports the problems of a group.
#include <fmt/format.h>

#include <memory>

#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

int set_muted(Session& session, const std::vector<std::string>& names, bool mutes) {
  auto client = session.connect();
  if (!client) return kFailed;
  int status = kDone;
  for (const std::string& name : names) {
    const auto done = client->admin().set_group_muted(name, mutes, session.timeout()).get();
    if (!done)
      status = session.complain(fmt::format("cannot {} the group '{}'", mutes ? "mute" : "unmute", visible(name)),
                                done.error());
    else if (session.terminal.err)
      session.note(fmt::format("'{}' is {}", visible(name), mutes ? "muted" : "not muted"));
  }
  return status;
}

}  // namespace

Command group_mute_verb(Session& session, bool mutes) {
  auto names = std::make_shared<std::vector<std::string>>();
  Command verb;
  verb.name = mutes ? "mute" : "unmute";
  verb.summary = mutes ? "report only the losses of groups that run only now and then"
                       : "report the problems of muted groups again";
  verb.details = {
      "`sluice status`, the console's overview and the metric sluice_problem name a muted group only if it misses "
      "records. The lists still show its lag. It stays muted until somebody unmutes or deletes it."};
  verb.arguments = {group_argument("their names", names.get())};
  verb.examples = {{fmt::format("sluice group {} nightly-report", verb.name),
                    mutes ? "its lag is normal by day" : "its lag counts again"}};
  verb.run = [names, mutes, &session] { return set_muted(session, *names, mutes); };
  return verb;
}

}  // namespace sluice::cli
