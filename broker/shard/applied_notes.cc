#include "broker/shard/applied_notes.h"

#include <fmt/format.h>

#include <sstream>
#include <string_view>

#include "protocol/base/crc32c.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostNotesBytes = 1U << 20;

std::string sealed_notes(std::string_view notes) { return fmt::format("{}#{:08x}\n", notes, crc32c(as_bytes(notes))); }

}  // namespace

std::string applied_notes_of(std::span<const std::unique_ptr<Replica>> replicas) {
  std::string notes;
  for (const auto& replica : replicas) {
    const auto [term, index] = replica->log().known_commit();
    notes += fmt::format("{} {} {} ", replica->group().value, term.value, index.value);
  }
  return sealed_notes(notes);
}

void recover_applied_notes(storage::Disk& disk, const std::string& path,
                           std::span<const std::unique_ptr<Replica>> replicas) {
  const auto file = storage::read_file(disk, path, kMostNotesBytes);
  if (!file) return;
  const std::string_view text = as_text(*file), notes = text.substr(0, text.find('#'));
  if (!text.starts_with(sealed_notes(notes))) return;
  std::istringstream words{std::string(notes)};
  RaftGroupId group;
  for (TermAndIndex entry; words >> group.value >> entry.first.value >> entry.second.value;)
    for (const auto& replica : replicas)
      if (replica->group() == group) replica->recovered_commit(entry);
}

}  // namespace sluice::broker
