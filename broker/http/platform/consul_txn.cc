// Consul's transactions on keys, /v1/txn.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <memory>
#include <nlohmann/json.hpp>
#include <utility>

#include "broker/http/platform/body_fields.h"
#include "broker/http/platform/consul_locks.h"
#include "protocol/base/base64.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

/// They are in the order of LockStep::Verb.
constexpr std::array<std::string_view, lock_pb::LockStep::HOLD> kTxnVerbs = {
    "get", "get-or-empty", "get-tree", "check-index", "check-session", "check-not-exists", "set",
    "cas", "lock",         "unlock",   "delete",      "delete-cas",    "delete-tree"};

std::uint64_t txn_number(const BodyFields& fields, std::string_view name) {
  const nlohmann::json* const value = fields.find(name);
  if (value != nullptr && value->is_number_unsigned()) return value->get<std::uint64_t>();
  if (value != nullptr) fields.refuse(fmt::format("{} is a whole number from 0 to 2^64 - 1, without quotes", name));
  return 0;
}

/// Errors: conflict for an operation that Consul lists among its `Errors`. Others refuse the whole request.
Result<lock_pb::LockStep> txn_step(const nlohmann::json& operation) {
  std::optional<Error> error;
  const BodyFields outer(operation, error);
  for (const std::string_view kind : {"Node", "Service", "Check", "Session"})
    if (outer.find(kind) != nullptr)
      return fail(Errc::unsupported,
                  fmt::format("Sluice does not support {} in a transaction, only KV: use the single calls", kind));
  const nlohmann::json* const of_key = outer.find("KV");
  if (of_key == nullptr || !of_key->is_object())
    return fail(Errc::invalid_argument, R"(it needs the form {"KV": {"Verb": "get", "Key": "a"}})");
  const BodyFields fields = outer.nested(*of_key);
  lock_pb::LockStep step;
  std::string key = fields.text("Key");
  step.set_key(key.erase(0, key.find_first_not_of('/')));
  step.set_flags(txn_number(fields, "Flags"));
  step.set_index(txn_number(fields, "Index"));
  step.set_session(lower_cased(fields.text("Session")));
  std::string encoded = fields.text("Value");
  std::erase_if(encoded, [](char c) { return c == '\n' || c == '\r'; });  // `base64` wraps its lines
  auto value = from_base64(encoded);
  value ? step.set_value(std::move(*value)) : fields.refuse("Value is not base64");
  const std::string verb = fields.text("Verb");
  if (error) return fail(*error);
  const auto* const known = std::ranges::find(kTxnVerbs, verb);
  if (known == kTxnVerbs.end()) return fail(Errc::conflict, fmt::format("unknown KV verb {:?}", verb.substr(0, 64)));
  step.set_verb(static_cast<lock_pb::LockStep::Verb>(known - kTxnVerbs.begin()));
  return step;
}

HttpReply txn_refusal(const std::vector<LockOutcome::Refusal>& refusals) {
  std::string errors;
  for (const auto& [step, why] : refusals) {
    if (why.code == Errc::too_large || why.code == Errc::unauthorized) return http_error(why);
    errors += fmt::format(R"({}{{"OpIndex":{},"What":{}}})", errors.empty() ? "" : ",", step, json_string(why.message));
  }
  HttpReply reply = json_reply(R"({"Results":null,"Errors":[)" + errors + "]}");
  reply.status = 409;
  return reply;
}

/// The reply counts against the server's memory until it is sent.
HttpReply txn_results(const LockOutcome& outcome, HttpMemory& memory) {
  const auto held = std::make_shared<std::pair<std::string, HttpMemory::Held>>();
  std::string& text = held->first;
  text = R"({"Results":[)";
  for (const LockOutcome::Shown& shown : outcome.rows)
    text += fmt::format(R"({}{{"KV":{}}})", text.ends_with('[') ? "" : ",", pair_json(shown.row));
  text += R"(],"Errors":null})";
  held->second = memory.charge(text.size());
  HttpReply reply = json_reply({});
  reply.pieces = {SharedBytes(held, as_bytes(text), text.size())};
  return reply;
}

/// The size of the keys and values that the steps would read at the moment, up to the limit of a transaction.
std::size_t txn_read_bytes(const LockCall& asked, const TableView& view) {
  constexpr std::size_t kBytesAResult = 120;
  std::size_t bytes = 0, tree_keys = 0;
  const auto count = [&](const Row& row) { bytes += kBytesAResult + row.key.size() + row.value.size(); };
  for (const lock_pb::LockStep& step : asked.steps) {
    if (step.verb() > lock_pb::LockStep::GET_TREE || tree_keys > kMostTreeKeys) continue;
    if (step.verb() == lock_pb::LockStep::GET_TREE) {
      const auto keys = KeyDraft(view).keys_below(step.key(), kMostTreeKeys - tree_keys);
      tree_keys += keys.size();
      for (const std::string_view key : keys) count(*view.find(key));
    } else if (const Row* const row = view.find(step.key())) {
      count(*row);
    }
  }
  return std::min(bytes, kMostLockResultBytes);
}

}  // namespace

bool txn_only_reads(std::string_view body) {
  const auto operations = nlohmann::json::parse(body, nullptr, false);
  return std::ranges::all_of(operations, [](const nlohmann::json& operation) {
    const auto step = txn_step(operation);
    return step && step->verb() <= lock_pb::LockStep::CHECK_NOT_EXISTS;
  });
}

void put_txn(PlatformCall& call) {
  const auto body = nlohmann::json::parse(call.request.body, nullptr, false);
  if (!body.is_array()) return call.done(http_error(400, "the body of a transaction is a JSON array of operations"));
  if (body.size() > kMostLockSteps)
    return call.done(http_error(
        413, fmt::format("the transaction has too many operations: {} of at most {}", body.size(), kMostLockSteps)));
  LockCall asked;
  for (const nlohmann::json& operation : body) {
    auto step = txn_step(operation);
    if (!step && step.error().code == Errc::conflict)
      return call.done(txn_refusal({{asked.steps.size(), step.error()}}));
    if (!step)
      return call.done(http_error(400, fmt::format("operation {}: {}", asked.steps.size(), step.error().message)));
    asked.steps.push_back(std::move(*step));
  }
  const TableView& view = call.views.table(call.caller, kConfigTable);
  HttpMemory& memory = call.queries.memory();
  const std::size_t bytes = txn_read_bytes(asked, view);
  if (!memory.has_room(bytes)) return call.done(http_error(429, "many large responses are under way; retry"));
  call.broker.locks().run_steps(
      call.caller, std::move(asked),
      [weak = memory.weak_from_this(), reserved = memory.charge(bytes), done = std::move(call.done),
       headers = index_headers(view.revision(), call.views)](const Result<LockOutcome>& outcome) mutable {
        reserved.reset();
        const auto of_server = weak.lock();
        if (!of_server) return;
        if (!outcome) return done(http_error(outcome.error()));
        HttpReply reply =
            outcome->refusals.empty() ? txn_results(*outcome, *of_server) : txn_refusal(outcome->refusals);
        reply.headers += headers;
        done(std::move(reply));
      });
}

}  // namespace sluice::broker
