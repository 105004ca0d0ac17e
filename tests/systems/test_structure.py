"""tests/structure/check_structure.py refuses each kind of forbidden include."""
import pathlib
import sys
import tempfile
import unittest
from unittest import mock

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "structure"))
import check_structure  # noqa: E402


class Includes(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(mock.patch.object(check_structure, "ROOT", str(self.root)))

    def write(self, path, *headers):
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_text("".join(f'#include "{header}"\n' for header in headers))
        return path

    def test_the_clients_keep_their_order(self):
        for path, allowed, refused in (("client/core/a.cc", "protocol/transport/net/tcp.h", "broker/core/commands.h"),
                                       ("client/agent/supervisor/a.cc", "client/agent/mesh/agent.h", "client/cli/base/session.h"),
                                       ("client/agent/mesh/a.cc", "client/agent/xds/names.h", "client/agent/supervisor/scaler.h"),
                                       ("client/cli/base/a.cc", "client/agent/notes.h", "client/cli/config/config.h"),
                                       ("client/cli/auth/a.cc", "client/cli/owners/owners.h", "client/cli/apply/plan.h"),
                                       ("client/cli/run/a.cc", "protocol/platform/label.h", "client/core/cluster.h")):
            with self.subTest(path):
                [problem] = check_structure.check_includes(self.write(path, allowed, refused))[:1]
                self.assertTrue(problem.startswith(f"{path}:2: "), problem)

    def test_the_clients_share_few_rules_with_the_broker(self):
        headers = [f"broker/core/rule_{nth}.h" for nth in range(check_structure.MOST_SHARED_RULES + 1)]
        self.assertEqual(check_structure.check_shared_rules([self.write("client/cli/a.cc", *headers[1:])]), [])
        self.assertEqual(len(check_structure.check_shared_rules([self.write("client/cli/a.cc", *headers)])), 1)

    def test_the_includes_of_fmt_suit_its_later_versions(self):
        for header, call, problems in (("core", "format", 1), ("format", "format", 0), ("format", "join", 1), ("ranges", "join", 0)):
            (self.root / "a.cc").write_text(f"#include <fmt/{header}.h>\nauto text = fmt::{call}();\n")
            self.assertEqual(len(check_structure.check_fmt("a.cc")), problems, (header, call))


if __name__ == "__main__":
    unittest.main()
