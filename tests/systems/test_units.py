"""The units, levels and order of linking of cmake/SluiceUnits.cmake, in a small project of its own."""
import json
import pathlib
import subprocess
import tempfile
import unittest

CMAKE = pathlib.Path(__file__).resolve().parents[2] / "cmake"
PROJECT = f"""cmake_minimum_required(VERSION 3.25)
project(small LANGUAGES CXX)
set(SLUICE_UNITY ON)
set(SLUICE_LEVELS ON)
set(SLUICE_CCACHE OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
list(APPEND CMAKE_MODULE_PATH {CMAKE})
include(SluiceTargets)
add_subdirectory(low)
add_subdirectory(high)
sluice_program(program PCH none DEPENDS sluice_high)
"""
LEVEL = """#pragma once
#if defined(__OPTIMIZE_SIZE__)
#define LEVEL "small"
#elif defined(__OPTIMIZE__)
#define LEVEL "fast"
#else
#define LEVEL "plain"
#endif
using Copy = const char* (*)();
inline const char* in_all() { return LEVEL; }
inline const char* not_in_fast() { return LEVEL; }
"""
FILES = {
    "CMakeLists.txt": PROJECT,
    "level.h": LEVEL,
    "low/CMakeLists.txt": 'sluice_library(sluice_low PCH none LEVEL fast SMALL "cold.cc below/chilly.cc")\n',
    "low/hot.cc": '#include "level.h"\nCopy hot() { return in_all; }\n',
    "low/cold.cc": "",
    "low/below/chilly.cc": "",
    "low/below/other.cc": "",
    "high/CMakeLists.txt": "sluice_library(sluice_high PCH none DEPENDS sluice_low)\n",
    "high/high.cc": '#include "level.h"\nCopy hot();\nCopy high(int n) { return n == 1 ? hot() : n == 2 ? in_all : not_in_fast; }\n',
    "main.cc": '#include <stdio.h>\n#include "level.h"\nCopy high(int);\n'
               'int main(int n, char**) { high(n); printf("%s %s %s", in_all(), not_in_fast(), LEVEL); }\n',
}


class Units(unittest.TestCase):
    def configure(self, **changed):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        root = pathlib.Path(scratch.name)
        for name, text in {**FILES, **changed}.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(text)
        self.build = root / "build"
        return subprocess.run(["cmake", "-S", root, "-B", self.build, "-G", "Ninja", "-DCMAKE_CXX_COMPILER=clang++-19"],
                              capture_output=True, text=True)

    def test_named_files_and_the_rest_are_units_and_the_fastest_copy_of_a_function_is_linked(self):
        configured = self.configure()
        self.assertEqual(configured.returncode, 0, configured.stderr)
        units = set()
        for unit in json.loads((self.build / "compile_commands.json").read_text()):
            files = [pathlib.Path(line.split('"')[1]).stem for line in pathlib.Path(unit["file"]).read_text().splitlines() if '"' in line]
            units.add((" ".join(sorted(files)), [word for word in unit["command"].split() if word.startswith("-O")][-1]))
        self.assertEqual(units, {("hot other", "-O2"), ("chilly cold", "-Oz"), ("high", "-Oz"), ("main", "-O0")})
        subprocess.run(["cmake", "--build", self.build], check=True, stdout=subprocess.DEVNULL)
        self.assertEqual(subprocess.run([self.build / "program"], capture_output=True, text=True).stdout, "fast small plain")

    def test_the_quick_build_optimises_only_the_fast_units(self):
        configured = self.configure(**{"CMakeLists.txt": PROJECT.replace("set(SLUICE_LEVELS ON)", "set(SLUICE_LEVELS ON)\nset(SLUICE_QUICK ON)")})
        self.assertEqual(configured.returncode, 0, configured.stderr)
        subprocess.run(["cmake", "--build", self.build], check=True, stdout=subprocess.DEVNULL)
        self.assertEqual(subprocess.run([self.build / "program"], capture_output=True, text=True).stdout, "fast plain plain")

    def test_a_unit_that_names_a_missing_file_is_an_error(self):
        configured = self.configure(**{"low/CMakeLists.txt": "sluice_library(sluice_low PCH none FAST renamed.cc)\n"})
        self.assertNotEqual(configured.returncode, 0)
        self.assertIn("'renamed.cc'", configured.stderr)


if __name__ == "__main__":
    unittest.main()
