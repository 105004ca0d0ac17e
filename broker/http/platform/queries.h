// Answers reads of the platform's tables, at once or as Consul's blocking queries.
//
// The index of a response is the table's revision at the last change of anything that it shows. A request with exactly
// that index waits for a change. Requests with the same query share one watch, and one response for each index. A large
// response is made only when the server's memory has room for it. A node without a majority learns of no
// changes, so Consul's waiting requests then get status 503, unless they allow stale data.
// Thread safety: the platform's thread. Owner: PlatformServer.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "broker/api/table_api.h"
#include "broker/http/memory.h"
#include "broker/http/platform/json.h"
#include "broker/http/platform/parameters.h"
#include "broker/http/reply.h"
#include "protocol/base/random.h"

namespace sluice::broker {

/// A response without its index. Its body is cut into pieces, so that it needs no large allocation.
struct QueryResponse {
  int status = 200;
  std::string_view content_type = kJsonType;
  std::string headers = {};
  std::vector<std::string> pieces = {};
  std::size_t bytes = 0;

  void add(std::string_view text);
};

class BrokerApi;

struct Query {
  struct Measure {
    std::uint64_t index = kEmptyRevision;
    std::size_t bytes = 0;  ///< of the response, roughly
  };
  std::string id;      ///< queries with the same id have the same response
  std::string prefix;  ///< only keys that begin with it can change the response
  std::function<Measure(const TableView&)> measure;
  std::function<QueryResponse(const TableView&)> render;
  std::string_view table = kConfigTable;
  std::string_view second_prefix = {};  ///< its keys can change the response, too; empty: there is none
  bool shows_brokers = false;           ///< a change of the cluster's layout can change the response, too
};

/// The fields that Consul's clients expect in the response to every read.
std::string index_headers(std::uint64_t index, const TableViews& views);

class Queries {
 public:
  Queries(BrokerApi& broker, TableViews& views, Clock& clock, Random& random, HttpMemory& memory)
      : broker_(broker), views_(views), clock_(clock), random_(random), memory_(memory) {}
  ~Queries();
  Queries(const Queries&) = delete;
  Queries& operator=(const Queries&) = delete;

  void answer(const HttpRequest& request, const CallerPtr& caller, Query query, const Blocking& blocking,
              HttpDone done);
  /// For a large response that is no query.
  HttpMemory& memory() const { return memory_; }

 private:
  class Group;
  class Poll;
  using Groups = std::map<std::string, std::weak_ptr<Group>>;
  void watch_majority();
  void review_majority();
  void watch_brokers();

  BrokerApi& broker_;
  TableViews& views_;
  Clock& clock_;
  Random& random_;
  HttpMemory& memory_;
  /// By the id of their query. A closed stream may keep a response, and so its group, for longer than this object lives.
  const std::shared_ptr<Groups> groups_ = std::make_shared<Groups>();
  Clock::TimerId review_ = 0;
  bool watches_brokers_ = false;
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::broker
