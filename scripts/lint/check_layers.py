#!/usr/bin/env python3
"""check_layers.py [ROOT]: holds every #include "module/file" against src/layers.txt.

Rules: layer           a module includes only what its line in layers.txt names; tests beside the code obey the same line
       part            if a module has parts, each includes only those before it. Tests may also include the module's testing/
       detail          x/detail/ is included from x only
       evaluation      only the evaluation diagnoses and ranks: everything else reads its conclusion in the view
       heavy-header    a public header includes no protocol, TLS or format library
       relative        includes of our own are "module/file.hpp" from the folder of a group, never "../x" or "x"
       system-header   only src/foundations/os includes system headers; so may tests in a platform's folder, such as x/linux/
       platform        only src/foundations/os has platform conditionals, and only a platform's folder includes os/posix/ or os/windows/;
                       unit tests do not use GoogleTest's regular expressions
       layers-file     layers.txt names each module of src/ in its group, its modules have no cycle, and each permission is used
"""

import re
import sys
from pathlib import Path
from typing import Dict, List, NamedTuple, Optional, Set

import cpp_source
from cpp_source import Finding

INCLUDE = re.compile(r'^\s*#\s*include\s*([<"])([^>"]+)[>"]')
HEAVY = re.compile(
    r"^(nghttp2|google/protobuf|openssl|boost/(beast|json|url)|nlohmann|yaml-cpp|curl|hiredis)/"
    r"|^(sqlite3|libpq-fe|argon2)\.h$|\.pb\.h$"
)
PLATFORMS = {"posix", "linux", "macos", "windows", "portable", "static"}
# Every other header that ends in .h belongs to the system.
LIBRARY = re.compile(
    r"^(absl|curl|editline|fmt|gmock|google|gtest|hiredis|nghttp2|openssl|postgresql|re2|yaml-cpp)/"
    r"|^(archive|archive_entry|curses|libdeflate|libpq-fe|rapidcheck|snappy|sqlite3|zlib)\.h$|\.pb\.h$"
)
SYSTEM = re.compile(r"\.h$|^csignal$|^boost/(winapi|asio/(posix|windows))/")
PLATFORM_CONDITION = re.compile(r"^\s*#\s*(el)?if.*\b(_*(WIN\d|MINGW|MSC_|APPLE|MACH_|linux|unix|GLIBC|LIBCPP)|BOOST_\w*(WINDOWS|OS_))")

DECIDES = re.compile(
    r"^alert/(cause/(diagnosis|searches)|problem/(ranking|present_problems|incident/incident_cause|record/(phases|relations))"
    r"|words/(headline/ranked_view|conclusion/\w+))\.hpp$"
)
JUDGES_PROBLEMS = re.compile(
    r"alert/(rules/(explains|ended)|problem/(problem|incident/join_reason))\.hpp"
    r"|\b(ref_of|can_produce|explains|sustains|is_same_problem|is_same_kind|problem_of|end_evidence)\("
    r"|\bAssessment\b|\bevidence [=!]="
)
TIMES_OF_ALERTS = re.compile(r"\b(pending_since|cleared_at|returned_at)\b|alert/problem/present_problems\.hpp")

GTEST_REGEX = re.compile(r"\b(Contains|Matches)Regex\b")


class LayerLine(NamedTuple):
    number: int
    folder: str  # of the module, below the repository
    allowed: Set[str]
    parts: List[str]  # its folders in their order; empty: they have none


def read_layers(path: Path, findings: List[Finding]) -> Dict[str, LayerLine]:
    layers: Dict[str, LayerLine] = {}
    group = ""
    for number, line in enumerate(path.read_text(encoding="utf-8").splitlines(), 1):
        line = line.split("#", 1)[0].split("(", 1)[0]
        if not line.strip():
            continue
        if line.strip().endswith("/"):
            group = line.strip()
            continue
        name, _, rest = line.partition(":")
        if name == "  parts":
            list(layers.values())[-1].parts.extend(rest.split())
            continue
        allowed = set(rest.split())
        # Each line may name only modules above it: that is what rules cycles out.
        for module in sorted(allowed - {"*"} - set(layers)):
            findings.append(Finding(path, number, "layers-file", f"{name.strip()} names {module}, which is not above it"))
        layers[name.strip()] = LayerLine(number, f"src/{group}{name.strip()}", allowed, [])
    return layers


def check_unused(root: Path, layers_file: Path, layers: Dict[str, LayerLine]) -> List[Finding]:
    findings = []
    for module, (number, folder, allowed, _) in layers.items():
        if not (root / folder).is_dir():
            findings.append(Finding(layers_file, number, "layers-file", f"there is no {folder}"))
            continue
        used = set()
        for path in cpp_source.cpp_files(root, folder):
            for line in path.read_text(encoding="utf-8").splitlines():
                match = INCLUDE.match(line)
                if match:
                    used.add(match.group(2).split("/")[0])
        for unused in sorted(allowed - {"*"} - used):
            findings.append(Finding(layers_file, number, "layers-file", f"{module} may include {unused} and does not: remove the permission"))
    return findings


def may_decide(module: Optional[str], path: Path) -> bool:
    """A header that other modules may include would pass the functions on."""
    is_private = path.suffix == ".cpp" or "testing" in path.parts or DECIDES.match("/".join(path.parts[2:])) is not None
    return module in ("alert", "evaluation") and is_private and not reads_records(module, path)


def reads_records(module: Optional[str], path: Path) -> bool:
    """Notifications are made from the records of problems. Their code must not decide again whether one is over, or what explains it."""
    is_test = path.name.endswith("_test.cpp") or "testing" in path.parts
    return not is_test and (module == "notify" or (module == "alert" and path.parts[3] == "routing"))


def check_records(path: Path, number: int, line: str) -> List[Finding]:
    found = JUDGES_PROBLEMS.search(line.split("//")[0])
    return [Finding(path, number, "records", f"{found.group(0)} is for the ProblemBook: read the ProblemRecord")] if found else []


def check_incidents(path: Path, number: int, line: str) -> List[Finding]:
    """Incidents group problems, and must not decide again when one begins or ends."""
    is_source = path.parts[-3:-1] == ("problem", "incident") and not path.name.endswith("_test.cpp")
    found = TIMES_OF_ALERTS.search(line.split("//")[0]) if is_source else None
    return [Finding(path, number, "records", f"{found.group(0)} is for the ProblemBook: read the ProblemChange")] if found else []


def check_part(path: Path, number: int, order: List[str], own: str, target: str) -> List[Finding]:
    """`own`: the folder of the file, directly below its module."""
    order = [*order, "testing"]
    part = target.split("/")[1]
    is_test = path.name.endswith("_test.cpp") or "testing" in path.parts
    if own not in order or part not in order:
        return [Finding(path, number, "part", f"{own if own not in order else target} is in none of the parts in layers.txt")]
    may_include = is_test if part == "testing" else order.index(part) <= order.index(own)
    return [] if may_include else [Finding(path, number, "part", f"{own} must not include {part} ({target})")]


def check_file(root: Path, path: Path, layers: Dict[str, LayerLine]) -> List[Finding]:
    findings = []
    parts = path.relative_to(root).parts
    in_src = parts[0] == "src"
    module = parts[2] if in_src and len(parts) > 3 else None
    allowed = layers[module].allowed if module in layers else {"*"}
    # No other module includes the headers of the program.
    public_header = module is not None and module != "cli" and path.suffix == ".hpp" and "detail" not in parts
    for number, line in enumerate(path.read_text(encoding="utf-8").splitlines(), 1):
        if reads_records(module, path.relative_to(root)):
            findings += check_records(path, number, line)
        findings += check_incidents(path, number, line)
        match = INCLUDE.match(line)
        if not match:
            continue
        quote, target = match.groups()
        if public_header and HEAVY.search(target):
            findings.append(Finding(path, number, "heavy-header", f"<{target}> belongs into a .cpp or into {module}/detail/"))
        if quote == "<":
            continue
        to = target.split("/")
        if ".." in to or (in_src and module and len(to) == 1):
            findings.append(Finding(path, number, "relative", f'write "module/file.hpp", not "{target}"'))
            continue
        if to[0] not in layers:
            continue
        if module and to[0] != module and "*" not in allowed and to[0] not in allowed:
            findings.append(Finding(path, number, "layer", f"{module} must not include {to[0]} ({target})"))
        if to[0] == module and layers[module].parts:
            findings += check_part(path, number, layers[module].parts, parts[3], target)
        if DECIDES.match(target) and not may_decide(module, path.relative_to(root)):
            findings.append(Finding(path, number, "evaluation", f"{target} is private to the evaluation: read ClusterView::conclusion"))
        if "detail" in to[1:-1] and to[0] != module:
            findings.append(Finding(path, number, "detail", f"{target} is private to {to[0]}"))
    return findings


def check_portability(root: Path, path: Path) -> List[Finding]:
    parts = path.relative_to(root).parts
    in_os, in_platform = parts[2:3] == ("os",), not PLATFORMS.isdisjoint(parts)
    may_call_system = (in_os and (in_platform or "detail" in parts or path.suffix == ".cpp")) or (in_platform and path.name.endswith("_test.cpp"))
    findings = []
    for number, line in enumerate(path.read_text(encoding="utf-8").splitlines(), 1):
        if PLATFORM_CONDITION.match(line) and not in_os:
            findings.append(Finding(path, number, "platform", "move what differs between platforms to src/foundations/os"))
        if GTEST_REGEX.search(line):
            findings.append(Finding(path, number, "platform", "its syntax differs on Windows: use base/testing/patterns.hpp"))
        match = INCLUDE.match(line)
        if not match:
            continue
        target = match.group(2)
        if SYSTEM.search(target) and not LIBRARY.search(target) and not may_call_system:
            findings.append(Finding(path, number, "system-header", f"use an interface of src/foundations/os instead of <{target}>"))
        if target.startswith("os/") and target.split("/")[1] in PLATFORMS and not in_platform:
            findings.append(Finding(path, number, "platform", f"{target} is not available on every platform"))
    return findings


def main() -> int:
    root = cpp_source.root_from_arguments()
    findings: List[Finding] = []
    layers_file = root / "src" / "layers.txt"
    layers = read_layers(layers_file, findings)
    listed = {root / line.folder for line in layers.values()}
    for folder in sorted(path for path in root.glob("src/*/*") if path.is_dir() and path not in listed):
        findings.append(Finding(layers_file, 1, "layers-file", f"{folder.relative_to(root)} has no line"))
    for path in cpp_source.cpp_files(root, "src", "tests", "examples"):
        findings += check_file(root, path, layers)
    for path in cpp_source.cpp_files(root, "src"):
        findings += check_portability(root, path)
    findings += check_unused(root, layers_file, layers)
    return cpp_source.report("layers", root, findings)


if __name__ == "__main__":
    sys.exit(main())
