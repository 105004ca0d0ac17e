#include "broker/service/cluster/stored_formats.h"

#include <fmt/format.h>

#include <utility>

#include "broker/service/cluster/on_shard.h"

namespace sluice::broker {

Result<void> check_formats(const ServiceContext& context, StoredFormats formats, Errc refusal, std::string_view what) {
  if ((context.nodes == nullptr && context.view.level() == 0) || has_formats(context, formats)) return {};
  if (context.view.level() == 0) return fail(Errc::not_ready, "the cluster is starting; retry");
  return fail(refusal, fmt::format("the cluster still keeps the formats of an older release, which has no {}: upgrade "
                                   "all nodes, and run `sluice cluster upgrade --finish`",
                                   what));
}

void allow_formats(ServiceContext& context, StoredFormats formats, Errc refusal, std::string_view what,
                   UniqueFunction<void(Result<void>)> done) {
  using Done = UniqueFunction<void(Result<void>)>;
  constexpr Millis kMarkedWithin = std::chrono::seconds(30);
  const auto remembering = [formats](ServiceContext& here, Done then) -> Done {
    return [&here, formats, then = std::move(then)](Result<void> marked) mutable {
      if (marked) here.marked_formats |= formats.mark();
      then(std::move(marked));
    };
  };
  on_shard_of(context, kControllerGroup, kMarkedWithin, remembering(context, std::move(done)),
              [=](ServiceContext& there, Done answer) {
                auto allowed = check_formats(there, formats, refusal, what);
                if (!allowed || (there.marked_formats & formats.mark()) != 0 || !there.options.before_storing)
                  return answer(std::move(allowed));
                there.options.before_storing(formats.kind, remembering(there, std::move(answer)));
              });
}

void mark_member(ServiceContext& context, StoredFormats formats) {
  if (context.nodes == nullptr || context.id != context.shard_of(kControllerGroup) || !context.options.before_storing ||
      (context.marked_formats & formats.mark()) != 0)
    return;
  context.marked_formats |= formats.mark();
  context.options.before_storing(formats.kind, [&context, formats](const Result<void>& marked) {
    if (!marked) context.marked_formats &= ~formats.mark();
  });
}

}  // namespace sluice::broker
