#include "broker/service/console/topic_schemas.h"

#include <fmt/format.h>

#include "broker/core/cluster/levels.h"
#include "broker/core/console/schema_row.pb.h"
#include "broker/core/stored_values.h"
#include "broker/core/topics/schema_rows.h"
#include "broker/service/cluster/leaders.h"
#include "broker/service/cluster/on_shard.h"
#include "broker/service/cluster/table_client.h"
#include "broker/shard/shard.h"
#include "protocol/base/saved_text.h"
#include "protocol/base/size_text.h"
#include "protocol/base/utf8.h"

namespace sluice::broker {
namespace {

constexpr Millis kSchemaLimit{15'000};

Result<const TopicInfo*> topic_of_schema(const ClusterView& view, const std::string& name) {
  const TopicInfo* const topic = view.find(name);
  if (topic != nullptr && topic->phase == TopicPhase::live) return topic;
  return fail(Errc::unknown_topic, fmt::format("there is no topic '{}'", to_utf8(name.substr(0, 255))));
}

/// nullopt: the row has outlived its topic.
std::optional<native::pb::TopicSchema> schema_in_row(const ClusterView& view, const TableRow& stored) {
  pb::SchemaRow row;
  const TopicInfo* const topic = row.ParseFromString(stored.value) ? view.find(row.schema().topic()) : nullptr;
  if (topic == nullptr || store_topic_id(topic->id) != row.topic_id()) return std::nullopt;
  return std::move(*row.mutable_schema());
}

template <class Visit>
void for_each_schema_row(const TableState& table, std::string_view prefix, Visit visit) {
  for (auto at = table.rows().lower_bound(prefix); at != table.rows().end() && at->first.starts_with(prefix); ++at)
    visit(at->first, at->second);
}

StoredSchemas schemas_here(const ServiceContext& context, const std::string& topic) {
  const Replica* const controller = context.shard->replica(kControllerGroup);
  const TableState* const table = controller == nullptr ? nullptr : controller->table(kClusterTable);
  if (table == nullptr) return {Error{Errc::not_ready, "the controller is starting; retry"}};
  if (const auto found = topic_of_schema(context.view, topic); !found && !topic.empty()) return {found.error()};
  StoredSchemas stored;
  for_each_schema_row(*table, std::string(kSchemaKeys) + (topic.empty() ? "" : topic + "/"),
                      [&](const std::string&, const TableRow& row) {
                        auto schema = schema_in_row(context.view, row);
                        if (!schema) return;
                        if (topic.empty()) *schema->mutable_texts() = {};
                        stored.schemas.push_back(std::move(*schema));
                      });
  return stored;
}

Result<void> check_schema(const native::pb::TopicSchema& schema) {
  for (const std::string* const name : {&schema.name(), &schema.message_type()})
    if (name->size() > kMostSchemaNameBytes || !is_printable(*name))
      return fail(
          Errc::invalid_argument,
          fmt::format("the names of a schema and of its message are lines of up to {} bytes", kMostSchemaNameBytes));
  std::size_t bytes = 0, files = 0;
  for (const std::string& text : schema.texts()) {
    ++files;
    bytes += text.size();
    if (trim_saved_text(text).empty() || !is_utf8(text) || text.find('\0') != std::string::npos)
      return fail(Errc::invalid_argument,
                  fmt::format("file {} of the schema is empty or no text; give .proto or .avsc files", files));
  }
  if (bytes <= kMostSchemaBytes && files <= kMostSchemaFiles) return {};
  return fail(Errc::too_large, fmt::format("a schema has at most {} in {} files, and this one has {} in {}; leave out "
                                           "the files that the topic does not need",
                                           size_text(kMostSchemaBytes), kMostSchemaFiles, size_text(bytes), files));
}

/// Adds the removals that the first write needs to fit. Only rows that have outlived their topics can go.
Result<void> make_room_for_schema(const ClusterView& view, const TableState& table, std::vector<TableWrite>& writes) {
  std::size_t bytes = writes.front().value->size(), count = 1;
  for_each_schema_row(table, kSchemaKeys, [&](const std::string& key, const TableRow& row) {
    if (key == writes.front().key) return;
    bytes += row.value.size();
    ++count;
  });
  const auto fits = [&] { return bytes <= kMostBytesOfSchemas && count <= kMostSchemas; };
  if (fits()) return {};
  for_each_schema_row(table, kSchemaKeys, [&](const std::string& key, const TableRow& row) {
    if (key == writes.front().key || writes.size() == kMostRowsAWrite || schema_in_row(view, row)) return;
    writes.push_back({key, std::nullopt, {}});
    bytes -= row.value.size();
    --count;
  });
  if (fits()) return {};
  return fail(Errc::limit_reached,
              fmt::format("a cluster keeps at most {} schemas with {}; `sluice topic schema TOPIC --remove` makes room",
                          kMostSchemas, size_text(kMostBytesOfSchemas)));
}

Result<std::vector<TableWrite>> writes_for_schema(const ServiceContext& context, const TableState& table,
                                                  const native::pb::TopicSchema& schema,
                                                  const RowAttributes& attributes) {
  const auto topic = topic_of_schema(context.view, schema.topic());
  if (!topic) return fail(topic.error());
  if ((*topic)->internal) return fail(Errc::invalid_topic, fmt::format("'{}' belongs to the broker", schema.topic()));
  std::vector<TableWrite> writes{{schema_row_key(schema.topic(), schema.of_key()), std::nullopt, {}}};
  if (context.service<TableClient>().keeps_attributes()) writes.front().attributes = attributes;
  const TableRow* const old = table.find(writes.front().key);
  if (schema.texts_size() == 0) return old == nullptr ? std::vector<TableWrite>() : writes;
  if (context.nodes != nullptr && context.view.level() < kLevelOfSchemas)
    return fail(Errc::config,
                "the cluster still keeps the formats of an older release, which has no schemas: upgrade all nodes, and "
                "run `sluice cluster upgrade --finish`");
  pb::SchemaRow row;
  row.set_topic_id(store_topic_id((*topic)->id));
  *row.mutable_schema() = schema;
  writes.front().value = serialized(row);
  if (old != nullptr && old->value == writes.front().value) return std::vector<TableWrite>();
  if (auto room = make_room_for_schema(context.view, table, writes); !room) return fail(room.error());
  return writes;
}

}  // namespace

void read_schemas(ServiceContext& context, const std::string& topic, UniqueFunction<void(StoredSchemas)> done) {
  on_shard_of(
      context, kControllerGroup, kSchemaLimit, std::move(done),
      [topic](ServiceContext& there, UniqueFunction<void(StoredSchemas)> answer) {
        // Without a leader, this node's copy is better than no schema.
        if (there.nodes == nullptr || !there.view.leadership(kControllerGroup).ready)
          return answer(schemas_here(there, topic));
        there.service<Leaders>().catch_up([&there, topic, answer = std::move(answer)](const Result<void>&) mutable {
          answer(schemas_here(there, topic));
        });
      });
}

void write_schema(ServiceContext& context, const native::pb::TopicSchema& schema, const RowAttributes& attributes,
                  UniqueFunction<void(Result<void>)> done) {
  if (auto sound = check_schema(schema); !sound) return done(std::move(sound));
  on_shard_of(context, kControllerGroup, kSchemaLimit, std::move(done),
              [schema, attributes](ServiceContext& there, UniqueFunction<void(Result<void>)> answer) {
                there.service<TableClient>().update(
                    kClusterTable,
                    [&there, schema, attributes](const TableState& table) {
                      return writes_for_schema(there, table, schema, attributes);
                    },
                    [answer = std::move(answer)](const Result<std::uint64_t>& written) mutable {
                      answer(written.map([](std::uint64_t) {}));
                    });
              });
}

}  // namespace sluice::broker
