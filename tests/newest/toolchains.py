"""The pinned tools and libraries of test_newest.py. Raise the versions before a release."""
# mypy: disallow-untyped-defs
import functools
import pathlib
import shutil
import subprocess
import sys
import tempfile

# The libraries have their own folder, because CMake's package would hold OpenSSL back.
TOOLS = "gxx=16.2.0 clangxx=23.1.3 cmake=4.4.4 ninja=1.13.2"
SDK_LIBRARIES = "fmt=12.2.0 asio=1.36.0 openssl=4.0.1 cpp-expected=1.3.1 lz4-c=1.10.0 zstd=1.5.7 snappy=1.2.2 libdeflate=1.26 isa-l=2.32.1"
ALL_LIBRARIES = (f"{SDK_LIBRARIES} libprotobuf=7.35.1 nlohmann_json=3.12.0 simdjson=4.6.11 re2=2025.11.05 cli11=2.7.2 liburing=2.14 "
                 "tsl_robin_map=1.4.0")
FMT_10, FMT_11 = "fmt=10.2.1", "fmt=11.2.0"
VCPKG = "vcpkg=2023.04.15"
CONAN = "conan==2.36.0"

# An ordinary user must be able to read the tools, so they are not in the checkout.
scratch = tempfile.TemporaryDirectory(prefix="sluice-newest-")
FOLDER = pathlib.Path(scratch.name)
FOLDER.chmod(0o755)


@functools.cache
def conda(packages: str) -> pathlib.Path:
    """Returns a prefix with these packages of conda-forge."""
    if not shutil.which("micromamba"):
        raise RuntimeError("these tests take their tools from conda-forge; install micromamba")
    prefix = FOLDER / f"conda-{conda.cache_info().currsize}"
    subprocess.run(["micromamba", "create", "-y", "-q", "-p", prefix, "-c", "conda-forge", *packages.split()], check=True)
    return prefix


def conan() -> pathlib.Path:
    subprocess.run([sys.executable, "-m", "venv", FOLDER / "conan"], check=True)
    subprocess.run([FOLDER / "conan/bin/pip", "install", "-q", CONAN], check=True)
    return FOLDER / "conan/bin/conan"
