#include "client/gateway/exports/schema.h"

#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/stubs/common.h>
#include <google/protobuf/util/json_util.h>
#include <google/protobuf/util/type_resolver_util.h>
#include <google/protobuf/wire_format.h>

#include <algorithm>
#include <map>
#include <memory>

#include "client/gateway/exports/descriptors.h"
#include "protocol/base/check.h"
#include "protocol/base/utf8.h"

namespace sluice::gateway::otlp {
namespace {

namespace protobuf = google::protobuf;

std::uint8_t id_bytes_of(std::string_view field) {
  return field == "trace_id" ? kTraceIdBytes : field == "span_id" || field == "parent_span_id" ? kSpanIdBytes : 0;
}

/// OTLP has its ids in JSON as hex, and libprotobuf would read bytes as base64.
void declare_ids_as_text(protobuf::DescriptorProto& message) {
  for (auto& field : *message.mutable_field())
    if (id_bytes_of(field.name()) != 0) field.set_type(protobuf::FieldDescriptorProto::TYPE_STRING);
  for (auto& nested : *message.mutable_nested_type()) declare_ids_as_text(nested);
}

class Schema {
 public:
  Schema() {
    protobuf::FileDescriptorSet files;
    CHECK(files.ParseFromString(std::string(schema_descriptors())));
    for (auto& file : *files.mutable_file()) {
      for (auto& message : *file.mutable_message_type()) declare_ids_as_text(message);
      CHECK(pool_.BuildFile(file) != nullptr);
    }
    for (const SignalNames& names : kSignals) add(*pool_.FindMessageTypeByName(std::string(names.message)));
  }

  const Shape& shape(std::string_view name) const { return shapes_.find(name)->second; }
  protobuf::util::TypeResolver* resolver() const { return resolver_.get(); }

 private:
  const Shape& add(const protobuf::Descriptor& message) {
    const Shape named{std::string(message.name()), std::string(message.full_name())};
    const auto [place, is_new] = shapes_.try_emplace(named.full_name, named);
    Shape& shape = place->second;
    for (int nth = 0; is_new && nth < message.field_count(); ++nth) {
      const auto number = static_cast<std::size_t>(message.field(nth)->number());
      shape.fields.resize(std::max(shape.fields.size(), number + 1));
      shape.fields[number] = describe(*message.field(nth));
      for (const auto& name : {message.field(nth)->name(), message.field(nth)->json_name()})
        shape.numbers[std::string(name)] = static_cast<std::uint32_t>(number);
    }
    return shape;
  }

  Shape::Field describe(const protobuf::FieldDescriptor& field) {
    using enum Shape::Kind;
    const auto wire_type = static_cast<std::uint8_t>(protobuf::internal::WireFormat::WireTypeForField(&field));
    if (const std::uint8_t bytes = id_bytes_of(field.name()))
      return {field.containing_type()->name() == "Span" ? own_id : reference, wire_type, bytes};
    if (field.message_type() != nullptr && field.message_type()->name() != "Metric")
      return {message, wire_type, 0, &add(*field.message_type())};
    return {field.type() == protobuf::FieldDescriptor::TYPE_STRING ? text : plain, wire_type};
  }

  protobuf::DescriptorPool pool_;
  const std::unique_ptr<protobuf::util::TypeResolver> resolver_{
      protobuf::util::NewTypeResolverForDescriptorPool("otlp", &pool_)};
  std::map<std::string, Shape, std::less<>> shapes_;
};

const Schema& schema() {
  static const Schema kSchema;
  return kSchema;
}

}  // namespace

const Shape& shape_of(Signal signal) { return schema().shape(names_of(signal).message); }

base::Result<std::string> protobuf_of_json(const Shape& shape, std::string_view json) {
  constexpr std::size_t kMostQuotedBytes = 300;
#if GOOGLE_PROTOBUF_VERSION < 4022000  // later versions have another parser, which only returns its errors
  const protobuf::LogSilencer silence;
#endif
  protobuf::util::JsonParseOptions options;
  options.ignore_unknown_fields = true;
  std::string binary;
  const auto status = protobuf::util::JsonToBinaryString(schema().resolver(), "otlp/" + shape.full_name,
                                                         {json.data(), json.size()}, &binary, options);
  if (status.ok()) return binary;
  std::string why = to_utf8(std::string(status.message().substr(0, kMostQuotedBytes)));
  std::ranges::replace(why, '\n', ' ');
  return fail(Errc::malformed, "the body is no export request in JSON: " + why);
}

std::string_view schema_descriptors() { return {reinterpret_cast<const char*>(kDescriptors), sizeof kDescriptors}; }

}  // namespace sluice::gateway::otlp
