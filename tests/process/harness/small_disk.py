"""A broker on a small file system: ext4 on a loop device, or a tmpfs if there are no loop devices.

Without the right to mount, the tests are skipped.
"""
import os
import subprocess

from broker import BrokerTest, wait_until

MIB = 1 << 20
DISK_BYTES = 300 * MIB
SETTINGS = {
    "journal.file_bytes": "4MiB",
    "journal.capacity_bytes": "32MiB",
    "memory.spill_bytes": "1MiB",
    "disk.min_free_bytes": "32MiB",
    "disk.reserve_bytes": "4MiB",
    "log.checkpoint_idle_ms": "100",
}


def run(*command):
    return subprocess.run(command, capture_output=True, text=True)


def mount_small(image, point):
    """Mounts a file system of DISK_BYTES. Returns the reason if that fails, otherwise None."""
    with open(image, "wb") as file:
        file.truncate(DISK_BYTES)
    tries = [[("mkfs.ext4", "-q", "-F", "-m", "0", str(image)), ("mount", "-o", "loop", str(image), str(point))],
             [("mount", "-t", "tmpfs", "-o", f"size={DISK_BYTES}", "tmpfs", str(point))]]
    reasons = []
    for steps in tries:
        for step in steps:
            try:
                done = run(*step)
            except FileNotFoundError:
                reasons.append(f"there is no {step[0]}")
                break
            if done.returncode != 0:
                reasons.append(f"{step[0]}: {done.stderr.strip()}")
                break
        else:
            return None
    return "; ".join(reasons)


class SmallDiskTest(BrokerTest):
    def setUp(self):
        super().setUp()
        if os.geteuid() != 0:
            self.skipTest("mounting a small file system takes root")
        self.point = self.scratch / "disk"
        self.point.mkdir()
        why_not = mount_small(self.scratch / "image", self.point)
        if why_not:
            self.skipTest(f"no small file system can be mounted: {why_not}")
        # Cleanups run in reverse order, so the brokers end before the file system is unmounted.
        self.addCleanup(self.unmount)
        self.node = self.broker(directory=self.point, shards=2, settings=SETTINGS)

    def broker(self, **options):
        node = super().broker(start=False, **options)
        node.log_path = self.scratch / "stderr"  # the log must not need space on the full disk
        return node.start()

    def unmount(self):
        # The kernel closes the files of a killed process's io_uring shortly after the process ends.
        wait_until(lambda: run("umount", str(self.point)).returncode == 0, "unmounting")

    def free_bytes(self):
        space = os.statvfs(self.point)
        return space.f_bavail * space.f_frsize

    def fill(self, leave_bytes):
        """Fills the disk except for `leave_bytes`. The broker writes at the same time, so the last free bytes may
        disappear while this function checks them."""
        with open(self.point / "filler", "ab") as file:
            while (room := self.free_bytes() - leave_bytes) > 0:
                try:
                    os.posix_fallocate(file.fileno(), os.fstat(file.fileno()).st_size, min(room, 64 * MIB))
                except OSError:
                    if room <= 4096:
                        break
                    try:
                        os.posix_fallocate(file.fileno(), os.fstat(file.fileno()).st_size, 4096)
                    except OSError:
                        break

    def unfill(self):
        (self.point / "filler").unlink()
