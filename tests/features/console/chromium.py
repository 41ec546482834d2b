"""chromium.py -- starts a headless Chromium, through Debian's chromium-driver."""

import os
import re
import shutil

from console.browser import INSTRUMENTS, Browser
from harness import certificates, cleanup
from harness.processes import environment, need, run

# Not Debian's wrapper in /usr/bin: the driver would kill only that script, and the browser would keep running.
HEADLESS_SHELL = '/usr/lib/chromium/chromium-headless-shell'
REJECTION = re.compile(r'/api/v1/\S* - Failed to load resource: the server responded with a status of (4..|503) ')
NO_RESPONSE = re.compile(r'https?://([^/]+)/\S* - Failed to load resource: net::ERR_')


def import_certificate(home, authority, name):
    """Makes a Chromium with this HOME directory trust AUTHORITY, and gives it the client certificate NAME."""
    need('certutil', 'pk12util')
    os.makedirs(home + '/.pki/nssdb')
    database = 'sql:%s/.pki/nssdb' % home
    run('certutil', '-d', database, '-N', '--empty-password')
    run('certutil', '-d', database, '-A', '-n', authority.name, '-t', 'C,,', '-i', authority.path(authority.name + '.pem'))
    run('pk12util', '-d', database, '-i', authority.write_pkcs12(name), '-W', certificates.PASSWORD)


class Chromium(Browser):
    """With a ZONE, pages have that time zone and the INSTRUMENTS. CERTIFICATE is an authority and the name of a client
    certificate, which the browser presents without asking."""

    def __init__(self, zone=None, certificate=None):
        need('chromedriver', 'module:selenium')
        from selenium import webdriver
        from selenium.webdriver.chrome.service import Service
        options, home = webdriver.ChromeOptions(), cleanup.folder()
        for argument in ('--headless=new', '--no-sandbox', '--disable-gpu', '--disable-dev-shm-usage', '--no-first-run',
                         '--disable-background-networking', '--disable-component-update', '--disable-sync',
                         '--hide-scrollbars', '--lang=en', '--window-size=1280,860'):
            options.add_argument(argument)
        options.set_capability('goog:loggingPrefs', {'browser': 'ALL'})
        if certificate:
            import_certificate(home, *certificate)
            options.add_argument('--user-data-dir=' + home)
            options.add_experimental_option('prefs', {
                'profile.content_settings.exceptions.auto_select_certificate': {'*,*': {'setting': {'filters': [{}]}}}})
        else:  # the same engine without a user interface, which saves most of the CPU time
            need(HEADLESS_SHELL)
            options.binary_location = HEADLESS_SHELL
        service = Service(shutil.which('chromedriver'), env=environment(HOME=home) if certificate else None)
        super().__init__(webdriver.Chrome(service=service, options=options))
        self.look(1280, 860)
        if zone:
            self.driver.execute_cdp_cmd('Page.addScriptToEvaluateOnNewDocument', {'source': INSTRUMENTS})
            self.driver.execute_cdp_cmd('Emulation.setTimezoneOverride', {'timezoneId': zone})

    def look(self, width, height, dark=False, scale=1):
        """Shows pages in this size and colour scheme, as on a phone where it is narrow."""
        self.driver.execute_cdp_cmd('Emulation.setDeviceMetricsOverride', {
            'width': width, 'height': height, 'deviceScaleFactor': scale, 'mobile': width < 600})
        self.driver.execute_cdp_cmd('Emulation.setEmulatedMedia', {
            'features': [{'name': 'prefers-color-scheme', 'value': 'dark' if dark else 'light'}]})

    def leave(self):
        """Closes the page, and forgets its login and its size."""
        self.open('about:blank')
        self.look(1280, 860)
        self.driver.execute_cdp_cmd('Network.clearBrowserCookies', {})

    def errors(self):
        """The errors in the browser's console since the last call, except for requests that the API has rejected, and
        requests to a server that the test has stopped."""
        def is_expected(message):
            failed = NO_RESPONSE.match(message)
            return failed[1] in self.stopped if failed else REJECTION.search(message)

        return [entry['message'] for entry in self.driver.get_log('browser')
                if entry['level'] == 'SEVERE' and not is_expected(entry['message'])]
