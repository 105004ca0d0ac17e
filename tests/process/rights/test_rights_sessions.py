"""A session belongs to its user, by every interface."""
from console_api import Api
from consul import Consul
from native_client import NativeError
from rights import UNAUTHORIZED, RightsTest, allow, deny, secret_of
from sessions import create, destroy, listed, pair, renew, step, txn


class SessionRights(RightsTest):
    def setUp(self):
        super().setUp()
        jobs = allow("alter", "config", "jobs/>")
        self.users(holder=[jobs], rival=[jobs, deny("alter", "config", "jobs/kept")], reader=[allow("read", "config", "jobs/>")], nobody=[],
                   viewer=[allow("describe", "cluster", "kafka-cluster")], operator=[allow("alter", "cluster", "kafka-cluster")])
        self.holder = self.http("holder")
        self.session = create(self.holder)
        self.assertTrue(self.holder.put(f"jobs/kept?acquire={self.session}"))

    def console(self, user):
        return self.closing(Api(self.node, secret_of(user)))

    def test_lists_show_only_what_the_caller_may_see(self):
        node = renew(self.holder, self.session).json()[0]["Node"]
        for user, locks in (("holder", [1]), ("reader", [1]), ("viewer", [0]), ("nobody", [])):
            self.assertEqual([len(one.locks) for one in self.native(user).ask("LIST_SESSIONS")[0].sessions], locks, user)
            self.assertEqual([len(one["locks"]) for one in self.console(user).read("sessions")["items"]], locks, user)
            for what in ("list", f"info/{self.session}", f"node/{node}"):
                self.assertEqual(len(listed(self.http(user), what)), len(locks), user)

    def test_the_rules_decide_about_a_tree_whatever_keys_it_has(self):
        self.users(narrow=[allow("alter", "config", "jobs/")], half=[allow("read", "config", "jobs/>"), deny("read", "config", "jobs/kept")])
        self.assertEqual(txn(self.http("half"), step("get-tree", "jobs/")).json()["Results"], [])
        for user, prefix, status in (("holder", "jobs/", 200), ("rival", "jobs/", 403), ("narrow", "jobs/", 403), ("rival", "jobs/a", 200)):
            self.assertEqual(txn(self.http(user), step("delete-tree", prefix)).status, status, user)

    def test_a_session_from_before_the_guard_belongs_to_no_user(self):
        self.change({"policy": {"login": False, "tls": False}})
        early = create(self.closing(Consul(self.node)))
        self.change({"policy": {"login": True, "tls": False}})
        self.assertEqual([call(self.http(user), early).status for call, user in ((renew, "rival"), (destroy, "rival"), (destroy, "operator"))], [403, 403, 200])

    def test_others_cannot_use_or_end_it(self):
        self.holder.put(f"jobs/a?acquire={self.session}")
        for user in ("rival", "reader", "viewer"):
            other = self.http(user)
            responses = [renew(other, self.session), destroy(other, self.session), txn(other, step("delete-tree", "jobs/")),
                         *(other.ask("PUT", f"/v1/kv/jobs/a?{how}={self.session}") for how in ("acquire", "release"))]
            self.assertEqual([one.status for one in responses] + [self.console(user).call("POST", "session/end", id=self.session)[0]], [403] * 6, user)
            with self.assertRaisesRegex(NativeError, f"^{UNAUTHORIZED}"):
                self.native(user).ask("END_SESSION", id=self.session)
        self.assertEqual(self.http("reader").ask("PUT", "/v1/session/create").status, 403)
        self.assertEqual(self.holder.ask("PUT", f"/v1/kv/other?acquire={self.session}").status, 403)
        self.assertEqual(pair(self.http("root"), "jobs/a")["Session"], self.session)
        self.console("operator").post("session/end", id=self.session)
        self.native("operator").ask("END_SESSION", id=create(self.holder))
        self.assertEqual(listed(self.holder), [])
