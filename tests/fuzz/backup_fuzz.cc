// Fuzzes the readers of a backup. The input counts as its manifest, as its platform's file, and as a partition's file.
// The CRCs are corrected first; without that, nearly all inputs would be refused.
#include <fmt/format.h>
#include <unistd.h>

#include <cstdint>
#include <cstdlib>
#include <fstream>

#include "client/cli/backup/backup_partition.h"
#include "client/cli/backup/backup_platform.h"
#include "protocol/base/crc32c.h"

namespace {

using namespace sluice;
using namespace sluice::cli;
namespace fs = std::filesystem;

void store(const fs::path& path, std::string_view content) {
  fs::create_directories(path.parent_path());
  std::ofstream(path, std::ios::binary) << content;
}

/// No name in a manifest may lead out of the backup.
void read_as_manifest(const fs::path& directory, std::string_view input) {
  store(directory / "manifest.json", input);
  Backup backup;
  if (read_manifest(directory, {}, backup)) return;
  for (const BackupTopic& topic : backup.topics)
    for (const BackupPartition& partition : topic.partitions) {
      const fs::path file = partition_file(directory, topic.name, 0, partition.start).lexically_normal();
      if (file.parent_path().parent_path() != directory) std::abort();
      if (partition.start < 0 || partition.gaps < 0 || partition.end - partition.start < partition.gaps) std::abort();
    }
}

void read_as_platform(const fs::path& directory, std::string_view input) {
  store(directory / kPlatformFile, input);
  BackupPlatform platform;
  platform.crc = fmt::format("{:08x}", crc32c(as_bytes(input)));
  if (read_platform(directory, platform)) return;
  for (const ConfigWrite& row : platform.config)
    if (!row.value) std::abort();
}

/// Corrects the CRC of each batch, and returns what a manifest would say of them.
BackupPartition mend(std::string& batches) {
  constexpr std::size_t kCrcAt = 17, kCoveredFrom = 21;
  BackupPartition whole{.end = 1, .bytes = batches.size()};
  for (std::size_t at = 0; at < batches.size();) {
    const ByteSpan rest = as_bytes(batches).subspan(at);
    const auto header = parse_batch_header(rest);
    if (!header || header->size_bytes > rest.size() || header->base_offset.value < 0) break;
    const std::uint32_t crc = crc32c(rest.first(header->size_bytes).subspan(kCoveredFrom));
    for (std::size_t nth = 0; nth < 4; ++nth) batches[at + kCrcAt + nth] = static_cast<char>(crc >> (24 - 8 * nth));
    whole.end = header->next_offset().value;
    at += header->size_bytes;
  }
  whole.crc = crc32c(as_bytes(batches));
  return whole;
}

/// An accepted file has given each offset once, in order.
void read_as_partition(const fs::path& directory, std::string batches) {
  const BackupPartition expected = mend(batches);
  store(partition_file(directory, "a", 0, 0), batches);
  ReadMemory memory;
  std::int64_t next = 0;
  bool in_order = true;
  const Outcome problem = read_partition(directory, "a", 0, expected, memory, [&](const RecordView& record) {
    in_order &= record.offset.value == next++;
    return true;
  });
  if (!problem && (!in_order || next != expected.end)) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const fs::path directory =
      (fs::temp_directory_path() / fmt::format("sluice-backup-fuzz-{}", ::getpid())).lexically_normal();
  const std::string input(reinterpret_cast<const char*>(data), size);
  read_as_manifest(directory, input);
  read_as_platform(directory, input);
  read_as_partition(directory, input);
  fs::remove_all(directory);
  return 0;
}
