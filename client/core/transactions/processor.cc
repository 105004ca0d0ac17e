#include "client/core/transactions/processor.h"

#include <fmt/format.h>

#include <exception>

#include "client/core/library_thread.h"
#include "client/core/no_handle.h"
#include "client/core/subscriber/subscriber.h"

namespace sluice {

Pending<Processor> start_processor(const std::shared_ptr<Core>& core, ProcessOptions options,
                                   sluice_transactions::AnyProcessHandler function, Millis timeout) {
  const auto refuse = [&](const char* why) {
    return core->refuse<Processor>(make_error(ErrorCode::invalid_argument, why));
  };
  if (options.topics.empty() || options.group.empty() || !function)
    return refuse("process() needs `topics`, a `group` and a function");
  if (options.commit_every.count() < 0 || options.commit_every >= options.timeout)
    return refuse("`commit_every` has to be at least 0, and shorter than `timeout`");
  auto pending = core->pending<Processor>();
  core->post([core, options = std::move(options), function = std::move(function), mask = program_signal_mask(), timeout,
              done = pending.finisher()]() mutable {
    const std::string name =
        options.instance.empty() ? fmt::format("{:016x}", core->runtime->random().next()) : options.instance;
    // The group fences old members. So the writer may take its id back after an operator's abort.
    auto writer = std::make_shared<TransactionWriter::Impl>(
        core,
        TransactionOptions{options.group + '.' + name, options.timeout, options.compression, options.create_topics},
        TransactionalId::WhenFenced::take_back);
    std::make_shared<Processor::Impl>(std::move(writer), std::move(options), std::move(function), mask)
        ->start(timeout, done);
  });
  return pending;
}

std::vector<Pending<void>> close_processors(Core& core, Millis timeout) {
  std::unique_lock lock(core.mutex);
  const auto processors = core.processors;
  lock.unlock();
  std::vector<Pending<void>> closing;
  closing.reserve(processors.size());
  for (const auto& processor : processors) closing.push_back(processor->close(std::max(timeout, Millis(1))));
  return closing;
}

}  // namespace sluice

namespace sluice_transactions {

using namespace sluice;

namespace {
constexpr NoHandle kNoProcessor{"Processor", "Client::process()"};
}

void Processor::Impl::start(Millis timeout, const Started& done) {
  writer_->start(
      timeout, [this, self = shared_from_this(), deadline = core_.deadline(timeout), done](const Result<void>& has_id) {
        if (!has_id) return done(has_id.error());
        SubscribeOptions reading{.topics = options_.topics,
                                 .from = options_.from,
                                 .group = options_.group,
                                 .instance = options_.instance,
                                 .commit_every = Millis(0),
                                 .on_notice = options_.on_notice};
        reading.max_hold = std::max(reading.max_hold, options_.timeout);
        const Millis left = std::max(std::chrono::ceil<Millis>(deadline - core_.runtime->clock().steady()), Millis(1));
        start_subscriber(writer_->core, std::move(reading), left).then([self, done](Result<Subscriber> joined) {
          const Result<void> running = joined ? self->start_thread(std::move(*joined)) : joined.error();
          running ? done(Processor(handle_of(self->core_, self))) : done(running.error());
        });
      });
}

Result<void> Processor::Impl::start_thread(Subscriber subscriber) {
  subscriber_ = SubscriberAccess::impl(subscriber).shared_from_this();
  subscriber_->poller().group()->leave_commits_to_transactions();
  {
    const std::lock_guard lock(core_.mutex);
    if (core_.closing) return make_error(ErrorCode::closed, "the client was closed");
    core_.processors.push_back(shared_from_this());
  }
  try {
    // The handle keeps the client's thread running for as long as this thread needs it.
    LibraryThread([self = shared_from_this(),
                   subscriber = std::move(subscriber)]() mutable { self->run(std::exchange(subscriber, {})); },
                  signal_mask_)
        .leave();
    return {};
  } catch (const std::exception& error) {
    core_.post([self = shared_from_this()] { self->finish({}); });
    return make_error(ErrorCode::limit_reached, fmt::format("this process can't start a thread: {}", error.what()),
                      true);
  }
}

void Processor::Impl::run(const Subscriber& subscriber) {
  thread_ = std::this_thread::get_id();
  Result<void> outcome = loop_.run(subscriber_->poller());
  thread_ = std::thread::id();
  if (const auto why = subscriber.failure()) {
    outcome = *why;
    core_.fail_run(*why);
  }
  core_.post(
      [self = shared_from_this(), outcome] { self->subscriber_->close([self, outcome] { self->finish(outcome); }); });
}

void Processor::Impl::finish(const Result<void>& outcome) {
  outcome_ = outcome;
  {
    const std::lock_guard lock(core_.mutex);
    Core::drop(core_.processors, this);
    if (!outcome && core_.stopped && !core_.run_failure) core_.run_failure = outcome.error();
  }
  for (const auto& [timer, done] : std::exchange(closers_, {})) {
    core_.runtime->clock().cancel(timer);
    done(outcome);
  }
}

Pending<void> Processor::Impl::close(Millis timeout) {
  subscriber_->poller().halt();
  if (thread_ == std::this_thread::get_id()) return Pending<void>::done({}, core_.runtime->driver());
  auto pending = core_.pending<void>();
  core_.post([this, self = shared_from_this(), timeout, done = pending.finisher()] {
    if (outcome_) return done(*outcome_);
    const auto closer = closers_.emplace(closers_.end(), 0, done);
    closer->first = core_.runtime->clock().call_at(core_.deadline(timeout), [self, closer, done] {
      self->closers_.erase(closer);
      done(make_error(ErrorCode::timed_out, "process() has not committed its last records in time"));
    });
  });
  return pending;
}

std::optional<Error> Processor::Impl::failure() const { return Subscriber(subscriber_).failure(); }

Pending<void> Processor::close(Millis timeout) const {
  if (!impl_) return kNoProcessor;
  return impl_->close(timeout);
}
std::optional<Error> Processor::failure() const { return impl_ ? impl_->failure() : kNoProcessor.error(); }
ProcessorStatistics Processor::statistics() const { return impl_ ? impl_->statistics() : ProcessorStatistics{}; }

}  // namespace sluice_transactions
