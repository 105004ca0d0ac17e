"""YAML, nested JSON and folders, and the files at /spring. The scalars are those that Spring Cloud Config Server 4.3 gives."""
import base64

from consul import ConfigTest

SCALARS = {"yes": "true", "Off": "false", "y": "y", "tRue": "tRue", '"yes"': "yes", "010": "8", "08": "08", "-0x1f": "-31", "0b101": "5",
           "1_000": "1000", "+5": "5", "0o17": "0o17", "12:30": "750", "8080:80": "8080:80", "0:30": "0:30", "1.10": "1.1", "1.": "1.0",
           "0xFFFFFFFFFFFFFFFFFF": "4722366482869645213695", "1e3": "1000.0", "0.0001": "1.0E-4", "10000000.0": "1.0E7", "1:30.5": "90.5",
           "-.INF": "-Infinity", "1.2.3": "1.2.3", ".": ".", "~": "", "[]": "", "2020-01-02": "2020-01-02", "!!str 010": "010", "!!float 1": "1.0"}


class NestedTest(ConfigTest):
    def file(self, name, text, encoding="utf-8"):
        path = self.scratch / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(text.encode(encoding))
        return str(path)

    def load(self, name, text, *flags):
        return self.ok("config", "import", self.file(name, text), *flags)

    def keys(self, layer=""):
        return {one["key"].removeprefix("config/" + layer): base64.b64decode(one["value"]).decode()
                for one in self.ok("config", "export").json() if one["key"].startswith("config/" + layer)}


class Import(NestedTest):
    def test_scalars_are_those_of_yaml_1_1(self):
        done = self.load("a.yml", "".join(f"k{nth}: {text}\n" for nth, text in enumerate(SCALARS)) + "pw: '{cipher}abc'")
        keys = self.keys("application/")
        self.assertEqual({text: keys[f"k{nth}"] for nth, text in enumerate(SCALARS)}, SCALARS)
        self.assertIn("k5 is 8, not 010, in line 6", done.err)
        self.assertIn("pw in line 31: Sluice can't decrypt", done.err)
        self.assertIn("can't decrypt", self.load("a.properties", "pw={cipher}abc").err)

    def test_merges_lists_and_profiles_as_windows_saves_them(self):
        text = ("a: &a {x: 1, y: {p: 1}}\nb: &b {x: 2, z: 2}\nm: {y: {q: 2}, <<: [*a, *b]}\nl: [[ä], {404: n, /x/: s}]\n---\n---\n"
                "spring:\n  config.activate.on-profile: [dev, qa]\nt: |\n  one\n  two\n")
        self.ok("config", "import", self.file("A.YAML", text.replace("\n", "\r\n"), "utf-16"), "--service", "s")
        self.assertEqual(self.keys("s/m."), {"x": "1", "y.q": "2", "z": "2"})
        self.assertEqual(self.keys("s/l"), {"[0][0]": "ä", "[1][404]": "n", "[1][/x/]": "s"})
        self.assertEqual(self.keys("s,"), {"dev/t": "one\ntwo\n", "qa/t": "one\ntwo\n"})
        self.load("b.yml", "l: [short]", "--service", "s")
        self.assertEqual(self.keys("s/l"), {"[0]": "short"})

    def test_an_unclear_file_gets_its_line_and_cause(self):
        growing = "a0: &a0 " + "x" * 100000 + "\n" + "".join(f"a{n + 1}: &a{n + 1} [*a{n}, *a{n}]\n" for n in range(40))
        for name, text, says in (
                ("a.yml", "a: 1\nb: 2\na: 3", "line 3 repeats the key 'a'"), ("a.yml", "a:\n\tb: 1", "line 2 is not YAML"),
                ("a.yml", "a: 1\nb: *c", "line 2 has the alias *c"), ("a.yml", "a: &a [*a]", "its own anchor"), ("a.yml", "- 1", "begins a list"),
                ("a.yml", "a: !prod", "the tag !prod"), ("a.yml", "a: {{ b }}", "as a key"), ("a.yml", "<<: 1", "names no map"),
                ("a.yml", "a: " + "[" * 5000, "levels deep"), ("a.yml", growing, "too large"), ("a.yml", "a: 1\nb: \0", "line 2 is not text"),
                ("a.json", '{"a": 1,\n"a": 2}', "line 2 repeats"), ("a.json", '{\n"a": 1\n"b": 2}', "line 3 is not JSON")):
            self.refused("config", "import", self.file(name, text), says=[says])
        self.assertEqual(self.keys(), {})

    def test_appsettings_have_comments_and_keep_their_digits(self):
        self.load("appsettings.Production.json", '\ufeff// c\n{"A": {"u": "http://x\\",]", /* " */ "v": [1.10, null, true,], // d\n},}')
        self.assertEqual(self.keys("application,Production/A."), {"u": 'http://x",]', "v[0]": "1.10", "v[1]": "", "v[2]": "true"})

    def test_the_names_in_a_folder_give_the_layers(self):
        for name in ("application.yml", "application-eu.yml", "my-app.properties", "my-app-eu.yaml", "my-app-dev.yml", "stock/application.yml",
                     "config/application.yml", ".git/x.yml", "README.md"):
            self.file("repo/" + name, "k: " + name)
        self.file("repo/my-app.yml", "k: weak\n---\nspring.profiles: dev\nk: weak")
        self.file("repo/empty.yml", "")
        self.file("repo/my-app-blue.yml", "k: blue")
        words = ("config", "import", str(self.scratch / "repo"))
        self.refused(*words, says=["my-app-blue.yml may be", "--profiles"])
        self.assertIn("config/my-app,blue/k = blue", self.ok(*words, "--profiles", "dev,blue", "--dry-run").lines())
        self.assertEqual(self.keys(), {})
        self.assertIn("README.md", self.ok(*words, "--profiles", "dev,blue").err)
        self.assertEqual(self.keys(), {
            "application/k": "config/application.yml", "application,eu/k": "application-eu.yml", "my-app/k": "my-app.properties",
            "my-app,eu/k": "my-app-eu.yaml", "my-app,dev/k": "my-app-dev.yml", "my-app,blue/k": "blue", "stock/k": "stock/application.yml"})
        self.ok(*words, "--service", "own")
        self.assertEqual(self.keys("own"), {"/k": "config/application.yml", ",eu/k": "application-eu.yml"})

    def test_nested_folders_are_refused_or_named(self):
        self.file("repo/project/application.properties", "s=base")
        self.file("repo/project/deep/nest.yml", "s: deep")
        words = ("config", "import", str(self.scratch / "repo"))
        self.assertRegex(self.ok(*words, "--dry-run").err, "(?s)deep/nest.yml: not imported.*taken as the service project")
        self.refused(*words, says=[self.file("repo/project/test/application-test.properties", "s=test"), "one by one"])
        self.assertEqual(self.keys(), {})

    def test_each_project_of_a_repository_is_a_service(self):
        for name in ("shop/a/src/main/resources/application-eu.yml", "stock/src/main/resources/config/application.yml", "compose.yml",
                     "stock/src/test/resources/application-test.yml", "stock/target/classes/application-old.yml"):
            self.file("repo/" + name, "k: v")
        self.file("repo/shop/a/src/main/resources/application.yml", "spring.application.name: orders")
        words = ("config", "import", str(self.scratch / "repo"))
        self.assertIn("compose.yml: not imported", self.ok(*words).err)
        self.assertEqual(set(self.keys()), {"orders/spring.application.name", "orders,eu/k", "stock/k"})
        self.refused(*words, "--service", "one", says=["several projects"])
        self.file("repo/orders/src/main/resources/application.yml", "k: v")
        self.refused(*words, says=["both the service orders"])

    def test_a_stronger_layer_replaces_a_whole_list(self):
        self.load("a.yml", "l: [a, b]\nmy-o: [{a: 1, b: 2}, {a: 3}]\np: {404: a}\nc: x,y")
        self.load("b.yml", "l: []\nmyO: [{a: 9}]\np: {500: b}\nc: [z]", "--profile", "prod")
        wanted = {"l": "", "myO[0].a": "9", "p[404]": "a", "p[500]": "b", "c[0]": "z"}
        self.assertEqual(self.ok("config", "get", "-o", "json").json(), wanted)
        for field in ("wins", "wins_in_spring"):
            self.assertEqual({one["name"] for one in self.ok("config", "explain", "-o", "json").json() if one[field]}, set(wanted))
        self.assertEqual({one["name"] for one in self.consul().get("/api/v1/settings?service=e").json()["items"]}, set(wanted))
        for profile, lines in (("prod", {"L="}), ("dev", {"L_0=a"})):
            self.assertEqual({"L=", "L_0=a"} & set(self.ok("service", "run", "e", "--profile", profile, "--", "env").lines()), lines)

    def test_a_watch_sees_a_weaker_list_go_and_return(self):
        self.ok("config", "set", "l[0]=a")
        watch = self.start("config", "watch")
        self.assertEqual(watch.stdout.readline(), b"l[0]=a\n")
        for words, lines in ((("set", "l="), {b"l=\n", b"l[0] is unset\n"}), (("unset", "l"), {b"l is unset\n", b"l[0]=a\n"})):
            self.ok("config", *words, "--profile", "prod")
            self.assertEqual({watch.stdout.readline() for _ in lines}, lines)

    def test_a_value_comes_from_a_file_only_as_a_word_of_its_own(self):
        path = self.file("cert", "a\r\n\0")
        self.assertIn("file's content", self.ok("config", "set", "cert", f"@{path}", f"text=@{path}", "in", "@-", given=b"x").err)
        self.refused("config", "set", "a=1", "b", f"@{path}.none", says=["cannot read"])
        self.assertEqual(self.keys("application/"), {"cert": "a\r\n\0", "text": f"@{path}", "in": "x"})


class SpringFiles(NestedTest):
    def test_layers_are_merged_and_placeholders_resolved(self):
        self.load("a.yml", "l: [1, 2, 3]\nhost: h")
        self.load("b.yml", "l: [{a: true}]\nurl: ${host}:${port:80}/${no}/\\${host}/${q:${host}}", "--service", "my-app", "--profile", "dev")
        get = self.consul().get
        self.assertEqual(get("/spring/main/my-app-dev.json").json(), {"host": "h", "l": [{"a": True}], "url": "h:80/${no}/${host}/h"})
        self.assertEqual(get("/spring/my-app-qa.yaml").body, b"host: h\nl:\n  - 1\n  - 2\n  - 3\n")
        self.ok("config", "set", "host=${url}")
        self.assertEqual(get("/spring/my-app-dev.yml").status, 400)
        self.assertIn(b"host: ${url}\nl[0].a: true\n", get("/spring/my-app-dev.properties?resolvePlaceholders=false").body)

    def test_a_single_file_is_a_layer_or_a_setting(self):
        self.load("a.yml", "h: base\np: {404: '${h}'}", "--service", "d")
        self.load("b.yml", "h: dev", "--service", "d", "--profile", "dev")
        self.ok("config", "set", "nginx.conf=host ${h};")
        for path, body in (("qa/main/d.yml", b"h: base\np:\n  404: base\n"), ("qa/main/d.json", b'{"h":"base","p":{"404":"base"}}'),
                           ("dev/main/d.yml", b"h: dev\n"), ("dev/d-dev.properties?useDefaultLabel", b"h: dev\n"), ("dev/main/nginx.conf", b"host dev;")):
            self.assertEqual(self.consul().get("/spring/d/" + path).body, body, path)

    def test_each_format_reads_back_as_the_same_settings(self):
        wanted = {f"s[{nth}]": text for nth, text in enumerate(SCALARS)} | {
            "p": " a: b\n#\\\x7f\x85\u2028😀", "p.q": "", "page[404]": "1.5", "m[a.b].on": "-0", "a b:c.<<": "x:", "n[0][0]": "7"}
        self.ok("config", "set", *map("=".join, wanted.items()), "--service", "s")
        for ending in ("yml", "json", "properties"):
            self.load(f"x.{ending}", self.consul().get(f"/spring/s-dev.{ending}").body.decode(), "--service", ending)
            number = ".404" if ending == "json" else "[404]"  # JSON has only texts as keys
            self.assertEqual(self.keys(f"{ending}/"), {name.replace("[404]", number): text for name, text in wanted.items()}, ending)
