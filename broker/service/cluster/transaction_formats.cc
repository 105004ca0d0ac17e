#include "broker/service/cluster/transaction_formats.h"

#include <fmt/core.h>

#include <utility>

#include "broker/service/cluster/on_shard.h"

namespace sluice::broker {

Result<void> check_transaction_formats(const ServiceContext& context, Errc refusal, std::string_view what) {
  if (context.nodes == nullptr || has_transaction_formats(context)) return {};
  if (context.view.level() == 0) return fail(Errc::not_ready, "the cluster is starting; retry");
  return fail(refusal, fmt::format("the cluster still keeps the formats of an older release, which has no {}: upgrade "
                                   "all nodes, and run `sluice cluster upgrade --finish`",
                                   what));
}

void allow_transaction_formats(ServiceContext& context, Errc refusal, std::string_view what,
                               UniqueFunction<void(Result<void>)> done) {
  using Done = UniqueFunction<void(Result<void>)>;
  constexpr Millis kMarkedWithin = std::chrono::seconds(30);
  const auto remembering = [](ServiceContext& here, Done then) -> Done {
    return [&here, then = std::move(then)](Result<void> marked) mutable {
      here.marked_for_transactions |= marked.has_value();
      then(std::move(marked));
    };
  };
  on_shard_of(context, kControllerGroup, kMarkedWithin, remembering(context, std::move(done)),
              [=](ServiceContext& there, Done answer) {
                auto allowed = check_transaction_formats(there, refusal, what);
                if (!allowed || there.marked_for_transactions || !there.options.before_storing)
                  return answer(std::move(allowed));
                there.options.before_storing(StoredKind::transactions, remembering(there, std::move(answer)));
              });
}

}  // namespace sluice::broker
