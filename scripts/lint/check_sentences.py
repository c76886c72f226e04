#!/usr/bin/env python3
"""check_sentences.py [--fix] [ROOT]: prose in Markdown has one sentence to a line, so that a diff shows which sentence changed.

Rules: sentence   a line has several sentences, or a sentence continues on the next line (which it may after a colon)

--fix moves the line breaks, and changes neither the words nor the rendering. Headings, tables, quotations and code stay as they are.
"""

import argparse
import re
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Iterator, List, Optional

import cpp_source
from cpp_source import Finding

# Programs write all or part of these pages. etcd-monitor also parses the runbooks, and prints their lines.
EXEMPT = re.compile(r"docs/(?:runbooks/.*|reference/configuration\.md|development/performance\.md)")

FENCE = re.compile(r"\s*(`{3,}|~{3,})")
ITEM = re.compile(r"\s*(?:[-*+]|\d+[.)]) +")
NOT_PROSE = re.compile(r"\s*(?:$|#{1,6} |\||>|<[!/a-zA-Z]|[-=*_]+\s*$|\[[^]]+\]: )")
# Code, links and quoted messages are never divided.
UNBROKEN = r"(?P<ticks>`+).+?(?P=ticks)|\[[^]]*\]\([^)]*\)|\"[^\"]*\""
SENTENCE_END = re.compile(r"[.?!][\")*_]*$")
TOKEN = re.compile(rf"(?:{UNBROKEN}|\S)+")
ABBREVIATION = re.compile(r"\b(?:e\.g|i\.e|etc|vs)\.$|\.\.\.$")


@dataclass
class Paragraph:
    """Consecutive lines of prose: a paragraph, or the text of a list item."""

    start: int  # the index of its first line in the page
    lines: List[str]

    def reflowed(self) -> List[str]:
        first = self.lines[0]
        item = ITEM.match(first)
        margin = item.end() if item else len(first) - len(first.lstrip())
        parts = [first[margin:]] + [line.lstrip() for line in self.lines[1:]]
        # A break after a colon is kept. So is a hard break, which is rendered.
        runs = re.split(r"(?<=[:\\])\n|(?<=  )\n", "\n".join(parts))
        found = [sentence for run in runs for sentence in sentences(run.replace("\n", " "))]
        return [first[:margin] + found[0]] + [" " * margin + sentence for sentence in found[1:]]


def starts_block(text: str) -> bool:
    return bool(FENCE.match(text) or ITEM.match(text) or NOT_PROSE.match(text))


def sentences(text: str) -> Iterator[str]:
    start = 0
    for token in TOKEN.finditer(text):
        rest = text[token.end():].lstrip()
        if SENTENCE_END.search(token[0]) and not ABBREVIATION.search(token[0]) and not starts_block(rest):
            yield text[start:token.end()]
            start = len(text) - len(rest)
    yield text[start:]


def paragraphs(lines: List[str]) -> List[Paragraph]:
    found: List[Paragraph] = []
    fence: Optional[str] = None
    for index, line in enumerate(lines):
        continues = bool(found) and found[-1].start + len(found[-1].lines) == index
        if fence:
            fence = None if line.strip().startswith(fence) else fence
        elif opening := FENCE.match(line):
            fence = opening[1]
        elif NOT_PROSE.match(line):
            continue
        elif continues and not ITEM.match(line):
            found[-1].lines.append(line)
        elif ITEM.match(line) or not line.startswith("    "):
            found.append(Paragraph(index, [line]))
    return found


def pages(root: Path) -> List[Path]:
    found = [*root.glob("*.md"), *root.glob("docs/**/*.md")]
    return sorted(page for page in found if not EXEMPT.fullmatch(page.relative_to(root).as_posix()))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--fix", action="store_true")
    parser.add_argument("root", nargs="?", type=Path, default=cpp_source.REPOSITORY)
    arguments = parser.parse_args()
    root = arguments.root.resolve()
    findings: List[Finding] = []
    for page in pages(root):
        lines = page.read_text(encoding="utf-8").split("\n")
        wrong = [paragraph for paragraph in paragraphs(lines) if paragraph.reflowed() != paragraph.lines]
        if not arguments.fix:
            findings += [Finding(page, paragraph.start + 1, "sentence", "write one sentence to a line: make fmt") for paragraph in wrong]
        elif wrong:
            for paragraph in reversed(wrong):
                lines[paragraph.start:paragraph.start + len(paragraph.lines)] = paragraph.reflowed()
            page.write_bytes("\n".join(lines).encode("utf-8"))
    return cpp_source.report("sentences", root, findings)


if __name__ == "__main__":
    sys.exit(main())
