#!/usr/bin/env python3
"""check_errors.py [ROOT]: finds product code that decides by the wording of an error.

Rule: message-search  a member `message` is searched, or compared with a constant. Branch on Error::code, cause or reason.

Tests may check what a message says. The lint does not follow a message into a variable or a function of another name.
"""

import re
import sys
from pathlib import Path
from typing import List

import cpp_source
from cpp_source import Finding

MESSAGE = r"(?:\.|->) message(?! \()"
CONSTANT = r'(?:""|(?:\w+ :: )*k[A-Z]\w*)'
OBJECT = r"(?:[\w.]+ |-> |\( \) )+?"
# They match tokens that are joined by spaces. The group is where the finding is reported.
SEARCHES = [re.compile(pattern) for pattern in (
    rf"({MESSAGE}) (?:\) )?\. (?:r?find|starts_with|ends_with|contains|compare) \(",
    rf"({MESSAGE}) [=!]= {CONSTANT}",
    rf"{CONSTANT} [=!]= {OBJECT}({MESSAGE})",
    rf"\b(?:contains\w*|mentions|says|search|regex_search|regex_match|PartialMatch|FullMatch) \( {OBJECT}({MESSAGE}) ,",
)]
TEXT = "branch on Error::reason, and set it where the error is made; etcd's texts are in base/etcd_error.cpp"


def check_file(path: Path) -> List[Finding]:
    text = path.read_text(encoding="utf-8")
    if "message" not in text:
        return []
    tokens = cpp_source.tokens(text)
    joined = " ".join(token.text for token in tokens)
    lines = {tokens[joined.count(" ", 0, match.start(1))].line for search in SEARCHES for match in search.finditer(joined)}
    return [Finding(path, line, "message-search", TEXT) for line in lines]


def main() -> int:
    root = cpp_source.root_from_arguments()
    findings: List[Finding] = []
    for path in cpp_source.cpp_files(root, "src", "examples"):
        if not path.name.endswith("_test.cpp") and "testing" not in path.relative_to(root).parts:
            findings += check_file(path)
    return cpp_source.report("errors", root, findings)


if __name__ == "__main__":
    sys.exit(main())
