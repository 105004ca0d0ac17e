#include "client/gateway/exports/mend.h"

#include <fmt/format.h>

#include <charconv>

#include "client/gateway/exports/wire.h"
#include "protocol/base/bytes.h"
#include "protocol/base/utf8.h"

namespace sluice::gateway::otlp {
namespace {

using Kind = Shape::Kind;

bool is_ascii(std::string_view text) {
  std::uint64_t bits = 0;
  for (; text.size() >= sizeof bits; text.remove_prefix(sizeof bits))
    bits |= load_le<std::uint64_t>(as_bytes(text).data());
  for (const char c : text) bits |= static_cast<unsigned char>(c);
  return (bits & 0x8080'8080'8080'8080U) == 0;
}

class Inspection {
 public:
  /// Returns false if the message can't be mended.
  [[gnu::flatten]] bool passes(const Shape& shape, std::string_view message, int depth) try {
    // protozero cuts longer tags and sizes to 32 bits, and other readers refuse them.
    constexpr std::size_t kMostNumberBytes = 4;
    if (depth > kMostDepth) return error = kTooDeep, false;
    for (FieldReader reader(message); reader.next_field();) {
      const Shape::Field field = shape.field(reader.tag());
      const std::size_t tag_bytes = reader.whole().size();
      if (tag_bytes > kMostNumberBytes ||
          (field.kind != Kind::unknown && field.wire_type != static_cast<std::uint8_t>(reader.wire_type())))
        return refuse(shape, "a field of a wrong type");
      if (!reader.has_wire_type(protozero::pbf_wire_type::length_delimited)) {
        reader.skip();
        continue;
      }
      const std::string_view content = reader.get_text();
      if (reader.whole().size() - content.size() - tag_bytes > kMostNumberBytes)
        return refuse(shape, "a field of a wrong size");
      if (field.kind == Kind::message && !passes(*field.message, content, depth + 1)) return false;
      if (field.kind == Kind::text && !is_ascii(content) && !is_utf8(content))
        note_bad_text(up_to_a_record(content), depth);
      if (field.kind == Kind::reference) has_flaws |= !content.empty() && content.size() != field.id_bytes;
    }
    return true;
  } catch (const protozero::exception&) {
    return refuse(shape, "a field that is damaged or cut short");
  }

  bool has_flaws = false;
  std::size_t growth_bytes = 0;  ///< the most that the repairs add
  std::string error;

 private:
  [[gnu::cold]] void note_bad_text(std::string_view text, int depth) {
    has_flaws = true;
    // The size of each message around it may need another byte.
    growth_bytes += to_utf8(text).size() - text.size() + static_cast<std::size_t>(depth);
  }
  [[gnu::cold]] bool refuse(const Shape& shape, std::string_view what) {
    error =
        fmt::format("the body is no export request: its {} has {}. Check the path, Content-Type and Content-Encoding",
                    shape.name, what);
    return false;
  }
};

/// Other text becomes one byte, which is no id.
std::string id_of_hex(std::string_view hex) {
  std::string id;
  for (; !hex.empty(); hex.remove_prefix(2)) {
    std::uint8_t byte = 0;
    if (hex.size() < 2 || std::from_chars(hex.begin(), hex.begin() + 2, byte, 16).ptr != hex.begin() + 2) return "?";
    id += static_cast<char>(byte);
  }
  return id;
}

/// `writer` appends to `output`.
void rewrite(const Shape& shape, std::string_view message, Ids ids, protozero::pbf_writer& writer,
             std::string& output) {
  for (FieldReader reader(message); reader.next_field();) {
    const std::uint32_t number = reader.tag();
    const Shape::Field field = shape.field(number);
    if (field.kind == Kind::unknown || field.kind == Kind::plain) {
      reader.skip();
      output += reader.whole();
    } else if (const std::string_view content = reader.get_text();
               content.empty() || (field.kind == Kind::text && (is_ascii(content) || is_utf8(content)))) {
      output += reader.whole();
    } else if (field.kind == Kind::text) {
      writer.add_string(number, to_utf8(up_to_a_record(content)));
    } else if (field.kind == Kind::message) {
      protozero::pbf_writer inner(writer, number);
      rewrite(*field.message, content, ids, inner, output);
    } else {
      const std::string id = ids == Ids::hex ? id_of_hex(content) : std::string(up_to_a_record(content));
      writer.add_bytes(number, id.data(), field.kind == Kind::own_id || id.size() == field.id_bytes ? id.size() : 0);
    }
  }
}

}  // namespace

base::Result<std::string> mended(const Shape& shape, std::string message, Ids ids, Limits limits) {
  Inspection inspection;
  if (!inspection.passes(shape, message, 1)) return fail(Errc::malformed, std::move(inspection.error));
  if (!inspection.has_flaws && ids == Ids::bytes) return message;
  constexpr std::size_t kBytesOfOpenSizes = std::size_t{5} * kMostDepth;
  const std::size_t most_bytes = message.size() + inspection.growth_bytes;
  if (most_bytes > limits.decoded_bytes()) return fail(Errc::too_large, limits.too_large());
  std::string output;
  output.reserve(most_bytes + kBytesOfOpenSizes);
  protozero::pbf_writer writer(output);
  rewrite(shape, message, ids, writer, output);
  return output;
}

}  // namespace sluice::gateway::otlp
