#include "broker/peer/wire.h"

#include <algorithm>
#include <array>
#include <cstring>

#include "protocol/base/utf8.h"

namespace sluice::broker {
namespace {

/// By their number in Answer.error, from 1 on.
constexpr std::array kAnswerErrors{Errc::io_error, Errc::not_ready, Errc::not_found, Errc::unknown_topic};
/// Far above any real index or term. Sums of such numbers can't overflow.
constexpr std::uint64_t kMostNumber = std::uint64_t{1} << 62;

/// Cuts consecutive slices from a payload.
class Slices {
 public:
  explicit Slices(const SharedBytes& whole) : whole_(whole) {}
  SharedBytes next(std::size_t size) {
    too_short_ |= size > whole_.size() - at_;
    if (too_short_ || size == 0) return {};
    at_ += size;
    return whole_.slice(at_ - size, size);
  }
  bool fit() const { return !too_short_ && at_ == whole_.size(); }

 private:
  const SharedBytes& whole_;
  std::size_t at_ = 0;
  bool too_short_ = false;
};

Result<RaftMessage> decode_message(const peer::pb::Raft::Message& from, Slices& payloads) {
  if (from.kind() > UINT8_MAX ||
      std::max({from.term(), from.previous_index(), from.commit(), from.rejected(), from.last_index()}) > kMostNumber)
    return fail(Errc::malformed, "a number of a Raft message is out of range");
  RaftMessage message;
  message.kind = static_cast<RaftMessage::Kind>(from.kind());
  message.term = Term(from.term());
  message.prev_index = LogIndex(from.previous_index());
  message.prev_term = Term(from.previous_term());
  message.leader_commit = LogIndex(from.commit());
  for (const auto& entry : from.entries())
    message.entries.push_back({Term(entry.term()),
                               static_cast<EntryType>(std::min<std::uint32_t>(entry.type(), UINT8_MAX)),
                               payloads.next(entry.size())});
  message.entry_count = static_cast<std::uint32_t>(message.entries.size());
  if (message.entry_count > 0 && message.kind != RaftMessage::Kind::append)
    return fail(Errc::malformed, "a Raft message has entries, and is no append");
  message.rejected = LogIndex(from.rejected());
  message.last_log_index = LogIndex(from.last_index());
  message.last_log_term = Term(from.last_term());
  message.disrupt_leader = from.disrupt_leader();
  message.pre_vote = from.pre_vote();
  message.granted = from.granted();
  message.features = static_cast<std::uint16_t>(from.features());
  message.capacity = static_cast<std::uint16_t>(from.capacity());
  message.configuration = LogIndex(from.configuration());
  message.only_voter = from.only_voter();
  if (!from.has_checkpoint()) return message;
  const auto& offered = from.checkpoint();
  auto configuration = decode_configuration(as_bytes(offered.configuration()));
  if (!configuration) return fail("the configuration of an offered checkpoint", std::move(configuration.error()));
  message.snapshot = {LogIndex(offered.last_index()), Term(offered.last_term()), std::move(*configuration),
                      LogIndex(offered.configuration_index())};
  return message;
}

}  // namespace

void encode_message(const GroupMessage& from, peer::pb::Raft& header, std::vector<SharedBytes>& payload) {
  const RaftMessage& message = from.message;
  peer::pb::Raft::Message& to = *header.add_messages();
  to.set_group(from.group.value);
  to.set_kind(static_cast<std::uint32_t>(message.kind));
  to.set_term(message.term.value);
  to.set_previous_index(message.prev_index.value);
  to.set_previous_term(message.prev_term.value);
  to.set_commit(message.leader_commit.value);
  for (const Entry& entry : message.entries) {
    peer::pb::Raft::Entry& told = *to.add_entries();
    told.set_term(entry.term.value);
    told.set_type(static_cast<std::uint32_t>(entry.type));
    told.set_size(static_cast<std::uint32_t>(entry.payload.size()));
    if (!entry.payload.empty()) payload.push_back(entry.payload);
  }
  to.set_rejected(message.rejected.value);
  to.set_last_index(message.last_log_index.value);
  to.set_last_term(message.last_log_term.value);
  to.set_disrupt_leader(message.disrupt_leader);
  to.set_pre_vote(message.pre_vote);
  to.set_granted(message.granted);
  to.set_features(message.features);
  to.set_capacity(message.capacity);
  to.set_configuration(message.configuration.value);
  to.set_only_voter(message.only_voter);
  if (!message.snapshot) return;
  peer::pb::Raft::Checkpoint& offered = *to.mutable_checkpoint();
  offered.set_last_index(message.snapshot->last_index.value);
  offered.set_last_term(message.snapshot->last_term.value);
  offered.set_configuration(std::string(as_text(encode_configuration(message.snapshot->configuration))));
  offered.set_configuration_index(message.snapshot->configuration_index.value);
}

Result<std::vector<GroupMessage>> decode_messages(const peer::pb::Raft& header, const SharedBytes& payload) {
  std::vector<GroupMessage> all;
  Slices payloads(payload);
  for (const auto& from : header.messages()) {
    auto message = decode_message(from, payloads);
    if (!message) return fail(std::move(message.error()));
    all.push_back({RaftGroupId(from.group()), std::move(*message)});
  }
  if (!payloads.fit()) return fail(Errc::malformed, "the sizes of entries do not add up to their frame");
  return all;
}

void encode_beat(const GroupMessage& from, peer::pb::Beat& header) {
  peer::pb::Beat::Group& to = *header.add_groups();
  to.set_group(from.group.value);
  to.set_term(from.message.term.value);
  to.set_acknowledged(from.message.prev_index.value);
  to.set_acknowledged_term(from.message.prev_term.value);
  to.set_commit(from.message.leader_commit.value);
  to.set_configuration(from.message.configuration.value);
  to.set_only_voter(from.message.only_voter);
}

GroupMessage decode_beat(const peer::pb::Beat::Group& beat) {
  GroupMessage to{RaftGroupId(beat.group()), {}};
  to.message.term = Term(beat.term() > kMostNumber ? 0 : beat.term());  // a replica drops a message without a term
  to.message.prev_index = LogIndex(beat.acknowledged());
  to.message.prev_term = Term(beat.acknowledged_term());
  to.message.acknowledged = true;
  to.message.leader_commit = LogIndex(beat.commit());
  to.message.configuration = LogIndex(beat.configuration());
  to.message.only_voter = beat.only_voter();
  return to;
}

peer::pb::Node encode_report(const NodeReport& report) {
  peer::pb::Node header;
  header.set_stopping(report.stopping);
  header.set_full(report.faults.disk_full);
  header.set_slow(report.faults.disk_slow);
  header.set_election_timeout_ms(static_cast<std::uint32_t>(report.faults.election_timeout.count()));
  for (const RaftGroupId group : report.faults.damaged) header.add_damaged(group.value);
  header.set_clock_ahead_minutes(static_cast<std::int32_t>(report.faults.clock_ahead.count()));
  for (const NodeId node : report.faults.unlinked) header.add_unlinked(node.value);
  for (const NodeId node : report.faults.cloned) header.add_cloned(node.value);
  for (const LedGroup& from : report.groups) {
    peer::pb::Node::Group& to = *header.add_groups();
    to.set_group(from.group.value);
    to.set_term(from.term.value);
    to.set_applied(from.applied.value);
    to.set_configuration(from.configuration.value);
    for (const NodeId node : from.replicas.all) to.add_replicas(node.value);
    for (const NodeId node : from.replicas.in_sync) to.add_in_sync(node.value);
    for (const NodeId node : from.replicas.voters) to.add_voters(node.value);
  }
  return header;
}

NodeReport decode_report(const peer::pb::Node& header) {
  const auto nodes_of = [](const auto& ids) {
    std::vector<NodeId> nodes;
    for (const std::int32_t id : ids) nodes.emplace_back(id);
    std::ranges::sort(nodes);
    return nodes;
  };
  NodeReport report{{}, header.stopping(), {header.full(), header.slow()}};
  for (const std::uint32_t group : header.damaged()) report.faults.damaged.emplace(group);
  report.faults.election_timeout = Millis(header.election_timeout_ms());
  report.faults.clock_ahead = std::chrono::minutes(header.clock_ahead_minutes());
  for (const std::int32_t node : header.unlinked()) report.faults.unlinked.emplace(node);
  for (const std::int32_t node : header.cloned()) report.faults.cloned.emplace(node);
  for (const auto& from : header.groups())
    report.groups.push_back({RaftGroupId(from.group()),
                             Term(from.term()),
                             {nodes_of(from.replicas()), nodes_of(from.in_sync()), nodes_of(from.voters())},
                             LogIndex(from.applied()),
                             LogIndex(from.configuration())});
  return report;
}

peer::pb::Ask encode_question(const CopyQuestion& question) {
  peer::pb::Ask header;
  peer::pb::Ask::Copy& to = *header.mutable_copy();
  to.set_group(question.group.value);
  to.set_checkpoint(question.checkpoint.value);
  if (question.partition) {
    to.set_topic_id(std::string(as_text(std::as_bytes(std::span(question.partition->topic.bytes)))));
    to.set_partition(question.partition->index.value);
  }
  to.set_from(question.from);
  to.set_end(question.end);
  to.set_repairs(question.repairs);
  to.set_max_bytes(static_cast<std::uint32_t>(question.max_bytes));
  return header;
}

Result<CopyQuestion> decode_question(const peer::pb::Ask& header) {
  const auto& from = header.copy();
  CopyQuestion question{RaftGroupId(from.group()),
                        LogIndex(from.checkpoint()),
                        {},
                        from.from(),
                        from.end(),
                        from.max_bytes(),
                        from.repairs()};
  if (from.topic_id().empty()) return question;
  PartitionId& id = question.partition.emplace();
  if (from.topic_id().size() != id.topic.bytes.size()) return fail(Errc::malformed, "a topic's id has a wrong size");
  std::memcpy(id.topic.bytes.data(), from.topic_id().data(), id.topic.bytes.size());
  id.index = PartitionIndex(from.partition());
  return question;
}

peer::pb::Answer encode_answer(const Result<CopyAnswer>& answer) {
  peer::pb::Answer header;
  if (!answer) {
    const auto known = std::ranges::find(kAnswerErrors, answer.error().code);
    header.set_error(1 + static_cast<std::uint32_t>(known == kAnswerErrors.end() ? 0 : known - kAnswerErrors.begin()));
    if (is_utf8(answer.error().message)) header.set_why(answer.error().message);  // it may have a path
    return header;
  }
  header.set_checkpoint(answer->checkpoint.value);
  header.set_bound(answer->bound);
  header.set_purged_below(answer->purged_below.value);
  header.set_lacks_below(answer->lacks_below.value);
  header.set_pause_us(static_cast<std::uint32_t>(answer->pause / std::chrono::microseconds(1)));
  for (const SharedBytes& piece : answer->pieces) header.add_sizes(static_cast<std::uint32_t>(piece.size()));
  return header;
}

Result<CopyAnswer> decode_answer(const peer::pb::Answer& header, const SharedBytes& payload) {
  if (header.error() != 0)
    return fail(kAnswerErrors[header.error() <= kAnswerErrors.size() ? header.error() - 1 : 0], header.why());
  CopyAnswer answer{LogIndex(header.checkpoint()),
                    header.bound(),
                    {},
                    std::chrono::microseconds(header.pause_us()),
                    Offset(header.purged_below()),
                    Offset(header.lacks_below())};
  Slices pieces(payload);
  for (const std::uint32_t size : header.sizes()) answer.pieces.push_back(pieces.next(size));
  if (!pieces.fit()) return fail(Errc::malformed, "the sizes of an answer's pieces do not add up to its frame");
  return answer;
}

}  // namespace sluice::broker
