"""A Debian with systemd under qemu. It is emulated, has one core and no network card, and takes commands on a serial line."""
# mypy: disallow-untyped-defs
import base64
import contextlib
import shlex
import socket
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

from fresh_debian import TEST, check, run

PACKAGES = "linux-image-cloud-amd64 tiny-initramfs systemd-sysv udev dbus"
LIMIT_S = 120  # of one command, by the guest's clock
# A command and its output are one line of base64 each. The shell starts last, so its greeting shows that the boot is complete.
SHELL = f"""#!/bin/bash
exec <>/dev/ttyS1 >&0
stty raw -echo
echo booted
while read -r command; do
  timeout {LIMIT_S} bash -eo pipefail -c "$(base64 -d <<<"$command")" </dev/null >/run/output 2>&1
  echo "$? $(base64 -w 0 /run/output)"
done
"""
UNIT = """[Unit]
After=multi-user.target
[Service]
ExecStart=/usr/local/sbin/serial-shell
Environment=HOME=/root DEBIAN_FRONTEND=noninteractive
WorkingDirectory=/root
"""


def make_disk(root: Path, disk: Path) -> None:
    """`root` is a Debian with PACKAGES."""
    (root / "usr/local/sbin/serial-shell").write_text(SHELL)
    (root / "usr/local/sbin/serial-shell").chmod(0o755)
    units = root / "etc/systemd/system"
    (units / "serial-shell.service").write_text(UNIT)
    (units / "multi-user.target.wants/serial-shell.service").symlink_to("../serial-shell.service")
    for unneeded in ("timers.target", "getty.target"):
        (units / unneeded).symlink_to("/dev/null")
    (root / "etc/hostname").write_text("machine\n")
    (root / "etc/hosts").write_text("127.0.0.1 localhost machine\n")
    (root / "etc/resolv.conf").write_text("nameserver 172.17.0.1\n")  # its own bridge; engines replace loopback by public servers
    run("mke2fs", "-q", "-t", "ext4", "-d", root, disk, "30G")


class Machine:
    def __init__(self, line: socket.socket, console: Path) -> None:
        line.settimeout(15 * LIMIT_S)
        self.line, self.answers, self.console = line, line.makefile(), console

    def answer(self) -> str:
        with contextlib.suppress(OSError):
            if answer := self.answers.readline():
                return answer
        sys.exit(f"{TEST}: the virtual machine does not answer. Its console ends with:\n{self.console.read_text(errors='replace')[-4000:]}")

    def attempt(self, command: str) -> tuple[int, str]:
        self.line.sendall(base64.b64encode(command.encode()) + b"\n")
        status, output = self.answer().split(" ")
        return int(status), base64.b64decode(output).decode(errors="replace")

    def type(self, command: str) -> str:
        status, output = self.attempt(command)
        journal = self.attempt("journalctl --no-pager -n 30")[1] if status != 0 else ""
        check(status == 0, f"`{command}` succeeds, but its status is {status}:\n{output[-4000:]}\n{journal}")
        return output

    def expect(self, command: str, text: str) -> None:
        output = self.type(command)
        check(text in output, f"`{command}` prints {text!r}:\n{output[-4000:]}")

    def wait_for(self, command: str) -> None:
        self.type(f"until bash -c {shlex.quote(command)}; do sleep 2; done")

    def reset(self) -> None:
        """Boots again without a shutdown, so whatever is only in the page cache is lost."""
        self.line.sendall(base64.b64encode(b"echo b >/proc/sysrq-trigger") + b"\n")
        self.await_boot()

    def await_boot(self) -> None:
        check(self.answer().endswith("booted\n"), "the machine boots")


@contextlib.contextmanager
def booted(kernel: Path, disk: Path) -> Iterator[Machine]:
    """The cloud kernel has NVMe and ext4 built in, so it needs no initrd."""
    ours, theirs = socket.socketpair()
    console = disk.with_name("console")
    qemu = subprocess.Popen(
        ["setpriv", "--pdeathsig", "KILL", "qemu-system-x86_64", "-accel", "tcg", "-cpu", "Westmere", "-smp", "1", "-m", "4G",
         "-icount", "shift=1",  # the guest's clock counts 2 ns for an instruction, so a slow or busy host causes no timeouts there
         "-nodefaults", "-nic", "none", "-display", "none", "-kernel", str(kernel),
         "-append", "root=/dev/nvme0n1 rootwait rw console=ttyS0 quiet mitigations=off norandmaps",  # these two make emulation faster
         "-drive", f"file={disk},format=raw,if=none,id=disk,cache=unsafe", "-device", "nvme,drive=disk,serial=sluice",
         "-serial", f"file:{console}", "-chardev", f"socket,id=shell,fd={theirs.fileno()}", "-serial", "chardev:shell"], pass_fds=[theirs.fileno()])
    theirs.close()
    try:
        machine = Machine(ours, console)
        machine.await_boot()
        yield machine
    finally:
        qemu.kill()
        qemu.wait()
