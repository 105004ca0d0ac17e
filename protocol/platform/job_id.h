// The id of a job as users write it: TOPIC/PARTITION/OFFSET. Pure.
#pragma once

#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace sluice {

struct JobIdParts {
  std::string topic;
  std::int32_t partition = 0;
  std::int64_t offset = 0;
};

inline std::optional<JobIdParts> split_job_id(std::string_view id) {
  const std::size_t first = id.find('/'), last = id.rfind('/');
  if (first == 0 || first == last) return std::nullopt;
  const auto read = [](std::string_view digits, auto& into) {
    const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), into);
    return error == std::errc() && end == digits.data() + digits.size() && digits.front() != '-';
  };
  JobIdParts parts{std::string(id.substr(0, first))};
  if (!read(id.substr(first + 1, last - first - 1), parts.partition) || !read(id.substr(last + 1), parts.offset))
    return std::nullopt;
  return parts;
}

}  // namespace sluice
