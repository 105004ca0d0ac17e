"""Tests scripts/setup with an apt that only records its arguments."""
import pathlib
import subprocess
import tempfile
import unittest

SETUP = pathlib.Path(__file__).resolve().parents[2] / "scripts" / "setup"
CODENAME = subprocess.run(["sh", "-c", ". /etc/os-release; echo $VERSION_CODENAME"], capture_output=True, text=True).stdout.strip()
FAKES = {
    "id": "echo 0",
    "dpkg-query": '[ "$3" = "$MISSING" ] || echo installed',
    "pkg-config": "echo $RAFT",
    "apt-config": 'echo "sources=\'$SOURCES/\'"',
    "apt-get": """
case "$*" in
  *indextargets*) echo "$TARGETS" ;;
  *update) echo update >>"$SOURCES/../calls"; [ ! -e "$SOURCES/sluice-backports.sources" ] || [ -z "$BAD_KEY" ] ;;
  *) echo "$*" | sed 's/.* install -y/install -y/' >>"$SOURCES/../calls" ;;
esac""",
    # Only the backports have the version that Sluice needs.
    "apt-cache": """
[ "$2" = opentelemetry-proto ] || echo "libraft-dev | 0.15.0-1 | main"
[ ! -e "$SOURCES/sluice-backports.sources" ] || echo "libraft-dev | 0.22.1-1~bpo | backports" """}


class SetupTest(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.scratch = pathlib.Path(scratch.name)
        self.sources = self.scratch / "sources"
        self.backports = self.sources / "sluice-backports.sources"
        for folder in ("bin", "sources"):
            (self.scratch / folder).mkdir()
        for name, script in FAKES.items():
            program = self.scratch / "bin" / name
            program.write_text(f"#!/bin/sh\n{script}\n")
            program.chmod(0o755)

    def setup_script(self, raft="", origin="Debian", bad_key="", missing=""):
        targets = f"{CODENAME}-security|{origin}|http://security.example\n{CODENAME}|{origin}|http://mirror.example/debian"
        return subprocess.run([SETUP, "build", "gateway"], capture_output=True, text=True, timeout=60, stdin=subprocess.DEVNULL,
                              env={"PATH": f"{self.scratch}/bin:/usr/bin:/bin", "SOURCES": str(self.sources), "RAFT": raft,
                                   "TARGETS": targets, "BAD_KEY": bad_key, "MISSING": missing})

    def calls(self):
        file = self.scratch / "calls"
        return file.read_text().splitlines() if file.exists() else []

    def test_does_nothing_where_all_is_installed(self):
        done = self.setup_script(raft="0.22.1")
        self.assertEqual((done.returncode, done.stderr, self.calls()), (0, "", []))

    def test_takes_libraft_from_debians_backports(self):
        done = self.setup_script(raft="0.15.0")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn(f"URIs: http://mirror.example/debian\nSuites: {CODENAME}-backports\n", self.backports.read_text())
        self.assertEqual(self.calls(), ["update", "update", "install -y --no-install-recommends libraft-dev=0.22.1-1~bpo"])

    def test_takes_opentelemetry_from_the_backports_where_libraft_is_installed(self):
        done = self.setup_script(raft="0.22.1", missing="opentelemetry-proto")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertTrue(self.backports.exists())
        self.assertEqual(self.calls(), ["update", "update", "install -y --no-install-recommends opentelemetry-proto"])

    def test_adds_no_source_for_a_package_that_apt_knows(self):
        done = self.setup_script(raft="0.22.1", missing="mold")
        self.assertEqual((done.returncode, self.calls()), (0, ["update", "install -y --no-install-recommends mold"]))

    def test_adds_no_source_to_another_system(self):
        done = self.setup_script(origin="Ubuntu")
        self.assertEqual(done.returncode, 1)
        self.assertIn("install libraft-dev 0.22 by hand", done.stderr)
        self.assertEqual((list(self.sources.iterdir()), self.calls()), ([], ["update"]))

    def test_removes_a_source_that_apt_refuses(self):
        done = self.setup_script(bad_key="yes")
        self.assertEqual(done.returncode, 1)
        self.assertIn("apt-get update failed", done.stderr)
        self.assertEqual(list(self.sources.iterdir()), [])


if __name__ == "__main__":
    unittest.main()
