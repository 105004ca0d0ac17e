#include "broker/raft/library_check.h"

#include <string>

#include "broker/raft/configuration.h"
#include "broker/raft/library_state.h"

namespace sluice::broker {
namespace {

/// How the loaded library differs from the release; nullptr: it does not.
const char* difference_of_library() {
  const NodeId self(1);
  const Term term(3);
  const LogIndex last(7);
  RaftLibraryState state(self, "self");

  raft_snapshot_metadata snapshot{};
  snapshot.index = last.value;
  snapshot.term = term.value;
  snapshot.configuration = to_core(RaftConfiguration{{self, "self", ServerRole::voter}});
  snapshot.configuration_index = 1;
  raft_event start{};
  start.type = RAFT_START;
  start.capacity = kRaftCapacity;
  start.start.term = term.value;
  start.start.metadata = &snapshot;
  start.start.start_index = last.next().value;
  raft_update update{};
  if (raft_step(state.get(), &start, &update) != 0) return "it does not start from a snapshot";
  if (state.role() != RaftRole::leader || state.term() != term || state.commit_index() != last ||
      state.snapshot_index() != last)
    return "its state has another layout";
  if (state.servers().data() != snapshot.configuration.servers) return "it copies configurations, which would leak";

  std::uint64_t payload = 0;
  raft_entry entry{};
  entry.term = term.value;
  entry.type = RAFT_COMMAND;
  entry.buf = {&payload, sizeof payload};
  raft_event submit{};
  submit.type = RAFT_SUBMIT;
  submit.capacity = kRaftCapacity;
  submit.submit.entries = &entry;
  submit.submit.n = 1;
  if (raft_step(state.get(), &submit, &update) != 0) return "it refuses an entry";
  return update.entries.batch == &entry ? nullptr : "it copies entries, which would leak";
}

}  // namespace

Result<void> check_raft_library() {
  const char* const difference = difference_of_library();
  if (difference == nullptr) return {};
  return fail(Errc::internal, std::string("this system's libraft differs from the release 0.22.1: ") + difference +
                                  ". Install that release, or use Sluice's archive or image, which contain it");
}

}  // namespace sluice::broker
