"""The examples of a Markdown page, and what may differ between two runs of an example."""

import difflib
import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
GUIDE = ROOT / "docs/guide"

NUMBER = r"\d[\d,]*(?:\.\d+)?"
# Everything else must be equal, also counts of members and keys, addresses and versions of etcd.
VARYING = [
    (r"\d{4}-\d\d-\d\d(?:[ T]\d\d:\d\d(?::\d\d(?:\.\d+)?)?Z?)?|\d{8}T\d{6}Z|(?<![\d.])\d\d:\d\d(?::\d\d(?:\.\d+)?)?", "TIME"),
    (r"(?<=127\.0\.0\.1:)\d{5}", "PORT"),
    (r"(?<=/tmp/etcdmon-)[\w-]+(?:/[a-z2-7]{6}\b)?|\b[0-9a-f]{8,16}\b|(?<=incident show )[0-9a-f]{4,}", "ID"),
    # The measurements in the table of `status`.
    (r"(?m)^(  \S+ +(?:leader|follower) +[a-z]+)  .*[B-]$", r"\1 MEASUREMENTS"),
    (rf"(?<![\w.]){NUMBER} ?[kKMG]?i?B\b", "SIZE"),
    (rf"(?<![\w.])(?:{NUMBER} ?(?:µs|ms|s|min|h)\b ?)+(?:ago)?|just now", "DURATION "),
    (rf"(?<![\w.]){NUMBER} ?%", "SHARE"),
    (r"(?i)\b(?:term|revisions?) \d+(?: to \d+)?|(?<![a-z])r\d+\b", "REVISION"),
    (r"[ \t]+", " "),
    (r" (?=[\n.,;:)])", ""),
]


def comparable(text, also=()):
    """`also` has patterns for what varies in this example only."""
    for pattern, name in [*((pattern, "") for pattern in also), *VARYING]:
        text = re.sub(pattern, name, text)
    return text


def commands_of(block):
    return "".join(re.findall(r"^\$ (?:.*\\\n)*.*\n", block, re.MULTILINE))


class Page:
    """A ```console block is an example: lines that begin with "$ " are commands, and the others are their output."""

    def __init__(self, path):
        self.path = path
        self.name = path.relative_to(ROOT).as_posix()
        self._parts = re.split(r"(?<=^```console\n)(.*?)(?=^```$)", path.read_text(encoding="utf-8"), flags=re.MULTILINE | re.DOTALL)
        self._unshown = list(range(1, len(self._parts), 2))

    def code(self, language):
        return re.findall(rf"^```{language}\n(.*?)^```$", "".join(self._parts), re.MULTILINE | re.DOTALL)

    def unshown(self):
        return [commands_of(self._parts[index]) for index in self._unshown]

    def _find(self, transcript, also):
        """The first example with these commands that has not been shown yet."""
        wanted = comparable(commands_of(transcript), also)
        return next((index for index in self._unshown if comparable(commands_of(self._parts[index]), also) == wanted), None)

    def difference(self, transcript, also=()):
        """Empty if the page has this example."""
        index = self._find(transcript, also)
        if index is None:
            return f"{self.name} lacks this example:\n{transcript}"
        printed, real = (comparable(text, also).splitlines(keepends=True) for text in (self._parts[index], transcript))
        return "".join(difflib.unified_diff(printed, real, self.name, "this run", n=50))

    def rewrite(self, transcript, also=()):
        """Leaves an example alone if only its times, IDs and sizes differ."""
        index = self._find(transcript, also)
        if index is not None and self.difference(transcript, also):
            self._parts[index] = transcript
            self.path.write_text("".join(self._parts), encoding="utf-8")

    def mark_shown(self, transcript, also=()):
        if (index := self._find(transcript, also)) is not None:
            self._unshown.remove(index)
