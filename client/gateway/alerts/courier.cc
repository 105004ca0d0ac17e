#include "client/gateway/alerts/courier.h"

#include <fmt/core.h>

#include "client/gateway/alerts/formats.h"

namespace sluice::gateway::alerts {
namespace {

/// The errors of the network name the host, and some services have their secret there. So none of them is passed on.
std::string_view reason_of(const base::Error& error) {
  const auto mentions = [&](std::string_view word) { return error.message.find(word) != std::string::npos; };
  if (error.code == Errc::not_found) return "the name service has no address for the receiver";
  if (error.code == Errc::timed_out) return "the receiver did not answer in time";
  if (mentions("certificate"))
    return "the receiver's certificate has another name, has expired, or has a CA that the system does not trust";
  if (mentions("TLS")) return "the handshake of TLS has failed";
  if (mentions("refused")) return "the receiver refuses the connection";
  if (error.code == Errc::malformed) return "the receiver's answer is not HTTP";
  return "the connection to the receiver has failed";
}

}  // namespace

void Courier::post(const std::vector<Alert>& alerts, UniqueFunction<void(base::Result<void>)> done) {
  body_ = body_of(receiver_.format, alerts, machine_, network_.clock().wall());
  web::FetchRequest request{
      .url = receiver_.url, .tls = receiver_.tls, .most_body_bytes = 0, .method = "POST", .body = body_};
  request.fields.add("Content-Type", "application/json");
  if (!receiver_.authorization.empty()) request.fields.add("Authorization", receiver_.authorization);
  fetch_ = web::fetch(
      network_, std::move(request), [this, done = std::move(done)](const base::Result<web::Fetched>& answer) mutable {
        const web::FetchHandle over = std::exchange(fetch_, nullptr);
        if (!answer) return done(fail(Errc::io_error, std::string(reason_of(answer.error()))));
        if (answer->status / 100 != 2)
          return done(fail(Errc::io_error, fmt::format("the receiver answers with the status {}", answer->status)));
        done({});
      });
}

}  // namespace sluice::gateway::alerts
