"""Types the examples of some pages, and compares what they print with the pages."""

import os
import re
import time
from dataclasses import dataclass
from typing import Callable, Optional, Sequence

from pages import ROOT, Page, comparable
from screens import faults_of

PATIENCE = 80
REWRITE = bool(os.environ.get("ETCDMON_UPDATE_GUIDE"))


@dataclass
class Command:
    text: str
    exit: int = 0
    # A pattern that the output must contain, also when the page is rewritten.
    prints: str = ""
    # A reader takes some seconds between two commands. The test instead repeats one that changes nothing, until its output is right.
    repeat: bool = False
    answers: Sequence[str] = ()
    meanwhile: Optional[Callable[[str], None]] = None


def eventually(text, prints, exit=0):
    return Command(text, exit, prints, repeat=True)


class Reader:
    def __init__(self, terminal, paths):
        self.terminal, self.outdated = terminal, []
        self.pages = {path.name if path.parent != ROOT else "README": Page(path) for path in paths}

    def _run(self, command, accepts=lambda _: True):
        deadline = time.monotonic() + (PATIENCE if command.repeat else 0)
        while True:
            code, output = self.terminal.type(command.text, command.answers, command.meanwhile)
            works = code == command.exit and re.search(command.prints, output)
            if works and (accepts(output) or time.monotonic() > deadline):
                return output
            if time.monotonic() > deadline:
                raise AssertionError(f"$ {command.text}\n{output}It exited with {code}; expected: {command.exit}, and {command.prints!r} in the output")
            time.sleep(0.3)

    def type(self, command):
        """A command whose output no page shows."""
        return self._run(command if isinstance(command, Command) else Command(command))

    def read(self, command: Command, most_words: int) -> str:
        """A screen that must keep to the limits. A busy machine adds passing findings."""
        output = self._run(command, lambda text: not faults_of(text, most_words))
        faults = faults_of(output, most_words)
        assert not faults, "\n".join([f"$ {command.text}", output, *faults])
        return output

    def show(self, name, *commands, varies=()):
        """One block of the page `name`. `varies` has patterns for what differs between runs, besides times, IDs and sizes."""
        page, transcript = self.pages[name], ""
        for command in commands:
            command = command if isinstance(command, Command) else Command(command)
            transcript += f"$ {command.text}\n"
            seen = []

            def is_final(output):
                """A busy machine adds passing findings, so a new example needs the same output twice in a row."""
                seen.append(comparable(output, varies))
                return not command.repeat or not page.difference(transcript + output, varies) or REWRITE and seen[-2:-1] == seen[-1:]

            transcript += self._run(command, is_final)
        if REWRITE:
            page.rewrite(transcript, varies)
        if difference := page.difference(transcript, varies):
            self.outdated.append(difference)
        page.mark_shown(transcript, varies)
        return transcript

    def finish(self):
        problems = self.outdated + [f"{page.name}: no scenario types\n{commands}" for page in self.pages.values() for commands in page.unshown()]
        if problems:
            raise AssertionError("\n".join(["", *problems, "If the new output is right, run this test with ETCDMON_UPDATE_GUIDE=1, and reread the page."]))
