// Lets the writes of shared keys (core/access/shared_keys.h) go one at a time, because each is judged by the rows before it.
//
// Other nodes judge writes too. So in a cluster each write also changes one row of the broker, the turn, on the condition
// that nobody has changed it since the verdict. The limits of their connections bound the writes that wait.
// Owner: PlatformService. Thread safety: the platform's thread.
#pragma once

#include <deque>

#include "broker/api/table_api.h"
#include "broker/core/access/shared_keys.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

class SharedKeyWrites {
 public:
  /// The row that must join the write, if it needs one.
  using Turn = std::optional<TableWrite>;
  /// Gets the verdict. It must call end() or repeat() once, now or later, and lives until then.
  using Attempt = UniqueFunction<void(const Result<Turn>&)>;

  SharedKeyWrites(ServiceContext& context, TableViews& views, const TableView& config)
      : context_(context), views_(views), config_(config), keys_(config) {}

  void add(SharedKeyWrite write, Attempt attempt);
  void end();
  /// Another node has taken the turn, so the write needs a new verdict.
  void repeat();

 private:
  struct Waiting {
    SharedKeyWrite write;
    Attempt attempt;
    int attempts = 0;
  };
  void go_on();
  Result<Turn> verdict_on(Waiting& waiting);

  ServiceContext& context_;
  TableViews& views_;
  const TableView& config_;
  SharedKeys keys_;
  std::deque<std::shared_ptr<Waiting>> waiting_;
  bool is_under_way_ = false, is_going_on_ = false;
  /// So many writes have waited for a catch-up that failed. They share its error, and don't each wait as long.
  std::size_t failing_ = 0;
  Error failure_;
};

}  // namespace sluice::broker
