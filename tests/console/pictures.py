"""pictures.py -- takes pictures of the console as an operator sees it, to be looked at by a person.

    PYTHONPATH=tests /usr/bin/python3 -m console.pictures FOLDER [--server PATH]

They show an ensemble of three in light and dark, on a desktop and a phone, with 100,000 children, and with a member
down. Two of them, made smaller, are in docs/console.
"""

import argparse
import itertools
import os
import threading

from console import content
from console.browser import Browser
from harness import cleanup
from harness.client import Client
from harness.options import ROOT
from harness.waiting import let_pass


def work(client, stop):
    """Reads and writes a little, so that the curves show something."""
    for turn in itertools.count(1):
        for _ in range(20 + 15 * (turn // 40 % 3)):
            client.get('/config/orders')
        client.set('/config/search', b'shards: 12\nreplicas: %d\n' % (turn % 3 + 1))
        if stop.wait(0.05):
            return


def take(browser, ensemble, folder, minutes):
    def show(name, view, wait, width=1280, height=820, dark=False, scale=1):
        browser.look(width, height, dark, scale)
        browser.open('about:blank')
        browser.open(content.url(ensemble[1], view))
        browser.find(*wait)
        let_pass(0.7)
        browser.picture(os.path.join(folder, name + '.png'))

    let_pass(minutes * 60)
    show('overview-light', '#/', ('.members', 'leads'))
    show('overview-dark', '#/', ('.members', 'leads'), dark=True)
    show('overview-phone', '#/', ('.members', 'leads'), 390, 844, scale=2)
    show('tree-light', '#/tree/config/orders', ('.value', 'database'))
    show('tree-dark', '#/tree/config/payments', ('.value', 'EUR'), dark=True)
    show('tree-phone', '#/tree/config/orders', ('.value', 'database'), 390, 844, dark=True, scale=2)
    show('tree-many', '#/tree/queue', ('.browser', 'job-'))
    show('sessions-light', '#/sessions', ('td', '127.0.0.1'))
    show('settings-dark', '#/settings', ('td', 'line'), dark=True)
    show('changes-light', '#/changes/', ('.changes', 'changed'))
    show('missing-light', '#/tree/config/nothing', ('.error',))
    next(member for member in ensemble.followers() if member.sid != 1).kill()
    let_pass(4)
    show('down-light', '#/', ('.members', 'does not answer'))
    show('down-phone', '#/', ('.members', 'does not answer'), 390, 844, dark=True, scale=2)
    for error in browser.errors():
        print('the browser complains: ' + error)


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument('folder')
    parser.add_argument('--server', default=ROOT + '/build/bin/zkserver')
    parser.add_argument('--minutes', type=float, default=0.5, help='of work before the first picture')
    options = parser.parse_args()
    os.makedirs(options.folder, exist_ok=True)
    with cleanup.program:
        ensemble = content.consoles([os.path.abspath(options.server)] * 3)
        content.fill(ensemble[1])
        client, stop = Client(ensemble[1]), threading.Event()
        content.create_all(client, [('/queue', b'')] + [('/queue/job-%010d' % i, b'') for i in range(100000)])
        worker = threading.Thread(target=work, args=(client, stop))
        worker.start()
        cleanup.at_end(worker.join)
        cleanup.at_end(stop.set)
        take(Browser(), ensemble, options.folder, options.minutes)


if __name__ == '__main__':
    main()
