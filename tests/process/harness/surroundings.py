"""Gives every test the same surroundings, whoever calls the runner.

A test sees default signals, one umask, one locale, UTC, an empty home, no terminal, and only the variables of KEPT. Where the
kernel allows it, a test also has a network that holds only loopback. Then it cannot reach a developer's broker, and no
other test can take its port during a restart. Owner: runner.py and workers.py call this before any test runs.
"""
# mypy: disallow-untyped-defs
import ctypes
import fcntl
import os
import pathlib
import re
import signal
import socket
import struct
import sys

# These variables say where programs are, or they steer the tests. A new variable of the tests begins with SLUICE_TEST_.
KEPT = re.compile(r"PATH|LD_LIBRARY_PATH|TMPDIR|[A-Z]+SAN_\w+|LLVM_PROFILE_FILE|SLUICE_(TEST_\w+|BOUNDS|BOUNDS_JSON|EXAMPLES|KEEP_FILES)")
FIXED = {"LC_ALL": "C.UTF-8", "TZ": "UTC", "TERM": "dumb", "USER": "tester", "PYTHONDONTWRITEBYTECODE": "1",
         "SLUICE_TEST_PATIENCE": "5"}  # protocol/base/patience.h
UMASK = 0o022
RESTARTED, OWN_NETWORK = "SLUICE_RUNNER_PID", "SLUICE_RUNNER_OWN_NETWORK"
NEW_USER, NEW_NETWORK = 0x10000000, 0x40000000
SET_INTERFACE_FLAGS, INTERFACE_UP = 0x8914, 1


def restart_with_plain_environment() -> None:
    """Runs this program again in the same process, because Python reads the locale and its own variables at its start."""
    if os.environ.get(RESTARTED) == str(os.getpid()):
        return
    kept = {name: value for name, value in os.environ.items() if KEPT.fullmatch(name)}
    kept["PATH"] = kept.get("PATH", os.defpath) + ":/usr/sbin"
    os.execve(sys.executable, [sys.executable, *sys.argv], kept | FIXED | {RESTARTED: str(os.getpid())})


def make_own_network() -> None:
    """Moves this process into a new network, or raises OSError. The process keeps its user id, and must have one thread."""
    user, group = os.geteuid(), os.getegid()
    libc = ctypes.CDLL(None, use_errno=True)
    if libc.unshare(NEW_NETWORK if user == 0 else NEW_USER | NEW_NETWORK) != 0:
        raise OSError(ctypes.get_errno(), "cannot make a network namespace")
    if user != 0:
        for name, text in (("setgroups", "deny"), ("uid_map", f"{user} {user} 1"), ("gid_map", f"{group} {group} 1")):
            pathlib.Path("/proc/self", name).write_text(text)
    with socket.socket() as any_socket:
        fcntl.ioctl(any_socket, SET_INTERFACE_FLAGS, struct.pack("16sH22x", b"lo", INTERFACE_UP))


def can_make_own_network() -> bool:
    """Tries it in a child, because some kernels allow the first step and refuse a later one."""
    child = os.fork()
    if child == 0:
        try:
            make_own_network()
            os._exit(0)
        finally:
            os._exit(1)
    return os.waitpid(child, 0)[1] == 0


def enter(home: pathlib.Path, own_network: bool) -> None:
    """Prepares a new worker. Its own session keeps the terminal's signals away, so a run under nohup outlives a hangup."""
    os.setsid()
    # Python ignores SIGPIPE and SIGXFSZ for itself, and `subprocess` restores them for the programs that it starts.
    for number in signal.valid_signals() - {signal.SIGKILL, signal.SIGSTOP, signal.SIGPIPE, signal.SIGXFSZ}:
        signal.signal(number, signal.SIG_DFL)
    signal.pthread_sigmask(signal.SIG_SETMASK, [])
    os.umask(UMASK)
    os.environ["HOME"] = str(home)
    with open(os.devnull, "rb") as nothing:
        os.dup2(nothing.fileno(), 0)
    if own_network:
        make_own_network()
        os.environ[OWN_NETWORK] = "1"


def has_own_network() -> bool:
    return OWN_NETWORK in os.environ


def unshare(*namespaces: str) -> list[str]:
    """The start of a command whose program is root in new namespaces, such as "--net". It also works for other users."""
    return ["unshare", *([] if os.geteuid() == 0 else ["--map-root-user"]), *namespaces]
