#include "client/gateway/otlp/receiver.h"

#include "client/gateway/otlp/export_call.h"

namespace sluice::gateway::otlp {

Receiver::Receiver(Desk& desk, Admission& admission, const FollowedKeys& auth, const ProblemSlot& broker_away)
    : context_(desk.context), desk_(desk), senders_(desk, admission, auth), broker_away_(broker_away) {
  for (const SignalNames& names : kSignals) figures_.try_emplace(std::string(names.word));
}

void Receiver::serve(web::Exchange& exchange) {
  const std::optional<Signal> signal = signal_of(exchange.request());
  auto owned =
      std::make_unique<ExportCall>(*this, exchange, figures_[std::string(signal ? names_of(*signal).word : "unknown")]);
  ExportCall& call = *owned;
  exchange.keep(std::move(owned));
  call.begin();
}

void Receiver::decode_next() {
  while (!is_decoding_ && !awaiting_thread_.empty()) {
    auto& call = static_cast<ExportCall&>(awaiting_thread_.front());
    const auto go_on = context_.on_loop(life_, [this] {
      is_decoding_ = false;
      decode_next();
    });
    const auto started = thread_.run([job = call.take_turn(), go_on]() mutable {
      std::exchange(job, nullptr)();
      go_on();
    });
    is_decoding_ = started.has_value();
    if (!started) call.refuse(refusals::kOverloaded, started.error().message);
  }
}

void Receiver::resume_calls() {
  Roster<RosterEntry> waiting;
  waiting.swap(awaiting_topics_);
  while (!waiting.empty()) static_cast<ExportCall&>(waiting.front()).store();
}

void Receiver::report_refusal(const std::string& last_error) {
  refusing_.raise({kOtlpRefused, "the gateway has refused lines or spans within the last 5 minutes: " + last_error,
                   "Remove that cause, because exporters drop what is refused. `sluice gateway status` has the counts",
                   false});
  refusing_ends_.set(kProblemLasts);
}

const Producer& Receiver::producer() {
  if (!producer_)
    producer_ = context_.clients.logs.producer({.compression = Compression::zstd,
                                                .when_full = WhenFull::fail,
                                                .buffer_bytes = limits_.all_decoded_bytes(),
                                                .delivery_timeout = kPatience,
                                                .create_topics = false});
  return *producer_;
}

}  // namespace sluice::gateway::otlp
