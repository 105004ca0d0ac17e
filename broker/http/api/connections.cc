// The connections of clients.
#include <fmt/format.h>

#include "broker/core/console/connection_choice.h"
#include "broker/http/api/plan.h"
#include "protocol/base/shell_word.h"

namespace sluice::broker {
namespace {

JsonText connection_json(const ConnectionChoice::Entry& one) {
  return JsonText::object({{"id", one.id()},
                           {"node", one.node()},
                           {"protocol", one.protocol()},
                           {"name", one.name()},
                           {"principal", one.principal()},
                           {"software", one.software()},
                           {"address", one.address()},
                           {"tls", one.tls()},
                           {"age_ms", one.age_ms()},
                           {"idle_ms", one.idle_ms()},
                           {"received_bytes", one.received_bytes()},
                           {"sent_bytes", one.sent_bytes()},
                           {"received_bytes_per_second", one.received_bytes_a_second()},
                           {"sent_bytes_per_second", one.sent_bytes_a_second()},
                           {"requests_per_second", static_cast<double>(one.requests_an_hour()) / 3600}});
}

}  // namespace

void get_connections(const ApiCallPtr& call) {
  using Asked = native::pb::ListConnections;
  static constexpr std::array<std::string_view, 4> kSorts = {"name", "received", "sent", "requests"};
  const ListPage page(call->given);
  const std::string_view sort = call->given.choice("sort", kSorts);
  if (page.offset + page.limit > ConnectionChoice::kMostListed)
    call->given.refuse(
        fmt::format("the list ends after {} connections. Narrow it with `find`, or use `sluice client list`",
                    ConnectionChoice::kMostListed));
  if (call->refuses_arguments() || call->lacks(Resource::cluster, Operation::describe, kClusterName)) return;
  Asked asked;
  asked.set_find(page.find);
  asked.set_order(sort == "name"       ? Asked::NAME
                  : sort == "received" ? Asked::RECEIVED
                  : sort == "sent"     ? Asked::SENT
                                       : Asked::REQUESTS);
  asked.set_limit(static_cast<std::uint32_t>(page.offset + page.limit));
  call->console.inspection().connections(
      call->caller, asked, [call, page](const Result<native::pb::ConnectionList>& list) {
        if (call->refuses(list)) return;
        JsonText items = JsonText::list();
        std::size_t nth = 0;
        for (const ConnectionChoice::Entry& one : list->connections())
          if (page.has(nth++)) items.add(connection_json(one));
        call->reply(JsonText::object(
            {{"items", items}, {"total", list->total()}, {"missing", JsonText::list(list->missing_nodes())}}));
      });
}

void post_connection_close(const ApiCallPtr& call) {
  const auto plan = std::make_shared<Plan>(call->given);
  const std::string id = call->given.text("id");
  if (call->refuses_arguments() || call->lacks(Resource::cluster, Operation::alter, kClusterName)) return;
  plan->command = "sluice client close " + shell_word(id);
  plan->effects = {fmt::format("The connection {} ends at once. Its requests under way get no answer.", id),
                   "Most clients connect again. Disable the user to keep a client out."};
  plan->depends_on(plan->command);
  if (plan->goes_ahead(*call))
    call->console.inspection().close_connection(
        call->caller, id, [call, plan](const Result<void>& outcome) { plan->report(*call, outcome); });
}

}  // namespace sluice::broker
