// An instance lists the values that it can't use in its metadata. All callers of a service may read that. So a mark has
// neither the name nor the value of a setting. Pure.
//
//   sluice-refused = MARK MARK ...      MARK = REVISION-HASH, with the 32-bit FNV-1a of the key; both are decimal
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace sluice {

inline constexpr char kRefusedMeta[] = "sluice-refused";
inline constexpr std::size_t kMostRefusalMarks = 32;

inline std::string refusal_mark(std::string_view key, std::uint64_t revision) {
  std::uint32_t hash = 2'166'136'261U;
  for (const char c : key) hash = (hash ^ static_cast<unsigned char>(c)) * 16'777'619U;
  return std::to_string(revision) + "-" + std::to_string(hash);
}

inline std::vector<std::string> refusal_marks(const std::map<std::string, std::string>& meta) {
  std::vector<std::string> marks;
  const auto found = meta.find(kRefusedMeta);
  if (found == meta.end()) return marks;
  for (std::string_view rest = found->second; !rest.empty() && marks.size() < kMostRefusalMarks;)
    rest.remove_prefix(std::min(marks.emplace_back(rest.substr(0, rest.find(' '))).size() + 1, rest.size()));
  return marks;
}

}  // namespace sluice
