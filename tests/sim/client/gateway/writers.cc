#include "tests/sim/client/gateway/writers.h"

#include <fmt/format.h>

namespace sluice::gateway::sim {

Writers::Writers(Site& site, const Ledger& ledger)
    : site_(site),
      ledger_(ledger),
      deletes_(site.random.one_in(2)),
      grows_(site.random.one_in(2)),
      has_transactions_(site.random.one_in(2)) {}

void Writers::step(bool busy) {
  Random& random = site_.random;
  if (transaction_ && random.one_in(8)) end_transaction();
  if (!busy) return;
  if (random.one_in(4 + site_.open_calls())) publish();
  if (has_transactions_ && !transaction_ && !is_asking_ && random.one_in(30)) begin_transaction();
  if (deletes_ && !ledger_.end.empty() && random.one_in(60)) delete_records();
  if (grows_ && random.one_in(150))
    site_.client.admin().grow_topic(kTopic, ledger_.end.size() + 1).then(life_.guard([this](const Result<void>& grown) {
      if (grown) site_.count("added partitions");
    }));
}

std::string Writers::next_value() {
  const std::size_t bytes = site_.random.one_in(16) ? 16'000 + site_.random.below(40'000) : site_.random.below(400);
  std::string value = fmt::format("{} .", next_number_++);
  while (value.size() < bytes) value.append(97, static_cast<char>('a' + site_.random.below(26)));
  return value;
}

void Writers::publish() {
  const std::string value = next_value(), target = "/publish?key=" + any_key();
  site_.call(site_.random.below(site_.gateways.size()), target, value, [this, value](const web::Fetched& answer) {
    site_.count(answer.body.find("\"unavailable\"") != std::string::npos
                    ? "publishes that waited in vain"
                    : fmt::format("publishes with {}", answer.status));
    answers_[value] = answer;
  });
}

void Writers::begin_transaction() {
  if (!writer_) {
    is_asking_ = true;
    return site_.client.transactions({.id = "writer", .timeout = 3s})
        .then(life_.guard([this](const Result<sluice_transactions::TransactionWriter>& made) {
          is_asking_ = false;
          if (made) writer_ = *made;
        }));
  }
  transaction_ = writer_->begin();
  for (std::uint64_t left = 1 + site_.random.below(3); left > 0; --left)
    transaction_->send(kTopic, {.key = any_key(), .value = next_value()});
}

void Writers::end_transaction() {
  const bool commits = site_.random.one_in(2);
  is_asking_ = true;
  (commits ? transaction_->commit() : transaction_->abort())
      .then(life_.guard([this, commits](const Result<void>& ended) {
        is_asking_ = false;
        ended ? site_.count(commits ? "commits" : "aborts") : writer_.reset();
      }));
  transaction_.reset();
}

void Writers::delete_records() {
  const std::size_t partition = site_.random.below(ledger_.end.size());
  Offsets starts = deleted_at(site_.scheduler.now());
  starts.resize(ledger_.end.size());
  starts[partition] =
      std::max(starts[partition], ledger_.end[partition] - static_cast<std::int64_t>(site_.random.below(6)));
  site_.client.admin().delete_records({{{kTopic, static_cast<std::int32_t>(partition)}, starts[partition]}}).forget();
  deleted_[site_.scheduler.now()] = starts;
}

void Writers::check() const {
  Ledger again(site_, kTopic);
  again.catch_up();
  const Offsets deleted = deleted_at(site_.scheduler.now());
  std::map<std::string_view, std::string> receipts;
  for (const auto& [place, record] : ledger_.records) {
    if (!receipts.emplace(record.value, fmt::format("{{\"partition\":{},\"offset\":{}}}\n", place.first, place.second))
             .second)
      site_.promises.broken(name_of(record.value) + " is stored twice");
    if (place.second >= offset_in(deleted, place.first) && again.records[place] != record)
      site_.promises.broken(name_of(record.value) + " was not durable");
  }
  for (const auto& [value, answer] : answers_) {
    const std::string& receipt = receipts[value];
    if (answer.status == 504 && !receipt.empty()) site_.count("stored after 504");
    if (answer.status == 0 || answer.status == 504 || (answer.status == 200 && receipt == answer.body) ||
        (answer.status == 503 && receipt.empty()))
      continue;
    site_.promises.broken(
        fmt::format("{} got {} {}, and its place is '{}'", name_of(value), answer.status, answer.body, receipt));
  }
}

}  // namespace sluice::gateway::sim
