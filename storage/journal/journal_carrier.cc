#include "storage/journal/journal_carrier.h"

#include "protocol/base/log.h"

namespace sluice::storage {

std::optional<RaftGroupId> JournalCarrier::group() const {
  return index_.next_to_carry() || writer_.durable_record() < last_record_ ? std::optional(group_) : std::nullopt;
}

bool JournalCarrier::begin(RaftGroupId id) {
  if (group() || writer_.entry_bytes() < again_from_[id] || !index_.begin_carry(id, files_.current()->number))
    return false;
  group_ = id;
  read_.reset();
  again_from_[id] = writer_.entry_bytes();
  return true;
}

bool JournalCarrier::step() {
  bool worked = false;
  while (const auto next = index_.next_to_carry()) {
    if (writer_.flushes_waiting() > 0) return worked;
    if (!read_) {
      JournalPosition whole = next->position;
      whole.payload_offset -= kRecordHeaderBytes;
      whole.payload_bytes += kRecordHeaderBytes;
      read_ = std::make_shared<Read>();
      reader_.read(whole, [read = read_](Result<SharedBytes> record) { *read = std::move(record); });
      previous_ = {};
    }
    if (!read_->has_value()) return worked;
    const Result<SharedBytes>& record = read_->value();
    const auto appended = record.and_then([&](const SharedBytes& bytes) { return append(bytes, next->is_last); });
    if (appended || !record) read_.reset();
    if (!appended && appended.error().code == Errc::busy) return worked;
    if (!appended) {
      log_warn("journal: the entries of group {} keep their old files: {}", group_.value, appended.error().message);
      ++again_from_[group_];
      index_.end_carry();
    }
    worked = true;
  }
  read_.reset();
  previous_ = {};
  return worked;
}

Result<void> JournalCarrier::append(const SharedBytes& record, bool is_last) {
  files_.set_overdraft(true);
  const auto appended = writer_.append_carried(record, is_last);
  files_.set_overdraft(false);
  if (!appended) return fail(appended.error());
  last_record_ = *appended;
  again_from_[group_] += record.size();
  previous_ = record;
  return {};
}

}  // namespace sluice::storage
