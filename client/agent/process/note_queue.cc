#include "client/agent/process/note_queue.h"

#include <utility>

#include "client/agent/process/quiet_thread.h"
#include "client/agent/process/streams.h"
#include "protocol/base/plain_text.h"

namespace sluice::agent {
namespace {

constexpr std::size_t kMostWaitingNotes = 1'000;
constexpr std::chrono::seconds kNoteReaderPatience{3};

}  // namespace

std::shared_ptr<NoteQueue> NoteQueue::start() {
  auto queue = std::make_shared<NoteQueue>();
  quiet_thread([queue] { queue->run(); }).detach();
  return queue;
}

void NoteQueue::add(std::string line) {
  const std::lock_guard lock(mutex_);
  if (lines_.size() < kMostWaitingNotes)
    lines_.push_back(std::move(line));
  else
    ++dropped_;
  changed_.notify_all();
}

void NoteQueue::flush() {
  std::unique_lock lock(mutex_);
  changed_.wait_for(lock, kNoteReaderPatience, [this] { return lines_.empty(); });
}

void NoteQueue::run() {
  for (std::unique_lock lock(mutex_);; changed_.notify_all()) {
    changed_.wait(lock, [this] { return !lines_.empty(); });
    const std::string line = lines_.front();
    lock.unlock();
    say(line);
    lock.lock();
    lines_.pop_front();
    if (dropped_ != 0)
      lines_.push_back("sluice: dropped " + count_of(std::exchange(dropped_, 0), "note") +
                       " that nobody was reading\n");
  }
}

}  // namespace sluice::agent
