// `sluice topic schema`: shows, stores and removes the schema with which the console decodes a topic.
#include <fmt/format.h>
#include <sluice/inspection.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <memory>
#include <nlohmann/json.hpp>

#include "broker/core/topics/schema_rows.h"
#include "client/cli/base/figures.h"
#include "client/cli/base/output.h"
#include "client/cli/config/config_text.h"
#include "client/cli/verbs.h"

namespace sluice::cli {
namespace {

struct SchemaOptions {
  std::string topic, message, output = "table";
  std::vector<std::string> files;
  bool of_key = false, remove = false;
};

int show_schemas(const Session& session, const Admin& admin, const SchemaOptions& given) {
  const auto schemas = admin.schemas(given.topic, session.timeout()).get();
  if (!schemas) return session.complain("cannot read the schemas", schemas.error());
  auto json = nlohmann::ordered_json::array();
  std::vector<std::vector<std::string>> rows;
  for (const TopicSchema& one : *schemas) {
    if (given.of_key && !one.of_key) continue;
    const std::string part = one.of_key ? "key" : "value";
    json.push_back({{"topic", one.topic}, {"part", part}, {"name", one.name}, {"message", one.message}});
    if (!given.topic.empty()) json.back()["texts"] = one.texts;
    rows.push_back({visible(one.topic), part, visible(one.name), text_or_dash(one.message)});
  }
  if (given.output == "json") return session.print(json.dump(2) + "\n");
  if (!rows.empty())
    return session.print(
        table({{"TOPIC"}, {"PART"}, {"SCHEMA"}, {"MESSAGE"}}, std::move(rows), session.terminal.colour_out));
  session.note("there is no schema; `sluice topic schema TOPIC FILE` stores one");
  return kDone;
}

int read_schema_files(const Session& session, const std::vector<std::string>& paths, TopicSchema& into) {
  std::size_t size = 0;
  for (const std::string& path : paths) {
    std::ifstream file(path, std::ios::binary);
    std::string bytes(4 * broker::kMostSchemaBytes, '\0');  // too much in any encoding
    file.read(bytes.data(), std::ssize(bytes));
    if (!file.is_open() || file.bad())
      return session.complain(fmt::format("cannot read {}: {}", visible(path), std::strerror(errno)),
                              "name .proto or .avsc files");
    bytes.resize(static_cast<std::size_t>(file.gcount()));
    size += into.texts.emplace_back(without_byte_order_mark(bytes)).size();
    if (size > broker::kMostSchemaBytes)
      return session.complain(
          fmt::format("with {}, the schema has more than {}", visible(path), size_text(broker::kMostSchemaBytes)),
          "leave out the files that the topic does not need");
    if (into.name.empty()) into.name = visible(std::filesystem::path(path).filename().string());
  }
  return kDone;
}

int run_topic_schema(Session& session, const SchemaOptions& given) {
  constexpr std::string_view kExample = "for example `sluice topic schema orders order.proto --message shop.Order`";
  if (given.remove && (given.topic.empty() || !given.files.empty()))
    return session.misused("--remove takes a TOPIC and no FILE", "for example `sluice topic schema orders --remove`");
  if (!given.message.empty() && given.files.empty()) return session.misused("--message needs a FILE", kExample);
  TopicSchema schema{.topic = given.topic, .of_key = given.of_key, .message = given.message};
  if (const int wrong = read_schema_files(session, given.files, schema); wrong != kDone) return wrong;
  const auto client = session.connect();
  if (!client) return kFailed;
  if (!given.remove && given.files.empty()) return show_schemas(session, client->admin(), given);
  if (const auto set = client->admin().set_schema(schema, session.timeout()).get(); !set)
    return session.complain(fmt::format("cannot change the schema of '{}'", visible(given.topic)), set.error());
  if (session.terminal.err) session.note(given.remove ? "the schema is removed" : "the schema is stored");
  return session.done();
}

}  // namespace

Command topic_schema_verb(Session& session) {
  auto given = std::make_shared<SchemaOptions>();
  Command verb;
  verb.name = "schema";
  verb.summary = "show, store or remove the schema with which the console decodes a topic";
  verb.details = {
      "Everybody who may read the topic gets its schema. The broker checks no record against it. Without FILE, the "
      "schemas are listed. For one topic, json also has their texts."};
  verb.arguments = {
      topic_argument("its name [all]", &given->topic),
      {"FILE", "a .proto or .avsc file, and then those that it needs", &given->files, false, Completes::files}};
  verb.arguments.front().required = false;
  verb.flags = {{"--message", "NAME", "the Protobuf message, with its package [the first one]", &given->message},
                {"--key", "", "the schema of the keys, instead of the values", &given->of_key},
                {"--remove", "", "forget the schema", &given->remove},
                output_flag(given->output)};
  verb.examples = {
      {"sluice topic schema orders order.proto money.proto", "store a schema with the file that it imports"},
      {"sluice topic schema", "the topics that have one"}};
  verb.run = [given, &session] { return run_topic_schema(session, *given); };
  return verb;
}

}  // namespace sluice::cli
