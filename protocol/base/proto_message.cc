#include "protocol/base/proto_message.h"

#include <limits>

namespace sluice {
namespace proto {
namespace {
constexpr int kDeepestGroup = 100;  // the limit of Google's runtime
}

bool Input::long_varint(std::uint64_t& value) {
  value = 0;
  for (int shift = 0; shift < 70 && at_ != end_; shift += 7) {
    const std::uint8_t byte = *at_++;
    value |= std::uint64_t{byte & 0x7fU} << shift;
    if (byte < 0x80) return true;
  }
  return false;
}

bool Input::advance(std::uint64_t size) {
  if (size > static_cast<std::uint64_t>(end_ - at_)) return false;
  at_ += size;
  return true;
}

bool Input::fixed64(std::uint64_t& value) {
  const std::uint8_t* const from = at_;
  if (!advance(8)) return false;
  value = 0;
  for (int i = 0; i < 8; ++i) value |= std::uint64_t{from[i]} << (8 * i);
  return true;
}

bool Input::bytes(std::string_view& value) {
  std::uint64_t size = 0;
  if (!varint(size)) return false;
  const auto* from = reinterpret_cast<const char*>(at_);
  if (!advance(size)) return false;
  value = {from, static_cast<std::size_t>(size)};
  return true;
}

bool Input::tag(std::uint32_t& value) {
  std::uint64_t wide = 0;
  if (!varint(wide) || wide > std::numeric_limits<std::uint32_t>::max() || wide < 8)
    return false;  // no field has number 0
  value = static_cast<std::uint32_t>(wide);
  return true;
}

bool Input::skip(std::uint32_t tag, int depth) {
  std::uint64_t number = 0;
  std::string_view text;
  switch (tag & 7) {
    case 0: return varint(number);
    case 1: return advance(8);
    case 2: return bytes(text);
    case 3:  // a group: fields up to the end tag with its number
      for (std::uint32_t inner = 0; depth < kDeepestGroup && this->tag(inner);) {
        if (inner == tag + 1) return true;
        if (!skip(inner, depth + 1)) return false;
      }
      return false;
    case 5: return advance(4);
    default: return false;
  }
}

}  // namespace proto

std::string ProtoMessage::SerializeAsString() const {
  std::string out(ByteSizeLong(), '\0');
  SerializeWithCachedSizesToArray(reinterpret_cast<std::uint8_t*>(out.data()));
  return out;
}

bool ProtoMessage::ParseFromString(std::string_view bytes) {
  Clear();
  return merge(proto::Input(bytes));
}

bool ProtoMessage::merge(proto::Input in) {
  for (std::uint32_t tag = 0; !in.at_end();) {
    if (!in.tag(tag) || !read_field(tag, in)) return false;
  }
  return true;
}

}  // namespace sluice
