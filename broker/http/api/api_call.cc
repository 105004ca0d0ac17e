#include "broker/http/api/api_call.h"

#include <fmt/format.h>

#include "broker/http/platform/call.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

/// The errors that are not listed may pass by themselves.
int api_status_of(Errc code) {
  switch (code) {
    case Errc::malformed:
    case Errc::unsupported:
    case Errc::invalid_argument:
    case Errc::invalid_topic:
    case Errc::invalid_partitions:
    case Errc::invalid_replication:
    case Errc::invalid_timestamp:
    case Errc::invalid_record:
    case Errc::invalid_group:
    case Errc::offset_out_of_range:
    case Errc::config: return 400;
    case Errc::unauthenticated: return 401;
    case Errc::unauthorized:
    case Errc::topic_unauthorized:
    case Errc::transaction_unauthorized:
    case Errc::group_unauthorized: return 403;
    case Errc::not_found:
    case Errc::unknown_topic:
    case Errc::unknown_topic_id:
    case Errc::unknown_transaction:
    case Errc::unknown_queue:
    case Errc::unknown_group: return 404;
    case Errc::conflict:
    case Errc::name_taken:
    case Errc::topic_exists:
    case Errc::unknown_member:
    case Errc::invalid_transaction_state:
    case Errc::group_not_empty: return 409;
    case Errc::too_large: return 413;
    case Errc::limit_reached: return 429;
    default: return 503;
  }
}

HttpReply api_reply(const JsonText& json, int status) {
  HttpReply reply = json_reply(json.text() + "\n");
  reply.status = status;
  // For Basic, a browser would open a dialog of its own.
  if (status == 401) reply.headers = "WWW-Authenticate: Bearer realm=\"sluice\"\r\n";
  if (status == 503) reply.headers = "Retry-After: 1\r\n";
  return reply;
}

}  // namespace

JsonText error_json(std::string_view code, std::string_view message, std::string_view command) {
  return JsonText::object(
      {{"error", code}, {"message", message}, {"command", command.empty() ? JsonText() : JsonText(command)}});
}

JsonText record_json(std::string_view topic, const FoundRecord& record) {
  JsonText json = JsonText::object({{"topic", topic},
                                    {"partition", record.partition},
                                    {"offset", record.offset},
                                    {"timestamp_ms", record.timestamp_ms}});
  if (!record.unreadable.empty())
    return json.add({{"unreadable", record.unreadable}, {"last_offset", record.last_offset}});
  if (record.visibility != Visibility::committed)
    json.add("transaction", record.visibility == Visibility::open ? "open" : "aborted");
  const JsonText headers = JsonText::list(record.headers, [](const RecordHeader& header) {
    return JsonText::object().add_bytes("name", header.key).add_bytes("value", header.value);
  });
  return json.add_bytes("key", record.key)
      .add_bytes("value", record.value)
      .add({{"headers", headers},
            {"key_bytes", record.key_bytes},
            {"value_bytes", record.value_bytes},
            {"has_all_headers", record.has_all_headers}});
}

JsonText settings_json(const std::vector<TopicSettingText>& settings) {
  JsonText all = JsonText::object();
  for (const TopicSettingText& one : settings)
    all.add(one.name, JsonText::object({{"value", one.value},
                                        {"default", one.default_value},
                                        {"is_default", one.is_default},
                                        {"help", one.help}}));
  return all;
}

HttpReply api_error(int status, std::string_view code, std::string_view message) {
  return api_reply(error_json(code, message), status);
}

CallerPtr as_planner(Caller caller) {
  caller.only_plans = true;
  return std::make_shared<const Caller>(std::move(caller));
}

void ApiCall::reply(const JsonText& json, int status) { done(api_reply(json, status)); }
void ApiCall::fail(const Error& error, std::string_view command) {
  if (error.code == Errc::unknown_topic) command = "sluice topic list";
  if (error.code == Errc::unknown_group) command = "sluice group list";
  if (error.code == Errc::unknown_queue) command = "sluice queue list";
  const int status = api_status_of(error.code);
  const ClusterView& view = broker.cluster(caller);
  const auto down = std::ranges::count_if(view.node_rows(), [&](const auto& row) {
    return row.second.state != NodeState::removed && view.is_down(row.first);
  });
  if (status != 503 || down == 0 || error.code == Errc::busy)
    return reply(error_json(errc_name(error.code), error.message, command), status);
  reply(error_json(errc_name(error.code),
                   fmt::format("{} of the nodes {} down ({})", down, down == 1 ? "is" : "are", error.message),
                   "sluice cluster status"),
        status);
}

bool ApiCall::lacks(Resource resource, Operation operation, std::string_view name) {
  const auto allowed = broker.access().require(*caller, {resource, operation}, name);
  if (!allowed) fail(allowed.error(), Denial::of(caller->login, rights(), {resource, operation}, name).command);
  return !allowed;
}

const TopicInfo* ApiCall::topic_for(Operation operation, std::string_view name) {
  if (lacks(Resource::topic, operation, name)) return nullptr;
  const TopicInfo* const topic = broker.cluster(caller).find(name);
  if (topic != nullptr && topic->phase == TopicPhase::live) return topic;
  fail({Errc::unknown_topic, fmt::format("there is no topic '{}'", name)});
  return nullptr;
}

ListPage::ListPage(Arguments& given)
    : find(lower_cased(given.optional_text("find").value_or(""))),
      offset(static_cast<std::size_t>(given.optional_number("offset", 0, INT32_MAX).value_or(0))),
      limit(static_cast<std::size_t>(given.optional_number("limit", 1, 500).value_or(50))) {}

bool ListPage::finds(std::string_view text) const {
  return find.empty() || !std::ranges::search(text, find, {}, lower_case).empty();
}

}  // namespace sluice::broker
