"""The releases, and where their programs come from. The repository holds none of their binaries.

SLUICE_RELEASED_PACKAGES names directories with .deb files, separated by colons. A release whose packages are not there is
built once from its commit, into build/released/COMMIT.
"""
# mypy: disallow-untyped-defs
import os
import pathlib
import shutil
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
BUILD = ROOT / "build" / "released"
VERSIONS = {"7c7fb16": "0.1.0", "b11f1df": "0.2.0", "eaffbbfe": "0.3.0"}  # by commit, the oldest first
PACKAGES = {"sluiced": "sluice-broker", "sluice": "sluice-cli", "sluice-gateway": "sluice-gateway"}  # by program


def packages_of(release: str, names: tuple[str, ...] = ("sluice-broker", "sluice-cli")) -> list[pathlib.Path]:
    """These packages of a release. The list is empty if the directories have none of them."""
    directories = [pathlib.Path(name) for name in os.environ.get("SLUICE_RELEASED_PACKAGES", "").split(":") if name]
    for directory in directories:
        if not directory.is_dir():
            sys.exit(f"SLUICE_RELEASED_PACKAGES names {directory}, which is not a directory")
    found = [[file for directory in directories for file in directory.glob(f"{package}_{VERSIONS[release]}-*.deb")]
             for package in names]
    if {len(files) for files in found} not in ({0}, {1}):
        sys.exit(f"SLUICE_RELEASED_PACKAGES must have one each of {', '.join(names)} of {VERSIONS[release]}, but it has {found}")
    return [file for files in found for file in files]


def build(release: str, into: pathlib.Path, targets: tuple[str, ...], kept: list[str]) -> None:
    """`into` gets the files and folders `kept`, and appears only when it is complete. An interrupted build continues where it was."""
    source = into.with_name("source")
    source.mkdir(parents=True, exist_ok=True)
    print(f"SLUICE_RELEASED_PACKAGES has no packages of {VERSIONS[release]}, so {release} is built once in {source}", flush=True)
    tree = subprocess.run(["git", "-C", ROOT, "archive", release], stdout=subprocess.PIPE, check=True).stdout
    subprocess.run(["tar", "-x", "-C", source], input=tree, check=True)
    unneeded = [f"-DSLUICE_{part}=OFF" for part in ("TESTS", "BENCH", "CONSOLE", "INSTALL", "WERROR")]
    subprocess.run(["cmake", "--preset", "release", "--no-warn-unused-cli", *unneeded], cwd=source, check=True)
    subprocess.run(["cmake", "--build", "build/release", "--parallel", str(len(os.sched_getaffinity(0))), "--target", *targets],
                   cwd=source, check=True)
    (source / "kept").mkdir(exist_ok=True)
    subprocess.run(["cp", "--archive", *kept, "kept"], cwd=source, check=True)
    (source / "kept").rename(into)
    shutil.rmtree(source)


def unpacked(release: str, packages: list[pathlib.Path]) -> pathlib.Path:
    """Returns the packages' /usr."""
    into = BUILD / release / "packages"
    into.mkdir(parents=True, exist_ok=True)
    for package in packages:
        subprocess.run(["dpkg-deb", "--extract", package, into], check=True)
    return into / "usr"


def library_of(release: str) -> pathlib.Path:
    """Returns a directory with the folders `include` and `lib` of the release's libsluice."""
    packages = packages_of(release, ("libsluice[0-9]*", "libsluice-dev"))
    directory = unpacked(release, packages) if packages else BUILD / release / "library"
    if not directory.exists():
        build(release, directory, ("sluice_shared",), ["client/include", "build/release/lib"])
    return directory


def programs_of(release: str) -> pathlib.Path:
    """Returns a directory with the release's sluiced and sluice, and from 0.3.0 on its gateway."""
    programs = tuple(PACKAGES)[:2 if release in ("7c7fb16", "b11f1df") else 3]
    packages = packages_of(release, tuple(PACKAGES[name] for name in programs))
    directory = unpacked(release, packages) / "bin" if packages else BUILD / release / "built"
    if not directory.exists():
        build(release, directory, programs, [f"build/release/{name}" for name in programs])
    for name in programs:
        done = subprocess.run([directory / name, "--version"], capture_output=True, text=True)
        if VERSIONS[release] not in done.stdout:
            sys.exit(f"{directory / name} does not run as {VERSIONS[release]}: {done.stdout}{done.stderr}"
                     "`scripts/setup released` installs the libraries that the releases need.")
    return directory
