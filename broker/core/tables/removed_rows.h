// The latest removals of a table. They tell a client that comes back which rows have gone in the meantime. Pure.
//
// Invariants: a key appears once, with its last removal. Every removal above forgotten() is here, unless its key was
// written again. Owner: TableState, TableView.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace sluice::broker {

class RemovedRows {
 public:
  using ByKey = std::map<std::string, std::uint64_t, std::less<>>;
  /// A revision and a key. The order of these pairs is the order of changes.
  using Change = std::pair<std::uint64_t, std::string_view>;

  RemovedRows() = default;
  RemovedRows(const RemovedRows& other) : forgotten_(other.forgotten_) {
    for (const auto& [key, revision] : other.by_key_) add(key, revision);
  }
  RemovedRows(RemovedRows&&) noexcept = default;
  RemovedRows& operator=(RemovedRows other) noexcept {
    by_key_.swap(other.by_key_);
    in_order_.swap(other.in_order_);
    forgotten_ = other.forgotten_;
    return *this;
  }
  ~RemovedRows() = default;

  void add(std::string_view key, std::uint64_t revision) {
    erase(key);
    in_order_.emplace(revision, by_key_.emplace(key, revision).first->first);
  }
  /// The key has a row again.
  void erase(std::string_view key) {
    const auto found = by_key_.find(key);
    if (found == by_key_.end()) return;
    in_order_.erase({found->second, found->first});
    by_key_.erase(found);
  }
  /// Forgets the removals up to this revision.
  void forget(std::uint64_t revision) {
    if (revision <= forgotten_) return;
    forgotten_ = revision;
    while (!in_order_.empty() && in_order_.begin()->first <= revision) erase(in_order_.begin()->second);
  }
  /// Forgets the oldest removals until no more than `most` are left.
  void keep(std::size_t most) {
    while (in_order_.size() > most) forget(in_order_.begin()->first);
  }

  const ByKey& by_key() const { return by_key_; }
  const std::set<Change>& in_order() const { return in_order_; }
  /// The revision of the newest removal that was forgotten; 0: none.
  std::uint64_t forgotten() const { return forgotten_; }

 private:
  ByKey by_key_;
  std::set<Change> in_order_;  ///< views of the keys in by_key_
  std::uint64_t forgotten_ = 0;
};

}  // namespace sluice::broker
