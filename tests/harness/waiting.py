"""Waiting for a state, and work in the background."""

import threading
import time
from contextlib import suppress


class HarnessError(Exception):
    """The test could not be set up. This says nothing about the product."""


def poll(condition, seconds, pause=0.5):
    """Returns the first true result of the condition, or None when the time is over."""
    deadline = time.monotonic() + seconds
    while True:
        if result := condition():
            return result
        if time.monotonic() > deadline:
            return None
        time.sleep(pause)


def require(condition, seconds, what, pause=0.5):
    if result := poll(condition, seconds, pause):
        return result
    raise HarnessError(f"timed out after {seconds} s waiting for {what}")


def wait_for(condition, timeout, what, pause=0.05):
    """For a condition that asks a server: OSError and ValueError mean "not yet"."""
    def attempt():
        with suppress(OSError, ValueError):
            return condition()
    if not poll(attempt, timeout, pause):
        raise TimeoutError(f"waited {timeout:.0f} s for {what}")


class Repeating:
    """Calls a function every `interval` seconds in a thread, until stop() or the end of a `with` block."""

    def __init__(self, function, interval):
        self._stopped = threading.Event()
        self._thread = threading.Thread(target=self._run, args=(function, interval), daemon=True)
        self._thread.start()

    def _run(self, function, interval):
        while not self._stopped.is_set():
            began = time.monotonic()
            function()
            self._stopped.wait(began + interval - time.monotonic())

    def stop(self):
        self._stopped.set()
        self._thread.join()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.stop()
