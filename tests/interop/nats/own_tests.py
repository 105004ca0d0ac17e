"""nats-py's own tests of one server pass on the gateway. Some of them have short time limits, so nothing runs beside them."""
import subprocess

from nats import sites
from nats.programs import nats_py_sources, python
from workers import ALL_CORES


class NatsPy(sites.Sluice):
    needs, cores = [nats_py_sources], ALL_CORES

    def test_all_pass(self):
        self.assertEqual(self.gateway("--nats", "127.0.0.1").ports["nats"], 4222)
        done = subprocess.run([*python("own_tests.py"), nats_py_sources()], capture_output=True, text=True, timeout=240)
        self.assertRegex(done.stdout, r"Ran \d+ tests", done.stderr[-4000:])
        self.assertEqual(done.returncode, 0, done.stdout)
