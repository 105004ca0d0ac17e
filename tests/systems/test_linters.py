"""Each linter fails on a planted fault. scripts/lint runs this, because `./dev test` does not install the linters."""
import json
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
USE_AFTER_FREE = "int planted(bool early) {\n  int* value = new int(1);\n  if (early) delete value;\n  const int read = *value;\n  if (!early) delete value;\n  return read;\n}\n"


class Linters(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def analyse(self, source):
        self.write("scripts/tidy", (ROOT / "scripts/tidy").read_text())
        shutil.copy(ROOT / ".clang-tidy", self.root)
        self.write("broker/a.cc", source)
        self.write("build/Unity/a.cxx", f'#include "{self.root}/broker/a.cc"\n')
        self.write("build/compile_commands.json", json.dumps([{"file": f"{self.root}/build/Unity/a.cxx", "command": "c++ -o CMakeFiles/a.dir/a.o"}]))
        return subprocess.run([sys.executable, "scripts/tidy", "build", "--analyse"], cwd=self.root, capture_output=True, text=True)

    def test_the_analyser_follows_paths_through_the_files_of_a_unit(self):
        done = self.analyse(USE_AFTER_FREE)
        self.assertEqual(done.returncode, 1, done.stdout)
        self.assertRegex(done.stderr, r"broker/a.cc:4:\d+: error: Use of memory after it is freed")
        self.assertEqual(self.analyse("int sound() { return 1; }\n").returncode, 0)

    def test_typescript_has_a_linter(self):
        self.write("new.ts", "export const same = (value: number) => value === NaN;\n")
        done = subprocess.run([ROOT / "scripts/pages", "lint", self.root / "new.ts"], capture_output=True, text=True)
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        self.assertIn("use-isnan", done.stdout)


if __name__ == "__main__":
    unittest.main()
