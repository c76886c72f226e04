"""Reads the compile_commands.json of a build, for the checks that run a compiler or clang-tidy."""

import json
import re
import shlex
from pathlib import Path
from typing import Dict, List

GCC_ONLY = {"-Winvalid-pch", "-fpch-preprocess", "-fcoroutines", "-fno-ipa-modref", "-freorder-functions", "-Werror"}
# Sources that the Linux build does not compile. The nightly parts `windows` and `macos` check them.
OTHER_PLATFORM = re.compile(r"^(src/\w+/\w+/(windows|macos|portable)|tests/windows)/")


def sources(entry: Dict[str, str]) -> List[str]:
    """What is compiled with this command."""
    if Path(entry["file"]).name.startswith("unity_"):
        return re.findall(r'^#include "(.+)"$', Path(entry["file"]).read_text(), re.MULTILINE)
    return [entry["file"]]


def commands(build: Path) -> List[Dict[str, str]]:
    """A command for each source, as if it were compiled alone."""
    return [{**entry, "file": source} for entry in json.loads((build / "compile_commands.json").read_text())
            for source in sources(entry)]


def plain_arguments(entry: Dict[str, str], keep_gcc: bool = False) -> List[str]:
    """The compiler's arguments without precompiled header, input and output."""
    given = shlex.split(entry["command"])
    kept = []
    index = 0
    while index < len(given):
        word = given[index]
        if word in ("-o", "-c") or (word == "-include" and "cmake_pch" in given[index + 1]):
            index += 2
            continue
        if keep_gcc and word in ("-Winvalid-pch", "-fpch-preprocess"):
            pass
        elif keep_gcc or word not in GCC_ONLY:
            kept.append(word)
        index += 1
    return kept
