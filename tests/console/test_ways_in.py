"""The ways from a browser to a node on another machine. The hosts are network namespaces. test_faults.py has the tunnel."""
import contextlib
import re
import socket
import subprocess
import unittest

from selenium.webdriver.common.keys import Keys

from broker import spawn, wait_until
from browser import Browser, PageTest
from cluster_site import NoNamespaces, Site, as_router
from native_client import ROOT

PROXY = "http://console.example:8080"
NGINX = """
user root; daemon off; master_process off; pid {folder}/nginx.pid; events {{}}
http {{
    access_log off;
    client_body_temp_path {folder}; proxy_temp_path {folder}; fastcgi_temp_path {folder}; uwsgi_temp_path {folder}; scgi_temp_path {folder};
    server {{ listen 8080; {verified} location /plain/ {{ proxy_pass http://m1.example:8500/; }} }}
}}
"""


@contextlib.contextmanager
def nginx(site):
    """Its location /sluice/ is that of the manual."""
    lines = re.search(r"```nginx\n(.*?)```", (ROOT / "docs/operate/console.md").read_text(), re.DOTALL)[1]
    site.ca.write_text(site.sluice("auth", "ca"))
    settings = site.directory / "nginx.conf"
    settings.write_text(NGINX.format(folder=site.directory, verified=lines.replace("/etc/nginx/sluice-ca.pem", str(site.ca))))
    server = spawn(["/usr/sbin/nginx", "-e", "stderr", "-c", settings], subprocess.DEVNULL)
    try:
        with socket.socket() as probe:
            wait_until(lambda: probe.connect_ex(("127.0.0.1", 8080)) == 0, "nginx listens")
        yield
    finally:
        server.kill()
        server.wait()


def create_topic(page, name):
    page.click("Topics")
    page.click("Create a topic")
    page.fill("Name", name)
    page.click("Create")
    page.sees("Topic " + name, "There are no records")


def open_and_guarded():
    with Site(**{"tls.names": "console.example"}) as site, contextlib.closing(Browser()) as page:
        direct = site.nodes[0].http_address
        page.open(f"http://{direct}/", "Other machines can connect, and need no login")
        create_topic(page, "direct")
        assert page.run("return navigator.clipboard") is None
        page.click("Copy", ".terminal button")
        page.sees("Copied")
        page.press("/")
        page.find("input").send_keys(Keys.CONTROL, "v")
        assert page.find("input").get_attribute("value") == "sluice consume direct --from -10 --follow --json"
        secret = site.secret("anna", "--admin")
        with nginx(site):
            page.open(f"{PROXY}/plain/")
            create_topic(page, "proxied")
            page.open("http://unknown.example:8080/plain/#topics")
            page.click("Create a topic")
            page.fill("Name", "refused")
            page.sees("tls.names")

            site.sluice("auth", "require", "login", "--yes")
            for address in (f"http://{direct}/", f"{PROXY}/plain/"):
                page.open(address)
                page.sees("needs https", "ssh -L", without=["Your secret"])
            for nth, address in enumerate((f"https://{direct}/", f"{PROXY}/sluice/")):
                page.open(address)
                page.log_in(secret)
                create_topic(page, f"guarded{nth}")
        return site.sluice("topic", "list"), page.errors()


class FromAnotherMachine(unittest.TestCase):
    def test_directly_and_through_a_proxy(self):
        try:
            topics, errors = as_router(open_and_guarded)
        except NoNamespaces as reason:
            self.skipTest(str(reason))
        self.assertEqual(([line.split()[0] for line in topics.splitlines()[1:]], errors), (["direct", "guarded0", "guarded1", "proxied"], []))


class FromAnotherSite(PageTest):
    def test_a_name_that_points_at_this_machine_reads_nothing(self):
        port = self.node.http_address.split(":")[1]
        self.page.open(f"http://rebound.example.com:{port}/ui/", "tls.names")
        asks = "Promise.all(arguments[0].map((path) => fetch(path, { headers: { 'Accept-Language': '' } }).then((one) => one.status))).then(arguments[1])"
        self.assertEqual(self.page.driver.execute_async_script(asks, ["/api/v1/topics", "/v1/kv/?keys"]), [421, 421])
