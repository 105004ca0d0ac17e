"""When ./dev runs CMake, and how it ends. The test uses a copy of the script, and a cmake that only records its arguments."""
import os
import pathlib
import pty
import re
import shutil
import subprocess
import tempfile
import unittest

DEV = pathlib.Path(__file__).resolve().parents[2] / "dev"
CMAKE = """#!/bin/sh
echo "$1" >>calls
echo "$@" >last-call
[ "$1" != --preset ] || echo "$@" >configured
[ "$1" != "$BREAK" ] || { echo "a message of the tool"; exit 1; }
[ "$1" = --preset ] || { echo "$NINJA_STATUS"; seq -f "[%g/100] Building" 100; exit 0; }
mkdir -p "build/$2"
[ -e "build/$2/CMakeCache.txt" ] || echo "CMAKE_HOME_DIRECTORY:INTERNAL=$PWD" >"build/$2/CMakeCache.txt"
printf '%s\\n' "$@" | sed -n 's/^-D\\(.*\\)=/\\1:BOOL=/p' >>"build/$2/CMakeCache.txt"
touch "build/$2/build.ninja"
"""


class DevTest(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.scratch = pathlib.Path(scratch.name)
        self.checkout = self.scratch / "checkout"
        (self.checkout / "scripts").mkdir(parents=True)
        shutil.copy(DEV, self.checkout)
        for name in ("build_progress", "progress.py", "remove_stale"):
            shutil.copy(DEV.parent / "scripts" / name, self.checkout / "scripts")
        for path, text in ((self.scratch / "cmake", CMAKE), (self.checkout / "scripts" / "setup", '#!/bin/sh\necho "$@" >>installed\n'),
                           (self.checkout / "scripts" / "run-gateway", '#!/bin/sh\necho both "$@"\n'),
                           (self.checkout / "scripts" / "run-broker", '#!/bin/sh\necho "$@"\n')):
            path.write_text(text)
            path.chmod(0o755)

    def build(self, checkout):
        """Returns the arguments that `./dev build` gave to cmake."""
        (checkout / "calls").unlink(missing_ok=True)
        subprocess.run([checkout / "dev", "build"], check=True, capture_output=True, timeout=60,
                       env={**os.environ, "SLUICE_PRESET": "", "PATH": f"{self.scratch}:{os.environ['PATH']}"})
        return (checkout / "calls").read_text().split()

    def run_broker(self, *flags, broken="", errors=subprocess.PIPE):
        return subprocess.run([self.checkout / "dev", "run", "--shards", "1", *flags], stdout=subprocess.PIPE, stderr=errors, text=True,
                              env={**os.environ, "SLUICE_PRESET": "", "PATH": f"{self.scratch}:{os.environ['PATH']}", "BREAK": broken})

    def test_run_shows_its_progress_on_a_terminal_and_says_what_it_built(self):
        reading, writing = pty.openpty()
        self.addCleanup(os.close, writing)
        self.assertEqual(self.run_broker(errors=writing).stdout, "build/release/sluiced --shards 1\n")
        os.write(writing, b"end\n")
        with open(reading) as terminal:
            shown = "".join(iter(terminal.readline, "end\n"))
        self.assertRegex(shown, r"(?s)step 50 of 100 after \d+ s, about \d+ s to go.*./dev run: built sluiced and sluice in \d+ s\n$")

    def test_run_shows_its_progress_in_a_log(self):
        steps = re.findall(r"run: step (\d+) of 100 after", self.run_broker().stderr)
        self.assertEqual(list(map(int, steps)), list(range(5, 101, 5)))

    def test_run_starts_no_broker_after_a_failed_build(self):
        for step in ("--preset", "--build"):
            with self.subTest(step):
                done = self.run_broker(broken=step)
                self.assertEqual((done.returncode, done.stdout), (1, ""))
                self.assertRegex(done.stderr, r"(?s)a message of the tool.*./dev run: FAILED after \d+ s: the build\n$")

    def test_run_builds_and_starts_the_gateway_only_with_its_flag(self):
        self.run_broker()
        self.assertNotIn("sluice-gateway", (self.checkout / "last-call").read_text())
        self.assertEqual(self.run_broker("--gateway", "--", "--reuse-port").stdout, "both build/release/sluiced --shards 1 -- --reuse-port\n")
        self.assertIn("sluice-gateway", (self.checkout / "last-call").read_text())

    def test_run_installs_and_configures_only_what_it_needs(self):
        self.run_broker()
        self.assertEqual((self.checkout / "installed").read_text(), "build libraries\n")
        self.assertEqual((self.checkout / "configured").read_text(), "--preset release -DSLUICE_GATEWAY=OFF -DSLUICE_TESTS=OFF -DSLUICE_BENCH=OFF\n")
        self.run_broker("--gateway")
        self.assertIn("-DSLUICE_GATEWAY=ON", (self.checkout / "configured").read_text())

    def test_configures_once(self):
        self.assertEqual(self.build(self.checkout), ["--preset", "--build"])
        self.assertEqual(self.build(self.checkout), ["--build"])

    def test_configures_again_after_packages_were_installed(self):
        self.build(self.checkout)
        os.utime(self.checkout / "build" / "release" / "build.ninja", (0, 0))  # older than the last change by dpkg
        self.assertEqual(self.build(self.checkout), ["--preset", "--build"])
        self.assertEqual(self.build(self.checkout), ["--build"])

    def test_an_upgraded_header_of_the_system_is_compiled_again_although_its_time_is_old(self):
        self.build(self.checkout)
        build = self.checkout / "build" / "release"
        rules = "rule cc\n  command = echo $out: $header >$out.d && touch $out\n  depfile = $out.d\n  deps = gcc\n"
        for name in ("kept", "upgraded"):
            (self.scratch / f"{name}.h").touch()
            rules += f"build {name}.pch: cc\n  header = {self.scratch}/{name}.h\n"
        (build / "build.ninja").write_text(rules)
        subprocess.run(["ninja", "-C", build], check=True, capture_output=True)
        for path, seconds in ((self.scratch / "upgraded.h", 1), (build / "upgraded.pch", 2), (build / "build.ninja", 2)):
            os.utime(path, (seconds, seconds))
        self.build(self.checkout)
        self.assertEqual([path.name for path in build.glob("*.pch")], ["kept.pch"])

    def test_a_copied_checkout_compiles_its_own_sources(self):
        self.build(self.checkout)
        (self.checkout / "build" / "release" / "object").touch()
        copy = self.scratch / "copy"
        shutil.copytree(self.checkout, copy)
        self.assertEqual(self.build(copy), ["--preset", "--build"])
        self.assertFalse((copy / "build" / "release" / "object").exists())
        self.assertIn(str(copy), (copy / "build" / "release" / "CMakeCache.txt").read_text())
        self.assertEqual(self.build(self.checkout), ["--build"])  # the copy did not change the original


if __name__ == "__main__":
    unittest.main()
