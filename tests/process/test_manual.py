"""Types the commands of the manual as a reader would, and checks that its generated pages are current.

A command that ends with `# prints TEXT` must print exactly that. tests/structure/links.py checks the links.
"""
import os
import pathlib
import re
import select
import subprocess
import sys
import urllib.request

from broker import wait_until
from cli import LIMIT_S, CliTest, binary

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "scripts"))
import reference  # noqa: E402


def blocks(page, language):
    return re.findall(rf"^```{language}\n(.*?)^```", (ROOT / page).read_text(), re.MULTILINE | re.DOTALL)


def programs():
    return pathlib.Path(binary()).parent


class TypingTest(CliTest):
    def setUp(self):
        super().setUp()
        (self.scratch / "build").mkdir()
        (self.scratch / "build/release").symlink_to(programs())
        self.assignments = ""

    def type_line(self, line):
        if re.fullmatch(r"\w+=\S+", line):
            self.assignments += line + "\n"
            return ""
        background = line.endswith("&")
        command = ("exec " + line[:-1] if background else line).replace("127.0.0.1:9092", self.node.address)
        shell = subprocess.Popen(["bash", "-o", "pipefail", "-c", self.assignments + command], cwd=self.scratch, text=True,
                                 env=self.environment(), stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.addCleanup(self._end_process, shell)
        if background:
            self.assertTrue(select.select([shell.stderr], [], [], LIMIT_S)[0], f"{line} says nothing")
            return ""
        printed, said = shell.communicate(timeout=LIMIT_S)
        self.assertEqual(shell.returncode, 0, f"{line}\n{said}")
        if expected := line.partition("# prints ")[2]:
            self.assertEqual(printed.strip(), expected, line)
        return printed

    def type_block(self, block):
        return "".join(self.type_line(line) for line in block.splitlines())


class Commands(TypingTest):
    def test_the_readme(self):
        for line in blocks("README.md", "sh")[0].splitlines():  # these commands have built this test
            self.assertIn(f"\n{line.partition('#')[0].strip()} ", (ROOT / "dev").read_text())
        steps = re.findall(r"(?m)^\$ (.*)\n((?:[^$].*\n)*)", blocks("README.md", "console")[0])
        self.assertEqual([(command, self.type_line(command)) for command, _ in steps], steps)
        self.assertEqual(len(steps), 5)

    def test_the_program_of_the_readme(self):
        self.topic("orders", "--partitions", "1")
        (self.scratch / "main.cc").write_text(blocks("README.md", "cpp")[0])
        library = programs() / "lib"
        self.type_line(f"g++-12 -std=c++20 -Wall -Werror main.cc -I {ROOT}/client/include -L {library} -lsluice -Wl,-rpath,{library}")
        self.assertEqual(self.type_line(f"SLUICE_BROKER=127.0.0.1:{self.node.native_port} ./a.out"), "order 18: 3.10 EUR\n")

    def test_key_value_topics(self):
        self.type_line("PATH=build/release:$PATH")
        self.assertRegex(self.type_block(blocks("docs/develop/key-value.md", "sh")[0]), r"apple +1 +4")

    def test_buckets(self):
        self.type_line("PATH=build/release:$PATH")
        self.assertRegex("".join(map(self.type_block, blocks("docs/operate/buckets.md", "sh"))), r"(?s)17.pdf +7 B.*reports +0 B +50")
        self.assertEqual((self.scratch / "copy.pdf").read_text(), "a scan\n")

    def test_waiting_for_a_backlog(self):
        self.type_line("PATH=build/release:$PATH")
        self.type_block(blocks("docs/operate/backlog.md", "sh")[0])
        self.assertEqual(self.ok("queue", "describe", "mailer", "--output", "json").json()["done"], 1)

    def test_the_user_for_keda(self):
        admin = {"SLUICE_BROKER": str(self.node.data)}
        self.ok("apply", "-f", "-", given=blocks("docs/operate/backlog.md", "yaml")[0].encode(), **admin)
        self.assertIn("sluice://keda:", self.ok("auth", "user", "rotate", "keda", **admin).out.decode())

    def test_work_queues(self):
        self.type_line("PATH=build/release:$PATH")
        self.assertRegex("".join(map(self.type_block, blocks("docs/develop/queues.md", "sh"))), r"mailer +0 +0 +1 +0 ")
        self.ok("produce", "mail", given=b"poison\n" * 20)
        self.ok("work", "mail", "--queue", "mailer", "--until-empty", "--parallel", "4", "--", "sh", "-c", "echo no mailbox >&2; exit 65")
        commands = re.sub(r"(redrive|purge) .*", r"\g<0> --yes", "".join(blocks("docs/operate/queues.md", "sh")))
        self.assertRegex(self.type_block(commands), r"mail/0/17 +dead +1 .* no mailbox +- +poison")

    def test_first_records_with_a_kill_after_each_step(self):
        for block in blocks("docs/start/first-records.md", "sh"):
            self.type_block(block)
            self.node.kill()
            self.node.start()
        groups = self.ok("group", "list", "--output", "json").json()
        self.assertEqual({group["group"]: group["lag"] for group in groups}, {"billing": 0, "shipping": 0})


class ShortManual(TypingTest):
    BROKER = {"settings": {"metrics.listen": "127.0.0.1:0"}}

    def setUp(self):
        super().setUp()
        self.type_line("PATH=build/release:$PATH")

    def leave_shipping_one_record_behind(self):
        self.ok("produce", "orders.placed", "--create", given=b"2 apples\n1 pear\n")
        self.ok("consume", "orders.placed", "--group", "shipping", "--count", "1")

    def test_kafka_clients(self):
        """tests/interop/java/manual.py runs the program in Java."""
        page = "docs/develop/kafka-clients.md"
        [program] = blocks(page, "python")
        (self.scratch / "payments.py").write_text(program.replace("127.0.0.1:9092", self.node.address))
        self.type_line(f"{sys.executable} payments.py {re.search('# prints .*', program)[0]}")
        self.assertEqual(self.type_line("sluice consume payments --group billing"), "")
        self.type_line(f"SLUICE_BROKER={self.node.data}")
        self.assertIn("sasl.jaas.config=", self.type_block(blocks(page, "sh")[0]))

    def test_authentication(self):
        """tests/install/first_hour also types the lines that need the package."""
        self.type_line(f"SLUICE_BROKER={self.node.data}")
        text = "".join(blocks("docs/operate/access.md", "sh") + blocks("docs/reference/access.md", "sh"))
        commands = re.findall(r"(?m)^(?:sudo )?(sluice .*)", text.replace("/var/lib/sluice", str(self.node.data)))
        self.assertEqual("".join(map(self.type_line, commands)).count("sluice://billing:slu_"), 2)

    def test_monitoring(self):
        page = "docs/operate/monitoring.md"
        self.leave_shipping_one_record_behind()
        command, *shown = blocks(page, "console")[0].replace("...\n", "").splitlines()
        wait_until(lambda: set(shown) <= set(self.type_line(command.removeprefix("$ ")).splitlines()), "the status is that of the page")
        self.type_block("".join(blocks(page, "sh")).replace("127.0.0.1:4151", self.node.metrics_address))
        conditions = re.findall(r"(?m)^\| `.*?(sluice_\w+)", (ROOT / page).read_text())
        self.assertTrue(conditions)
        self.assertLessEqual(set(conditions), {metric.name for metric in reference.metrics()})

    def test_backup_and_restore(self):
        def local(text):
            return re.sub(r"\d+ B", "SIZE", text.replace("/backup/", ""))
        page = "docs/operate/copy-topics.md"
        backup, restore = map(local, blocks(page, "sh")[:2])
        self.leave_shipping_one_record_behind()
        self.assertIn(local(blocks(page, "text")[0]), local(self.type_block(backup)))
        self.ok("topic", "delete", "orders.placed", "--yes")
        self.type_block(restore)
        self.assertEqual(self.type_line("sluice consume orders.placed --group shipping"), "1 pear\n")
        for bucket in ("scans", "oci"):
            self.ok("bucket", "create", bucket)
        self.type_block(local(blocks("docs/reference/backup.md", "sh")[0]))


class Reference(CliTest):
    BROKER = {"settings": {"metrics.listen": "127.0.0.1:0"}}

    def test_the_generated_pages_are_current(self):
        for path, text in reference.pages(programs()).items():
            self.assertEqual(path.read_text().splitlines(), text.splitlines(), f"{path.name} is outdated: run ./dev reference")

    def test_each_served_metric_is_listed_with_its_type_and_labels(self):
        self.ok("produce", "orders", "--create", given=b"1\n2\n")
        self.ok("consume", "orders", "--group", "billing", "--count", "1")
        self.ok("service", "register", "db", "--address", "127.0.0.1:5432")
        with urllib.request.urlopen(f"http://{self.node.metrics_address}/metrics?partitions=1", timeout=LIMIT_S) as response:
            served = re.findall(r"^# TYPE (\w+) (\w+)\n(.*)", response.read().decode(), re.MULTILINE)
        self.assertGreater(len(served), 60)
        listed = {metric.name: (metric.type, set(metric.labels)) for metric in reference.metrics()}
        for name, kind, sample in served:
            self.assertEqual(listed.get(name), (kind, set(re.findall(r'(\w+)="', sample))), f"scripts/reference.py misreads {name}")

    def test_errors_and_help_name_only_pages_that_exist(self):
        """The programs have each text in one piece, also if its source breaks it over lines."""
        for program in (os.environ["SLUICED"], binary()):
            for page in set(re.findall(rb"docs/[\w/-]+\.md", pathlib.Path(program).read_bytes())):
                self.assertTrue((ROOT / page.decode()).exists(), f"{program} names {page.decode()}")
