"""When ./dev runs CMake, and how it ends. The test uses a copy of the script, and a cmake that only records its arguments."""
import os
import pathlib
import pty
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

DEV = pathlib.Path(__file__).resolve().parents[2] / "dev"
CMAKE = """#!/bin/sh
[ "$1" != --list-presets ] || exit 0
echo "$1" >>calls
echo "$@" >last-call
[ "$1" != --preset ] || echo "$@" >configured
[ "$1" != "$BREAK" ] || { echo "a message of the tool"; exit 1; }
[ "$1" = --preset ] || { echo "$NINJA_STATUS"; seq -f "[%g/100] Building" 100; exit 0; }
mkdir -p "build/$2"
[ -e "build/$2/CMakeCache.txt" ] || echo "CMAKE_HOME_DIRECTORY:INTERNAL=$PWD" >"build/$2/CMakeCache.txt"
printf '%s\\n' "$@" | sed -n 's/^-D\\(.*\\)=/\\1:BOOL=/p' >>"build/$2/CMakeCache.txt"
! grep -q "$BREAK:BOOL=ON" "build/$2/CMakeCache.txt" || [ -z "$BREAK" ] || exit 1
touch "build/$2/build.ninja"
"""


class Checkout(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.scratch = pathlib.Path(scratch.name)
        self.checkout = self.scratch / "checkout"
        (self.checkout / "scripts").mkdir(parents=True)
        shutil.copy(DEV, self.checkout)
        for name in ("build_progress", "progress.py", "remove_stale", "check_tools", "packages", "run-container"):
            shutil.copy(DEV.parent / "scripts" / name, self.checkout / "scripts")
        for path, text in ((self.scratch / "cmake", CMAKE), (self.checkout / "scripts" / "setup", '#!/bin/sh\necho "$@" >>installed\n'),
                           (self.checkout / "scripts" / "on_debian", '#!/bin/sh\n[ -z "$ELSEWHERE" ]\n'),
                           (self.checkout / "scripts" / "run-gateway", '#!/bin/sh\necho both "$@"\n'),
                           (self.checkout / "scripts" / "run-broker", '#!/bin/sh\necho "$@"\n')):
            path.write_text(text)
            path.chmod(0o755)


class DevTest(Checkout):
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
        self.assertEqual((self.checkout / "configured").read_text(), "--preset release --log-level=NOTICE -DSLUICE_GATEWAY=OFF -DSLUICE_TESTS=OFF -DSLUICE_BENCH=OFF\n")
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


class OtherSystemTest(Checkout):
    """The PATH has only what the test puts there, so no real engine is ever called."""

    def setUp(self):
        super().setUp()
        for name in "bash cat dirname fold grep mkdir mktemp ninja nproc rm sed seq tee touch uname".split():
            (self.scratch / name).symlink_to(shutil.which(name))
        (self.scratch / "python3").symlink_to(sys.executable)
        self.program("clang++-21", "")

    def program(self, name, script='[ "$1" = info ] || echo "${0##*/} $*"; [ "$1" != run ] || echo "sluiced ready now"'):
        (self.scratch / name).unlink(missing_ok=True)
        (self.scratch / name).write_text(f"#!/bin/sh\n{script}\n")
        (self.scratch / name).chmod(0o755)

    def dev_run(self, flags="", broken="--preset", status=0):
        done = subprocess.run([self.checkout / "dev", "run", *flags.split()], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              env={"PATH": str(self.scratch), "ELSEWHERE": "yes", "BREAK": broken}, timeout=60)
        self.assertEqual(done.returncode, status, done.stdout)
        self.assertFalse((self.checkout / "installed").exists())
        return done.stdout

    def test_compiles_where_the_dependencies_are_there(self):
        self.program("docker")
        self.assertIn("build/release/sluiced --shards 1", self.dev_run("--shards 1", broken=""))
        self.assertNotIn("docker", self.dev_run(broken="--build", status=1))

    def test_lists_what_is_missing_without_an_engine(self):
        self.assertRegex(self.dev_run(status=1), "a message of the tool\n.*FAILED: install what is missing, or Docker or Podman")
        for name in ("cmake", "ninja", "clang++-21"):
            (self.scratch / name).unlink()
        self.assertRegex(self.dev_run(status=1), "(?s)missing: CMake 3.25 or later, Ninja, clang 19 or later.*liburing-dev")

    def test_a_missing_dependency_of_the_gateway_does_not_stop_the_next_broker(self):
        self.dev_run("--gateway", broken="GATEWAY", status=1)
        self.assertIn("build/release/sluiced", self.dev_run(broken="GATEWAY"))

    def test_takes_the_first_engine_that_works(self):
        self.program("docker", "exit 1")
        self.program("podman")
        self.assertRegex(self.dev_run("--shards 1"), r"(?s)`docker info` says why.*podman build .*podman run .* 127.0.0.1:4150:4150 .* --shards 1 ")

    def test_a_mac_uses_the_image(self):
        self.program("uname", "echo Darwin")
        self.program("docker")
        self.assertRegex(self.dev_run(broken=""), "(?s)only on Linux.*docker run")

    def test_publishes_the_ports_for_nats(self):
        self.program("docker")
        said = self.dev_run("--gateway -- --nats 127.0.0.1 --nats=localhost:4223 --nats-max-payload 2MiB")
        self.assertIn("--publish 127.0.0.1:4222:4222 --publish 127.0.0.1:4223:4223", said)
        self.assertIn("sluice-gateway --nats 0.0.0.0:4222 --nats 0.0.0.0:4223 --nats-max-payload 2MiB", said)

    def test_publishes_the_addresses_that_the_flags_name(self):
        self.program("docker")
        said = self.dev_run("--gateway --kafka-listen=localhost:9093 -- --listen 127.0.0.1:81 --otlp 127.0.0.1")
        self.assertCountEqual(re.findall(r"--publish (\S+)", said), [f"127.0.0.1:{port}:{port}" for port in (9093, 4150, 8500, 81, 4317, 4318)])
        self.assertIn("--set kafka.listen=0.0.0.0:9093", said)
        self.assertIn("docker exec sluice-dev sluice-gateway --listen 0.0.0.0:81", said)

    def test_refuses_flags_that_a_container_cannot_honour_before_it_builds(self):
        self.program("docker")
        for flags in ("--data-dir here", "--set data_dir=/tmp", "--set=data_dir=/tmp", "--kafka-listen 127.0.0.1:0", "--http-listen", "--set kafka.listen=:1"):
            self.assertNotIn("docker build -", self.dev_run(flags, status=2))


if __name__ == "__main__":
    unittest.main()
