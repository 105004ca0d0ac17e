#include "client/gateway/metering/meter.h"

#include <fmt/format.h>

namespace sluice::gateway {
namespace {

constexpr Nanos kWriteUsageEvery = std::chrono::seconds(10);

std::string_view day_of(const Tally& tally) { return std::string_view(tally.key).substr(0, tally.key.find('/')); }

}  // namespace

Meter::Meter(const Context& context)
    : context_(context),
      run_(fmt::format("{:016x}", context.run)),
      topic_(context, context.clients.logs, context.options.names.usage_topic(),
             {{"cleanup.policy", "compact,delete"},
              {"retention.ms", std::to_string(Millis(std::chrono::days(400)).count())},
              {"retention.bytes", "-1"},
              {"segment.bytes", std::to_string(64 << 20)}},
             {.compression = Compression::lz4, .buffer_bytes = 64U << 20}),
      too_many_callers_(context.problems),
      too_many_keys_(context.problems),
      next_write_(context.clock, [this] { on_time(); }) {}

void Meter::start_quotas() {
  quotas_.set_time(context_.clock.wall());
  topic_.follow(Position::time(quotas_.month_start().count()), [this](const Record& record) { hear(record); });
}

void Meter::hear(const Record& record) {
  const auto key = UsageKey::parse(record.key.value_or(""));
  const auto usage = key && key->run != run_ ? Usage::parse(record.value.value_or("")) : std::nullopt;
  if (!usage) return;
  const WallTime month = quotas_.month_start();
  quotas_.set_time(context_.clock.wall());
  if (month != quotas_.month_start()) too_many_keys_.clear();
  if (quotas_.take(*key, *usage)) return;
  too_many_keys_.raise({"too_much_usage",
                        "this month's usage has more than 4,000,000 keys, so quotas miss calls at other gateways",
                        "Meter fewer routes, or divide them among several sets of gateways", false});
}

Millis Meter::wait(std::uint64_t route_id, const Allowances& quotas, const Caller* caller) {
  quotas_.set_time(context_.clock.wall());
  return quotas_.wait(route_id, quotas, caller, caller != nullptr ? caller->id : anonymous_id_);
}

std::shared_ptr<Tally> Meter::begin(const std::string& route, std::uint64_t route_id, const Caller* caller) {
  quotas_.set_time(context_.clock.wall());
  const std::uint64_t caller_id = caller != nullptr ? caller->id : anonymous_id_;
  const std::uint64_t id = joined_id(route_id + std::hash<std::string>()(quotas_.today()), caller_id);
  auto found = tallies_.find(id);
  if (found == tallies_.end()) {
    if (tallies_.size() >= context_.options.bounds.metered_callers) {
      too_many_callers_.raise({"too_many_callers",
                               "the gateway meters as many callers as it can today, and refuses new ones",
                               "Meter fewer routes, or divide them among several sets of gateways"});
      return nullptr;
    }
    const UsageKey key{quotas_.today(), run_, route, caller != nullptr ? caller->principal : broker::kAnonymous};
    found = tallies_.emplace(id, std::make_shared<Tally>(Tally{key.text(), route_id, caller_id})).first;
    if (!next_write_.is_set()) next_write_.set(kWriteUsageEvery);
  }
  quotas_.add(quotas_.today(), route_id, caller_id, 1);
  return found->second;
}

void Meter::end(Tally& tally, Outcome outcome) {
  if (outcome != Outcome::served) quotas_.add(day_of(tally), tally.route_id, tally.caller_id, -1);
  if (outcome != Outcome::refused) ++tally.usage.calls;
  if (outcome == Outcome::failed) ++tally.usage.failed;
}

void Meter::write() {
  const bool is_stored = is_all_sent_stored();
  dropped_before_ = topic_.dropped_records();
  for (const auto& [id, tally] : tallies_) {
    if (is_stored) tally->stored = tally->sent;
    tally->sent = tally->usage;
    if (tally->sent != tally->stored) topic_.send(tally->key, tally->sent.text());
  }
}

UsageRecords Meter::unstored() const {
  const bool is_stored = is_all_sent_stored();
  UsageRecords records;
  for (const auto& [id, tally] : tallies_)
    if (tally->usage != (is_stored ? tally->sent : tally->stored)) records.emplace_back(tally->key, tally->usage);
  return records;
}

void Meter::on_time() {
  if (topic_.is_settled()) write();
  quotas_.set_time(context_.clock.wall());
  const auto is_done = [&](const auto& entry) {
    const Tally& tally = *entry.second;
    return entry.second.use_count() == 1 && tally.usage == tally.stored &&
           (day_of(tally) != quotas_.today() || tally.usage == Usage());
  };
  if (std::erase_if(tallies_, is_done) != 0) too_many_callers_.clear();
  if (!tallies_.empty()) next_write_.set(kWriteUsageEvery);
}

}  // namespace sluice::gateway
