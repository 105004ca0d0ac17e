// LIST_SUBJECTS, LIST_CONNECTIONS, CLOSE_CONNECTION, READ_SCHEMAS and SET_SCHEMA.
#include <type_traits>
#include <utility>

#include "broker/api/inspection_api.h"
#include "broker/native/handlers.h"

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
  if (api == nullptr) return call->fail(Errc::unsupported, "this node lists no subjects, connections or schemas");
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

}  // namespace

void handle_list_subjects(NativeCallPtr call) {
  inspect<native::pb::ListSubjects, native::pb::SubjectList>(
      std::move(call), native::FrameKind::subject_list,
      [](InspectionApi& api, const CallerPtr& caller, const auto& asked, auto done) {
        api.subjects(caller, asked.service(), std::move(done));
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

}  // namespace sluice::broker
