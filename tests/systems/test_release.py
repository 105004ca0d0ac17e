"""The stages of ./dev release. The test uses copies of the scripts, and programs that only record their calls."""
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

SCRIPTS = pathlib.Path(__file__).resolve().parents[2] / "scripts"
RECORDER = """#!/bin/sh
echo "$0 $*" >>calls
[ "$0 $*" != "$BREAK" ]
"""


class Release(unittest.TestCase):
    def release(self, *stages, broken=""):
        """Returns the exit status."""
        with tempfile.TemporaryDirectory() as scratch:
            root = pathlib.Path(scratch)
            for name in ("dev", "scripts/setup", "scripts/debian13", "tests/install/container", "tests/install/first_hour"):
                (root / name).parent.mkdir(parents=True, exist_ok=True)
                (root / name).write_text(RECORDER)
                (root / name).chmod(0o755)
            for name in ("release", "stages.sh"):
                shutil.copy(SCRIPTS / name, root / "scripts")
            (root / "calls").touch()
            done = subprocess.run([root / "scripts" / "release", *stages], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                                  env={**os.environ, "BREAK": broken})
            self.calls = [call for call in (root / "calls").read_text().splitlines() if not call.startswith("scripts/setup")]
        self.last_line = done.stdout.splitlines()[-1]
        return done.returncode

    def test_a_failed_stage_is_named_and_the_later_ones_still_run(self):
        self.assertEqual(self.release(broken="./dev test released"), 1)
        self.assertRegex(self.last_line, r"^=== FAILED after \d+ s: released: [^;]*$")
        self.assertEqual(self.calls[-1], "./dev systems debian13")

    def test_a_failed_build_in_the_background_fails_the_run(self):
        self.assertEqual(self.release(broken="./dev build tsan"), 1)
        self.assertRegex(self.last_line, "the rest of the builds$")

    def test_a_named_stage_runs_alone(self):
        self.assertEqual(self.release("docs"), 0)
        self.assertEqual(self.calls, ["./dev docs"])
        self.assertRegex(self.last_line, "^=== all passed")

    def test_an_unknown_stage_runs_nothing(self):
        self.assertEqual(self.release("docs", "tsna"), 2)
        self.assertEqual(self.calls, [])
        self.assertIn("no stage 'tsna'", self.last_line)


if __name__ == "__main__":
    unittest.main()
