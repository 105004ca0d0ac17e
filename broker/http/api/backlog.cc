// The backlog of a queue or a consumer group. KEDA's scaler `metrics-api` reads it.
#include "broker/http/api/api_call.h"

namespace sluice::broker {

void get_backlog(const ApiCallPtr& call) {
  const std::string name = call->given.text("name");
  if (call->refuses_arguments() || call->lacks(Resource::group, Operation::describe, name)) return;
  call->console.inspection().backlog(call->caller, name, [call, name](const Result<native::pb::Backlog>& sum) {
    if (call->refuses(sum)) return;
    JsonText json = JsonText::object({{"name", name},
                                      {"kind", sum->is_queue() ? "queue" : "group"},
                                      {"backlog", sum->backlog()},
                                      {"partitions", sum->partitions()},
                                      {"uncommitted", sum->uncommitted()},
                                      {"finished", sum->finished()}});
    if (sum->is_queue())
      json.add({{"workers", sum->members()},
                {"paused", sum->paused()},
                {"ready", sum->ready()},
                {"running", sum->running()},
                {"waiting", sum->waiting()},
                {"blocked", sum->blocked()},
                {"dead", sum->dead()}});
    else
      json.add({{"members", sum->members()},
                {"lag", sum->lag()},
                {"stuck_partitions", sum->stuck_partitions()},
                {"partitions_without_position", sum->partitions_without_position()}});
    call->reply(json);
  });
}

}  // namespace sluice::broker
