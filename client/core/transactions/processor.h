// The life of a processor. process_loop.h has its work.
//
//   start() --it has its id--> joining --it is a member--> running --a halt or a failure--> leaving --> over
//
// Invariant: the last transaction has ended before the member leaves its group.
// Thread safety: every thread, except for the private functions. Owner: its thread, and Core until it is over.
#pragma once

#include <csignal>
#include <thread>

#include "client/core/transactions/process_loop.h"

namespace sluice {

Pending<Processor> start_processor(const std::shared_ptr<Core>& core, ProcessOptions options,
                                   sluice_transactions::AnyProcessHandler function, Millis timeout);
std::vector<Pending<void>> close_processors(Core& core, Millis timeout);

}  // namespace sluice

namespace sluice_transactions {

struct Processor::Impl : std::enable_shared_from_this<Impl> {
  using Started = sluice::sluice_detail::Finisher<Processor>;

  Impl(std::shared_ptr<TransactionWriter::Impl> writer, ProcessOptions options, AnyProcessHandler function,
       const sigset_t& signal_mask)
      : writer_(std::move(writer)),
        core_(*writer_->core),
        options_(std::move(options)),
        signal_mask_(signal_mask),
        loop_(*writer_, options_, std::move(function)) {}

  /// On the loop's thread.
  void start(Millis timeout, const Started& done);
  Pending<void> close(Millis timeout);
  std::optional<Error> failure() const;
  ProcessorStatistics statistics() const { return loop_.statistics(); }
  void let_go() {}

 private:
  Result<void> start_thread(sluice::Subscriber subscriber);
  void run(const sluice::Subscriber& subscriber);
  void finish(const Result<void>& outcome);

  const std::shared_ptr<TransactionWriter::Impl> writer_;
  sluice::Core& core_;
  const ProcessOptions options_;
  const sigset_t signal_mask_;
  sluice::ProcessLoop loop_;
  std::shared_ptr<sluice::Subscriber::Impl> subscriber_;  ///< set before anybody knows the processor
  std::atomic<std::thread::id> thread_;
  // The loop's thread:
  std::optional<Result<void>> outcome_;
  std::list<std::pair<sluice::Clock::TimerId, sluice::sluice_detail::Finisher<void>>> closers_;
};

}  // namespace sluice_transactions
