"""The files of Spring and of .env loaders, and the values that programs get from them."""
from consul import ConfigTest
from gate import Gate

ORDERS = ("--service", "orders")
PROPERTIES = ("config", "import", "-", "--input-format", "properties", *ORDERS)
ON = b"spring.config.activate.on-profile="


class Spring(ConfigTest):
    def sources(self, path):
        return [(one["name"].removeprefix("config/"), one["source"]) for one in self.consul().get(f"/spring/{path}").json()["propertySources"]]

    def test_a_profile_wins_over_a_service_only_for_spring_config(self):
        strongest_first = ["orders,eu", "application,eu", "orders,prod", "application,prod", "orders", "application"]
        for layer in strongest_first:
            self.consul().put(f"config/{layer}/db", layer.encode())
        self.assertEqual([name for name, _ in self.sources("orders/prod,eu")], strongest_first)
        self.assertNotIn(b"Spring", self.ok("config", "explain", *ORDERS).out)
        self.ok("config", "unset", "db", *ORDERS, "--profile", "prod")
        self.assertEqual(self.ok("config", "get", "db", *ORDERS).out, b"orders\n")
        self.assertIn(b"Spring Config's clients get this value", self.ok("config", "explain", *ORDERS).out)
        self.assertEqual([(one["wins"], one["wins_in_spring"]) for one in self.ok("config", "explain", *ORDERS, "-o", "json").json()],
                         [(True, False), (False, True), (False, False)])

    def test_each_document_goes_to_the_layers_of_its_profiles(self):
        self.ok(*PROPERTIES, given=b"a=live\r\n#--- \r\na=box\r\nb=early\r\n" + ON + b"test | dev\r\n!---\r\n"
                b"spring.config.activate.onProfile[0]=dev\r\na=local\r\n#---\r\nb=late\r\n")
        self.assertEqual(dict(self.sources("orders/test,dev,prod")), {
            "orders": {"a": "live", "b": "late"}, "orders,test": {"a": "box", "b": "late"}, "orders,dev": {"a": "local", "b": "late"}})

    def test_a_later_document_replaces_a_whole_list_and_adds_to_a_map(self):
        early = b"my-hosts[0]=a\nmy-hosts[1].x=b\nc[0]=1\nd=1,2\nm[a][0]=1\nm[b][0]=1\nm[b][1]=2\npage[404]=x\n"
        late = b"myHosts[0]=c\nc=2,3\nd[0]=3\nm[b][0]=3\npage[500]=y"
        self.ok(*PROPERTIES, given=early + b"#---\n" + ON + b"dev\nd[0]=8\nd[1]=9\n#---\n" + late)
        self.assertEqual(dict(self.sources("orders/dev")), {"orders,dev": {"d[0]": "3"}, "orders": {
            "myHosts[0]": "c", "c": "2,3", "d[0]": "3", "m[a][0]": "1", "m[b][0]": "3", "page[404]": "x", "page[500]": "y"}})

    def test_two_profiles_with_different_values_get_a_warning(self):
        text = b"a=0\n#---\n" + ON + b"prod\na=1\nb=1\n#---\n" + ON + b"eu\na=1\nb=2\n"
        self.assertIn(": b in eu and prod: if both profiles are active", self.ok(*PROPERTIES, given=text).err)
        self.assertEqual(self.ok(*PROPERTIES, given=text + b"#---\nb=3").err, "")

    def test_a_condition_without_a_layer_refuses_the_file(self):
        for condition in (ON + b"!prod", ON + b"prod & eu", ON, b"spring.config.activate.on-cloud-platform=kubernetes"):
            self.refused(*PROPERTIES, given=b"a=1\n#---\n" + condition + b"\na=2", says=["line 3", "no layer"])
        two = b"#---\n" + ON + b"test\na=2"
        self.refused(*PROPERTIES, "--profile", "prod", given=two, says=["no layer has both"])
        self.refused(*PROPERTIES, given=b"a=1\n# tests\n" + two, says=["line 3", "follows a comment"])
        self.refused("config", "import", "-", given=two, says=["line 2", "--input-format properties"])
        self.assertEqual(self.ok("config", "export").json(), [])

    def test_a_slash_between_brackets_stays(self):
        self.ok(*PROPERTIES, given=b"web/routes[/api/**]/to=1\nmedia[a/b]=2\nmedia[a.b]=3\nopen[a/b=4")
        wanted = {"web.routes[/api/**].to": "1", "media[a/b]": "2", "media[a.b]": "3", "open[a.b": "4"}
        self.assertEqual(self.sources("orders/prod"), [("orders", wanted)])
        self.assertEqual(self.ok("config", "get", *ORDERS, "-o", "json").json(), wanted)
        self.assertEqual(self.ok("config", "get", "media[a/b]", *ORDERS).out, b"2\n")


class Files(ConfigTest):
    def test_quotes_and_placeholders_of_variables(self):
        done = self.ok("config", "import", "-", "--input-format", "env", given=b'A="1\\n2\\\\n"\nB=\'\\n${X}\'\nURL=http://${HOST}\n')
        self.assertRegex(done.err, r": URL in line 3: \$\{\.\.\.\} is stored as it is")
        self.assertEqual(self.ok("config", "get", "-o", "json").json(), {"A": "1\n2\\n", "B": "\\n${X}", "URL": "http://${HOST}"})

    def test_a_backslash_that_may_be_meant_otherwise_gets_a_warning(self):
        done = self.ok("config", "import", "-", "--input-format", "env", given=b'A="x\\ty\\r"\nB="\\d"\nC=\'\\t\'\nD="\\\\t\\r\\n"')
        self.assertIn(": A in line 1, B in line 2: in double quotes", done.err)
        self.assertEqual(self.ok("config", "get", "-o", "json").json(), {"A": "x\ty\r", "B": "\\d", "C": "\\t", "D": "\\t\r\n"})

    def test_a_flag_names_the_format_of_standard_input(self):
        text = b"a=gr\\u00fcn #1"
        self.assertIn("--input-format", self.ok("config", "import", "-", given=text).err)
        self.assertEqual(self.ok(*PROPERTIES, given=text).err, "")
        self.assertEqual(self.ok("config", "get", "a", *ORDERS).lines(), ["grün #1"])

    def test_other_formats_are_named(self):
        for name, text in (("YAML", b"# c\ndb:\n  pool: 8"), ("YAML", b"---\na: 1"), ("XML", b"<a/>"),
                           ("INI", b"[db]\r\npool=8"), ("INI", b"; c\n[db]"), ("TOML", b"a = 1\n[[db]]")):
            self.refused("config", "import", "-", given=text, says=["looks like", name])

    def test_the_stronger_layer_gives_a_variable_and_a_name_keeps_its_spelling(self):
        self.ok("config", "set", "CACHE_TTL=all", "cache_ttl=all", "db.max-pool=all", "http_proxy=small", "HTTP_PROXY=large")
        self.ok("config", "set", "cache.ttl=own", "db.maxPool=own", "Strings__Default=x", *ORDERS)
        wanted = {"CACHE_TTL=own", "cache_ttl=own", "DB_MAXPOOL=own", "http_proxy=small", "HTTP_PROXY=large", "Strings__Default=x", "STRINGS__DEFAULT=x"}
        self.assertEqual(set(self.ok("config", "get", *ORDERS, "-o", "env").lines()), wanted)
        self.assertLessEqual(wanted, set(self.ok("service", "run", "orders", "--", "env").lines()))

    def test_a_write_reads_only_its_own_keys(self):
        self.ok("config", "import", "-", given=b"a/b.c=1\n" + b"".join(b"a.b.c%d=%s\n" % (n, b"x" * 1000) for n in range(2500)))
        gate = Gate("READ_ROWS")
        self.addCleanup(gate.close)
        gate.broker_port = self.node.native_port
        gate.open.set()
        done = self.ok("config", "set", "a.b.c=2", "-o", "json", "--broker", f"127.0.0.1:{gate.port}")
        self.assertEqual(done.json()["changed"], ["config/application/a/b.c"])
        self.assertIn(gate.answered_bytes, range(1, 1000))
