"""The policy, the callers and the instances outside the mesh, on the page of a service."""
from browser import PageTest


class MeshPage(PageTest):
    def test_the_page_follows_the_policy_and_shows_callers_only_with_the_right(self):
        self.guard()
        self.ok("service", "register", "pay", "--address", "127.0.0.1:1", "--id", "<b>old")
        self.open("service?name=pay")
        self.page.log_in(self.add_user("shop", "--call", "pay"))
        self.page.sees("Service pay", "<b>old", without=["Policy"])
        self.ok("service", "policy", "pay", "--mesh", "on", "--deadline", "2s", "--retry")
        self.page.sees("Mesh\non\ncalls use mutual TLS", "2,000 ms", "Retry\non", "Outside the mesh: <b>old on 127.0.0.1 (up)",
                       "No instance that is up takes TLS", without=["Callers"])
        self.ok("service", "register", "pay", "--address", "127.0.0.1:2", "--endpoint", "mesh=3")
        self.ok("auth", "allow", "shop", "--serve", "pay")
        self.page.sees("Callers: anna, shop.", "127.0.0.1:3 (mesh)", without=["takes TLS", "pay-2 on"])

    def test_a_service_with_only_a_policy_is_listed(self):
        self.ok("service", "policy", "retired", "--deadline", "2s")
        self.open("services")
        self.page.sees("retired")
        self.open("service?name=retired")
        self.page.sees("Service retired", "2,000 ms")
