#include "broker/group/loss_mark.h"

#include <fmt/format.h>

#include <charconv>
#include <string_view>

#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

constexpr std::string_view kLossPrefix = "lost-";

std::string loss_mark_name(TermAndIndex lost) {
  return fmt::format("{}{}-{}", kLossPrefix, lost.first.value, lost.second.value);
}

}  // namespace

void LossMark::find(std::span<const storage::DirEntry> files) {
  for (const storage::DirEntry& file : files) {
    const std::string& name = file.name;
    if (!name.starts_with(kLossPrefix)) continue;
    TermAndIndex lost;
    std::from_chars(name.data() + kLossPrefix.size(), name.data() + name.size(), lost.first.value);
    std::from_chars(name.data() + name.rfind('-') + 1, name.data() + name.size(), lost.second.value);
    if (name == loss_mark_name(lost)) marks_.insert(lost);
  }
}

void LossMark::raise(TermAndIndex lost, UniqueFunction<void()> then) {
  marks_.insert(lost);
  if (std::exchange(*syncs_, true)) return;
  const auto made = disk_.open(directory_ + "/" + loss_mark_name(lost), {.create = true, .writable = true});
  if (!made) log_warn("a restart would forget the loss of acknowledged entries: {}", made.error().message);
  disk_.sync_dir(directory_, [weak = std::weak_ptr(syncs_), then = std::move(then)](const Result<void>&) mutable {
    const auto syncs = weak.lock();
    if (!syncs) return;
    *syncs = false;
    then();
  });
}

/// A file that stays is harmless, because the next start finds the entry in the log.
void LossMark::regain(TermAndIndex entry) {
  if (marks_.empty() || !is_covered_by(entry)) return;
  for (const TermAndIndex& lost : std::exchange(marks_, {}))
    disk_.remove(directory_ + "/" + loss_mark_name(lost), [](const Result<void>&) {});
}

}  // namespace sluice::broker
