#!/usr/bin/env python3
"""log_messages.py PROGRAM [ETCD_CLONE RAFT_CLONE]: writes the log messages that `explain-log` knows into their runbooks.

With clones of etcd-io/etcd and etcd-io/raft, also prints each text that a version of etcd does not write although
src/monitoring/etcdlog/messages/ says so, and each version that writes it and is not named there.
"""
import json
import re
import subprocess
import sys
import textwrap
from collections import defaultdict
from pathlib import Path
from typing import Any, Dict, List, Set

DOCS = Path(__file__).resolve().parents[2] / "docs"
MINORS = range(4, 8)
SECTION = "\n## Messages in the log\n"

Message = Dict[str, Any]


def write_runbooks(messages: List[Message]) -> None:
    """A search for the words of the log finds the runbook. They come last, since the reader needs the steps first."""
    names = defaultdict(list)
    for message in messages:
        if message["runbook"]:
            names[message["runbook"]].append(f"`{message['message'].strip()}`")
    for page in (DOCS / "runbooks").glob("*.md"):
        text = page.read_text().split(SECTION)[0]
        known = names.get(f"docs/runbooks/{page.name}")
        if known:
            # No line break within a message, so that a search finds it.
            whole = ", ".join(name.replace(" ", "\0") for name in known)
            line = textwrap.fill(f"`etcd-monitor explain-log` refers to this page for: {whole}.", 170, break_long_words=False, break_on_hyphens=False)
            text += SECTION + line.replace("\0", " ") + "\n"
        if text != page.read_text():
            page.write_text(text)


def git(clone: str, *arguments: str) -> str:
    return subprocess.run(["git", "-C", clone, *arguments], capture_output=True, text=True, errors="replace", check=True).stdout


def newest_tag(clone: str, minor: int) -> str:
    tags = [tag for tag in git(clone, "tag").split() if re.fullmatch(rf"v3\.{minor}\.\d+", tag)]
    return max(tags, key=lambda tag: int(tag.rsplit(".", 1)[1]))


def strings_of(clone: str, tag: str) -> str:
    """All lines of Go with a string, without tests and tools."""
    others = [":!*_test.go", ":!tests", ":!tools", ":!contrib", ":!functional"]
    return git(clone, "grep", "-h", "[\"`]", tag, "--", "*.go", *others)


def source_of(etcd: str, raft: str, minor: int) -> str:
    tag = newest_tag(etcd, minor)
    # Since 3.6, raft is a repository of its own.
    module = re.search(r"go\.etcd\.io/raft/v3 (v\S+)", git(etcd, "grep", "-h", "go.etcd.io/", tag, "--", "*go.mod"))
    return strings_of(etcd, tag) + (strings_of(raft, module[1]) if module else "")


def writers(text: str, sources: Dict[int, str]) -> Set[int]:
    """The minor versions whose source has the text."""
    found = {minor for minor, source in sources.items() if text.replace("%", "%%") in source or text in source}
    if found:
        return found
    # A word may come from a verb of a format, as in "alarm %v raised by peer".
    words = [rf"(?:{re.escape(word)}|%[a-z]+)" if word else "" for word in text.split(" ")]
    pattern = re.compile(" ".join(words))
    return {minor for minor, source in sources.items() if pattern.search(source)}


def compare(messages: List[Message], etcd: str, raft: str) -> int:
    sources = {minor: source_of(etcd, raft, minor) for minor in MINORS}
    wrong = 0
    for message in messages:
        for known in message["texts"] if message["written_by"] == "etcd" else []:
            # Written as a field of the JSON log.
            if known["text"].startswith('"'):
                continue
            named = set(range(known["first_minor"], known["last_minor"] + 1)) & set(MINORS)
            found = writers(known["text"], sources)
            if named != found:
                wrong += 1
                print(f"{known['text']}: written by {sorted(found)}, named {sorted(named)}")
    print(f"{len(messages)} messages, {wrong} texts with other versions")
    return 1 if wrong else 0


def main() -> int:
    program, *clones = sys.argv[1:]
    printed = subprocess.run([program, "explain-log", "--list", "-w", "json"], capture_output=True, check=True).stdout
    messages = json.loads(printed)
    write_runbooks(messages)
    return compare(messages, *clones) if clones else 0


if __name__ == "__main__":
    sys.exit(main())
