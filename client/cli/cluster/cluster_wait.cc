#include "client/cli/cluster/cluster_wait.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "client/cli/base/context_members.h"
#include "client/cli/verbs.h"

namespace sluice::cli {

std::optional<Client> connect_as_operator(Session& session) {
  session.administers = true;
  return session.connect();
}

void await_listener(Session& session) {
  const auto chosen = session.choose_broker();
  if (!chosen || chosen->is_default) return;  // Session::connect() waits for the admin socket
  const auto members = at_remembered_members(*chosen);
  const auto answers = [&](const BrokerChoice& broker, bool waits) {
    const auto client = session.connect_to(broker, {}, {}, waits);
    return client || client.error().code != ErrorCode::not_connected;
  };
  const auto until = std::chrono::steady_clock::now() + session.timeout();
  while (std::chrono::steady_clock::now() < until)
    if (answers(*chosen, !members) || (members && answers(*members, true))) return;
}

const ClusterMember* member_of(const ClusterReport& status, std::int64_t node) {
  const auto found = std::ranges::find(status.members, node, &ClusterMember::id);
  return found == status.members.end() ? nullptr : &*found;
}

/// A long wait asks and speaks less often: in the end, it asks each second, and prints at most a line a minute.
int await_status(const Session& session, const Client& client, const std::function<bool(const ClusterReport&)>& reached,
                 const std::function<std::string(const ClusterReport&)>& awaited, bool may_end) {
  using std::chrono::milliseconds;
  const Interrupt interrupt;
  std::string said;
  milliseconds waited{0}, speaks_at{1'000};
  while (true) {
    const auto status = client.admin().cluster_report(session.timeout()).get();
    if (!status && may_end &&
        (status.error().code == ErrorCode::not_connected || status.error().code == ErrorCode::connection_lost))
      return kDone;
    if (!status) return session.complain("the node does not say how the cluster stands", status.error());
    if (reached(*status)) return kDone;
    if (std::string text = awaited(*status); waited >= speaks_at && text != said) {
      said = std::move(text);
      session.note(said);
      speaks_at = waited + std::clamp(waited / 4, milliseconds(2'000), milliseconds(60'000));
    }
    const milliseconds pause = std::clamp(waited / 100, milliseconds(200), milliseconds(1'000));
    if (!interrupt.sleep(pause)) return kInterrupted;
    waited += pause;
  }
}

}  // namespace sluice::cli
