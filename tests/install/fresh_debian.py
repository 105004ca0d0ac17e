"""A fresh Debian in a directory, and the packages of a build: what the tests in this folder share.

A test's files are in memory and in a mount namespace of its own, so nothing is left behind. The only exception is the
archive of a minimal Debian, which debootstrap makes once, in $SLUICE_SYSTEMS or ~/.cache/sluice.
"""
import contextlib
import hashlib
import os
import pathlib
import platform
import re
import shlex
import shutil
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
BUILD = pathlib.Path(sys.argv[1] if len(sys.argv) > 1 else ROOT / "build" / "release").resolve()
TEST = pathlib.Path(sys.argv[0]).name
CODENAME = platform.freedesktop_os_release()["VERSION_CODENAME"]
ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "LANG": "C.UTF-8"}
LIMIT_S = 60
NO_LOGIN, NO_RIGHT = 77, 78  # exit statuses of `sluice`
checks = 0


def run(*command, given=None):
    done = subprocess.run([str(part) for part in command], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, input=given)
    if done.returncode != 0:
        sys.exit(f"{TEST}: {shlex.join(map(str, command))[:300]} ended with {done.returncode}:\n{done.stdout[-4000:]}")
    return done.stdout


def check(holds, what):
    global checks
    if not holds:
        sys.exit(f"{TEST}: this does not hold: {what}")
    checks += 1


def packages(into):
    """The packages of the broker, of the gateway and of the command line, as `./dev package` makes them but with a quicker compression."""
    config = into / "config.cmake"
    config.write_text(f'include("{BUILD}/CPackConfig.cmake")\nset(CPACK_COMPONENTS_ALL broker gateway cli)\nset(CPACK_DEBIAN_COMPRESSION_TYPE zstd)\n')
    run("cpack", "--config", config, "-B", into)


def debian(codename, root):
    """Makes a minimal Debian, which has the packages of a slim image. Its apt has this machine's settings."""
    site = run(ROOT / "scripts" / "debian_site").strip()
    cache = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache")
    systems = pathlib.Path(os.environ.get("SLUICE_SYSTEMS") or cache / "sluice")
    archive = systems / f"{codename}-minimal-{hashlib.sha256(site.encode()).hexdigest()[:8]}.tar"
    if archive.exists():
        root.mkdir()
        run("tar", "--numeric-owner", "-xpf", archive, "-C", root)
    else:
        run("debootstrap", "--variant=minbase", codename, root, site)
        systems.mkdir(parents=True, exist_ok=True)
        unfinished = archive.with_suffix(f".{os.getpid()}")
        run("tar", "--numeric-owner", "--one-file-system", "--exclude=*.deb", "-cf", unfinished, "-C", root, ".")
        unfinished.rename(archive)
    for name in ("resolv.conf", "hosts"):
        shutil.copy(f"/etc/{name}", root / "etc" / name)
    settings = [line for line in run("apt-config", "dump").splitlines() if re.match(r"Acquire::(https?::|Check-)", line)]
    (root / "etc/apt/apt.conf.d/90host").write_text("\n".join(settings) + "\n")
    (root / "etc/dpkg/dpkg.cfg.d/unsafe-io").write_text("force-unsafe-io\n")  # as the images have it


def commands(page, heading):
    """The shell blocks below a heading of the manual."""
    section = re.search(rf"^#+ {heading}\n(.*?)(?=^##|\Z)", (ROOT / "docs" / page).read_text(), re.MULTILINE | re.DOTALL)[1]
    return re.findall(r"^```sh\n(.*?)^```", section, re.MULTILINE | re.DOTALL)


@contextlib.contextmanager
def workplace():
    """Starts the test again with mounts of its own, and gives it a directory in memory. Prints the test's last line."""
    if os.geteuid() != 0:
        sys.exit(f"{TEST}: this needs root, for namespaces and a root directory of its own")
    if os.environ.get("SLUICE_INSTALL_TEST") != "own mounts":
        os.environ["SLUICE_INSTALL_TEST"] = "own mounts"
        os.environ["PATH"] += ":/usr/sbin"
        os.execvp("unshare", ["unshare", "--mount", sys.executable, *sys.argv])
    work = pathlib.Path(tempfile.mkdtemp(prefix=f"sluice-{TEST}-"))
    run("mount", "-t", "tmpfs", "-o", "size=12G,mode=755", "tmpfs", work)
    try:
        yield work
    finally:
        run("umount", "--lazy", work)
        work.rmdir()
    print(f"{TEST}: {checks} checks hold")
