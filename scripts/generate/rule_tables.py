#!/usr/bin/env python3
"""rule_tables.py PROGRAM: writes the tables of built-in rules into the documentation, from the rules of the program."""

import re
import subprocess
import sys
from pathlib import Path
from typing import Dict

DOCS = Path(__file__).resolve().parents[2] / "docs"
# The first line of each table, and the page that has it.
PAGES: Dict[str, Path] = {
    "| rule | severity |": DOCS / "runbooks" / "README.md",
    "| yields | to |": DOCS / "reference" / "rules.md",
}


def main() -> None:
    printed = subprocess.run([sys.argv[1], "rules", "docs"], capture_output=True, check=True, text=True).stdout
    for table in printed.rstrip("\n").split("\n\n"):
        start, page = next((start, page) for start, page in PAGES.items() if table.startswith(start))
        text = page.read_text()
        old = re.search(rf"^{re.escape(start)}.*\n(\|.*\n)+", text, re.MULTILINE)
        if old is None:
            raise SystemExit(f"{page} has no table that begins with: {start}")
        page.write_text(text[: old.start()] + table + "\n" + text[old.end() :])


if __name__ == "__main__":
    main()
