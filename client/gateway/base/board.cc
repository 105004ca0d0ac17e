#include "client/gateway/base/board.h"

namespace sluice::gateway {
namespace {

constexpr std::string_view kStartKey = "start";
constexpr std::size_t kMostBoardRows = 40'000, kMostBoardRowBytes = 16U << 10;

void put_row(Board::Rows& rows, const std::string& key, std::string_view value) {
  if (value.empty() || key.size() + value.size() > kMostBoardRowBytes)
    rows.erase(key);
  else if (rows.size() < kMostBoardRows || rows.contains(key))
    rows[key] = value;
}

}  // namespace

Board::Board(const Context& context, const Client& client, std::string prefix,
             std::function<void(std::string_view)> hear)
    : prefix_(std::move(prefix)),
      run_(std::to_string(context.run)),
      hear_(std::move(hear)),
      topic_(context, client, context.options.names.problems_topic(),
             {{"cleanup.policy", "compact"}, {"segment.bytes", std::to_string(1 << 20)}},
             {.buffer_bytes = 4U << 20, .delivery_timeout = kBrokerPatience}),
      next_try_(context.clock, [this] { send_again(); }) {
  topic_.follow(Position::start(), [this](const Record& record) { take(record); });
  send_again();
}

void Board::set(const std::string& key, const std::string& value) {
  put_row(rows_, key, value);
  if (unconfirmed_.size() < kMostBoardRows || unconfirmed_.contains(key)) unconfirmed_[key] = value;
  topic_.send(prefix_ + key, value);
  if (!next_try_.is_set()) next_try_.set(kBrokerPatience);
}

void Board::send_again() {
  if (is_loaded_ && unconfirmed_.empty()) return;
  next_try_.set(kBrokerPatience);
  if (!topic_.is_settled()) return;
  if (!is_loaded_) topic_.send(kStartKey, run_);
  for (const auto& [key, value] : unconfirmed_) topic_.send(prefix_ + key, value);
}

void Board::take(const Record& record) {
  const std::string_view whole_key = record.key.value_or(""), value = record.value.value_or("");
  if (whole_key == kStartKey && value == run_ && !std::exchange(is_loaded_, true)) {
    rows_ = std::exchange(loading_, {});
    for (const auto& [key, own] : unconfirmed_) put_row(rows_, key, own);
  }
  if (!whole_key.starts_with(prefix_)) return;
  const std::string key(whole_key.substr(prefix_.size()));
  if (key.empty()) {
    if (is_loaded_ && hear_) hear_(value);
  } else if (!is_loaded_) {
    put_row(loading_, key, value);
  } else if (const auto own = unconfirmed_.find(key); own == unconfirmed_.end()) {
    put_row(rows_, key, value);
  } else if (own->second == value) {
    unconfirmed_.erase(own);
  }
}

}  // namespace sluice::gateway
