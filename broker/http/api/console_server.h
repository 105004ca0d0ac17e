// The console at `http.listen`: its pages below /ui/, and its API below /api/v1/. console_server.cc has a row for each call.
// Thread safety: the platform's thread. Owner: PlatformUnit, which keeps the broker alive longer.
#pragma once

#include "broker/http/api/api_call.h"
#include "broker/http/api/pages.h"
#include "broker/http/memory.h"

namespace sluice::broker {

class ConsoleServer {
 public:
  /// `names` are the node's host names, which browsers may use.
  ConsoleServer(BrokerApi& broker, ConsoleApi& console, TableViews& views, Clock& clock, HttpMemory& memory,
                std::vector<std::string> names, Pages pages)
      : broker_(broker),
        console_(console),
        views_(views),
        clock_(clock),
        memory_(memory),
        names_(std::move(names)),
        pages_(std::move(pages)) {}

  void handle(const HttpRequest& request, HttpDone done);

 private:
  void call_api(const HttpRequest& request, std::string_view name, HttpDone done);
  /// Adds the fields of every answer, and counts a large one against the server's memory.
  HttpReply completed(HttpReply reply, bool is_change);

  BrokerApi& broker_;
  ConsoleApi& console_;
  TableViews& views_;
  Clock& clock_;
  HttpMemory& memory_;
  const std::vector<std::string> names_;
  const Pages pages_;
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::broker
