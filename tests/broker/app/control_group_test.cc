// Control groups as containers and services see them. A scratch directory takes the place of /.
#include "protocol/transport/process/control_group.h"

#include <gtest/gtest.h>

#include "protocol/base/byte_sizes.h"
#include "tests/broker/app/scratch.h"

namespace sluice::broker {
namespace {

class ControlGroup : public ::testing::Test {
 protected:
  void put(const std::string& path, const std::string& text) const {
    std::filesystem::create_directories(std::filesystem::path(scratch_ / path).parent_path());
    write_text(scratch_ / path, text);
  }
  ControlGroupLimits limits() const { return control_group_limits(scratch_.path()); }

  Scratch scratch_;
};

constexpr const char* kVersion2 = "30 23 0:27 / /sys/fs/cgroup rw,nosuid - cgroup2 cgroup2 rw,nsdelegate\n";
constexpr const char* kVersion1 =
    "32 23 0:29 / /sys/fs/cgroup rw - tmpfs tmpfs rw,mode=755\n"
    "33 32 0:30 /docker/ab /sys/fs/cgroup/cpu,cpuacct ro master:9 - cgroup cgroup rw,cpu,cpuacct\n"
    "34 32 0:31 /docker/ab /sys/fs/cgroup/memory ro - cgroup cgroup rw,memory\n";

TEST_F(ControlGroup, OfAServiceLimitsItWithAllAbove) {
  put("proc/self/cgroup", "0::/system.slice/sluiced.service\n");
  put("proc/self/mountinfo", kVersion2);
  put("sys/fs/cgroup/system.slice/sluiced.service/memory.max", "1073741824\n");
  put("sys/fs/cgroup/system.slice/sluiced.service/cpu.max", "max 100000\n");
  EXPECT_EQ(limits().memory_bytes, 1024 * kMiB);
  EXPECT_EQ(limits().cores, std::nullopt);
  put("sys/fs/cgroup/system.slice/memory.max", "536870912\n");
  put("sys/fs/cgroup/system.slice/cpu.max", "250000 100000\n");
  EXPECT_EQ(limits().memory_bytes, 512 * kMiB) << "the lowest counts";
  EXPECT_EQ(limits().cores, 2.5);
  put("sys/fs/cgroup/system.slice/memory.max", "max\n");
  EXPECT_EQ(limits().memory_bytes, 1024 * kMiB);
}

TEST_F(ControlGroup, OfAContainerIsTheRootThatItSees) {
  put("proc/self/mountinfo", kVersion2);
  put("sys/fs/cgroup/memory.max", "268435456\n");
  put("sys/fs/cgroup/cpu.max", "50000 100000\n");
  for (const char* group : {"0::/\n", "0::/../../other\n"}) {
    put("proc/self/cgroup", group);
    EXPECT_EQ(limits().memory_bytes, 256 * kMiB);
    EXPECT_EQ(limits().cores, 0.5);
  }
}

TEST_F(ControlGroup, OfVersion1HasOneHierarchyForEach) {
  put("proc/self/mountinfo", kVersion1);
  put("proc/self/cgroup", "5:memory:/docker/ab/inner\n4:cpu,cpuacct:/docker/ab\n1:name=systemd:/elsewhere\n0::/\n");
  put("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n");
  put("sys/fs/cgroup/memory/inner/memory.limit_in_bytes", "134217728\n");
  put("sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us", "-1\n");
  put("sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us", "100000\n");
  EXPECT_EQ(limits().memory_bytes, 128 * kMiB);
  EXPECT_EQ(limits().cores, std::nullopt);
  put("sys/fs/cgroup/memory/inner/memory.limit_in_bytes", "9223372036854771712\n");
  put("sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us", "150000\n");
  EXPECT_EQ(limits().memory_bytes, std::nullopt);
  EXPECT_EQ(limits().cores, 1.5);
}

TEST_F(ControlGroup, ThatCanNotBeReadLimitsNothing) {
  EXPECT_EQ(limits().memory_bytes, std::nullopt);
  put("proc/self/cgroup", "nonsense\n:\n::\n0::\n");
  put("proc/self/mountinfo", "nonsense - \n - cgroup2\n");
  EXPECT_EQ(limits().memory_bytes, std::nullopt);
  EXPECT_EQ(limits().cores, std::nullopt);
}

TEST(ControlGroupLimits, QuotaOfCoresIsRoundedUp) {
  const auto fit = [](std::optional<double> cores, std::uint32_t there) {
    return ControlGroupLimits{.memory_bytes = {}, .cores = cores}.fit_cores(there);
  };
  EXPECT_EQ(fit({}, 64), 64U);
  EXPECT_EQ(fit(1, 64), 1U);
  EXPECT_EQ(fit(0.01, 64), 1U);
  EXPECT_EQ(fit(2.5, 64), 3U);
  EXPECT_EQ(fit(100, 64), 64U);
  EXPECT_EQ(fit({}, 0), 1U);
}

}  // namespace
}  // namespace sluice::broker
