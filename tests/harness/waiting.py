"""waiting.py -- waits for conditions. A deadline only guards against a hang, so it is generous."""

import time

PATIENCE = 120


class WaitTimeout(AssertionError):
    """A condition has not become true in time."""


def wait_for(condition, what, seconds=PATIENCE, ignore=()):
    """Returns the first true result of CONDITION(). Exceptions of the types IGNORE count as false.

    WHAT names the condition in the failure; a function is called then, and can describe the state."""
    __tracebackhide__ = True
    end, pause, fault = time.monotonic() + seconds, 0.002, None
    while True:
        is_late = time.monotonic() > end  # taken first: a test that was suspended looks once more
        try:
            result = condition()
            if result:
                return result
        except ignore as caught:
            fault = caught
        if is_late:
            raise WaitTimeout('waited %d s for %s' % (seconds, what() if callable(what) else what)) from fault
        time.sleep(pause)
        pause = min(0.1, pause * 1.5)


def wait_for_value(read, wanted, what, seconds=PATIENCE, ignore=()):
    """Waits until READ() equals WANTED; the failure shows the last value."""
    __tracebackhide__ = True
    last = None

    def is_equal():
        nonlocal last
        last = read()
        return last == wanted

    wait_for(is_equal, lambda: '%s to be %r; it is %r' % (what, wanted, last), seconds, ignore)


def let_pass(seconds):
    """Lets time pass where time is the input: the length of a fault, the pace of a load, a timer that must not fire.
    The test has to hold if it takes much longer."""
    time.sleep(seconds)
