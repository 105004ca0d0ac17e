#include "broker/service/balance/balance_service.h"

#include <utility>

#include "broker/core/cluster/levels.h"
#include "broker/service/balance/balance_loop.h"
#include "broker/service/balance/usage_meter.h"
#include "broker/service/cluster/table_client.h"
#include "broker/service/gather.h"
#include "broker/shard/shard.h"

namespace sluice::broker {
namespace {

constexpr Nanos kBalanceTick = std::chrono::milliseconds(100);
constexpr Millis kShardsMeasureWithin{5'000};

struct ShardUsage {
  std::optional<Error> error;
  pb::NodeUsage usage;
};

pb::Answer usage_of_node(const std::vector<ShardUsage>& shards) {
  pb::NodeUsage usage = shards.front().usage;
  for (const ShardUsage& shard : shards) {
    if (shard.error) return refusing_answer(*shard.error);
    if (&shard == &shards.front()) continue;
    for (const pb::NodeUsage::Group& group : shard.usage.groups()) *usage.add_groups() = group;
    usage.set_load(usage.load() + shard.usage.load());
  }
  pb::Answer answer;
  answer.set_body(usage.SerializeAsString());
  return answer;
}

}  // namespace

BalanceService::BalanceService(ServiceContext& context, TableClient& tables)
    : context_(context), meter_(std::make_unique<UsageMeter>(context)) {
  context.offer(*this);
  tables.follow(kClusterTable, [this](const std::string& key, const auto&, std::uint64_t) {
    if (!key.starts_with("node/") && !key.starts_with(kGroupRowKeys) && key != kLevelKey && key != kBalancePausedKey)
      return;
    if (loop_) loop_->rows_changed();
    wake();
  });
  auto& questions = context.service<QuestionHandlers>();
  questions.add_for_node(
      [](const pb::Question& question) { return question.usage(); },
      [this](const pb::Question&, QuestionHandlers::RawReply reply) { report_usage(std::move(reply)); });
  questions.add_for_leader(
      [](const pb::Question& question) { return controller_if(!question.balance().empty()); },
      [this](const pb::Question& question, QuestionHandlers::Reply reply) { answer(question, std::move(reply)); });
}

BalanceService::~BalanceService() {
  if (timer_ != 0) context_.clock.cancel(timer_);
}

void BalanceService::wake() {
  if (context_.nodes == nullptr || context_.id != context_.shard_of(kControllerGroup) || std::exchange(is_woken_, true))
    return;
  context_.post_to<BalanceService>(context_.id, [](BalanceService& self) {
    self.is_woken_ = false;
    self.step();
  });
}

bool BalanceService::follow_role() {
  const Replica* const replica = context_.shard->replica(kControllerGroup);
  const bool runs = context_.nodes != nullptr && !context_.draining && replica != nullptr && replica->ready() &&
                    context_.view.level() >= kLevelOfGroupRows;
  if (loop_ && (!runs || loop_->term() != replica->leadership().term)) std::exchange(loop_, nullptr)->end();
  if (runs && !loop_) loop_ = std::make_unique<BalanceLoop>(context_, replica->leadership().term);
  return runs;
}

void BalanceService::step() {
  if (!follow_role()) return;
  loop_->step();
  if (timer_ != 0) return;
  timer_ = context_.clock.call_at((context_.clock.steady() / kBalanceTick + 1) * kBalanceTick, [this] {
    timer_ = 0;
    step();
  });
}

void BalanceService::answer(const pb::Question& question, QuestionHandlers::Reply reply) {
  pb::BalanceQuestion asked;
  if (!asked.ParseFromString(question.balance()))
    return reply(refusing_answer({Errc::malformed, "the question for the balancer can't be read"}));
  if (!follow_role()) return reply(refusing_answer({Errc::not_ready, "the controller is starting; retry"}));
  loop_->ask(asked, std::move(reply));
  wake();
}

void BalanceService::report_usage(QuestionHandlers::RawReply reply) {
  const auto gather =
      Gather<ShardUsage>::begin(context_.clock, context_.shard_count, kShardsMeasureWithin,
                                [reply = std::move(reply)](const std::vector<ShardUsage>& shards) mutable {
                                  reply(SharedBytes::copy_of(as_bytes(usage_of_node(shards).SerializeAsString())));
                                });
  for (std::uint32_t shard = 0; shard < context_.shard_count; ++shard)
    context_.post_to<BalanceService>(ShardId(shard), [gather, shard, origin = context_.id](BalanceService& there) {
      there.context_.post(origin, [gather, shard, usage = there.meter_->measure()](ServiceContext&) mutable {
        gather->take(shard, {std::nullopt, std::move(usage)});
      });
    });
}

}  // namespace sluice::broker
