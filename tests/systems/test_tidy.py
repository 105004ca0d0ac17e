"""Which lines scripts/tidy gives to clang-tidy, in a small repository of its own. clang-tidy is a stand-in that shows its filter."""
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

TIDY = pathlib.Path(__file__).resolve().parents[2] / "scripts" / "tidy"


class Tidy(unittest.TestCase):
    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def test_all_new_code_is_checked_and_nothing_else(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.root = pathlib.Path(scratch.name).resolve()
        environment = {"PATH": f"{self.root}/bin:{os.environ['PATH']}"}
        self.write("bin/clang-tidy-19", '#!/bin/sh\nprintf "%s\\n" "$@" | sed -n "s/^--line-filter=//p"; exit 1\n')
        (self.root / "bin/clang-tidy-19").chmod(0o755)
        self.write("scripts/tidy", "")
        shutil.copy(TIDY, self.root / "scripts")
        sources = ["a/changed.cc", "a/commented.cc", "a/same.cc"]
        for name in [*sources, "a/header.h"]:
            self.write(name, "int old;\n")
        unit = self.root / "build/Unity/unity_a_cxx.cxx"
        self.write(unit, "".join(f'#include "{self.root / name}"\n' for name in sources))
        command = "c++ -include-pch CMakeFiles/pch_base.dir/a.pch -o a/CMakeFiles/sluice_a.dir/a.o"
        self.write("build/compile_commands.json", json.dumps([{"file": str(unit), "command": command}]))
        for command in ("init -q", "add a", "-c user.name=test -c user.email=test@localhost commit -qm old"):
            subprocess.run(["git", *command.split()], cwd=self.root, env=environment, check=True)
        self.write("a/changed.cc", "int old;\n// why\nint added;\nint more;\n")
        self.write("a/commented.cc", '#include "a/header.h"\n// why\nint old;\n')
        self.write("a/header.h", "int first;\nint old;\n")
        self.write("tests/new_fuzz.cc", "int fuzz;\n")

        done = subprocess.run([sys.executable, "scripts/tidy", "build", "HEAD"], cwd=self.root, env=environment,
                              capture_output=True, text=True)
        checked = {file["name"]: file["lines"] for line in done.stderr.split() for file in json.loads(line)}
        self.assertEqual(checked, {"a/changed.cc": [[3, 4]], "a/header.h": [[1, 1]], "tests/new_fuzz.cc": [[1, 2]]})
        self.assertIn("2 of their 2 units", done.stdout)
        self.assertEqual(done.returncode, 1)


if __name__ == "__main__":
    unittest.main()
