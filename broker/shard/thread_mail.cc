#include "broker/shard/thread_mail.h"

#include <bit>

namespace sluice::broker {
namespace {
constexpr std::size_t kSendersAWord = 64, kMessagesATurn = 1024;
}

void ThreadMail::connect(std::span<ThreadMail* const> threads) {
  for (std::size_t sender = 0; sender < threads.size(); ++sender) {
    ThreadMail* const from = threads[sender];
    from->own_ = sender;
    from->senders_ = std::vector<std::atomic<std::uint64_t>>((threads.size() - 1) / kSendersAWord + 1);
    for (ThreadMail* const to : threads) {
      const auto wake = [from, to] {
        to->note_sender(from->own_);
        to->wake_();
      };
      // A receiver that is awake need not wait for the end of the sender's turn.
      const auto posted = [from, to] {
        from->undelivered_.push_back(to->own_);
        to->note_sender(from->own_);
      };
      to->incoming_.push_back(from->outgoing_.emplace_back(std::make_unique<ThreadMailbox>(wake, posted)).get());
    }
  }
}

std::vector<Mailbox*> ThreadMail::mailboxes() const {
  std::vector<Mailbox*> all;
  all.reserve(outgoing_.size());
  for (const auto& mailbox : outgoing_) all.push_back(mailbox.get());
  return all;
}

void ThreadMail::note_sender(std::size_t sender) {
  senders_[sender / kSendersAWord].fetch_or(std::uint64_t{1} << sender % kSendersAWord);
}

bool ThreadMail::drain(std::size_t sender) {
  const std::size_t count = incoming_[sender]->drain(kMessagesATurn);
  if (count == kMessagesATurn) note_sender(sender);
  return count > 0;
}

bool ThreadMail::receive() {
  bool worked = false;
  for (std::size_t word = 0; word < senders_.size(); ++word) {
    if (senders_[word].load() == 0) continue;
    for (std::uint64_t bits = senders_[word].exchange(0); bits != 0; bits &= bits - 1)
      worked |= drain(word * kSendersAWord + static_cast<std::size_t>(std::countr_zero(bits)));
  }
  return worked;
}

bool ThreadMail::deliver() {
  std::erase_if(undelivered_, [this](std::size_t receiver) { return !outgoing_[receiver]->deliver(); });
  return !undelivered_.empty();
}

}  // namespace sluice::broker
