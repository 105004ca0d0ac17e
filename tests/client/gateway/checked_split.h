// Splits a body as the gateway does, and lets libprotobuf's own parser judge the records. The tests share it with the fuzzer.
#pragma once

#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/dynamic_message.h>

#include <memory>
#include <string>
#include <vector>

#include "client/gateway/exports/decode.h"
#include "client/gateway/exports/schema.h"
#include "client/gateway/exports/split.h"
#include "client/telemetry/topics.h"
#include "protocol/base/check.h"

namespace sluice::gateway::otlp {

inline std::unique_ptr<google::protobuf::Message> empty_request(Signal signal) {
  static struct Classes {
    Classes() {
      google::protobuf::FileDescriptorSet files;
      CHECK(files.ParseFromString(std::string(schema_descriptors())));
      for (const auto& file : files.file()) pool.BuildFile(file);
    }
    google::protobuf::DescriptorPool pool;
    google::protobuf::DynamicMessageFactory factory;
  } classes;
  const auto* const type = classes.pool.FindMessageTypeByName(std::string(names_of(signal).message));
  return std::unique_ptr<google::protobuf::Message>(classes.factory.GetPrototype(type)->New());
}

inline std::size_t count_items(const google::protobuf::Message& message, int level = 0) {
  if (level == 3) return 1;
  const auto* const field = message.GetDescriptor()->FindFieldByNumber(level == 0 ? 1 : 2);
  std::size_t items = 0;
  for (int nth = 0; nth < message.GetReflection()->FieldSize(message, field); ++nth)
    items += count_items(message.GetReflection()->GetRepeatedMessage(message, field, nth), level + 1);
  return items;
}

inline std::unique_ptr<google::protobuf::Message> parsed_request(Signal signal, const std::string& bytes) {
  auto message = empty_request(signal);
  CHECK(message->ParseFromString(bytes));
  return message;
}

struct CheckedSplit {
  std::vector<std::string> heads = {};  ///< the topic, the key and the headers of each record
  std::vector<std::string> values = {};
  Rejections rejections = {};
};

inline base::Result<CheckedSplit> checked_split(Form form, std::string body) {
  const auto request = decode(form, std::move(body), {});
  if (!request) return fail(request.error());
  const auto made = split(form.signal, *request, {});
  if (!made) return fail(made.error());
  const bool is_read = form.signal != Signal::metrics;
  CheckedSplit result{.rejections = made->rejections};
  std::size_t items = made->rejections.items, bytes = 0;
  RecordWriter writer;
  for (const RecordPlan& plan : made->records) {
    const Message record = writer.write(form.signal, plan);
    std::string& head = result.heads.emplace_back(topic_of(form.signal, plan.service));
    head.append(" ").append(record.key.value_or("-"));
    for (const Header& header : record.headers) head.append(" ").append(header.key).append("=").append(*header.value);
    const std::string& value = result.values.emplace_back(*record.value);
    CHECK(value.size() <= plan.most_bytes && plan.most_bytes <= telemetry::kMostRecordBytes);
    CHECK(!is_read || count_items(*parsed_request(form.signal, value)) == plan.items);
    items += plan.items;
    bytes += head.size() + value.size();
  }
  CHECK(bytes <= made->record_bytes && made->plan_bytes <= Limits().plan_bytes());
  CHECK(!is_read || count_items(*parsed_request(form.signal, *request)) == items);
  return result;
}

}  // namespace sluice::gateway::otlp
