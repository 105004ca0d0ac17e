#include "storage/log/abort_list.h"

namespace sluice::storage {

std::optional<AbortedTransaction> abort_of(const BatchHeader& header, ByteSpan batch) {
  if (!header.control()) return std::nullopt;
  const auto marker = parse_marker(batch);
  if (!marker || marker->decision != Decision::abort) return std::nullopt;
  if (marker->first_offset < Offset(0) || marker->first_offset >= header.base_offset) return std::nullopt;
  return AbortedTransaction{marker->producer, marker->first_offset, header.base_offset};
}

void AbortList::add(const AbortedTransaction& abort) {
  aborts_.push_back(abort);
  longest_ = std::max(longest_, abort.marker_offset.value - abort.first_offset.value);
}

void AbortList::drop_below(Offset marker) {
  aborts_.erase(aborts_.begin(), std::ranges::lower_bound(aborts_, marker, {}, &AbortedTransaction::marker_offset));
  if (aborts_.empty()) *this = AbortList();
}

std::span<const AbortedTransaction> AbortList::marked_in(Offset from, Offset to) const {
  return {std::ranges::lower_bound(aborts_, from, {}, &AbortedTransaction::marker_offset),
          std::ranges::lower_bound(aborts_, to, {}, &AbortedTransaction::marker_offset)};
}

void AbortList::collect(Offset from, Offset to, std::vector<AbortedTransaction>& into) const {
  auto abort = std::ranges::lower_bound(aborts_, from, {}, &AbortedTransaction::marker_offset);
  for (; abort != aborts_.end() && abort->marker_offset.value - longest_ < to.value; ++abort)
    if (abort->first_offset < to) into.push_back(*abort);
}

}  // namespace sluice::storage
