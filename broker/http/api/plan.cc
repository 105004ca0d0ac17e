#include "broker/http/api/plan.h"

#include <fmt/format.h>

#include "protocol/base/log.h"
#include "protocol/base/shell_word.h"
#include "protocol/sasl/base64url.h"
#include "protocol/sasl/crypto.h"

namespace sluice::broker {
namespace {
constexpr std::size_t kStateHashBytes = 12, kMostLoggedEffects = 12;
}

void Plan::depends_on(std::string_view fact) {
  state_hash_ = sasl::digest(sasl::Hash::sha256, state_hash_.append(fact)).substr(0, kStateHashBytes);
}

std::string Plan::expect() const {
  ByteWriter out;
  for (const std::int64_t offset : offsets) out.zigzag64(offset);
  return sasl::to_base64url(state_hash_ + std::string(as_text(out.span())));
}

void Plan::choose(std::vector<std::int64_t> proposed) {
  offsets = std::move(proposed);
  const std::string bytes = sasl::from_base64url(expected.value_or("")).value_or("");
  if (only_plans || !bytes.starts_with(state_hash_)) return;
  ByteReader in(as_bytes(bytes).subspan(state_hash_.size()));
  std::vector<std::int64_t> planned(offsets.size());
  for (std::int64_t& offset : planned) offset = in.zigzag64();
  if (!in.failed() && in.remaining() == 0) offsets = std::move(planned);
}

JsonText Plan::json(bool is_done) const {
  return JsonText::object(
      {{"done", is_done}, {"effects", JsonText::list(effects)}, {"command", command}, {"expect", expect()}});
}

bool Plan::goes_ahead(ApiCall& call) const {
  if (!only_plans && expected.value_or(expect()) == expect()) return true;
  only_plans ? call.reply(json(false))
             : call.reply(error_json("conflict",
                                     "something has changed since the plan, so nothing was done. Look at the new plan")
                              .add("plan", json(false)),
                          409);
  return false;
}

void Plan::report(ApiCall& call, const Result<void>& outcome, std::initializer_list<JsonText::Member> more) const {
  if (call.refuses(outcome)) return;
  if (is_logged)
    log_info(
        "{} at {} has made a change in the console: {}", call.caller->login.principal(), call.caller->address,
        JsonText::list(std::span(effects).first(std::min(effects.size(), kMostLoggedEffects))).add(command).text());
  call.reply(json(true).add(more));
}

std::string queue_command(std::string_view verb, std::string_view name, std::string_view flags) {
  return name.starts_with('-') ? fmt::format("sluice queue {}{} -- {}", verb, flags, shell_word(name))
                               : fmt::format("sluice queue {} {}{}", verb, shell_word(name), flags);
}

Target::Target(Arguments& given)
    : to(given.optional_text("to")), time_ms(given.time("time")), offset(given.optional_number("offset")) {
  if (int{to.has_value()} + int{time_ms.has_value()} + int{offset.has_value()} != 1 ||
      (to && to != "start" && to != "end"))
    given.refuse(R"(give one of "to": "start", "to": "end", "time": TIME and "offset": NUMBER)");
}

std::string Target::text() const {
  return time_ms ? fmt::format("@{}", *time_ms) : offset ? std::to_string(*offset) : to.value_or("");
}

void Target::look_up(const ApiCallPtr& call, const std::vector<std::pair<std::string, std::int32_t>>& partitions,
                     UniqueFunction<void(std::vector<std::int64_t>, std::vector<PartitionFigures>)> then) const {
  std::vector<ListOffsetsPart> parts;
  for (const auto& [topic, partition] : partitions)
    for (const OffsetQuery query : {OffsetQuery::earliest, OffsetQuery::latest,
                                    time_ms         ? OffsetQuery::at_time
                                    : to == "start" ? OffsetQuery::earliest
                                                    : OffsetQuery::latest})
      parts.push_back({{topic, {}}, PartitionIndex(partition), query, time_ms.value_or(0), {}, true});
  call->broker.list_offsets(
      call->caller, std::move(parts), Isolation::read_uncommitted, kApiLimit,
      [call, partitions, wanted = offset,
       then = std::move(then)](const std::vector<ListOffsetsResult>& results) mutable {
        for (const ListOffsetsResult& result : results)
          if (result.error) return call->fail(*result.error);
        std::vector<std::int64_t> offsets;
        std::vector<PartitionFigures> ranges;
        for (std::size_t nth = 0; nth < partitions.size(); ++nth) {
          const std::int64_t start = results[3 * nth].offset.value, found = results[3 * nth + 2].offset.value,
                             end = std::max(results[3 * nth + 1].offset.value, found);
          if (wanted && (*wanted < start || *wanted > end))
            return call->fail({Errc::offset_out_of_range,
                               fmt::format("partition {} of '{}' has the offsets {} to {}, and not {}",
                                           partitions[nth].second, partitions[nth].first, start, end, *wanted)});
          offsets.push_back(wanted.value_or(found < 0 ? end : found));
          ranges.push_back({start, end});
        }
        then(std::move(offsets), std::move(ranges));
      });
}

}  // namespace sluice::broker
