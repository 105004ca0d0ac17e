"""Builds the last commit with the newest tools and libraries, in each way of docs/develop/linking.md: test_newest.py BUILD [-k NAME]

BUILD has the broker that the built programs talk to. If root starts the tests, they build as the user nobody.
They don't optimise, because that would double their time. vcpkg and Conan get their dependencies from this machine, not from their registries.
"""
# mypy: disallow-untyped-defs
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import unittest
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from toolchains import ALL_LIBRARIES, FMT_10, FMT_11, FOLDER, SDK_LIBRARIES, TOOLS, VCPKG, conan, conda

ROOT = pathlib.Path(__file__).resolve().parents[2]
BUILD = pathlib.Path(sys.argv.pop(1)).resolve()
JOBS = len(os.sched_getaffinity(0))
USER: dict[str, Any] = {"user": "nobody", "group": "nogroup", "extra_groups": []} if os.getuid() == 0 else {}
BLOCKS = dict(re.findall(r"```(cmake.*)\n([^`]*)```", (ROOT / "docs/develop/linking.md").read_text()))


class UsersHome(unittest.TestCase):
    """Each test has a home folder, with a clone in `sluice` and the manual's project in `guide`."""

    def setUp(self) -> None:
        self.home = FOLDER / self.id().rpartition(".")[2]
        self.addCleanup(shutil.rmtree, self.home)
        subprocess.run(["git", "clone", "-q", "--depth=1", f"file://{ROOT}", self.home / "sluice"], check=True)
        self.write("guide/CMakeLists.txt", BLOCKS["cmake"])
        self.write("guide/guide.cc", (ROOT / "tests/newest/round_trip.cc").read_text())
        if USER:
            subprocess.run(["chown", "-R", "nobody", self.home], check=True)
        self.variables = {"HOME": str(self.home), "PATH": "/usr/bin:/bin", "CMAKE_GENERATOR": "Ninja", "CCACHE_DISABLE": "1"}
        self.variables["CMAKE_BUILD_PARALLEL_LEVEL"] = str(JOBS)

    def write(self, name: str, text: str) -> None:
        (self.home / name).parent.mkdir(parents=True, exist_ok=True)
        (self.home / name).write_text(text)

    def attempt(self, script: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(["bash", "-ec", script], cwd=self.home, env=self.variables, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              text=True, **USER)

    def shell(self, script: str) -> str:
        done = self.attempt(script)
        self.assertEqual(done.returncode, 0, f"{script}\n{done.stdout[-20000:]}")
        return done.stdout

    def use_newest(self, libraries: str) -> None:
        self.variables |= {"PATH": f"{conda(TOOLS)}/bin:/usr/bin:/bin", "CMAKE_PREFIX_PATH": str(conda(libraries))}
        self.variables["LDFLAGS"] = f"-Wl,-rpath-link,{conda(libraries)}/lib"  # conda's linker searches only its own prefix

    def check_round_trip(self, program: str) -> None:
        """The program reads its record back in plaintext and with TLS, and refuses a broker with another CA."""
        with subprocess.Popen([BUILD / "sluiced", "--data-dir", self.home / "data", "--kafka-listen", "127.0.0.1:0", "--native-listen",
                               "127.0.0.1:0"], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as broker:
            try:
                assert broker.stdout
                [address] = re.findall(r"native=(\S+)", broker.stdout.readline())
                ca = subprocess.check_output([BUILD / "sluice", "auth", "ca", "--output", "json"], env={"SLUICE_BROKER": address})
                for line in (address, f"sluice://{address}?ca={json.loads(ca)['pin']}"):
                    self.assertEqual(self.shell(f"{program} '{line}'"), "hello\n")
                self.assertEqual(self.attempt(f"{program} 'sluice://{address}?ca=sha256:{'0' * 64}'").returncode, 1)
            finally:
                broker.terminate()
        shutil.rmtree(self.home / "data")


class Sdk(UsersHome):
    def test_installed(self) -> None:
        self.use_newest(SDK_LIBRARIES)
        self.shell("""cmake -S sluice -B build -DSLUICE_BROKER=OFF -DSLUICE_MOLD=OFF -DSLUICE_WERROR=ON -DCMAKE_CXX_FLAGS_RELEASE=-O0
            cmake --build build -- -k0
            cmake --install build --prefix first
            mv first prefix
            rm -rf build sluice
            cmake -S guide -B build -DCMAKE_PREFIX_PATH=$HOME/prefix
            cmake --build build
            export PKG_CONFIG_PATH=$HOME/prefix/lib/pkgconfig
            c++ -std=c++20 guide/guide.cc $(pkg-config --cflags --libs sluice) $LDFLAGS -Wl,-rpath,$HOME/prefix/lib -o by-pkg-config""")
        self.assertIn(f"{conda(SDK_LIBRARIES)}/lib/libssl.so", self.shell("ldd build/guide"))
        self.check_round_trip("build/guide")
        self.check_round_trip("./by-pkg-config")
        self.write("all.cc", "".join(f"#include <sluice/{header.name}>\n" for header in (self.home / "prefix/include/sluice").iterdir()))
        self.shell("c++ -std=c++23 -Wall -Wextra -Werror -fsyntax-only all.cc -I prefix/include -isystem $CMAKE_PREFIX_PATH/include")

    def test_fetched(self) -> None:
        self.use_newest(SDK_LIBRARIES)
        fetch = BLOCKS["cmake fetch"].replace("/home/me", str(self.home))
        self.write("guide/CMakeLists.txt", BLOCKS["cmake"].replace("find_package(Sluice REQUIRED)", fetch) + BLOCKS["cmake install"])
        self.shell("""git -C sluice checkout -B main
            cmake -S guide -B build
            cmake --build build -- -k0
            cmake --install build --prefix prefix
            rm -rf build""")
        self.check_round_trip("prefix/bin/guide")

    def test_conan(self) -> None:
        """Conan builds with Debian's g++ and libraries."""
        oldest = re.findall(r'"([\w-]+/)\[>=(\S+)', (self.home / "sluice/conanfile.py").read_text())
        self.write("system", "\n".join(["include(default)", "[settings]", "compiler.cppstd=20", "build_type=Debug", "[conf]",
                                        "tools.cmake.cmaketoolchain:generator=Ninja", f"tools.build:jobs={JOBS}",
                                        "tools.cmake.cmaketoolchain:extra_variables={'CMAKE_CXX_FLAGS_DEBUG': '-O0'}",
                                        "[platform_requires]", *map("".join, oldest)]))
        self.variables["PATH"] += f":{conan().parent}"
        self.shell("""conan profile detect
            conan create sluice --no-remote -pr ./system
            conan install --requires 'sluice/[*]' --no-remote -pr ./system -g CMakeDeps -g CMakeToolchain -of found
            cmake -S guide -B build --toolchain $HOME/found/conan_toolchain.cmake -DCMAKE_BUILD_TYPE=Debug
            cmake --build build""")
        self.check_round_trip("build/guide")

    def test_vcpkg(self) -> None:
        """vcpkg resolves the manifest with its own ports. Then empty ports replace those, and it builds with Debian's clang and libraries."""
        for name in json.loads((self.home / "sluice/vcpkg.json").read_text())["dependencies"]:
            if isinstance(name, str):
                self.write(f"system/{name}/vcpkg.json", json.dumps({"name": name, "version": "0"}))
                self.write(f"system/{name}/portfile.cmake", "set(VCPKG_POLICY_EMPTY_PACKAGE enabled)\n")
        self.variables |= {"VCPKG_ROOT": f"{self.home}/vcpkg", "VCPKG_DISABLE_METRICS": "1", "VCPKG_FORCE_SYSTEM_BINARIES": "1",
                           "VCPKG_MAX_CONCURRENCY": str(JOBS), "VCPKG_BINARY_SOURCES": "clear", "CC": "clang-19", "CXX": "clang++-19"}
        install = f"{conda(VCPKG)}/bin/vcpkg install sluice --overlay-ports=sluice/packaging/vcpkg --no-downloads"
        self.shell(f"""cp -r {conda(VCPKG)}/share/vcpkg vcpkg
            echo 'set(VCPKG_CMAKE_CONFIGURE_OPTIONS -DCMAKE_CXX_FLAGS_RELEASE=-O0 -DCMAKE_CXX_FLAGS_DEBUG=-O0)' >>vcpkg/triplets/x64-linux.cmake
            {install} --dry-run
            {install} --overlay-ports=system --enforce-port-checks
            cmake -S guide -B build --toolchain $VCPKG_ROOT/scripts/buildsystems/vcpkg.cmake
            cmake --build build
            test -d "$(pkg-config --variable=includedir vcpkg/installed/x64-linux/debug/lib/pkgconfig/sluice.pc)/sluice" """)
        self.check_round_trip("build/guide")


class Syntax(UsersHome):
    def check_units(self, flags: str) -> None:
        self.shell(f"""cmake -S sluice -B build -DSLUICE_CONSOLE=OFF {flags}
            ninja -C build -j {JOBS} sluice_messages $(ninja -C build -t targets all | grep -o '^pch_[A-Za-z0-9_]*')""")
        units = [unit["command"] for unit in json.loads((self.home / "build/compile_commands.json").read_text()) if "/Unity/" in unit["file"]]
        self.assertTrue(units)
        with ThreadPoolExecutor(JOBS) as pool:
            failures = [done.stdout for done in pool.map(self.attempt, (f"{unit} -fsyntax-only" for unit in units)) if done.returncode != 0]
        self.assertFalse(len(failures), "\n".join(failures))

    def test_sdk_with_fmt_10(self) -> None:
        self.check_units(f"-DSLUICE_BROKER=OFF -DCMAKE_CXX_COMPILER=clang++-19 -Dfmt_ROOT={conda(FMT_10)}")

    def test_sdk_with_fmt_11(self) -> None:
        self.check_units(f"-DSLUICE_BROKER=OFF -DCMAKE_CXX_COMPILER=clang++-19 -Dfmt_ROOT={conda(FMT_11)}")

    def test_programs(self) -> None:
        """Debian supplies the libraries that conda-forge lacks. They use another OpenSSL, so the programs are not linked."""
        self.use_newest(ALL_LIBRARIES)
        flags = "-idirafter /usr/include -idirafter /usr/include/x86_64-linux-gnu"
        self.variables |= {"CXX": "clang++", "CXXFLAGS": flags, "CFLAGS": flags}
        self.check_units("-DCMAKE_LIBRARY_ARCHITECTURE=x86_64-linux-gnu")


if __name__ == "__main__":
    unittest.main(verbosity=2)
