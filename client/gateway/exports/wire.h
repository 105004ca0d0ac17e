// Additions to protozero. Pure. Owner: client/gateway/exports.
#pragma once

#include <protozero/pbf_reader.hpp>
#include <protozero/pbf_writer.hpp>
#include <string>
#include <string_view>

#include "client/telemetry/topics.h"

namespace sluice::gateway::otlp {

/// It also knows the bytes of a whole field, so that the field can pass on unchanged. It throws protozero::exception.
class FieldReader : public protozero::pbf_reader {
 public:
  explicit FieldReader(std::string_view message) : pbf_reader(message.data(), message.size()) {}

  bool next_field() {
    start_ = data().data();
    return next();
  }
  std::string_view get_text() {
    const protozero::data_view view = get_view();
    return {view.data(), view.size()};
  }
  /// The bytes that were read of the present field, beginning with its tag.
  std::string_view whole() const { return {start_, data().data()}; }

 private:
  const char* start_ = nullptr;
};

/// Cuts bytes that fit no record, so that they are not copied whole. Their items are still too large, and get rejected.
inline std::string_view up_to_a_record(std::string_view bytes) { return bytes.substr(0, telemetry::kMostRecordBytes); }

/// Returns a field with a text, with bytes or with a message.
inline std::string field_of(std::uint32_t number, std::string_view content) {
  std::string field;
  protozero::pbf_writer(field).add_bytes(number, content.data(), content.size());
  return field;
}

}  // namespace sluice::gateway::otlp
