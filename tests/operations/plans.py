"""plans.py -- draws what an operator does from a seed.

A plan is a text: its layout, and then steps, separated by semicolons. A step is a method of `Operator`, the ids of its
servers and further arguments, as in `empty 13 both files`. Every step is valid in every state."""

import random

ROUNDS = 3


class _Drawing:
    """Each procedure returns the steps of one common task or accident on the servers IDS."""

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.all = self.pick('1', '123', '123')
        self.is_split = self.pick(False, True)

    def pick(self, *choices):
        return self.random.choice(choices)

    def maybe(self, *steps):
        return self.pick(steps, ())

    def some(self):
        return ''.join(self.random.sample(self.all, self.random.randint(1, len(self.all))))

    def part(self):
        return self.pick('both', 'both', 'data', 'log') if self.is_split else 'both'

    def removal(self):
        return self.pick('parent', 'directory', 'files', 'data-files')

    def down(self, ids):
        return f'{self.pick("stop", "stop", "kill")} {ids}'

    def around(self, ids, *steps):
        """STEPS on running or stopped servers, and a restart."""
        return [*self.maybe(self.down(self.pick(ids, self.all))), *steps, *self.maybe('wait'), *self.maybe('write'),
                self.down(ids), f'start {ids}', *self.maybe('write')]

    def empty(self, ids):
        return self.around(ids, f'empty {ids} {self.part()} {self.removal()}')

    def hide(self, ids):
        return self.around(ids, f'hide {ids} {self.part()}')

    def move(self, ids):
        return self.around(ids, f'move {ids} {self.part()} {self.pick("parent", "directory")}')

    def relocation(self, ids):
        return f'relocate {ids} {self.part()} {self.pick("rename", "copy", "copy", "keep")}'

    def relocate(self, ids):
        return self.around(ids, self.relocation(ids))

    def accident(self, ids):
        """Running servers lose their directories, and the operator wants to keep the data."""
        loss = self.pick(self.relocation(ids), f'empty {ids} {self.part()} {self.removal()}')
        spared = [sid for sid in self.all if sid not in ids]
        return [*self.maybe(f'restart {ids}'), *self.maybe(*map(self.down, spared[:1])), *self.maybe('write'), loss,
                *self.pick((), ('wait',), ('elect',)), 'rescue']

    def restore(self, ids):
        source = self.pick('own', self.pick(*self.all))
        return [*self.maybe(f'save {self.all}'), 'write', *self.around(
            ids, f'empty {ids} both {self.removal()}', *self.maybe('wait'),
            self.pick(f'restore {ids} {source}', f'restore {ids} {source}', f'recover {ids} {self.pick(*self.all)}'))]

    def clean(self, ids):
        job = self.pick(f'keep_newest {ids} {self.pick(1, 2, 3)}', f'expire {ids} {self.pick(0, 2, 5, 10)}')
        return [*self.maybe(f'restart {ids}'), 'write', *self.around(ids, job)]

    def copy(self, ids):
        source = self.pick(*self.all)
        return self.around(ids, f'save {source}', f'empty {ids} both {self.removal()}', f'restore {ids} {source}')

    def alone(self, ids):
        return [self.down(self.pick(ids, self.all)), f'alone {ids}', self.pick('read', 'write', f'write {ids[0]}'),
                *self.maybe(f'restart {ids}'), self.down(ids), *self.maybe('write')]

    def rebuild(self, _):
        """A majority begins again on empty disks."""
        ids = ''.join(self.random.sample(self.all, 2))
        return [*self.maybe(f'restart {self.all}'), self.down(self.all), f'empty {ids} both directory', f'start {ids}',
                'write', *[f'restart {ids}', self.pick('write', 'read')] * self.pick(0, 1, 2, 3)]

    def grow(self):
        """An ensemble is made of a standalone server."""
        return ['alone 1', 'write', 'stop 1', 'save 1', f'restore {self.pick("2", "23", "23")} 1',
                f'alone {self.pick(self.some(), self.all)}', self.pick('read', 'read', 'write')]

    def disaster(self):
        """One member has the only data. It continues alone, or in a new ensemble that has been tried out."""
        kept = self.pick(*self.all)
        lost = self.all.replace(kept, '')
        if self.pick(False, True):
            return [f'force {kept} {self.pick("emptied", "unchanged")}', 'settle']
        return [f'save {kept}', self.down(self.all), f'empty {lost} both directory', f'start {lost}', 'trial',
                *self.maybe(f'restart {lost}'), *self.maybe(self.down(lost)), *self.maybe(f'recover {kept} {kept}'), 'settle']

    def round(self):
        if self.random.random() < 0.2:
            return [*self.accident(self.some()), 'settle']
        procedures = [self.empty, self.hide, self.move, self.relocate, self.restore, self.clean]
        if len(self.all) > 1:
            procedures += [self.copy, self.alone, self.alone, self.rebuild]
        steps = [step for _ in range(self.pick(1, 1, 2)) for step in self.pick(*procedures)(self.some())]
        for _ in range(self.pick(0, 1, 2)):
            one = self.pick(*self.all)
            steps.insert(self.random.randint(0, len(steps)),
                         self.pick('write', 'read', 'elect', self.down(one), f'start {one}', f'restart {self.some()}'))
        if self.random.random() < 0.25:  # clients never pause
            steps = [each for step in steps if step != 'write' for each in (step, 'write')]
        return [*steps, 'settle']

    def plan(self):
        layout = ['ensemble' if len(self.all) > 1 else 'standalone', *['split'] * self.is_split,
                  *self.maybe('snapCount=10'), *self.pick((), (), (), ('digest.enabled=false',))]
        first = self.grow() if len(self.all) > 1 and self.random.random() < 0.25 else []
        return [' '.join(layout), *first, 'settle', f'save {self.all}',
                *(step for _ in range(ROUNDS) for step in self.round()),
                *(self.disaster() if len(self.all) > 1 and self.random.random() < 0.3 else ())]


def draw(seed):
    return '; '.join(_Drawing(seed).plan())
