// Numbers, durations and names as the console's sentences and the problems have them. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace sluice::broker::phrase {

/// `4,120`
std::string number(std::int64_t value);
/// `1 record`, `4,120 records`
std::string count(std::uint64_t value, std::string_view thing);
/// `40 min`, in the largest unit of which there are two.
std::string duration(std::int64_t ms);
/// The beginning of a text, as UTF-8. Clients choose the names of groups and members, so these may be long and have any bytes.
std::string shortened(std::string_view text, std::size_t most_bytes = 255);
/// A sentence in the form of a problem's text: it begins in lower case, and has no full stop.
std::string clause(std::string sentence);

}  // namespace sluice::broker::phrase
