// The keys and values of the queues' rows in `_cluster` (queue_view.h), and the rules for names. Rows come from disk and from
// peers, so every value is checked. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "broker/core/queues/queue_view.h"

namespace sluice::broker {

/// Errors: invalid_group.
Result<void> check_queue_name(std::string_view name);
/// The error unknown_queue.
Error no_queue_named(std::string_view name);

std::string queue_row_key(std::string_view name);
/// nullopt: it is another kind of row.
std::optional<std::string_view> queue_of_row(std::string_view key);
std::string encode_queue_row(const QueueDefinition& queue);
/// Errors: malformed.
Result<QueueDefinition> decode_queue_row(std::string_view name, std::string_view value);

struct TieKey {
  std::string_view queue, topic;
};
std::string tie_row_key(const TieKey& key);
std::optional<TieKey> tie_of_row(std::string_view key);
std::string encode_tie_row(const QueueTie& tie);
/// Errors: malformed.
Result<QueueTie> decode_tie_row(std::string_view value);

}  // namespace sluice::broker
