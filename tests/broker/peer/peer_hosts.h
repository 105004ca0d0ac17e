// A shard for tests of links. It records what it receives, and makes up entries of one size.
#pragma once

#include "broker/peer/links.h"

namespace sluice::broker {

struct RecordingHost final : PeerHost {
  void receive(RaftGroupId group, RaftMessage message) override { received.push_back({group, std::move(message)}); }
  void was_paused() override { ++pauses; }
  std::vector<GroupMessage> beats_for(NodeId) override { return beats; }
  void attach(RaftGroupId, RaftMessage append, std::size_t max_bytes, GroupLog::Attached done) override {
    if (attach_error) return done(fail(*attach_error, "not now"));
    while (append.entries.size() < append.entry_count && append.entries.size() * entry_bytes < max_bytes)
      append.entries.push_back(
          {append.term, EntryType::command, SharedBytes::take(std::vector<std::byte>(entry_bytes))});
    append.entry_count = static_cast<std::uint32_t>(append.entries.size());
    done(std::move(append));
  }
  void answer(const CopyQuestion& question, CopyAnswered done) override {
    questions.push_back(question);
    if (copy) done(*copy);
  }
  /// The number of entries that have come.
  std::size_t entries() const {
    std::size_t count = 0;
    for (const GroupMessage& each : received) count += each.message.entry_count;
    return count;
  }

  std::vector<GroupMessage> received, beats;
  std::vector<CopyQuestion> questions;
  int pauses = 0;
  std::size_t entry_bytes = 100;
  std::optional<Errc> attach_error;
  std::optional<Result<CopyAnswer>> copy;  ///< none: questions get no answer
};

/// The services of a node with one shard. They count what the links tell them.
struct CountingService final : PeerService {
  NodeReport report() override { return {}; }
  void take_report(NodeId, NodeReport) override {}
  ToldTime time() override { return {}; }
  void take_time(NodeId, ToldTime) override { ++beats; }
  void answer(const SharedBytes& question, UniqueFunction<void(SharedBytes)> done) override { done(question); }
  void answer_newcomer(const SharedBytes& question, UniqueFunction<void(SharedBytes)> done) override { done(question); }
  void dismissed(NodeId) override { ++dismissals; }
  void refused_as_clone(NodeId) override {}
  bool has_first_link(NodeId) const override { return false; }
  void ask_over_first_link(NodeId, RaftGroupId, const SharedBytes&,
                           UniqueFunction<void(Result<SharedBytes>)>) override {}
  void answer_on_shard_of(RaftGroupId, const SharedBytes&, UniqueFunction<void(SharedBytes)>) override {}
  NodeId third_to(NodeId) const override { return {}; }
  void share_time(NodeId, ToldTime) override {}

  int beats = 0, dismissals = 0;
};

}  // namespace sluice::broker
