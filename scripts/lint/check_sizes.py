#!/usr/bin/env python3
"""check_sizes.py [ROOT]: files, functions and classes that a reader can keep in mind, and headers that say what they are for.
docs/development/conventions.md says what each limit is for, and how to allow an exception.

Rules: header-size      a header has at most 250 lines
       source-size      a source or test file has at most 600 lines
       function-size    a function has at most 60 lines, not counting those that only list data
       parameters       a constructor takes at most 5 parameters; beyond that an Options struct
       members          a class has at most 15 data members, and a struct 30
       opening-line     a header opens with `// dir/file.hpp: what for.`
       pragma-once      a header has #pragma once
       name             no Manager, Helper, Util, Info or Impl: they do not say what a thing does
"""

import re
import sys
from pathlib import Path
from typing import List

import cpp_source
from check_coroutines import Source
from cpp_source import Finding

HEADER_LINES = 250
SOURCE_LINES = 600
FUNCTION_LINES = 60
CONSTRUCTOR_PARAMETERS = 5
DATA_MEMBERS = {"class": 15, "struct": 30}
NO_DATA = {"static", "using", "friend", "enum", "class", "struct", "operator", "static_assert"}
ENDS_FUNCTION = {"(", ")", "const", "noexcept", "override", "final", "&", "&&"}
# A PIMPL's nested `Impl` is the one name that may stand alone.
EMPTY_NAME = re.compile(r"\w(Manager|Helper|Helpers|Util|Utils|Info|Impl)$")
EMPTY_FILE = re.compile(r"(^|_)(manager|helper|helpers|util|utils|info|impl)(_test)?$")


def check_header(path: Path, lines: List[str], relative: Path) -> List[Finding]:
    findings = []
    if len(lines) > HEADER_LINES:
        findings.append(Finding(path, 1, "header-size", f"{len(lines)} lines, at most {HEADER_LINES}"))
    is_in_group = relative.parts[0] == "src" and len(relative.parts) > 2
    name = "/".join(relative.parts[2 if is_in_group else 1:])  # as it is included
    first = lines[0] if lines else ""
    if not first.startswith("// ") or f"{name}: " not in first:
        findings.append(Finding(path, 1, "opening-line", f"the first line is `// {name}: what for.`"))
    if "#pragma once" not in lines:
        findings.append(Finding(path, 1, "pragma-once", "missing"))
    return findings


def function_name(source: Source, brace: int) -> str:
    """The name before the parameter list of the function whose body opens at `brace`; "" where that is none."""
    at = brace - 1
    while at >= 0 and source.text(at) not in (";", "{", "}"):
        if source.text(at) == ")":
            opening = source.partner[at]
            before = source.text(opening - 1)
            if before in ("noexcept", "requires", "alignas", "decltype"):
                at = opening - 2
                continue
            if source.is_control(opening) or before in ("]", ">"):
                return ""
            return before
        at -= 1
    return ""


def table_lines(source: Source, first: int, last: int) -> int:
    """Lines between two tokens that only list data: the inside of braced lists, and `case kX: return "x";`."""
    lines = set()
    for index in range(first + 1, last):
        end = index
        if source.text(index) == "{" and not source.is_block(index):
            end = source.partner[index]
            lines.update(range(source.toks[index].line + 1, source.toks[end].line + 1))
        elif source.text(index) == "case":
            while end < last and source.text(end) not in (";", "{"):
                end += 1
            if any(source.text(i) == "return" and source.text(i - 1) == ":" for i in range(index, end)):
                lines.update(range(source.toks[index].line, source.toks[end].line + 1))
    return len(lines)


def check_functions(path: Path, source: Source) -> List[Finding]:
    findings = []
    for index, token in enumerate(source.toks):
        if token.text != "{" or source.partner[index] < 0 or not source.is_block(index):
            continue
        name = function_name(source, index)
        lines = source.toks[source.partner[index]].line - token.line + 1
        if name and lines > FUNCTION_LINES:
            lines -= table_lines(source, index, source.partner[index])
        if name and lines > FUNCTION_LINES:
            findings.append(Finding(path, token.line, "function-size", f"{name} has {lines} lines, at most {FUNCTION_LINES}"))
    return findings


def parameters(source: Source, opening: int) -> int:
    close = source.partner[opening]
    inside = [i for i in range(opening + 1, close) if source.parent[i] == opening]
    if not inside:
        return 0
    angle = commas = 0
    for i in inside:
        angle += {"<": 1, ">": -1, "<<": 2, ">>": -2}.get(source.text(i), 0)
        commas += source.text(i) == "," and angle == 0
    return commas + 1


def data_members(source: Source, brace: int) -> int:
    """Declarations that end with a name or its initializer, and are not static."""
    count = 0
    words: List[str] = []
    for at in range(brace + 1, source.partner[brace]):
        if source.parent[at] != brace:
            continue
        text = source.text(at)
        if text == ";":
            declarator = words[:words.index("=")] if "=" in words else words
            while declarator[-1:] in (["{"], ["}"], ["["], ["]"]):
                declarator.pop()
            count += len(declarator) > 1 and NO_DATA.isdisjoint(declarator) and declarator[-1] not in ENDS_FUNCTION
        ends_body = text == "{" and source.is_block(at)
        words = [] if text == ";" or ends_body else [*words, text]
    return count


def check_classes(path: Path, source: Source) -> List[Finding]:
    findings = []
    for index, token in enumerate(source.toks):
        if token.text not in ("class", "struct"):
            continue
        name_at = index + 1
        while source.text(name_at) == "[":  # attributes
            name_at = source.partner[name_at] + 1
        name = source.text(name_at)
        if EMPTY_NAME.search(name) and source.text(name_at + 1) in ("{", ":", "final", ";"):
            findings.append(Finding(path, token.line, "name", f"{name}: say what it does"))
        brace = name_at + 1
        while source.text(brace) not in ("{", ";", "", "(", ")", ">", ",", "="):
            brace += 1
        if source.text(brace) != "{":
            continue
        members = data_members(source, brace)
        if members > DATA_MEMBERS[token.text]:
            findings.append(Finding(path, token.line, "members",
                                    f"{name} has {members} data members, at most {DATA_MEMBERS[token.text]}: give a part of them a type of its own"))
        for at in range(brace + 1, source.partner[brace]):
            is_constructor = source.parent[at] == brace and source.text(at) == name and source.text(at + 1) == "("
            if is_constructor and source.text(at - 1) != "~" and parameters(source, at + 1) > CONSTRUCTOR_PARAMETERS:
                count = parameters(source, at + 1)
                findings.append(Finding(path, source.toks[at].line, "parameters",
                                        f"{name} takes {count}, at most {CONSTRUCTOR_PARAMETERS}: use an Options struct"))
    return findings


def check_file(root: Path, path: Path) -> List[Finding]:
    text = path.read_text(encoding="utf-8")
    lines = text.splitlines()
    relative = path.relative_to(root)
    findings = []
    if path.suffix == ".hpp":
        if path.name != "pch.hpp":
            findings += check_header(path, lines, relative)
    elif len(lines) > SOURCE_LINES:
        findings.append(Finding(path, 1, "source-size", f"{len(lines)} lines, at most {SOURCE_LINES}"))
    if EMPTY_FILE.search(path.stem):
        findings.append(Finding(path, 1, "name", f"{path.name}: say what is in it"))
    source = Source(text)
    return findings + check_functions(path, source) + check_classes(path, source)


def main() -> int:
    root = cpp_source.root_from_arguments()
    findings: List[Finding] = []
    for path in cpp_source.cpp_files(root, "src", "tests", "examples"):
        findings += check_file(root, path)
    return cpp_source.report("sizes", root, findings)


if __name__ == "__main__":
    sys.exit(main())
