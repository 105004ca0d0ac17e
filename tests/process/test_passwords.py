"""PLAIN with passwords that a team already has, and the advice for a service without rights."""
import concurrent.futures

from logins import LoginFailed, LoginTest


class Passwords(LoginTest):
    def give(self, words, password):
        done = self.ok("auth", "user", *words.split(), "--password-file", "-", "--broker", str(self.node.data), given=password)
        self.assertEqual(done.out, b"")

    def outcome(self, user, password, mechanism="PLAIN"):
        try:
            return self.kafka().log_in(mechanism, user, password).produce()
        except LoginFailed:
            return "refused"
        except ConnectionError:
            return "closed"

    def test_a_short_password_works_until_it_is_replaced(self):
        self.give("add shop --produce t", "grün 1\r\n".encode("utf-16"))
        self.give("add same --produce t", "grün 1".encode())
        self.assertEqual([self.outcome("shop", "grün 1", one) for one in ("PLAIN", "PLAIN", "SCRAM-SHA-512")], [0, 0, 0])
        self.assertEqual([self.outcome("shop", "grün"), self.outcome("nobody", "grün 1"), self.outcome("same", "grün 1")], ["refused", "refused", 0])
        self.give("rotate shop", b"second")
        self.assertEqual([self.outcome("shop", one) for one in ("grün 1", "second")], [0, 0])
        self.give("rotate shop --keep 0", b"third")
        self.assertEqual([self.outcome("shop", one) for one in ("grün 1", "second", "third")], ["refused", "refused", 0])
        self.local("auth user disable shop")
        self.assertEqual(self.outcome("shop", "third"), "refused")

    def test_wrong_passwords_have_a_limit_that_spares_right_ones(self):
        for name in ("shop", "other"):
            self.give(f"add {name} --produce t", b"right")
        self.assertEqual(self.outcome("shop", "right"), 0)
        with concurrent.futures.ThreadPoolExecutor(20) as pool:
            self.assertEqual(set(pool.map(self.outcome, ["shop"] * 100, map(str, range(100)))), {"refused", "closed"})
        self.assertEqual([self.outcome(name, "right") for name in ("shop", "other")], [0, 0])


class Advice(LoginTest):
    def test_the_first_denial_of_a_service_names_the_one_right_that_it_needs(self):
        line = self.local("auth user add shop --consume t").lines()[0]
        run = ("service", "run", "Orders", "--", "true")
        self.refused(*run, status=78, says=["`sluice auth allow shop --serve Orders`"], SLUICE_BROKER=line)
        self.local("auth allow shop --serve Orders")
        self.ok(*run, SLUICE_BROKER=line)
        self.assertEqual(self.consul().get("/spring/Orders-dev.yml").status, 401)
