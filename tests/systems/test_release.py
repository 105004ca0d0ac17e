"""The stages of ./dev release and of CI. The test uses copies of the scripts, and programs that only record their calls."""
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

SCRIPTS = pathlib.Path(__file__).resolve().parents[2] / "scripts"
RECORDER = """#!/bin/sh
echo "$0 $*" >>calls
echo "$SAY"
[ "$0 $*" != "$BREAK" ]
"""


class Release(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        files = dict.fromkeys(("dev", "scripts/setup", "scripts/debian13", *(f"tests/install/{name}" for name in ("archive", "container", "first_hour", "machine"))), RECORDER)
        files |= {".gitignore": "calls\n", ".ci/passed": "", ".ci/skips": "# a comment\n\n^skipped .*: it is slow$\n", "web/page": "", "log/file": ""}
        for name, text in files.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(text)
            (self.root / name).chmod(0o755)
        for name in ("release", "stages.sh"):
            shutil.copy(SCRIPTS / name, self.root / "scripts")
        for words in ("init -q", "config user.name test", "config user.email test@localhost", "config commit.gpgSign false", "add .", "commit -qm first"):
            self.git(words)

    def git(self, words):
        return subprocess.run(["git", *words.split()], cwd=self.root, check=True, capture_output=True, text=True).stdout.strip()

    def run_script(self, *command, broken="", said=""):
        """Returns the exit status."""
        (self.root / "calls").write_text("")
        done = subprocess.run(command, cwd=self.root, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              env={"PATH": os.environ["PATH"], "BREAK": broken, "SAY": said})
        self.calls = [call for call in (self.root / "calls").read_text().splitlines() if not call.startswith("scripts/setup")]
        self.output, self.last_line = done.stdout, done.stdout.splitlines()[-1]
        return done.returncode

    def release(self, *stages, **how):
        return self.run_script("scripts/release", *stages, **how)

    def test_a_skip_fails_its_stage_unless_it_is_listed(self):
        self.assertEqual(self.release("docs", said="skipped test_a: it is slow"), 0)
        self.assertEqual(self.release("docs", said="skipped java: mvn is missing"), 1)
        self.assertIn("does not list: skipped java: mvn is missing", self.output)

    def test_the_status_names_the_commit_of_each_stage_that_has_passed_on_a_clean_tree(self):
        self.release("docs", "fuzz", broken="./dev fuzz 10")
        (self.root / "web/page").write_text("changed")
        self.release("tidy")
        self.release("status")
        self.assertRegex(self.output, f"(?s)docs +{self.git('rev-parse --short=12 HEAD')}, 0 commits ago.*tidy +never.*fuzz +never")

    def test_the_report_that_interop_rewrites_does_not_keep_later_stages_from_counting(self):
        report = self.root / "tests/interop/results.md"
        report.parent.mkdir()
        report.write_text("the last run")
        self.git("add .")
        self.git("commit -qm report")
        report.write_text("this run")
        self.release("tidy")
        self.release("status")
        self.assertRegex(self.output, f"tidy +{self.git('rev-parse --short=12 HEAD')}")

    def test_the_hash_of_the_commit_chooses_further_seeds(self):
        self.release("seeds")
        self.assertEqual(self.calls, ["./dev sim 500", f"./dev sim 50 --first {1000 + int(self.git('rev-parse HEAD')[:8], 16)}"])

    def test_ci_runs_the_stages_of_changed_folders_and_names_the_others(self):
        (self.root / "table").write_text("# name | command | folders\nbrowser | ./dev test console | dev web\nfaults  | ./dev faults 1 | log\n")
        (self.root / "web/page").write_text("changed")
        (self.root / "checked").write_text("# a comment\nHEAD\n")
        self.assertEqual(self.run_script("bash", "-ec", ". scripts/stages.sh; chosen_stages table checked; end_of_stages"), 0)
        self.assertEqual(self.calls, ["./dev test console"])
        self.assertIn("left out  faults", self.output)

    def test_a_stage_that_has_passed_later_counts_from_its_own_commit(self):
        (self.root / "table").write_text("browser | ./dev test console | web\nshop | ./dev test shop | web\n")
        (self.root / "web/page").write_text("changed")
        self.git("commit -qam later")
        (self.root / "checked").write_text("HEAD~\nbrowser HEAD\n")
        self.assertEqual(self.run_script("bash", "-ec", ". scripts/stages.sh; chosen_stages table checked; end_of_stages"), 0)
        self.assertEqual(self.calls, ["./dev test shop"])

    def test_a_failed_stage_is_named_and_the_later_ones_still_run(self):
        self.assertEqual(self.release(broken="./dev test released"), 1)
        self.assertRegex(self.last_line, r"^=== FAILED after \d+ s: released: [^;]*$")
        self.assertEqual(self.calls[-1], "./dev systems debian13")

    def test_a_failed_build_in_the_background_fails_the_run(self):
        self.assertEqual(self.release(broken="./dev build tsan"), 1)
        self.assertRegex(self.last_line, "the rest of the builds$")

    def test_idle_stages_run_beside_the_others_and_each_has_its_own_result(self):
        os.mkfifo(self.root / "pipe")
        self.assertEqual(self.run_script("bash", "-ec", """. scripts/stages.sh
            idle_stage lint sh -c 'cat pipe; exit 3'; idle_stage seeds sh -c 'chrt -p $$'
            stage tests sh -c 'echo a finding >pipe'; finish_idle_stages; end_of_stages"""), 1)
        self.assertRegex(self.output, "(?s)=== the rest of lint .*a finding.*=== the rest of seeds .*SCHED_IDLE")
        self.assertRegex(self.last_line, r"^=== FAILED after \d+ s: the rest of lint$")

    def test_a_named_stage_runs_alone(self):
        self.assertEqual(self.release("docs"), 0, self.output)
        self.assertEqual(self.calls, ["./dev docs"])
        self.assertRegex(self.last_line, "^=== all passed")

    def test_an_unknown_stage_runs_nothing(self):
        self.assertEqual(self.release("docs", "tsna"), 2)
        self.assertEqual(self.calls, [])
        self.assertIn("no stage 'tsna'", self.last_line)


if __name__ == "__main__":
    unittest.main()
