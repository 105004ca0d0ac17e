// Messages of replicas and questions of copies, to the headers of frames and back. Pure.
// Decoding checks sizes and ranges. RaftGroup and Copier check what the values mean.
#pragma once

#include <vector>

#include "broker/service/cluster/peers.h"
#include "broker/shard/peer_host.h"
#include "protocol/native/frame.h"
#include "protocol/peer/peer.pb.h"

namespace sluice::broker {

/// Adds the message to `header`, and the payloads of its entries to `payload`.
void encode_message(const GroupMessage& from, peer::pb::Raft& header, std::vector<SharedBytes>& payload);
/// The payloads of entries are slices of `payload`. `from` and `to` stay empty. Errors: malformed.
Result<std::vector<GroupMessage>> decode_messages(const peer::pb::Raft& header, const SharedBytes& payload);

void encode_beat(const GroupMessage& from, peer::pb::Beat& header);
GroupMessage decode_beat(const peer::pb::Beat::Group& beat);

peer::pb::Node encode_report(const NodeReport& report);
NodeReport decode_report(const peer::pb::Node& header);

peer::pb::Ask encode_question(const CopyQuestion& question);
/// Errors: malformed.
Result<CopyQuestion> decode_question(const peer::pb::Ask& header);

/// The pieces of the answer are the frame's payload.
peer::pb::Answer encode_answer(const Result<CopyAnswer>& answer);
/// Errors: those that the answer has; malformed.
Result<CopyAnswer> decode_answer(const peer::pb::Answer& header, const SharedBytes& payload);

}  // namespace sluice::broker
