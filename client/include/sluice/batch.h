// A batch: the records that one poll() returns.
//
// In a consumer group, the position stays before a batch while the program has it. The batch notes how far a loop over
// it has come. Its destructor then decides:
//
//   the loop has ended, or the program read the records without iterators    all records are processed
//   the loop was left, or the program never looked at the batch              the rest remains for the group
//   an exception destroys the batch                                          all records come again
//
// If the program polls again, that rest counts as skipped, and the library warns once. Subscriber::records() never skips.
// Thread safety: one thread at a time.
#pragma once

#include <sluice/error.h>
#include <sluice/record.h>

#include <atomic>
#include <compare>
#include <cstddef>
#include <iterator>
#include <optional>
#include <string_view>

namespace sluice {

namespace sluice_detail {
/// How far the program has come with some records. The library's thread reads it meanwhile.
struct Progress {
  std::atomic<const Record*> at{nullptr};     ///< the present record of a loop; null: no loop has begun
  std::atomic<const Record*> until{nullptr};  ///< a loop over single records asks the library again from here on
  std::atomic<bool> seen{false};              ///< the program has looked at the batch
};

/// A pointer to a record that notes the steps of a loop.
class BatchIterator {
 public:
  using iterator_concept = std::contiguous_iterator_tag;
  using iterator_category = std::random_access_iterator_tag;
  using value_type = Record;
  using difference_type = std::ptrdiff_t;
  using pointer = const Record*;
  using reference = const Record&;

  BatchIterator() = default;
  BatchIterator(const Record* at, Progress* progress) : at_(at), progress_(progress) {}
  operator std::span<const Record>::iterator() const { return std::span(at_, 0).begin(); }

  reference operator*() const { return *at_; }
  pointer operator->() const { return at_; }
  reference operator[](difference_type steps) const { return at_[steps]; }
  BatchIterator& operator++() { return *this += 1; }
  BatchIterator& operator--() { return *this -= 1; }
  BatchIterator operator++(int) { return ++*this - 1; }
  BatchIterator operator--(int) { return std::exchange(*this, *this - 1); }
  BatchIterator& operator+=(difference_type steps) {
    at_ += steps;
    note();
    return *this;
  }
  BatchIterator& operator-=(difference_type steps) { return *this = *this - steps; }
  friend BatchIterator operator+(BatchIterator from, difference_type steps) {
    from.at_ += steps;
    from.begins_ = false;
    return from;
  }
  friend BatchIterator operator+(difference_type steps, BatchIterator from) { return from + steps; }
  friend BatchIterator operator-(BatchIterator from, difference_type steps) { return from + -steps; }
  friend difference_type operator-(BatchIterator to, BatchIterator from) { return to.at_ - from.at_; }
  /// A loop begins with a comparison of begin() against end(), which has no progress.
  bool operator==(const BatchIterator& other) const {
    if (begins_ && other.progress_ == nullptr) note();
    return at_ == other.at_;
  }
  bool operator==(std::span<const Record>::iterator other) const { return at_ == std::to_address(other); }
  std::strong_ordering operator<=>(const BatchIterator& other) const {
    if (begins_ && other.progress_ == nullptr) note();
    return at_ <=> other.at_;
  }

 private:
  void note() const {
    if (progress_ != nullptr) progress_->at.store(at_, std::memory_order_relaxed);
  }

  const Record* at_ = nullptr;
  Progress* progress_ = nullptr;
  bool begins_ = true;
};

/// A span with those iterators.
class BatchSpan : public std::span<const Record> {
 public:
  using iterator = BatchIterator;
  using reverse_iterator = std::reverse_iterator<iterator>;
  using span::first, span::last, span::subspan;

  BatchSpan(std::span<const Record> records = {}, Progress* progress = nullptr) : span(records), progress_(progress) {}
  BatchIterator begin() const { return {data(), progress_}; }
  BatchIterator end() const { return {data() + size(), nullptr}; }
  reverse_iterator rbegin() const { return reverse_iterator(end()); }
  reverse_iterator rend() const { return reverse_iterator(iterator(data(), nullptr)); }
  BatchSpan first(std::size_t count) const { return span::first(count); }
  BatchSpan last(std::size_t count) const { return span::last(count); }
  BatchSpan subspan(std::size_t from, std::size_t count = std::dynamic_extent) const {
    return span::subspan(from, count);
  }

 private:
  Progress* progress_;
};
}  // namespace sluice_detail

/// Records of one partition, in order, as views into the receive
/// buffer. release() or destruction returns the memory and the credit.
class Batch {
 public:
  /// The offsets that a batch covers. Compaction and transactions leave offsets without a record.
  struct Extent {
    std::string_view topic = {};  ///< valid as long as the batch's records
    std::int32_t partition = 0;
    std::int64_t from = 0, to = 0;  ///< the next batch begins at `to`, except after a reset or in a queue group
    /// `to` was the partition's end when the batch was sent. Only then is a copy of a compacted partition complete, because
    /// compaction may have replaced unread records by later ones.
    bool caught_up = false;
    /// Compaction has removed tombstones before this subscriber read them, so its copy may have deleted keys. Drop the copy,
    /// and seek to the start. All batches say so until then.
    bool missed_deletes = false;
    bool damaged = false;  ///< some records could not be read; a `corrupt` notice names them
    /// Compaction has removed tombstones below this offset. A saved copy that ends below it may have deleted keys.
    std::int64_t purged_below = 0;
  };

  Batch() = default;
  Batch(Batch&&) noexcept;
  Batch& operator=(Batch&&) noexcept;
  ~Batch();

  /// The records, as a `std::span<const Record>`. They are valid until release().
  sluice_detail::BatchSpan records() const SLUICE_LIFETIMEBOUND {
    if (progress_ != nullptr) progress_->seen.store(true, std::memory_order_relaxed);
    return {records_, progress_};
  }
  /// For `for (const Record& record : batch)`.
  auto begin() const SLUICE_LIFETIMEBOUND { return records().begin(); }
  /// See begin().
  auto end() const SLUICE_LIFETIMEBOUND { return records().end(); }
  /// The number of records.
  std::size_t size() const { return records_.size(); }
  /// Whether there are no records. poll() returns such a batch if no record came in time.
  bool empty() const { return records_.empty(); }
  /// The partition's end when this batch was sent. It tells how far behind the subscriber is.
  std::int64_t high_watermark() const { return high_watermark_; }
  /// The offsets that the batch covers. It has none after release(), or if nothing came in time.
  std::optional<Extent> extent() const;
  /// Returns the memory and the credit at once. The batch is then empty. In a consumer group, all its records now count
  /// as processed. The destructor counts only those that the program's loop has passed.
  void release();
  /// For a batch that was not processed, or not as a whole: in a consumer group, the records from this offset on (-1:
  /// all of it) come again, with all that follow in the partition. If they are given back again and again, they come
  /// after a growing pause of up to 2 seconds. Otherwise it is a release().
  void redeliver(std::int64_t from = -1);

 private:
  friend struct BatchAccess;
  std::span<const Record> records_;
  std::int64_t high_watermark_ = 0;
  sluice_detail::Progress* progress_ = nullptr;  ///< only in a consumer group
  std::shared_ptr<void> held_;
};

}  // namespace sluice

/// @cond
template <>
inline constexpr bool std::ranges::enable_borrowed_range<sluice::sluice_detail::BatchSpan> = true;
template <>
inline constexpr bool std::ranges::enable_view<sluice::sluice_detail::BatchSpan> = true;
/// @endcond
