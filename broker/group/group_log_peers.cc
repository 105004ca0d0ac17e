// GroupLog, towards the other replicas of its group: messages, and the entries that they carry. The core keeps no
// entries. Those that are not applied are in memory, and the others are read back from the journal.
#include <algorithm>

#include "broker/group/group_log.h"
#include "broker/group/replica.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

// More messages than this are dropped, as the network may do. The core then asks again.
constexpr std::size_t kMostOutgoing = 64;
constexpr std::size_t kMostMessageBytes = 4U << 20;

}  // namespace

struct GroupLog::Outgoing {
  RaftMessage message;
  std::size_t missing = 1;  ///< payloads to be read back, and one for attach()
  bool lost = false;
};

void GroupLog::receive(RaftMessage message) {
  if (stopped_) return;
  // An empty replica begins with a checkpoint. It has no mark that would tell its entries from those of an earlier one.
  if (!raft_.checkpoint() && message.prev_index == LogIndex() && !message.entries.empty()) return;
  raft_.receive(std::move(message), now());
  context_.wake();
}

void GroupLog::send(RaftMessage message) {
  if (!context_.send)
    return log_debug("group {}: a message for node {} has no way to leave", group_.value, message.to.value);
  if (message.entry_count == 0) return context_.send(group_, std::move(message));
  // A message that waited for a vote to be durable may be of a log that has changed since.
  if (!leads() || term() != message.term || message.prev_index.next() < raft_.first_index()) return;
  if (outgoing_ >= kMostOutgoing) return;
  ++outgoing_;
  attach(std::make_shared<Outgoing>(Outgoing{std::move(message)}));
}

void GroupLog::attach(const std::shared_ptr<Outgoing>& outgoing) {
  RaftMessage& message = outgoing->message;
  std::vector<std::pair<std::size_t, storage::JournalPosition>> in_journal;
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < message.entry_count; ++i) {
    const LogIndex index = message.prev_index.plus(i + 1);
    Entry entry;
    entry.term = raft_.term_at(index);
    const StoredEntry* const stored = index > applied_ ? &entries_[place_of(index)] : nullptr;
    if (stored != nullptr && stored->payload) {
      entry.type = stored->type;
      entry.payload = *stored->payload;
      bytes += entry.payload.size();
    } else {
      const auto position = context_.journal.position(group_, index);
      if (!position) {
        if (i == 0) offer_checkpoint(message);
        outgoing->lost = true;
        break;
      }
      entry.type = static_cast<EntryType>(position->entry_type);
      in_journal.emplace_back(i, *position);
      bytes += position->payload_bytes;
    }
    message.entries.push_back(std::move(entry));
    if (bytes >= kMostMessageBytes) break;
  }
  message.entry_count = static_cast<std::uint32_t>(message.entries.size());
  if (!outgoing->lost) {
    outgoing->missing += in_journal.size();
    for (const auto& [nth, position] : in_journal)
      context_.journal.read(position,
                            [this, alive = std::weak_ptr(alive_), outgoing, i = nth](Result<SharedBytes> read) {
                              if (alive.expired()) return;
                              if (read) {
                                outgoing->message.entries[i].payload = std::move(*read);
                              } else {
                                outgoing->lost = true;
                                if (read.error().code != Errc::not_found && read.error().code != Errc::busy)
                                  log_error("group {}: an entry for node {} can't be read back: {}", group_.value,
                                            outgoing->message.to.value, read.error().message);
                              }
                              depart(*outgoing);
                            });
  }
  depart(*outgoing);
}

/// One of the things that the message waited for is there.
void GroupLog::depart(Outgoing& outgoing) {
  if (--outgoing.missing > 0) return;
  --outgoing_;
  // Within a term its leader's log only grows, so that what was read is still what it says.
  if (outgoing.lost || stopped_ || raft_.role() != RaftRole::leader || raft_.term() != outgoing.message.term) return;
  context_.send(group_, std::move(outgoing.message));
}

/// The core still counts on entries whose file the journal has reused. The follower would wait for them for ever.
void GroupLog::offer_checkpoint(const RaftMessage& instead_of) {
  RaftMessage offer;
  offer.kind = RaftMessage::Kind::install_snapshot;
  offer.from = instead_of.from;
  offer.to = instead_of.to;
  offer.term = instead_of.term;
  offer.snapshot = raft_.checkpoint();
  context_.send(group_, std::move(offer));
}

void GroupLog::checkpoint_offered(NodeId leader, const SnapshotMeta& checkpoint) { offer_ = {leader, checkpoint}; }

}  // namespace sluice::broker
