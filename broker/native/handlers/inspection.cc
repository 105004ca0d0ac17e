// The frames of protocol/native/inspection.proto: subjects, connections, schemas, backlogs and transactions.
#include <type_traits>
#include <utility>

#include "broker/api/access_api.h"
#include "broker/api/inspection_api.h"
#include "broker/api/transaction_api.h"
#include "broker/core/registry/instance.h"
#include "broker/native/handlers.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

/// Of a shard. Each answer may take megabytes while the nodes put it together.
constexpr std::size_t kMostInspections = 32;

/// Calls `ask(api, caller, question, done)`, and sends the outcome as a frame of `kind`.
template <class Question, class Answer, class Ask>
void inspect(NativeCallPtr call, native::FrameKind kind, Ask ask) {
  const auto asked = call->parse<Question>();
  if (!asked) return;
  InspectionApi* const api = call->context().inspection;
  if (api == nullptr)
    return call->fail(Errc::unsupported, "this node lists no subjects, connections, schemas or transactions");
  if (call->context().inspections_under_way == kMostInspections)
    return call->fail(Errc::busy, "many lists are being made at the moment; retry");
  ++call->context().inspections_under_way;
  const CallerPtr caller = call->caller();
  ask(*api, caller, *asked, [kind, call = std::move(call)](const Result<Answer>& outcome) {
    --call->context().inspections_under_way;
    if (!outcome) return call->fail(outcome.error());
    if constexpr (std::is_void_v<Answer>)
      call->reply(kind, native::pb::Done());
    else
      call->reply(kind, *outcome);
  });
}

Result<void> require_figures_of(const std::string& service, AccessApi& access, const Caller& caller) {
  static constexpr Right kToLookUp{Resource::service, Operation::describe};
  const Access& rights = access.of(caller);
  if (rights.allows({Resource::cluster, Operation::describe}, kClusterName)) return {};
  if (auto sound = check_service_name(service); !sound) return sound;
  if (rights.allows(kToLookUp, rights.deciding_service(Operation::describe, service))) return {};
  return access.require(caller, kToLookUp, lower_cased(service));
}

}  // namespace

void handle_list_subjects(NativeCallPtr call) {
  AccessApi& access = call->broker().access();
  inspect<native::pb::ListSubjects, native::pb::SubjectList>(
      std::move(call), native::FrameKind::subject_list,
      [&access](InspectionApi& api, const CallerPtr& caller, const auto& asked, auto done) {
        api.subjects(
            caller, asked.service(),
            [&access, caller, service = asked.service(), done = std::move(done)](native::pb::SubjectList list) {
              if (list.subjects_size() == 0 && !service.empty())
                if (auto allowed = require_figures_of(service, access, *caller); !allowed)
                  return done(fail(allowed.error()));
              done(std::move(list));
            });
      });
}

void handle_list_connections(NativeCallPtr call) {
  inspect<native::pb::ListConnections, native::pb::ConnectionList>(
      std::move(call), native::FrameKind::connection_list,
      [](InspectionApi& api, const CallerPtr& caller, const auto& asked, auto done) {
        api.connections(caller, asked, std::move(done));
      });
}

void handle_close_connection(NativeCallPtr call) {
  inspect<native::pb::CloseConnection, void>(
      std::move(call), native::FrameKind::done,
      [](InspectionApi& api, const CallerPtr& caller, const auto& asked, auto done) {
        api.close_connection(caller, asked.id(), std::move(done));
      });
}

void handle_read_schemas(NativeCallPtr call) {
  inspect<native::pb::ReadSchemas, native::pb::Schemas>(
      std::move(call), native::FrameKind::schemas,
      [](InspectionApi& api, const CallerPtr& caller, const auto& asked, auto done) {
        api.schemas(caller, asked.topic(), std::move(done));
      });
}

void handle_set_schema(NativeCallPtr call) {
  inspect<native::pb::SetSchema, void>(std::move(call), native::FrameKind::done,
                                       [](InspectionApi& api, const CallerPtr& caller, const auto& asked, auto done) {
                                         api.set_schema(caller, asked.schema(), std::move(done));
                                       });
}

void handle_read_backlog(NativeCallPtr call) {
  inspect<native::pb::ReadBacklog, native::pb::Backlog>(
      std::move(call), native::FrameKind::backlog,
      [](InspectionApi& api, const CallerPtr& caller, const auto& asked, auto done) {
        api.backlog(caller, asked.name(), std::move(done));
      });
}

void handle_list_transactions(NativeCallPtr call) {
  inspect<native::pb::ListTransactions, native::pb::TransactionList>(
      std::move(call), native::FrameKind::transaction_list,
      [](InspectionApi& api, const CallerPtr& caller, const auto& asked, auto done) {
        api.transactions(caller, asked.find(), std::move(done));
      });
}

void handle_describe_transaction(NativeCallPtr call) {
  inspect<native::pb::DescribeTransaction, native::pb::TransactionDescription>(
      std::move(call), native::FrameKind::transaction_description,
      [](InspectionApi& api, const CallerPtr& caller, const auto& asked, auto done) {
        api.transaction(caller, asked.id(), std::move(done));
      });
}

void handle_abort_transaction(NativeCallPtr call) {
  const auto asked = call->parse<native::pb::AbortTransaction>();
  if (!asked) return;
  TransactionApi& transactions = call->broker().transactions();
  const CallerPtr caller = call->caller();
  transactions.abort(caller, asked->id(), [call = std::move(call)](const Result<void>& aborted) {
    aborted ? call->reply(native::FrameKind::done, native::pb::Done()) : call->fail(aborted.error());
  });
}

}  // namespace sluice::broker
