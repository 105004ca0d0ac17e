// A preloaded library that gives a node a faulty disk or clock. The node needs io_engine=threads and
// journal.sync=fdatasync. $FAULTS names a file with the numbers of `struct Faults`, which may change at any time.
#include <dlfcn.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

struct Faults {
  int64_t sync_ms, hangs, full, clock_ahead_s;
};
static const volatile struct Faults* faults;
static int (*real_clock)(clockid_t, struct timespec*);

__attribute__((constructor)) static void map_faults(void) {
  faults = mmap(NULL, sizeof *faults, PROT_READ, MAP_SHARED, open(getenv("FAULTS"), O_RDONLY), 0);
  real_clock = dlsym(RTLD_NEXT, "clock_gettime");
}

int fdatasync(int fd) {
  while (faults->hangs) usleep(10000);
  if (faults->sync_ms) usleep(faults->sync_ms * 1000);
  return syscall(SYS_fdatasync, fd);
}

int statvfs(const char* path, struct statvfs* space) {
  int (*real)(const char*, struct statvfs*) = dlsym(RTLD_NEXT, "statvfs");
  const int result = real(path, space);
  if (faults->full) space->f_bavail = 0;
  return result;
}

int clock_gettime(clockid_t clock, struct timespec* time) {
  if (!real_clock) return syscall(SYS_clock_gettime, clock, time);  // other libraries start first
  const int result = real_clock(clock, time);
  if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE) time->tv_sec += faults->clock_ahead_s;
  return result;
}
