// A webhook and its receiver, which can fail, hang and die.
//
// Promises: each post has a valid and fresh signature. An id belongs to one record. Each committed record of the key is
// taken, or its job is dead or lost. No other record comes. Thread safety: one thread. Owner: a world or a test.
#pragma once

#include <list>

#include "tests/sim/client/gateway/ledger.h"

namespace sluice::gateway::sim {

class Receiver final : web::Handler {
 public:
  static constexpr int kHangs = 0;
  struct Post {
    std::string path, body;
    int status = 0;
    SteadyTime time{0};
  };

  /// `settings` are those of the queue.
  Receiver(Site& site, int port, std::string key, std::vector<Setting> settings);

  void boot();
  void kill() { server_.reset(); }
  /// Changes the URL's path from /old to /new.
  Pending<std::uint64_t> move();
  sluice_queues::QueueInfo queue() const;
  /// Waits until the queue has no work, and checks the promises. Records below `deleted` may be lost.
  void check(const Ledger& ledger, const Offsets& deleted) const;

  int status = 200;  ///< of the next answers
  Nanos delay{0};    ///< of the next answers. Their connections must last so long
  std::vector<Post> posts;

 private:
  void serve(web::Exchange& exchange) override { read(exchange, {}); }
  void refuse(web::Exchange& exchange, int code, std::string_view) override { exchange.reply(code, {}, {}); }
  void read(web::Exchange& exchange, std::string body);
  void verify(const web::Fields& fields, const std::string& body);

  Site& site_;
  const std::shared_ptr<Host> host_;
  const int port_;
  const std::string name_;
  Webhook webhook_;
  const std::string secret_;
  std::map<std::string, std::string> names_by_id_, ids_by_name_;
  std::optional<web::Server> server_;
  std::list<Deadline> late_answers_;
};

}  // namespace sluice::gateway::sim
