#include "broker/core/queues/run_set.h"

#include <algorithm>

#include "protocol/base/bytes.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kRunsOfBlock = 256;
constexpr std::size_t kRunsOfChunk = 1024;
constexpr std::uint8_t kHoldingRun = 64, kAmendedRun = 128;

/// The index in the arrays of the sums.
std::size_t sum_of(RunKind kind) { return kind == RunKind::blocked ? 2 : is_dead(kind) ? 1 : 0; }

void keep_earlier(std::optional<DueOrder>& first, const DueOrder& other) {
  if (!first || other < *first) first = other;
}

}  // namespace

std::uint32_t SpoolRun::due_jobs(std::int64_t now_ms) const {
  if (next_due_ms > now_ms) return 0;
  if (last_due_ms <= now_ms) return jobs;
  const auto since = [this](std::int64_t time_ms) {
    return static_cast<double>(static_cast<std::uint64_t>(time_ms) - static_cast<std::uint64_t>(next_due_ms));
  };
  return 1 + static_cast<std::uint32_t>(since(now_ms) / since(last_due_ms) * (jobs - 1));
}

std::string encode_runs(std::span<const SpoolRun> runs) {
  ByteWriter out;
  for (const SpoolRun& run : runs) {
    out.le(run.last.value);
    out.le(run.jobs);
    out.le(run.bytes);
    for (const std::int64_t number :
         {run.next_due_ms, run.last_due_ms, run.head.value, run.lowest.value, run.highest.value})
      out.le(number);
    out.le(static_cast<std::uint8_t>(static_cast<int>(run.kind) + (run.holds_key() ? kHoldingRun : 0) +
                                     (run.amended ? kAmendedRun : 0)));
    if (run.kind == RunKind::blocked || run.holds_key()) out.le(run.key);
    if (run.amended || run.holds_key()) out.le(run.attempts);
  }
  return std::string(as_text(out.span()));
}

Result<std::vector<SpoolRun>> decode_runs(std::string_view edit) {
  std::vector<SpoolRun> runs;
  for (ByteReader in(as_bytes(edit)); in.remaining() > 0;) {
    const auto number = [&in] { return in.le<std::int64_t>(); };
    SpoolRun run{Offset(number()), in.le<std::uint32_t>(), in.le<std::uint32_t>(), number(),
                 number(),         Offset(number()),       Offset(number()),       Offset(number())};
    const auto kind = in.le<std::uint8_t>();
    run.kind = static_cast<RunKind>(kind % kHoldingRun);
    run.amended = kind >= kAmendedRun;
    if (run.kind == RunKind::blocked || (kind & kHoldingRun) != 0) run.key = in.le<std::uint64_t>();
    if (run.amended || run.holds_key()) run.attempts = in.le<std::uint32_t>();
    if (in.failed() || run.kind > RunKind::retrying || run.last.value < std::int64_t{run.jobs} - 1 ||
        run.last.value == INT64_MAX || run.next_due_ms > run.last_due_ms)
      return fail(Errc::malformed, "a run of a spool does not follow its format");
    runs.push_back(run);
  }
  return runs;
}

std::vector<SpoolRun>& RunSet::Block::edit() {
  if (runs.use_count() > 1) runs = std::make_shared<std::vector<SpoolRun>>(*runs);
  sums.reset();
  return *runs;
}

Result<void> RunSet::apply(std::string_view edit) {
  const auto runs = decode_runs(edit);
  if (!runs) return fail(runs.error());
  for (const SpoolRun& run : *runs) run.jobs > 0 ? put(run) : remove(run.last);
  if (!runs->empty()) sum_up();
  return {};
}

std::size_t RunSet::block_from(Offset place) const {
  const auto last_of = [](const Block& block) { return block.runs->back().last; };
  return static_cast<std::size_t>(std::ranges::lower_bound(blocks_, place, {}, last_of) - blocks_.begin());
}

void RunSet::put(const SpoolRun& run) {
  const std::size_t index = block_from(run.last);
  if (index == blocks_.size()) {
    if (blocks_.empty() || blocks_.back().runs->size() >= kRunsOfBlock)
      blocks_.push_back({std::make_shared<std::vector<SpoolRun>>()});
    return blocks_.back().edit().push_back(run);
  }
  std::vector<SpoolRun>& runs = blocks_[index].edit();
  const auto at = std::ranges::lower_bound(runs, run.last, {}, &SpoolRun::last);
  if (at->last == run.last)
    *at = run;
  else
    runs.insert(at, run);
  if (runs.size() <= kRunsOfBlock) return;
  // Each purge of one job may add a run here, and each edit sums its whole block up.
  auto upper = std::make_shared<std::vector<SpoolRun>>(runs.begin() + kRunsOfBlock / 2, runs.end());
  runs.resize(kRunsOfBlock / 2);
  runs.shrink_to_fit();
  blocks_.insert(blocks_.begin() + static_cast<std::ptrdiff_t>(index + 1), Block{std::move(upper)});
}

void RunSet::remove(Offset last) {
  const auto block = blocks_.begin() + static_cast<std::ptrdiff_t>(block_from(last));
  if (block == blocks_.end()) return;
  std::vector<SpoolRun>& runs = block->edit();
  if (const auto at = std::ranges::lower_bound(runs, last, {}, &SpoolRun::last); at->last == last) runs.erase(at);
  if (block != blocks_.begin() && std::prev(block)->runs->size() + runs.size() <= kRunsOfBlock / 2) {
    std::vector<SpoolRun>& before = std::prev(block)->edit();
    before.insert(before.end(), runs.begin(), runs.end());
    runs.clear();
  }
  if (runs.empty())
    blocks_.erase(block);
  else if (runs.size() < runs.capacity() / 2)
    runs.shrink_to_fit();
}

void RunSet::sum_up() {
  total_ = {};
  for (Block& block : blocks_) {
    if (!block.sums) {
      block.sums = Sums{.runs = block.runs->size()};
      for (const SpoolRun& run : *block.runs) {
        block.sums->bytes += run.bytes;
        block.sums->jobs[sum_of(run.kind)] += run.jobs;
        keep_earlier(block.sums->first[sum_of(run.kind)], run.order());
      }
    }
    total_.runs += block.sums->runs;
    total_.bytes += block.sums->bytes;
    for (std::size_t nth = 0; nth < total_.jobs.size(); ++nth) {
      total_.jobs[nth] += block.sums->jobs[nth];
      if (block.sums->first[nth]) keep_earlier(total_.first[nth], *block.sums->first[nth]);
    }
  }
}

std::string RunSet::chunk(Offset& from) const {
  std::vector<SpoolRun> runs;
  for (std::size_t index = block_from(from); index < blocks_.size() && runs.size() < kRunsOfChunk; ++index)
    for (const SpoolRun& run : *blocks_[index].runs)
      if (run.last >= from && runs.size() < kRunsOfChunk) runs.push_back(run);
  if (!runs.empty()) from = runs.back().last.next();
  return encode_runs(runs);
}

std::uint64_t RunSet::due_jobs(std::int64_t now_ms) const {
  std::uint64_t due = 0;
  for (const Block& block : blocks_) {
    if (!block.sums->first[0] || block.sums->first[0]->first > now_ms) continue;
    for (const SpoolRun& run : *block.runs) due += sum_of(run.kind) != 0 ? 0 : run.due_jobs(now_ms);
  }
  return due;
}

std::size_t RunSet::memory_bytes() const {
  std::size_t bytes = blocks_.capacity() * sizeof(Block);
  for (const Block& block : blocks_) bytes += block.runs->capacity() * sizeof(SpoolRun);
  return bytes;
}

const SpoolRun* RunSet::from(Offset place) const {
  const std::size_t index = block_from(place);
  if (index == blocks_.size()) return nullptr;
  return &*std::ranges::lower_bound(*blocks_[index].runs, place, {}, &SpoolRun::last);
}

const SpoolRun* RunSet::at(Offset place) const {
  const SpoolRun* const run = from(place);
  return run != nullptr && run->next() <= place ? run : nullptr;
}

bool RunSet::contains(const SpoolRun& run) const {
  const SpoolRun* const own = from(run.last);
  return own != nullptr && *own == run;
}

std::vector<SpoolRun> RunSet::earliest(bool dead, std::int64_t until_ms, std::size_t most) const {
  std::vector<std::pair<DueOrder, const Block*>> due;
  for (const Block& block : blocks_)
    if (const auto& first = block.sums->first[dead]; first && first->first <= until_ms)
      due.emplace_back(*first, &block);
  const auto needed = due.begin() + static_cast<std::ptrdiff_t>(std::min(most, due.size()));
  std::partial_sort(due.begin(), needed, due.end());
  std::vector<SpoolRun> heap;  // the latest run is on top
  const auto is_among = [&](const DueOrder& order) { return heap.size() < most || order < heap.front().order(); };
  for (auto next = due.begin(); next != needed && is_among(next->first); ++next)
    for (const SpoolRun& run : *next->second->runs) {
      if (run.next_due_ms > until_ms || sum_of(run.kind) != std::size_t{dead} || !is_among(run.order())) continue;
      heap.push_back(run);
      std::ranges::push_heap(heap, {}, &SpoolRun::order);
      if (heap.size() <= most) continue;
      std::ranges::pop_heap(heap, {}, &SpoolRun::order);
      heap.pop_back();
    }
  std::ranges::sort_heap(heap, {}, &SpoolRun::order);
  return heap;
}

bool operator==(const RunSet& one, const RunSet& other) {
  for (Offset in_one, in_other;;) {
    const std::string runs = one.chunk(in_one);
    if (runs != other.chunk(in_other)) return false;
    if (runs.empty()) return true;
  }
}

}  // namespace sluice::broker
