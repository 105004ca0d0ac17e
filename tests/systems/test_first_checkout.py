"""scripts/as_first_checkout gives a new clone the path of the first one."""
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

SCRIPT = pathlib.Path(__file__).resolve().parents[2] / "scripts" / "as_first_checkout"


@unittest.skipIf(subprocess.run(["unshare", "--mount", "true"], capture_output=True).returncode, "this user may not mount")
class FirstCheckoutTest(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.scratch = pathlib.Path(scratch.name).resolve()
        self.first, self.second = self.scratch / "first", self.scratch / "second"
        (self.first / "scripts").mkdir(parents=True)
        shutil.copy(SCRIPT, self.first / "scripts")
        self.git("init")
        self.git("add", ".")
        self.git("-c", "user.name=test", "-c", "user.email=test@example.org", "commit", "--no-gpg-sign", "-m", "a script")
        self.assertEqual(self.seen_from(self.first), [str(self.first), "first"])

    def git(self, *arguments):
        subprocess.run(["git", *arguments], cwd=self.first, check=True, capture_output=True)

    def seen_from(self, checkout):
        """Returns the command's directory, and the name of the checkout whose files it finds there."""
        (checkout / "name").write_text(checkout.name)
        done = subprocess.run([checkout / "scripts" / SCRIPT.name, "sh", "-c", "pwd; cat name; exit 7"], capture_output=True, text=True,
                              env={**os.environ, "CCACHE_DIR": str(self.scratch / "cache")})
        self.assertEqual(done.returncode, 7, done.stderr)
        return done.stdout.splitlines()[-2:]

    def test_a_new_clone_has_its_own_files_at_the_first_path(self):
        self.git("clone", ".", self.second)
        self.assertEqual(self.seen_from(self.second), [str(self.first), "second"])
        self.assertEqual((self.first / "name").read_text(), "first")
        shutil.rmtree(self.first)
        self.assertEqual(self.seen_from(self.second), [str(self.first), "second"])

    def test_a_clone_with_a_build_stays_in_place(self):
        self.git("clone", ".", self.second)
        (self.second / "build").mkdir()
        self.assertEqual(self.seen_from(self.second), [str(self.second), "second"])

    def test_a_clone_that_needs_the_first_one_stays_in_place(self):
        self.git("clone", "--shared", ".", self.second)
        self.assertEqual(self.seen_from(self.second), [str(self.second), "second"])


if __name__ == "__main__":
    unittest.main()
