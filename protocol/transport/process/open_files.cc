#include "protocol/transport/process/open_files.h"

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>

namespace sluice::broker {
namespace {

/// Other open files of the process and of each shard: journals, checkpoints, rings, listeners, standard streams.
constexpr std::uint64_t kOthers = 64, kOthersOfShard = 64;
constexpr std::uint64_t kLeastSegmentFiles = 8;

std::uint64_t others(std::uint32_t shards) { return kOthers + kOthersOfShard * shards; }

}  // namespace

std::uint64_t OpenFiles::needed(std::uint32_t shards) const {
  return connections + segment_files * shards + others(shards);
}

OpenFiles fit_open_files(const OpenFiles& wanted, std::uint32_t shards, std::uint64_t limit) {
  if (wanted.needed(shards) <= limit) return wanted;
  const std::uint64_t room = limit - std::min(limit, others(shards));
  OpenFiles fitted;
  fitted.segment_files = std::max(kLeastSegmentFiles, std::min(wanted.segment_files, room / 4 / std::max(shards, 1U)));
  const std::uint64_t files = fitted.segment_files * shards;
  fitted.connections = std::clamp<std::uint64_t>(room - std::min(room, files), 1, wanted.connections);
  return fitted;
}

void open_standard_streams() {
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO})
    if (::fcntl(stream, F_GETFD) < 0) static_cast<void>(::open("/dev/null", O_RDWR));  // gets the lowest free number
}

std::uint64_t raise_open_files(std::uint64_t needed) {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return needed;  // unknown; accept() reports it when files run out
  if (limit.rlim_cur >= needed) return limit.rlim_cur;
  const rlim_t before = limit.rlim_cur;
  limit.rlim_cur = std::min<rlim_t>(needed, limit.rlim_max);
  return ::setrlimit(RLIMIT_NOFILE, &limit) == 0 ? limit.rlim_cur : before;
}

void widen_descriptor_table(std::uint64_t open_files) {
  if (open_files == 0) return;
  const int source = ::open("/dev/null", O_RDONLY | O_CLOEXEC);
  if (source < 0) return;
  const auto last = static_cast<int>(std::min<std::uint64_t>(open_files, 1U << 20) - 1);
  const int widest = ::fcntl(source, F_DUPFD_CLOEXEC, last);
  if (widest >= 0) ::close(widest);
  ::close(source);
}

}  // namespace sluice::broker
