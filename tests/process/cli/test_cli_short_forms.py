"""Units in settings, several topics at once, single records, and the author of these changes."""
import socket

from broker import wait_until
from console_api import ApiTest


class ShortForms(ApiTest):
    def setting(self, topic, name):
        return self.api.read("topic", name=topic)["settings"][name]["value"]

    def test_settings_take_durations_and_sizes(self):
        self.topic("t", "--set", "retention.ms=3d", "--set", "retention.bytes=1.5GiB")
        self.ok("topic", "alter", "t", "--set", "segment.ms=1h30m")
        self.ok("cluster", "defaults", "--set", "max.message.bytes=2 MB")
        self.assertEqual([self.setting("t", name) for name in ("retention.ms", "retention.bytes", "segment.ms", "max.message.bytes")],
                         ["259200000", "1610612736", "5400000", "2000000"])
        self.api.post("topic/settings", name="t", settings={"retention.ms": "2w"})
        for name, value in (("retention.ms", "3M"), ("retention.ms", "1GiB"), ("retention.ms", "1h30"), ("retention.bytes", "9999999TiB")):
            self.refused("topic", "alter", "t", "--set", f"{name}={value}", status=2, says=[value, "such as"])
            self.assertEqual(self.api.call("POST", "topic/settings", name="t", settings={name: value})[0], 400)
        self.assertEqual(self.setting("t", "retention.ms"), "1209600000")

    def test_several_topics_are_checked_first_and_have_an_author(self):
        self.refused("topic", "create", "a", "b c", says=["'b c'"])
        self.ok("topic", "create", "a", "b", "a", USER="ops")
        self.ok("topic", "create", "b", "c", "--if-missing", USER="ops")
        self.ok("topic", "delete", "a", "--yes", USER="ops")
        wait_until(lambda: self.api.read("changes")["total"] == 4, "the changes")
        self.assertEqual({one["by"] for one in self.api.read("changes")["items"]}, {f"ops@{socket.gethostname()}"})
        self.ok("topic", "alter", "b", "--set", "retention.ms=1d", USER="dev")
        self.node.restart()
        self.assertEqual([self.ok("changes").out.count(name) for name in (b"ops@", b"dev@")], [4, 1])
        self.assertRegex((self.node.data / "node.json").read_text(), '"format": ?1')

    def test_a_word_or_a_whole_input_is_one_record(self):
        pretty = '{\r\n  "id": 1\r\n}\r\n'
        self.ok("produce", "t", "two\nlines", "--create", "--key", "k", given=b"not read")
        self.ok("produce", "t", "", "--key", "k", given=b"not read")
        self.ok("produce", "t", "k:[a,b]", "-K:")
        self.ok("produce", "t", "--whole", "--key", "k", given=pretty.encode())
        self.refused("produce", "t", "x", "--whole", status=2)
        self.assertEqual([one["value"] for one in self.ok("consume", "t", "--format", "json").json_lines()], ["two\nlines", "", "[a,b]", pretty])
        self.assertIn("--whole", self.ok("produce", "t", given=pretty.encode()).err)
        self.assertEqual(self.ok("produce", "t", given=b'{"id": 1}\n').err, "")
