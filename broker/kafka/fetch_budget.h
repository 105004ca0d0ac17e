// The bytes that one fetch may bring back, out of the memory for all replies. They are set aside
// while the fetch reads. Afterwards the connection counts the reply. A fetch that waits for
// records holds nothing. Owner: the FetchRequest, which the service has until it is answered.
#pragma once

#include <algorithm>
#include <memory>
#include <utility>

#include "broker/api/broker_api.h"
#include "broker/connection/cancellation.h"
#include "broker/connection/connection_memory.h"

namespace sluice::broker {

class FetchBudget final : public ReadBudget, private ConnectionMemory::Account, private ConnectionMemory::Patient {
 public:
  /// `request_bytes` is the memory that the request holds while it waits. `standing` is that of its
  /// connection when the request began. `cancellation` is set for a request that another thread is charged for.
  FetchBudget(std::shared_ptr<ConnectionMemory> memory, const Clock& clock, std::size_t request_bytes,
              ConnectionMemory::Standing standing, std::shared_ptr<Cancellation> cancellation = {})
      : memory_(std::move(memory)),
        clock_(clock),
        request_bytes_(request_bytes),
        cancellation_(std::move(cancellation)) {
    memory_->stands(*this, standing);
  }
  ~FetchBudget() {
    resume();
    memory_->leave(*this);
    memory_->holds(*this, {});
  }

  std::size_t begin_read(std::size_t first_batch, UniqueFunction<void()> later) override {
    resume();
    enough_ = nullptr;
    const std::size_t least = std::max(first_batch, ConnectionMemory::kReplyShare);
    if (!memory_->may_answer(*this, least)) {
      later_ = std::move(later);
      return 0;
    }
    memory_->leave(*this);  // it may have been waiting
    const std::size_t bytes = memory_->fetch_bytes();
    memory_->holds(*this, {0, std::max(bytes, least)});
    return bytes;
  }
  /// The read that has begun needs less than it was allowed.
  void hold_only(std::size_t bytes) { memory_->holds(*this, {0, bytes}); }
  void end_read() override { memory_->holds(*this, {}); }
  void waits(UniqueFunction<void()> enough) override {
    enough_ = std::move(enough);
    resume();
    memory_->park(*this, request_bytes_, clock_.steady());
    if (cancellation_) cancellation_->waits([this] { end_early(); });
  }

 private:
  void memory_freed() override {
    if (auto later = std::exchange(later_, nullptr)) later();
  }

  void resume() {
    memory_->resume(*this);
    if (cancellation_) cancellation_->resume();
  }
  void end_early() override {
    if (auto enough = std::exchange(enough_, nullptr)) enough();
  }

  const std::shared_ptr<ConnectionMemory> memory_;
  const Clock& clock_;
  const std::size_t request_bytes_;
  const std::shared_ptr<Cancellation> cancellation_;
  UniqueFunction<void()> later_;
  UniqueFunction<void()> enough_;
};

}  // namespace sluice::broker
