#include "client/gateway/alerts/courier.h"

#include <fmt/format.h>

#include "client/gateway/alerts/formats.h"
#include "client/gateway/base/retry_after.h"

namespace sluice::gateway::alerts {
namespace {

/// The errors of the network name the host, and some services have their secret there. So only those of a proxy are passed on.
std::string reason_of(const web::FetchFailure& failure) {
  using Why = web::FetchFailure::Cause;
  switch (failure.cause) {
    case Why::proxy: return failure.message;
    case Why::unknown_name: return "the name service has no address for the receiver";
    case Why::timed_out: return "the receiver did not answer in time";
    case Why::certificate:
      return "the receiver's certificate has another name, has expired, or has a CA that the system does not trust";
    case Why::handshake: return "the handshake of TLS has failed";
    case Why::refused: return "the receiver refuses the connection";
    case Why::not_http: return "the receiver's answer is not HTTP";
    default: return "the connection to the receiver has failed";
  }
}

}  // namespace

void Courier::post(const std::vector<Alert>& alerts, UniqueFunction<void(base::Result<void>)> done) {
  body_ = body_of(receiver_.format, alerts, machine_, fetcher_.clock().wall());
  web::FetchRequest request{
      .url = receiver_.url, .tls = receiver_.tls, .most_body_bytes = 0, .method = "POST", .body = body_};
  request.fields.add("Content-Type", "application/json");
  if (!receiver_.authorization.empty()) request.fields.add("Authorization", receiver_.authorization);
  fetch_ = fetcher_.fetch(std::move(request), [this, done = std::move(done)](const web::FetchOutcome& answer) mutable {
    const web::FetchHandle over = std::exchange(fetch_, nullptr);
    if (!answer) return done(fail(Errc::io_error, reason_of(answer.error())));
    if (answer->status / 100 == 2) return done({});
    const Millis asked = asked_wait(answer->fields.get("retry-after").value_or(""), fetcher_.clock().wall());
    wait_ends_ = fetcher_.clock().steady() + std::min<Millis>(asked, std::chrono::hours(1));
    done(fail(Errc::io_error, fmt::format("the receiver answers with the status {}", answer->status)));
  });
}

}  // namespace sluice::gateway::alerts
