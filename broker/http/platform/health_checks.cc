#include "broker/http/platform/health_checks.h"

#include <fmt/format.h>

#include <charconv>
#include <utility>

#include "broker/http/platform/check_urls.h"
#include "protocol/base/words.h"
#include "protocol/platform/check_trace.h"
#include "protocol/transport/net/address.h"
#include "protocol/transport/web/grpc_health.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostWaitingProbes = 20'000, kProbeBufferBytes = 4096, kMostResponseBytes = 64U << 10;
constexpr int kMostRedirects = 10;
/// A time limit that ends so late means that this thread was stopped. The instance may have answered in time.
constexpr Nanos kLateTimer = std::chrono::milliseconds(500);

std::string authority_of_probe(const Probe& probe) {
  return probe.host.empty() ? host_port_text(probe.address, probe.port) : probe.host;
}

std::string request_of(const Probe& probe, const std::string& traceparent) {
  std::string text = fmt::format("{} {} HTTP/1.1\r\nHost: {}\r\nConnection: close\r\n", probe.method, probe.path,
                                 authority_of_probe(probe));
  // Programs keep Consul's checks out of their logs by this name.
  std::vector<std::pair<std::string, std::string>> usual = {
      {"User-Agent", "Consul Health Check"}, {"Accept", "*/*"}, {"traceparent", traceparent}};
  for (const auto& [name, value] : probe.headers) {
    std::erase_if(usual, [&](const auto& field) { return same_word(field.first, name); });
    text += fmt::format("{}: {}\r\n", name, value);
  }
  if (!probe.body.empty() || probe.method != "GET")
    usual.emplace_back("Content-Length", std::to_string(probe.body.size()));
  for (const auto& [name, value] : usual) text += fmt::format("{}: {}\r\n", name, value);
  return text + "\r\n" + probe.body;
}

struct FinalStatus {
  int status = 0;              ///< 0: the response is not HTTP
  std::string_view head = {};  ///< empty: it is not complete
};

/// Returns nullopt while the response has no final status.
std::optional<FinalStatus> final_status(std::string_view response) {
  constexpr std::size_t kStatusAt = std::string_view("HTTP/1.1 ").size(), kStatusEnd = kStatusAt + 3;
  while (response.size() >= kStatusEnd) {
    int status = 0;
    std::from_chars(response.data() + kStatusAt, response.data() + kStatusEnd, status);
    if (!response.starts_with("HTTP/1.") || status < 100) return FinalStatus();
    const std::size_t end = std::min(response.find("\n\r\n"), response.find("\n\n"));
    if (status >= 200) return FinalStatus{status, response.substr(0, end == std::string_view::npos ? 0 : end)};
    if (end == std::string_view::npos) break;
    response.remove_prefix(response.find('\n', end + 1) + 1);
  }
  return std::nullopt;
}

ProbeResult result_of_status(int status) {
  if (status == 0) return {CheckStatus::critical, "the response is not HTTP"};
  return {status < 300    ? CheckStatus::passing
          : status == 429 ? CheckStatus::warning
                          : CheckStatus::critical,
          fmt::format("HTTP {}", status)};
}

}  // namespace

struct HealthChecks::Run {
  CheckKind by;
  Probe probe;
  UniqueFunction<void(ProbeResult)> done;
  Clock::TimerId timer = 0;
  int redirects = 0;
  UniqueFunction<void()> give_up = {};
  std::string response = {};
  std::vector<std::byte> buffer = {};
  std::unique_ptr<web::GrpcHealthCall> grpc = {};
  std::unique_ptr<Stream> stream = {};
};

HealthChecks::HealthChecks(EventLoop& loop, Dial dial, std::size_t most_running)
    : loop_(loop), dial_(std::move(dial)), most_running_(most_running) {}

HealthChecks::~HealthChecks() {
  for (const auto& [raw, run] : running_) {
    loop_.cancel(run->timer);
    if (run->give_up) run->give_up();
  }
}

void HealthChecks::probe(const InstanceCheck& check, UniqueFunction<void(ProbeResult)> done) {
  // An instance has one waiting probe for each check. So the oldest of very many belong to instances that are gone.
  if (waiting_.size() == kMostWaitingProbes) {
    const std::shared_ptr<Run> oldest = waiting_.front();
    waiting_.pop_front();
    oldest->done({});
  }
  waiting_.push_back(std::make_shared<Run>(Run{check.by, check.probe, std::move(done)}));
  start_waiting();
}

void HealthChecks::start_waiting() {
  while (!waiting_.empty() && running_.size() < most_running_) {
    const std::shared_ptr<Run> run = running_[waiting_.front().get()] = waiting_.front();
    waiting_.pop_front();
    const SteadyTime limit = loop_.steady() + run->probe.timeout;
    run->timer = loop_.call_at(limit, [this, raw = run.get(), limit] {
      end(*raw, loop_.steady() - limit > kLateTimer ? ProbeResult{}
                                                    : ProbeResult{CheckStatus::suspect, "no response in time"});
    });
    dial(*run);
  }
}

void HealthChecks::dial(Run& run) {
  run.give_up = dial_(run.probe.address, run.probe.port,
                      [this, weak = std::weak_ptr(running_.at(&run))](Result<std::unique_ptr<Stream>> stream) {
                        if (const auto alive = weak.lock()) connected(*alive, std::move(stream));
                      });
}

void HealthChecks::connected(Run& run, Result<std::unique_ptr<Stream>> stream) {
  run.give_up = nullptr;
  if (!stream && stream.error().code == Errc::busy) return end(run, {});
  if (!stream) return end(run, {CheckStatus::critical, stream.error().message});
  if (run.by == CheckKind::tcp) return end(run, {CheckStatus::passing, "connected"});
  if (!run.probe.tls_name.empty() && !(*stream)->encrypted()) return shake_hands(run, std::move(*stream));
  run.stream = std::move(*stream);
  run.buffer.resize(kProbeBufferBytes);
  const std::string traceparent = check_traceparent(static_cast<std::uint64_t>(loop_.steady().count()) + run.timer);
  if (run.by == CheckKind::grpc) {
    run.grpc = std::make_unique<web::GrpcHealthCall>(authority_of_probe(run.probe), run.probe.path.substr(1),
                                                     !run.probe.tls_name.empty(), traceparent);
    return exchange_grpc(run);
  }
  run.stream->write({SharedBytes::copy_of(as_bytes(request_of(run.probe, traceparent)))}, [](const Result<void>&) {});
  read(run);
}

void HealthChecks::shake_hands(Run& run, std::unique_ptr<Stream> stream) {
  std::shared_ptr<TlsClient>& client = tls_[{run.by, run.probe.tls_skip_verify}];
  if (!client) {
    auto made = TlsClient::make({run.probe.tls_skip_verify ? TlsTrust::Kind::anybody : TlsTrust::Kind::system},
                                run.by == CheckKind::grpc ? "h2" : "");
    if (!made) return end(run, {CheckStatus::critical, made.error().message});
    client = std::move(*made);
  }
  run.give_up = client->connect(loop_, std::move(stream), run.probe.tls_name, [this, &run](auto secured) {
    if (!secured && secured.error().code == Errc::config)
      secured.error().message += ". A check may also set TLSServerName or TLSSkipVerify";
    connected(run, std::move(secured));
  });
}

/// The rest of the response is read, too. Servers log an error if a client hangs up in the middle of it.
void HealthChecks::read(Run& run) {
  run.stream->read_some(run.buffer, [this, &run](const Result<std::size_t>& size) {
    if (size) run.response += as_text(ByteSpan(run.buffer).first(*size));
    if (const auto found = run.done ? final_status(run.response) : std::nullopt) {
      if (!is_redirect(found->status) || !run.probe.follows_redirects)
        std::exchange(run.done, nullptr)(result_of_status(found->status));
      else if (!found->head.empty())
        return redirect(run, found->status, found->head);
    }
    if (size && *size != 0 && run.response.size() < kMostResponseBytes) return read(run);
    end(run, {CheckStatus::critical, "the connection ended without a response"});
  });
}

void HealthChecks::exchange_grpc(Run& run) {
  const std::string output = run.grpc->take_output();
  if (auto result = run.grpc->result())
    return end(run, {result->serving ? CheckStatus::passing : CheckStatus::critical, std::move(result->text)});
  // After a failed write, the next read tells the reason.
  if (!output.empty())
    return run.stream->write({SharedBytes::copy_of(as_bytes(output))},
                             [this, &run](const Result<void>&) { exchange_grpc(run); });
  run.stream->read_some(run.buffer, [this, &run](const Result<std::size_t>& size) {
    if (!size || *size == 0 || run.response.size() >= kMostResponseBytes)
      return end(run, {CheckStatus::critical, "the connection ended without a response of gRPC"});
    const ByteSpan bytes = ByteSpan(run.buffer).first(*size);
    run.response += as_text(bytes);
    run.grpc->take_input(bytes);
    exchange_grpc(run);
  });
}

void HealthChecks::redirect(Run& run, int status, std::string_view head) {
  if (++run.redirects > kMostRedirects)
    return end(run, {CheckStatus::critical, fmt::format("HTTP {}: more than {} redirects", status, kMostRedirects)});
  if (const auto followed = follow_redirect(run.probe, status, head); !followed)
    return end(run, {CheckStatus::critical, fmt::format("HTTP {}: {}", status, followed.error().message)});
  run.response.clear();
  run.stream->close();
  dial(run);
}

void HealthChecks::end(Run& run, ProbeResult result) {
  const std::shared_ptr<Run> kept = std::move(running_.extract(&run).mapped());
  loop_.cancel(run.timer);
  if (run.give_up) run.give_up();
  if (run.stream) run.stream->close();
  if (run.done) run.done(std::move(result));
  start_waiting();
}

}  // namespace sluice::broker
