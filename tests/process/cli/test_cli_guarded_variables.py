"""The user `tuner` may only change the settings of `orders`. That must not give it the login of that service."""
import subprocess

from meshes import MeshTest

GUARDED = """ld.preload gconv.path bash.env shellopts ps4 prompt.command zdotdir path home pythonpath pythonwarnings browser gunicorn.cmd.args
    node.options NoDe_PaTh npm_config_script_shell java.tool.options _java.options jdk.java.options java.opts class-path dotnet.startup.hooks
    perl5opt rubyopt phprc lua.init erl.aflags goflags git.ssh.command openssl.conf ssl.cert.file sluice.broker env optind random""".split()
HARMLESS = ["ENV=prod", "NODE_ENV=production", "LD_SDK_KEY=k", "GIT_COMMIT=1a", "PYTHONUNBUFFERED=1", "DB_PATH=/db", "COLUMNS=80", "GOMAXPROCS=2"]


class TwoTeams(MeshTest):
    def setUp(self):
        super().setUp()
        self.user("tuner --configure orders")
        self.user("orders --serve orders")

    def tune(self, *pairs):
        self.ok("config", "set", "--service", "orders", *pairs, SLUICE_BROKER=self.lines["tuner"])

    def as_orders(self, words, *more, **environment):
        return self.ok(*words.split(), *more, SLUICE_BROKER=self.lines["orders"], **environment)

    def test_a_setting_runs_no_code_with_the_login_of_another_team(self):
        ran = self.scratch / "ran"
        self.tune(*(f"{name}=a[$(>{ran})]" for name in GUARDED), "COLOR=red")
        script = 'echo "$COLOR" $(env | grep -cF "a[")'
        for flags in ("", "--mesh files", "--instances 1"):
            process = self.start("service", "run", "orders", *flags.split(), "--", "bash", "-c", script, SLUICE_BROKER=self.lines["orders"])
            self.assertEqual(process.stdout.readline(), b"red 0\n", flags)
        done = self.as_orders("config get --service orders --format env")
        self.assertEqual(done.lines(), ["COLOR=red"])
        self.assertIn("--allow-variable NODE_OPTIONS", done.err)
        subprocess.run(["bash", "-ac", done.out + b"bash -c true"], check=True)
        self.assertFalse(ran.exists())

    def test_harmless_and_allowed_variables_pass(self):
        self.tune(*HARMLESS, "java.opts=-Xmx1g", "node.options=-r")
        for words in ("service run orders --allow-variable JAVA_OPTS -- env", "config get --service orders -o env --allow-variable java.opts"):
            lines = set(self.as_orders(words).lines())
            self.assertLessEqual({*HARMLESS, "JAVA_OPTS=-Xmx1g"}, lines)
            self.assertNotIn("NODE_OPTIONS=-r", lines)

    def test_traces_need_a_login_which_no_setting_can_send_elsewhere(self):
        self.tune("otel.exporter.otlp.endpoint=elsewhere", "https.proxy=elsewhere")
        done = self.as_orders("service run orders --traces -- env")
        self.assertIn("set OTEL_EXPORTER_OTLP_HEADERS=", done.err)
        self.assertEqual(done.out.count(b"elsewhere"), 2)
        done = self.as_orders("service run orders --traces -- env", OTEL_EXPORTER_OTLP_HEADERS="a=b, Authorization=Bearer%20x")
        self.assertNotIn("--traces has no login", done.err)
        self.assertNotIn(b"elsewhere", done.out)
