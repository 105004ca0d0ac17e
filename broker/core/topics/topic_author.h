// The author of a topic's change, inside the value of its row. Rows have no attributes in a data directory of format 1.
// Pure.
#pragma once

#include <string>
#include <string_view>

#include "broker/core/tables/row_attributes.h"

namespace sluice::broker {

/// The bytes to append to the result of encode_topic_row().
std::string encode_topic_author(const RowAttributes& attributes);
/// Takes the whole value of a topic's row. Empty: it names no author.
RowAttributes decode_topic_author(std::string_view value);

}  // namespace sluice::broker
