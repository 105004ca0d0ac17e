#include "broker/kafka/handlers.h"

#include "broker/api/new_topics.h"
#include "broker/api/table_api.h"

namespace sluice::broker {
namespace {

/// These requests of tools take their topics from the view, so the gate can't hold them back.
constexpr bool reads_topics_of_view(kafka::ApiKey api) {
  using Key = kafka::ApiKey;
  return api == Key::describe_configs || api == Key::list_config_resources || api == Key::describe_topic_partitions ||
         api == Key::describe_log_dirs || api == Key::elect_leaders || api == Key::alter_partition_reassignments ||
         api == Key::delete_topics || api == Key::describe_share_group_offsets ||
         api == Key::alter_share_group_offsets || api == Key::delete_share_group_offsets;
}

/// The request waits on the thread of long requests, because a session can't pass it on once later ones have begun.
void catch_up_and_handle(CallPtr call, Handler handler) {
  if (!can_catch_up(call->cluster(), call->broker().self())) return handler(std::move(call));
  if (call->offloaded()) return;
  TableApi& rows = call->broker().rows();
  rows.catch_up([handler, call = std::move(call)](const Result<void>&) mutable { handler(std::move(call)); });
}

template <kafka::ApiKey Api, Handler Handle>
constexpr Handler handler_of_api() {
  if constexpr (reads_topics_of_view(Api))
    return [](CallPtr call) { catch_up_and_handle(std::move(call), Handle); };
  else
    return Handle;
}

}  // namespace

Handler find_handler(kafka::ApiKey api, std::int16_t version) {
  const kafka::ApiInfo* info = kafka::find_api(api);
  if (!info || (!info->supports(version) && api != kafka::ApiKey::api_versions)) return nullptr;
  switch (api) {
#define SLUICE_ROW(name, ...) \
  case kafka::ApiKey::name: return handler_of_api<kafka::ApiKey::name, handle_##name>();
    SLUICE_KAFKA_APIS(SLUICE_ROW)
#undef SLUICE_ROW
  }
  return nullptr;
}

}  // namespace sluice::broker
