"""A real browser, used as people use it, and a test case with a browser and a broker."""
import contextlib
import functools
import os
import pathlib
import shutil
import signal
import time

from selenium import webdriver
from selenium.common.exceptions import ElementClickInterceptedException, StaleElementReferenceException
from selenium.webdriver.chrome.service import Service
from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys

from broker import PR_SET_PDEATHSIG, _libc, scratch_directory, wait_until
from console_api import ApiTest

WIDE, NARROW = 1280, 390
MOST_TABS = 40
# The browser resolves no other name, so it reaches only the test's own servers.
NAMES = "MAP *.example 192.0.2.129, MAP rebound.example.com 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE 192.0.2.*"
FIND = """
const [selector, name] = arguments;
const root = document.querySelector("dialog[open]") ?? document;
const nameOf = (one) => (one.getAttribute("aria-label") ?? (one.labels?.[0] ?? one).innerText).trim();
return [...root.querySelectorAll(selector)].find((one) => !one.disabled && nameOf(one).startsWith(name));
"""


class Browser:
    """It counts its clicks. Enter on a link or button counts as one."""

    def __init__(self):
        self.directory = scratch_directory()
        options = webdriver.ChromeOptions()
        options.accept_insecure_certs = True
        for flag in ("headless=new", "no-sandbox", "disable-gpu", "disable-dev-shm-usage", "no-proxy-server", "disable-component-update",
                     "disable-background-networking", "remote-debugging-pipe", f"host-resolver-rules={NAMES}",
                     f"user-data-dir={self.directory}/profile"):
            options.add_argument("--" + flag)
        options.set_capability("goog:loggingPrefs", {"browser": "ALL"})
        # With a pipe, the browser ends with its driver.
        service = Service(shutil.which("chromedriver"), popen_kw={"preexec_fn": lambda: _libc.prctl(PR_SET_PDEATHSIG, signal.SIGKILL)})
        self.driver = webdriver.Chrome(service=service, options=options)
        self.driver.set_script_timeout(120)  # a busy machine needs over the default of 30 s for the largest values
        self.run, self.clicks = self.driver.execute_script, 0
        self.devtools("Browser.setDownloadBehavior", behavior="allow", downloadPath=str(self.directory))
        self.look(WIDE, "light")

    def close(self):
        self.driver.quit()
        shutil.rmtree(self.directory, ignore_errors=True)

    def devtools(self, command, **parameters):
        return self.driver.execute_cdp_cmd(command, parameters)

    def look(self, width, scheme, height=800):
        self.devtools("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1, mobile=False)
        self.devtools("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": scheme}])

    def open(self, address, *texts):
        self.driver.get(address)
        self.clicks = 0
        return self.sees(*texts)

    def text(self):
        """The text of the page. The cells of a row are in one line."""
        return self.run("return [...document.querySelectorAll('tr')].map((row) => row.innerText.replace(/\\s+/g, ' ')).join('\\n')"
                        " + document.body.innerText")

    def sees(self, *texts, without=()):
        """Waits until the page has these texts, in any letter case. Returns the seconds that this took."""
        def is_there():
            shown = self.text().lower()
            return all(text.lower() in shown for text in texts) and not any(text.lower() in shown for text in without)
        begun = time.monotonic()
        try:
            wait_until(is_there, f"the page has {texts} and not {without}")
        except AssertionError as error:
            raise AssertionError(f"{error}; it has:\n{self.text()[-3000:]}") from None
        return time.monotonic() - begun

    def find(self, selector, name=""):
        return wait_until(lambda: self.run(FIND, selector, name), f"there is a {selector} '{name}'")

    def click(self, name, selector="a, button, summary"):
        def clicked():
            with contextlib.suppress(StaleElementReferenceException, ElementClickInterceptedException):
                self.find(selector, name).click()
                return True
        wait_until(clicked, f"'{name}' takes a click")
        self.clicks += 1

    def choose(self, menu, item):
        self.click(menu, "[aria-haspopup]")
        self.click(item, "[role=menu] button")

    def fill(self, label, text):
        self.find("input, textarea", label).send_keys(Keys.CONTROL, "a", Keys.NULL, text)

    def press(self, *keys):
        webdriver.ActionChains(self.driver).send_keys(*keys).perform()

    def tab_to(self, name, selector="a, button"):
        wanted = self.find(selector, name)
        for _ in range(MOST_TABS):
            if self.driver.switch_to.active_element == wanted:
                return
            self.press(Keys.TAB)
        raise AssertionError(f"Tab does not reach '{name}'")

    def enter(self, name):
        self.tab_to(name)
        self.press(Keys.ENTER)
        self.clicks += 1

    def log_in(self, secret):
        self.fill("Your secret", secret + Keys.ENTER)

    def links(self):
        return [link.get_attribute("href") for link in self.driver.find_elements(By.CSS_SELECTOR, "main a")]

    def requests(self):
        """The start and the address of each call that this tab has made."""
        return self.run("return performance.getEntriesByType('resource').filter((one) => one.name.includes('/api/'))"
                        ".map((one) => [performance.timeOrigin + one.startTime, one.name])")

    def errors(self):
        """Exceptions and violations of the policy since the last call."""
        return [one["message"] for one in self.driver.get_log("browser") if one["level"] == "SEVERE" and one["source"] != "network"]


class WithBrowser:
    """A test fails if its pages have thrown an exception or violated their policy."""

    @classmethod
    def setUpClass(cls):
        cls.page = Browser()
        cls.addClassCleanup(cls.page.close)

    def setUp(self):
        super().setUp()
        self.addCleanup(lambda: self.assertEqual(self.page.errors(), []))
        self.addCleanup(self.page.open, "about:blank")

    def open(self, view="", *texts):
        return self.page.open(f"http://{self.node.http_address}/ui/#{view}", *texts)


class PageTest(WithBrowser, ApiTest):
    def add_user(self, *words):
        """Returns the user's connection line."""
        return self.ok("auth", "user", "add", *words, "--broker", str(self.node.data)).lines()[0]

    def act_as(self, line):
        self.environment = functools.partial(self.environment, SLUICE_BROKER=line)

    def guard(self):
        """Requires a login, and returns the line of the administrator anna. Later commands are hers."""
        line = self.add_user("anna", "--admin")
        self.ok("auth", "require", "login", "--yes", "--broker", str(self.node.data))
        self.act_as(line)
        return line


def pictures():
    folder = pathlib.Path(os.environ["SLUICED"]).parents[1] / "console"
    folder.mkdir(exist_ok=True)
    return folder
