#include "broker/http/process_stats.h"

#include <sys/resource.h>
#include <unistd.h>

#include <cstdio>

namespace sluice::broker {

ProcessStats process_stats(std::int64_t start_time_ms) {
  ProcessStats stats;
  stats.start_time_seconds = static_cast<double>(start_time_ms) / 1000;
  rusage usage{};
  if (::getrusage(RUSAGE_SELF, &usage) == 0) {
    const auto of = [](const timeval& time) {
      return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
    };
    stats.cpu_seconds = of(usage.ru_utime) + of(usage.ru_stime);
  }
  if (std::FILE* const file = std::fopen("/proc/self/statm", "re")) {
    unsigned long long pages = 0;
    if (std::fscanf(file, "%*u %llu", &pages) == 1)
      stats.resident_bytes = pages * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
    std::fclose(file);
  }
  return stats;
}

}  // namespace sluice::broker
