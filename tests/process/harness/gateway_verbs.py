"""Types the verbs of `sluice gateway`, and writes the records that gateways would write."""
import json
import shlex
import time


class GatewayVerbs:
    """For a GatewayTest. The commands use the admin socket, unless they get a user's `line`."""

    def attempt(self, words, line=None, **more):
        return self.run_cli("gateway", *shlex.split(words), SLUICE_BROKER=line or str(self.node.data), **more)

    def verb(self, words, status=0, **more):
        done = self.attempt(words, **more)
        self.assertEqual(done.status, status, f"{words}: {done.err}{done.out}")
        return done

    def fails(self, words, *says, status=1, line=None):
        return self.refused("gateway", *shlex.split(words), status=status, says=says, SLUICE_BROKER=line or str(self.node.data))

    def told(self, words, **more):
        done = self.attempt(words + " --output json", **more)
        self.assertIn(done.status, (0, 3, 4), done.err)
        return done.json()

    def stored(self, key):
        return json.loads(self.platform().ask("GET", f"/v1/kv/sluice-gateway/{key}?raw").body)

    def problems(self):
        return [problem["code"] for problem in self.told("status")["problems"]]

    def write_records(self, topic, pairs):
        lines = (json.dumps({"key": key, "value": json.dumps(value)}) + "\n" for key, value in pairs)
        self.local(f"produce {topic} --create --format json", given="".join(lines).encode())

    def write_figures(self, gateway, age_s=0, of="sluice-gateway", **members):
        time_ms = int((time.time() - age_s) * 1000)
        usual = {"gateway": gateway, "version": "9.9", "state": "up", "time_ms": time_ms, "started_ms": time_ms - 3_600_000}
        self.write_records(f"{of}.figures", [(gateway, usual | members)])
