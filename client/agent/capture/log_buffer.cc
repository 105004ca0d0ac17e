#include "client/agent/capture/log_buffer.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "client/telemetry/severity.h"
#include "protocol/base/plain_text.h"

namespace sluice::agent {
namespace {

constexpr std::size_t kParcelBytes = 128U << 10, kParcelsAtOnce = 16;

std::size_t memory_of(const LogEntry& entry) { return sizeof entry + entry.text.size(); }

}  // namespace

void LogBuffer::add(const LogEntry& entry) {
  ++unsettled_;
  if (charge_bytes_ < kMostBytes) return pack(entry, 1);
  newest_bytes_ += memory_of(newest_.emplace_back(entry));
  for (; newest_bytes_ > kMostNewestBytes; ++dropped_) {
    newest_bytes_ -= memory_of(newest_.front());
    newest_.pop_front();
  }
}

void LogBuffer::pack(const LogEntry& entry, std::uint64_t stands_for) {
  if (parcels_.empty() || parcels_.back().items.size() >= kParcelBytes) parcels_.emplace_back();
  LogParcel& parcel = parcels_.back();
  const std::size_t before = parcel.items.size();
  parcel.severity = std::max(parcel.severity, encoder_.encode(entry, parcel.items));
  parcel.entries += stands_for;
  // A very short line takes many times its size.
  const std::size_t charge = std::max(entry.text.size(), (parcel.items.size() - before) / 4);
  parcel.charge_bytes += charge;
  charge_bytes_ += charge;
}

std::vector<LogParcel> LogBuffer::take() {
  std::vector<LogParcel> taken;
  for (; !parcels_.empty() && taken.size() < kParcelsAtOnce; parcels_.pop_front())
    taken.push_back(std::move(parcels_.front()));
  return taken;
}

void LogBuffer::settle(const LogParcel& parcel) {
  unsettled_ -= parcel.entries;
  charge_bytes_ -= parcel.charge_bytes;
  if (charge_bytes_ >= kMostBytes) return;
  if (const std::uint64_t dropped = std::exchange(dropped_, 0); dropped != 0)
    pack({fmt::format("sluice: dropped {}, because 8 MiB were waiting for the broker", count_of(dropped, "line")),
          newest_.front().time_ns, "", telemetry::kWarn},
         dropped);
  for (; !newest_.empty(); newest_.pop_front()) pack(newest_.front(), 1);
  newest_bytes_ = 0;
}

}  // namespace sluice::agent
