"""What CMake needs and says without a preset, alone and inside another project. These tests compile none of Sluice's sources."""
# mypy: disallow-untyped-defs
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
PARENT = f"""cmake_minimum_required(VERSION 3.25)
project(parent LANGUAGES CXX)
add_custom_target(messages)
set(others not_a_library)
add_subdirectory("{ROOT}" sluice)
function(print_targets folder)
  get_directory_property(targets DIRECTORY ${{folder}} BUILDSYSTEM_TARGETS)
  foreach(target ${{targets}})
    message("target=${{target}}")
  endforeach()
  get_directory_property(folders DIRECTORY ${{folder}} SUBDIRECTORIES)
  foreach(inner ${{folders}})
    print_targets(${{inner}})
  endforeach()
endfunction()
print_targets("{ROOT}")
"""


class Configure(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def cmake(self, *flags: str, source: pathlib.Path = ROOT, status: int = 0, **variables: str) -> str:
        """Returns CMake's messages as one line."""
        done = subprocess.run(["cmake", "-S", source, "-B", self.folder / "build", "-G", "Ninja", *flags], capture_output=True, text=True,
                              env={"PATH": os.environ["PATH"], **variables})
        self.assertEqual(done.returncode, status, done.stderr)
        return " ".join(done.stderr.split())

    def mentions(self, pattern: str) -> set[str]:
        """Returns what the cache and the rules of the build have of this pattern."""
        text = "".join((self.folder / "build" / name).read_text() for name in ("CMakeCache.txt", "build.ninja", "CMakeFiles/rules.ninja"))
        return set(re.findall(pattern, text.replace(str(ROOT), "")))

    def test_one_message_names_all_that_is_missing_and_the_next_run_finds_it(self) -> None:
        hidden = [f"-DCMAKE_FIND_ROOT_PATH_MODE_{kind}=ONLY" for kind in ("INCLUDE", "LIBRARY", "PACKAGE")]
        said = self.cmake(*hidden, f"-DCMAKE_FIND_ROOT_PATH={self.folder}", "-DCMAKE_CXX_COMPILER=g++-12", status=1,
                          PKG_CONFIG_LIBDIR=str(self.folder))
        self.assertEqual(said.count("CMake Error"), 1, said)
        for part in ("clang-19", "libasio-dev", "libraft-dev", "libprotobuf-dev", "fmt-devel", "cpp-expected", "-DSLUICE_BROKER=OFF"):
            self.assertIn(part, said)
        named = set(said.partition("apt install")[2].partition("Fedora")[0].split())
        self.assertEqual(named - set(re.split(r"[\s|]", (ROOT / "scripts/packages").read_text())) - {"libraft-dev"}, set())
        self.cmake("-DCMAKE_FIND_ROOT_PATH=")

    def test_a_parent_project_sees_only_our_names_and_needs_no_generator_of_code(self) -> None:
        (self.folder / "CMakeLists.txt").write_text(PARENT)
        targets = re.findall(r"target=(\S+)", self.cmake(source=self.folder, CXX="g++-12", CC="gcc-12"))
        self.assertIn("sluice_shared", targets)
        self.assertEqual([name for name in targets if not name.startswith("sluice_")], [])
        self.assertEqual(self.mentions(r"(?i:python)|protoc\b|liburing|not_a_library|CMAKE_BUILD_TYPE:STRING=\w+"), set())

    def test_the_command_line_needs_none_of_the_brokers_libraries(self) -> None:
        self.cmake("-DSLUICE_BROKER=OFF", "-DSLUICE_CLI=ON")
        self.assertEqual(self.mentions(r"build sluiced?:|lib(?:raft|uring|ldns|curl|pugixml|prometheus|protobuf)|-lsluice_\w+"), {"build sluice:"})

    def test_a_clang_and_an_llhttp_in_a_folder_of_the_user_are_taken(self) -> None:
        for name in ("lib/libllhttp.so", "include/llhttp.h"):
            (self.folder / name).parent.mkdir()
            (self.folder / name).touch()
        (self.folder / "clang++").symlink_to(str(shutil.which("clang++-19")))
        self.cmake("-DSLUICE_BROKER=OFF", "-DSLUICE_CLI=ON", f"-DCMAKE_PREFIX_PATH={self.folder}", CXX=f"{self.folder}/clang++")
        wanted = {f"{self.folder}/clang++", f" {self.folder}/lib/libllhttp.so", f"-isystem {self.folder}/include"}
        self.assertEqual(self.mentions("|".join(map(re.escape, [*wanted, "llhttp.c.o"]))), wanted)

    def test_both_linkers_export_the_same_names(self) -> None:
        source = """namespace sluice { struct Client { ~Client(); void close(); struct Impl { void run(); }; };
            Client::~Client() {} void Client::close() {} void Client::Impl::run() {} }"""
        for linker in ("bfd", "mold"):
            subprocess.run(["g++-12", "-shared", "-fPIC", f"-fuse-ld={linker}", f"-Wl,--version-script={ROOT}/packaging/exported.map",
                            "-xc++", "-", "-o", self.folder / "a.so"], input=source, text=True, check=True)
            shown = subprocess.check_output(["nm", "-DC", "--defined-only", self.folder / "a.so"], text=True)
            self.assertEqual(set(re.findall(r"sluice::Client::(\S+)", shown)), {"~Client()", "close()"}, linker)

    def test_the_manifest_of_vcpkg_has_the_version_of_the_project(self) -> None:
        version = json.loads((ROOT / "vcpkg.json").read_text())["version"]
        self.assertIn(f"project(sluice VERSION {version} ", (ROOT / "CMakeLists.txt").read_text())


if __name__ == "__main__":
    unittest.main()
