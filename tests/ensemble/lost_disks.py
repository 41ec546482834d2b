#!/usr/bin/python3
"""lost_disks.py -- tests ensembles in which the disks of some servers were emptied, damaged or restored.

    lost_disks.py [--server PATH] [--only NAME] [--list]

began-again     two of three servers start on empty disks; the third, with all data, does not serve with them
two-damaged     two of three servers have a damaged log and recover by themselves, because the third has all data
empty-member    a server with an empty disk does not elect one that was stopped during the last writes
restored        members that were restored from one backup at different times agree, and the last one replaces nothing
restored-java   a member with an old backup joins two Java servers, and replaces nothing
"""

import argparse
import glob
import os
import shutil
import subprocess

import features
import members
import servers
import wire as w

SECONDS = 30


def new_ensemble(ours):
    return members.Ensemble({1: ours, 2: ours, 3: ours})


def create(member, *paths):
    conn = features.connected(member)
    for path in paths:
        features.ok(conn.call(1, w.CREATE, w.create(path, b'x')), 'create of %s' % path)
    conn.call(2, w.CLOSE_SESSION)
    conn.close()


def stop(ensemble, *sids):
    for sid in sids:
        ensemble[sid].stop()


def launch(ensemble, *sids):
    for sid in sids:
        ensemble[sid].launch()


def files_of(member):
    return member.home + '/data/version-2'


def await_log(member, text, offset=0):
    features.wait_for('%s logs "%s"' % (member.describe(), text), lambda: text in member.log_since(offset),
                      SECONDS)


def names(member):
    return {path for path in members.read_tree(member) if path.count('/') == 1 and path != '/'}


def began_again(ours):
    with new_ensemble(ours) as ensemble:
        for number in range(2):
            launch(ensemble, 1, 2, 3)
            ensemble.settle()
            create(ensemble[1], '/old-%d' % number)
            stop(ensemble, 1, 2, 3)
        for sid in (1, 2):
            shutil.rmtree(files_of(ensemble[sid]))
        launch(ensemble, 1, 2)
        ensemble.settle()
        create(ensemble[1], '/new')
        offset = ensemble[3].log_size()
        launch(ensemble, 3)
        await_log(ensemble[3], 'To keep this data', offset)
        features.expect(ensemble[3].role() is None, 'server 3 serves beside an ensemble that began again')
        ensemble.settle([1, 2])
        for sid in (1, 2):
            features.expect('/new' in names(ensemble[sid]), 'server', sid, 'has lost /new')
        features.wait_for('server 3 records its refusal',
                          lambda: os.path.exists(files_of(ensemble[3]) + '/paddock.refused'), SECONDS)
        stop(ensemble, 1, 2, 3)
        launch(ensemble, 3, 2, 1)
        ensemble.settle([1, 2])
        features.expect('/new' in names(ensemble[1]), 'the server that was refused has won an election')
        stop(ensemble, 3)  # as the message advises
        os.rename(files_of(ensemble[3]), ensemble[3].home + '/data/away')
        launch(ensemble, 3)
        ensemble.settle()
        members.compare(ensemble.up())


def damage(member):
    """Flips one bit in the middle of the newest log."""
    newest = max(glob.glob(files_of(member) + '/log.*'), key=os.path.getmtime)
    with open(newest, 'r+b') as f:
        used = len(f.read().rstrip(b'\0'))
        f.seek(used // 2)
        byte = f.read(1)[0]
        f.seek(used // 2)
        f.write(bytes([byte ^ 16]))


def two_damaged(ours):
    with new_ensemble(ours) as ensemble:
        launch(ensemble, 1, 2, 3)
        ensemble.settle()
        create(ensemble[1], *('/n%d' % number for number in range(100)))
        for member in ensemble.up():  # each has all data
            features.expect(features.stat_of(member, '/n99') is not None, member.describe(), 'lacks /n99')
        stop(ensemble, 1, 2, 3)
        damage(ensemble[1])
        damage(ensemble[2])
        launch(ensemble, 1, 2, 3)
        ensemble.settle()
        features.expect(len(members.compare(ensemble.up())) >= 100, 'znodes are lost')


def empty_member(ours):
    with new_ensemble(ours) as ensemble:
        launch(ensemble, 1, 2, 3)
        ensemble.settle()
        create(ensemble[1], '/before')
        stop(ensemble, 3)
        ensemble.settle([1, 2])
        create(ensemble[1], *('/n%d' % number for number in range(100)))
        stop(ensemble, 1, 2)
        shutil.rmtree(files_of(ensemble[2]))
        offset = ensemble[3].log_size()
        launch(ensemble, 2, 3)
        await_log(ensemble[3], 'server 2 has no vote, because its data directory is empty', offset)
        features.expect(ensemble[3].role() is None, 'server 3 leads without 100 acknowledged writes')
        launch(ensemble, 1)
        ensemble.settle()
        features.expect('/n99' in members.compare(ensemble.up()), 'acknowledged writes are lost')


def zktool(ours, *words):
    return subprocess.run([os.path.join(os.path.dirname(ours), 'zktool'), *words], check=True, text=True,
                          stdout=subprocess.PIPE).stdout


def restore(ours, backup, member, above=0):
    """Replaces the data of MEMBER by BACKUP, as the beginning of an epoch that is more than ABOVE; returns that."""
    def attempt():
        shutil.rmtree(files_of(member))
        epochs.append(int(zktool(ours, 'restore', backup, member.home + '/data').split()[-1]))
        return epochs[-1] > above
    epochs = []
    features.wait_for('a restore begins an epoch above %d' % above, attempt, SECONDS)
    return epochs[-1]


def back_up(ours, ensemble):
    """Starts ENSEMBLE, and returns a backup of it with /old."""
    launch(ensemble, 1, 2, 3)
    ensemble.settle()
    create(ensemble[3], '/old')
    stop(ensemble, 3)
    zktool(ours, 'backup', ensemble.home + '/backup.gz', ensemble[3].home + '/data')
    return ensemble.home + '/backup.gz'


def restart_leader(ensemble):
    leader = ensemble.leader()
    leader.stop()
    ensemble.settle()
    leader.launch()
    ensemble.settle()


def restored(ours):
    with new_ensemble(ours) as ensemble:
        backup = back_up(ours, ensemble)
        stop(ensemble, 1, 2)
        epoch = restore(ours, backup, ensemble[2], restore(ours, backup, ensemble[1]))
        launch(ensemble, 1, 2)
        ensemble.settle()
        create(ensemble[1], '/new')
        restore(ours, backup, ensemble[3], epoch + 1)
        launch(ensemble, 3)
        ensemble.settle()
        restart_leader(ensemble)
        features.expect({'/old', '/new'} <= set(members.compare(ensemble.up())), 'acknowledged writes are lost')


def restored_java(ours):
    with members.Ensemble({1: 'java', 2: 'java', 3: ours}) as ensemble:
        backup = back_up(ours, ensemble)
        ensemble.settle()
        create(ensemble[1], '/new')
        restore(ours, backup, ensemble[3], 4)
        launch(ensemble, 3)
        ensemble.settle()
        restart_leader(ensemble)
        features.expect({'/old', '/new'} <= set(members.compare(ensemble.up())), 'acknowledged writes are lost')


SCENARIOS = (began_again, two_damaged, empty_member, restored, restored_java)


def main():
    parser = argparse.ArgumentParser(description=__doc__.split('\n')[0])
    parser.add_argument('--server', default=servers.default_server())
    parser.set_defaults(java=None)
    everything = {f.__name__.replace('_', '-'): f for f in SCENARIOS}
    return members.play(parser, lambda args: {
        name: (lambda f=f: f(os.path.abspath(args.server))) for name, f in everything.items()})


if __name__ == '__main__':
    servers.skip_main(main)
