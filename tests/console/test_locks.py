"""The page of locks."""
from browser import PageTest
from sessions import create, listed


class Locks(PageTest):
    def test_an_operator_finds_the_holder_and_ends_its_session(self):
        consul = self.consul()
        consul.put(f"jobs/billing?acquire={create(consul, Name='<b>billing</b>')}")
        self.open("locks", "jobs/billing", "<b>billing</b>", "never expires")
        self.page.choose("Actions for", "End the session")
        self.page.sees("loses 1 lock")
        self.page.click("End the session", "dialog button")
        self.page.sees("There is no session")
        self.assertEqual(listed(consul), [])
