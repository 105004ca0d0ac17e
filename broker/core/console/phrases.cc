#include "broker/core/console/phrases.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocol/base/utf8.h"
#include "protocol/base/words.h"

namespace sluice::broker::phrase {

std::string number(std::int64_t value) {
  std::string text = std::to_string(value);
  for (auto at = std::ssize(text) - 3; at > (value < 0 ? 1 : 0); at -= 3)
    text.insert(static_cast<std::size_t>(at), ",");
  return text;
}

std::string count(std::uint64_t value, std::string_view thing) {
  return fmt::format("{} {}{}", number(static_cast<std::int64_t>(value)), thing, value == 1 ? "" : "s");
}

std::string duration(std::int64_t ms) {
  using Unit = std::pair<std::int64_t, std::string_view>;
  for (const auto& [length, name] : {Unit{86'400'000, "days"}, Unit{3'600'000, "hours"}, Unit{60'000, "min"}})
    if (ms >= 2 * length) return fmt::format("{} {}", number(ms / length), name);
  return fmt::format("{} s", std::max<std::int64_t>(ms, 0) / 1000);
}

std::string shortened(std::string_view text, std::size_t most_bytes) {
  if (text.size() <= most_bytes) return to_utf8(text);
  std::size_t size = most_bytes;
  while (size > 0 && (static_cast<unsigned char>(text[size]) & 0xc0) == 0x80) --size;
  return to_utf8(text.substr(0, size)) + "...";
}

std::string clause(std::string sentence) {
  if (sentence.ends_with('.')) sentence.pop_back();
  if (!sentence.empty()) sentence.front() = lower_case(sentence.front());
  return sentence;
}

}  // namespace sluice::broker::phrase
