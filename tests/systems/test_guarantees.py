"""tests/structure/guarantees.py notices a test that the table of guarantees names, and that its file does not have."""
# mypy: disallow-untyped-defs
import pathlib
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "structure"))
from guarantees import HEADING, PAGE, check_guarantees  # noqa: E402

SOURCES = {
    "a_test.cc": "TEST(Log, Keeps) {}\nTEST_F(Disk,\n       Syncs) {}\nTEST_P(Raft, Elects) {}\n// TEST(Log, Old) {}\n",
    "test_b.py": "class Crash:\n    def test_kill(self): pass\n    def helper(self): pass\nclass Stop:\n    def test_term(self): pass\n",
}
GOOD = "[a](a_test.cc) `Log.Keeps`"


def problems(tests: str, broken_rule: str = "", heading: str = HEADING) -> str:
    with tempfile.TemporaryDirectory() as root:
        page = pathlib.Path(root, PAGE)
        page.parent.mkdir(parents=True)
        for name, text in SOURCES.items():
            (page.parent / name).write_text(text)
        page.write_text(f"# Testing\n\n{heading}\n\n| a | b | c |\n|---|---|---|\n| It stays. | {tests} | {broken_rule} |\n\n"
                        "## Other tables\n\n| `Not.Checked` | |\n")
        return "\n".join(check_guarantees(root))


class Guarantees(unittest.TestCase):
    def test_existing_tests_pass(self) -> None:
        self.assertEqual(problems(f"{GOOD}, [a](a_test.cc) `Disk.Syncs`, [b](test_b.py) `Crash.test_kill`", "[a](a_test.cc) `Raft.Elects`"), "")

    def test_a_test_that_is_not_in_its_file_fails_in_each_column(self) -> None:
        for file, name in (("a_test.cc", "Log.Keep"), ("a_test.cc", "Disk.Keeps"), ("a_test.cc", "Log.Old"), ("gone_test.cc", "Log.Keeps"),
                           ("test_b.py", "Crash.test_term"), ("test_b.py", "Crash.helper")):
            with self.subTest(name):
                self.assertIn(f"{file} has no test {name}.", problems(f"{GOOD}, [x]({file}) `{name}`"))
                self.assertIn(f"{file} has no test {name}.", problems(GOOD, f"[x]({file}) `{name}`"))

    def test_a_table_that_checks_nothing_fails(self) -> None:
        self.assertIn("put a link to its file before the test Log.Keeps", problems("`Log.Keeps`"))
        self.assertIn("'It stays.' names no test", problems("[a](a_test.cc)"))
        self.assertIn("there is no table", problems(GOOD, heading="## Renamed"))


if __name__ == "__main__":
    unittest.main()
