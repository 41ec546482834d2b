"""browser.py -- drives a Chromium without a window, through Debian's chromium-driver."""

import re
import shutil

from harness import cleanup
from harness.processes import need
from harness.waiting import wait_for

# One call for all elements: on a busy machine each call to the browser takes a tenth of a second.
FIND = """
const [selector, text] = arguments;
for (const element of document.querySelectorAll(selector)) {
    if (element.getClientRects().length === 0 || getComputedStyle(element).visibility !== "visible") continue;
    if (text === null || element.innerText.replaceAll("\\u00a0", " ").includes(text)) return element;
}
return null;
"""
# The page's clock runs as usual, and `skipTime` moves it forward. `sent` lists the page's requests.
INSTRUMENTS = """{
const [now, later, cancel, send] = [performance.now.bind(performance), setTimeout, clearTimeout, fetch];
const timers = new Map();
let skipped = 0;
performance.now = () => now() + skipped;
window.clearTimeout = (id) => { timers.delete(id); cancel(id); };
window.setTimeout = (work, ms = 0, ...rest) => {
    const run = () => { clearTimeout(id); work(...rest); };
    const id = later(run, ms);
    timers.set(id, { run, at: performance.now() + ms });
    return id;
};
window.skipTime = (ms) => {
    skipped += ms;
    for (const { run, at } of [...timers.values()]) if (at <= performance.now()) run();
};
window.sent = [];
window.fetch = (address, options) => { sent.push(String(address)); return send(address, options); };
}"""
REJECTION = re.compile(r'/api/v1/\S* - Failed to load resource: the server responded with a status of (4..|503) ')
NO_RESPONSE = re.compile(r'https?://([^/]+)/\S* - Failed to load resource: net::ERR_')


class Browser:
    """Chromium, with few words for what tests do. It ends with the test, which is skipped where there is none."""

    def __init__(self, width=1280, height=860, dark=False):
        need('chromedriver', 'module:selenium')
        from selenium import webdriver
        from selenium.common.exceptions import StaleElementReferenceException
        from selenium.webdriver.chrome.service import Service
        self.stale = StaleElementReferenceException
        options = webdriver.ChromeOptions()
        for argument in ('--headless=new', '--no-sandbox', '--disable-gpu', '--disable-dev-shm-usage', '--no-first-run',
                         '--disable-background-networking', '--disable-component-update', '--disable-sync',
                         '--hide-scrollbars', '--lang=en', '--user-data-dir=' + cleanup.folder(),
                         '--window-size=%d,%d' % (width, height)):
            options.add_argument(argument)
        options.set_capability('goog:loggingPrefs', {'browser': 'ALL'})
        self.driver = webdriver.Chrome(service=Service(shutil.which('chromedriver')), options=options)
        cleanup.at_end(self.driver.quit)
        self.stopped = set()
        self.look(width, height, dark)

    def look(self, width, height, dark=False, scale=1):
        """Shows pages in this size and colour scheme, as on a phone where it is narrow."""
        self.driver.execute_cdp_cmd('Emulation.setDeviceMetricsOverride', {
            'width': width, 'height': height, 'deviceScaleFactor': scale, 'mobile': width < 600})
        self.driver.execute_cdp_cmd('Emulation.setEmulatedMedia', {
            'features': [{'name': 'prefers-color-scheme', 'value': 'dark' if dark else 'light'}]})

    def instrument(self):
        """Gives all later pages a clock that `skip` can move, and a list of their requests."""
        self.driver.execute_cdp_cmd('Page.addScriptToEvaluateOnNewDocument', {'source': INSTRUMENTS})

    def skip(self, ms):
        """Moves the page's monotonic clock forward, and runs the timers that become due."""
        self.driver.execute_script('skipTime(arguments[0])', ms)

    def requests(self):
        """The URLs that the page has requested so far."""
        return self.driver.execute_script('return sent')

    def set_zone(self, zone):
        self.driver.execute_cdp_cmd('Emulation.setTimezoneOverride', {'timezoneId': zone})

    def expect_outage(self, server):
        """The test stops SERVER, so a request that gets no response from it is no error. Returns SERVER."""
        self.stopped.add('%s:%d' % (server.host, server.admin_port))
        return server

    def open(self, url):
        self.driver.get(url)

    def all(self, selector):
        return self.driver.find_elements('css selector', selector)

    def find(self, selector, text=None):
        """Waits for a visible element that matches SELECTOR and contains TEXT."""
        return self.until(lambda: self.driver.execute_script(FIND, selector, text), '%s with %r' % (selector, text))

    def texts(self, selector):
        """The texts of all elements that match SELECTOR."""
        return self.driver.execute_script(
            'return Array.from(document.querySelectorAll(arguments[0]), (element) => element.innerText)', selector)

    def until(self, condition, what):
        """Waits until CONDITION() is true, and returns its value. Elements may be replaced while they are looked at."""
        return wait_for(condition, lambda: '%s on the page, which shows:\n%s' % (what, self.text()),
                        ignore=self.stale)

    def text(self):
        return self.driver.execute_script('return document.body.innerText')

    def click(self, selector, text=None):
        self.until(lambda: self.find(selector, text).click() or True, '%s to click on' % selector)

    def type(self, selector, text):
        element = self.find(selector)
        element.clear()
        element.send_keys(text)

    def log_in(self, name='alice', password='wonder'):
        self.click('#login', 'Log in')
        self.type('dialog [name=name]', name)
        self.type('dialog [name=password]', password)
        self.click('dialog button.main')
        self.find('#login', 'Log out ' + name)

    def picture(self, path):
        self.driver.save_screenshot(path)

    def errors(self):
        """The errors in the browser's console since the last call, except for requests that the API has rejected, and
        requests to a server that the test has stopped."""
        def is_expected(message):
            failed = NO_RESPONSE.match(message)
            return failed[1] in self.stopped if failed else REJECTION.search(message)

        return [entry['message'] for entry in self.driver.get_log('browser')
                if entry['level'] == 'SEVERE' and not is_expected(entry['message'])]
