// `sluice cluster moves` and `sluice cluster balance`: the replicas that move between nodes.
#include <memory>

#include "client/cli/cluster/cluster_text.h"
#include "client/cli/cluster/cluster_wait.h"
#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

struct BalanceFlags {
  std::string output = "table";
  bool pause = false, resume = false;
};

int show_balance(Session& session, const std::function<std::string(const ClusterBalance&, bool paused)>& text_of) {
  const auto client = connect_as_operator(session);
  if (!client) return kFailed;
  const auto status = client->admin().cluster_report(session.timeout()).get();
  if (!status) return session.complain("the node does not say how the cluster stands", status.error());
  if (const std::optional<ClusterBalance>& balance = status->balance)
    return session.print(text_of(*balance, status->paused));
  if (status->balance_error.empty()) return session.complain("this broker is too old to move replicas", "upgrade it");
  return session.complain("the moves are unknown: " + visible(status->balance_error),
                          "retry; `sluice cluster status` shows which nodes are down");
}

int change_balance(Session& session, const BalanceFlags& given) {
  if (given.pause && given.resume) return session.misused("--pause and --resume contradict each other", "give one");
  if (!given.pause && !given.resume)
    return show_balance(session, [](const ClusterBalance& balance, bool) { return visible(balance.text) + "\n"; });
  const auto client = connect_as_operator(session);
  if (!client) return kFailed;
  if (const auto changed = client->admin().pause_balance(given.pause, session.timeout()).get(); !changed)
    return session.complain(given.pause ? "cannot pause balancing" : "cannot resume balancing", changed.error());
  session.note(given.pause ? "balancing is paused; moves that have begun, repairs and removals go on"
                           : "balancing goes on");
  return kDone;
}

}  // namespace

Command cluster_moves_verb(Session& session) {
  auto given = std::make_shared<BalanceFlags>();
  Command verb;
  verb.name = "moves";
  verb.summary = "show the replicas that move, and what blocks them";
  verb.details = {
      "A move is waiting for its turn, moving, stuck without progress, or blocked because no node has a place for it."};
  verb.flags = {output_flag(given->output)};
  verb.examples = {{"sluice cluster moves", "after a machine has joined"}};
  verb.run = [given, &session] {
    return show_balance(session, [&](const ClusterBalance& balance, bool paused) {
      return given->output == "json" ? moves_json(balance, paused) : moves_table(balance, session.terminal.colour_out);
    });
  };
  return verb;
}

Command cluster_balance_verb(Session& session) {
  auto given = std::make_shared<BalanceFlags>();
  Command verb;
  verb.name = "balance";
  verb.summary = "show how far balancing is, or pause or resume it";
  verb.details = {
      "The cluster evens out its disks and leaders by itself. A pause lasts across restarts. Moves that have begun, "
      "repairs and removals go on."};
  verb.flags = {{"--pause", "", "begin no further move, except for repairs and removals", &given->pause},
                {"--resume", "", "end the pause", &given->resume}};
  verb.examples = {{"sluice cluster balance --pause", "before the busy hours"},
                   {"sluice cluster balance --resume", "afterwards"}};
  verb.run = [given, &session] { return change_balance(session, *given); };
  return verb;
}

}  // namespace sluice::cli
