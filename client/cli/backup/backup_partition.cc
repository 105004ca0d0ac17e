#include "client/cli/backup/backup_partition.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <utility>

#include "client/cli/base/output.h"
#include "protocol/base/crc32c.h"

namespace sluice::cli {
namespace {

constexpr std::size_t kBackupBatchBytes = std::size_t{256} << 10;
constexpr std::size_t kMostUnpacked = std::size_t{256} << 20;  ///< of one batch

/// Reads exactly `size` bytes, and appends them to `into`. Returns
/// 0, or errno. ENODATA means that the file ends before that.
int read_more(int fd, std::size_t size, std::vector<std::byte>& into) {
  std::size_t at = into.size();
  into.resize(at + size);
  while (at < into.size()) {
    const ssize_t more = read(fd, into.data() + at, into.size() - at);
    if (more == 0) return ENODATA;
    if (more < 0 && errno != EINTR) return errno;
    if (more > 0) at += static_cast<std::size_t>(more);
  }
  return 0;
}

class File {
 public:
  explicit File(const std::filesystem::path& path) : fd(open(path.c_str(), O_RDONLY | O_CLOEXEC)) {}
  ~File() {
    if (fd >= 0) close(fd);
  }
  File(const File&) = delete;
  File& operator=(const File&) = delete;
  const int fd;
};

}  // namespace

PartitionWriter::PartitionWriter(std::filesystem::path directory, std::string topic, std::size_t partition,
                                 const BackupPartition& written)
    : directory_(std::move(directory)),
      topic_(std::move(topic)),
      partition_(partition),
      written_(written),
      packer_(new_packer()) {}

PartitionWriter::~PartitionWriter() { close_file(); }

std::filesystem::path PartitionWriter::path() const {
  return partition_file(directory_, topic_, partition_, written_.start);
}

void PartitionWriter::close_file() {
  if (fd_ >= 0) close(std::exchange(fd_, -1));
}

BatchPacker PartitionWriter::new_packer() {
  return {written_.end, Codec::zstd, kBackupBatchBytes, [this](ByteSpan batch) { return write_batch(batch); }};
}

Outcome PartitionWriter::add(const Record& record) {
  written_.gaps += record.offset - std::exchange(written_.end, record.offset + 1);
  return packer_.add(record);
}

Outcome PartitionWriter::write_batch(ByteSpan batch) {
  if (fd_ < 0) {
    std::error_code error;
    std::filesystem::create_directory(path().parent_path(), error);
    if (error) return file_problem("make", path().parent_path(), error.value());
    fd_ = open(path().c_str(), (written_.bytes == 0 ? O_CREAT | O_EXCL : O_APPEND) | O_WRONLY | O_CLOEXEC, 0666);
    if (fd_ < 0) return file_problem("make", path(), errno);
  }
  if (const int reason = write_whole(fd_, as_text(batch)); reason != 0) return file_problem("write", path(), reason);
  written_.bytes += batch.size();
  written_.crc = crc32c(batch, written_.crc);
  return {};
}

Outcome PartitionWriter::begin_anew(std::int64_t start) {
  if (written_.bytes != 0 && unlink(path().c_str()) != 0) return file_problem("remove", path(), errno);
  close_file();
  written_ = {.start = start, .end = start};
  packer_ = new_packer();
  return {};
}

Outcome PartitionWriter::sync() {
  if (auto problem = packer_.flush()) return problem;
  if (fd_ < 0) return {};
  if (fsync(fd_) != 0) return file_problem("sync", path(), errno);
  (void)posix_fadvise(fd_, 0, 0, POSIX_FADV_DONTNEED);  // so that the check reads from the disk
  close_file();
  return sync_directory(path().parent_path());
}

Outcome PartitionWriter::finish() {
  if (auto problem = sync()) return problem;
  ReadMemory scratch;
  return read_partition(directory_, topic_, partition_, written_, scratch, [](const RecordView&) { return true; });
}

Outcome read_partition(const std::filesystem::path& directory, std::string_view topic, std::size_t partition,
                       const BackupPartition& expected, ReadMemory& scratch,
                       const std::function<bool(const RecordView&)>& visit) {
  if (expected.records() == 0) return {};
  const std::filesystem::path path = partition_file(directory, topic, partition, expected.start);
  std::int64_t next = expected.start;
  const auto damaged = [&](std::string_view why) {
    return Problem{fmt::format("{} is damaged at offset {}: {}", path_text(path), next, why), "use another backup"};
  };
  const File file(path);
  if (file.fd < 0) return file_problem("open", path, errno);
  std::error_code error;
  if (const std::uintmax_t size = std::filesystem::file_size(path, error); !error && size != expected.bytes)
    return Problem{fmt::format("{} is damaged: it has {} bytes instead of {}", path_text(path), size, expected.bytes),
                   "use another backup"};
  std::uint64_t left = expected.bytes, records = 0;
  std::uint32_t crc = 0;
  bool more = true;
  while (left != 0) {
    std::vector<std::byte>& batch = scratch.batch;
    batch.clear();
    if (left < kBatchHeaderSize) return damaged("it ends within a batch");
    int reason = read_more(file.fd, kBatchHeaderSize, batch);
    const auto header = reason == 0 ? parse_batch_header(batch) : parse_batch_header({});
    if (reason == 0 && (!header || header->size_bytes > left)) return damaged("no record batch begins there");
    if (reason == 0) reason = read_more(file.fd, header->size_bytes - kBatchHeaderSize, batch);
    if (reason == ENODATA) return damaged("the file is too short");
    if (reason != 0) return file_problem("read", path, reason);
    if (!batch_crc_holds(batch)) return damaged("a CRC does not hold");
    if (header->base_offset.value != next) return damaged(fmt::format("offset {} follows", header->base_offset.value));
    const auto read = for_each_record(batch, scratch.records, kMostUnpacked, [&](const RecordView& record) {
      next = record.offset.value + 1;
      ++records;
      return more = visit(record);
    });
    if (!read) return damaged(read.error().message);
    if (!more) return {};
    if (header->filler() && left > batch.size()) next = header->next_offset().value;
    if (next != header->next_offset().value) return damaged("a record is missing");
    crc = crc32c(batch, crc);
    left -= batch.size();
  }
  if (next != expected.end) return damaged(fmt::format("the records up to {} are missing", expected.end));
  if (crc != expected.crc || records != expected.records())
    return damaged("the file is not the one that the manifest describes");
  return {};
}

}  // namespace sluice::cli
