#include "client/gateway/program/alert_trial.h"

#include <fmt/format.h>

#include <csignal>
#include <cstdio>
#include <list>

#include "client/gateway/alerts/courier.h"
#include "protocol/transport/net/event_loop.h"
#include "protocol/transport/web/curl/curl_fetcher.h"

namespace sluice::gateway {

base::Result<void> try_alerts(const Flags& flags) {
  std::signal(SIGPIPE, SIG_IGN);
  broker::EventLoop loop{{.spin = {}}};
  const auto fetcher = web::make_curl_fetcher(loop);
  const alerts::Alert alert{.code = "test",
                            .severity = alerts::Severity::notice,
                            .text = "somebody has run `sluice-gateway --alert-test`",
                            .advice = "nothing; the alerts of Sluice reach you",
                            .started = loop.wall()};
  std::list<alerts::Courier> couriers;
  std::string failures;
  std::size_t awaited = flags.alerts.receivers.size();
  loop.post([&] {
    for (const alerts::Receiver& receiver : flags.alerts.receivers)
      couriers.emplace_back(*fetcher, receiver, flags.options.machine)
          .post({alert}, [&](const base::Result<void>& outcome) {
            if (outcome)
              std::puts((receiver.name + " has taken the alert").c_str());
            else
              failures += fmt::format("{}: {}. ", receiver.name, outcome.error().message);
            if (--awaited == 0) loop.stop();
          });
  });
  loop.run();
  loop.close();
  if (failures.empty()) return {};
  return fail(Errc::io_error, "--alert-test: " + failures + "Check the URL and its receiver");
}

}  // namespace sluice::gateway
