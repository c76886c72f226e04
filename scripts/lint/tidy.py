"""tidy.sh --all | --changed | FILE...: runs clang-tidy, without a time limit.

  --all      on every unit. A unit is what the compiler reads at once: one source, or the sources of a folder.
  --changed  on the C++ files that differ from the base, each through one unit that includes it. The base is TIDY_BASE; on a branch,
             the merge base with origin/main; otherwise the newest release, or the commit in .ci/tidy-passed if that is later.
             If .clang-tidy differs, on every unit.
  FILE...    on these files. The sources of other platforms are read only in this way, with the TIDY_BUILD of their preset.

A unit that passed is not read again until its content, its headers, its flags, .clang-tidy or clang-tidy change.
Those results are in ~/.cache/etcd-monitor/tidy, so they outlive a build.
TIDY_BUILD names the built tree whose flags are used (default: build/release, else build/dev). JOBS units are read in parallel.
"""

import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path
from typing import Callable, Iterable, Optional

import compile_commands
from cpp_source import REPOSITORY

CONFIG = ".clang-tidy"
RELEASES = "tests/data/released"
PASSED = ".ci/tidy-passed"
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "etcd-monitor/tidy"
CPP_FILE = re.compile(r"\.(?:c|cc|cpp|cxx|h|hh|hpp|hxx|ipp|inc|def)$")
# Version 22 does not search system headers for findings, so it needs a third of the time. Ubuntu 24.04 only has 19.
VERSIONS = (22, 19)
# These sources are not part of the build, or only with another preset. Each is a unit of its own.
STANDALONE = ("examples/", "tests/fuzz/", "tests/e2e/client_calls.cpp")
NOT_READ = {
    "tests/lint/samples/": "input of the lints, which does not compile",
    "tests/data/released/": "programs of released versions, which must not change",
    "cmake/gcov_exit.cpp": "only the preset `coverage` compiles it",
}


class Failure(Exception):
    """The check cannot run."""


@dataclass(eq=False)
class Unit:
    source: str
    directory: str
    arguments: list[str]
    inputs: list[Path] = field(default_factory=list)  # the source and everything that it includes
    files: set[str] = field(default_factory=set)  # the inputs in the repository, relative to it

    def size(self) -> int:
        return sum((REPOSITORY / file).stat().st_size for file in self.files)


def say(text: str) -> None:
    # One write: print() writes the line end separately, so the lines of two threads could be joined.
    sys.stdout.write(f"tidy: {text}\n")
    sys.stdout.flush()


def try_git(*arguments: str) -> Optional[str]:
    done = subprocess.run(["git", "-c", "safe.directory=*", *arguments], cwd=REPOSITORY, capture_output=True, text=True)
    return done.stdout.strip() if done.returncode == 0 else None


def git(*arguments: str) -> str:
    output = try_git(*arguments)
    if output is None:
        raise Failure(f"git {' '.join(arguments)} failed")
    return output


def cpp_files() -> set[str]:
    names = git("ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0")
    names = [name for name in names if not compile_commands.OTHER_PLATFORM.match(name)]
    return {name for name in names if CPP_FILE.search(name) and not name.startswith(tuple(NOT_READ)) and (REPOSITORY / name).exists()}


def changed_since(commit: str) -> set[str]:
    """Includes changes that are not committed, and new files. A file that was only renamed has not changed."""
    changed = git("diff", "-z", "--name-only", "--find-renames=100%", "--diff-filter=r", commit, "--")
    return {*changed.split("\0"), *git("ls-files", "-z", "--others", "--exclude-standard").split("\0")}


def find_commit(name: str) -> Optional[str]:
    return try_git("rev-parse", "--verify", "--quiet", f"{name}^{{commit}}")


def newest_release() -> Optional[str]:
    records = sorted((REPOSITORY / RELEASES).glob("*/commit.txt"), key=lambda path: [int(part) for part in path.parent.name.split(".")])
    return find_commit(records[-1].read_text().strip()) if records else None


def newest_passed() -> Optional[str]:
    """Without the cache, the changes of a whole release take longer than the gate may."""
    release, record = newest_release(), REPOSITORY / PASSED
    passed = find_commit(record.read_text().strip()) if record.exists() else None
    is_later = release and passed and try_git("merge-base", "--is-ancestor", release, passed) is not None
    return passed if is_later else release


def base_of_change() -> Optional[str]:
    if named := os.environ.get("TIDY_BASE"):
        if commit := find_commit(named):
            return commit
        raise Failure(f"TIDY_BASE={named} is not a commit of this clone")
    fork = try_git("merge-base", "HEAD", "origin/main")
    return fork if fork and fork != git("rev-parse", "HEAD") else newest_passed()


def build_folder() -> Path:
    named = os.environ.get("TIDY_BUILD")
    candidates = [named] if named else ["build/release", "build/dev"]
    for candidate in candidates:
        if (REPOSITORY / candidate / "compile_commands.json").exists():
            return (REPOSITORY / candidate).resolve()
    raise Failure(f"there is no build in {' or '.join(candidates)}: run make build first")


def tidy_arguments(entry: dict[str, str]) -> list[str]:
    """A precompiled header only fits the compiler that wrote it, so the plain header replaces it."""
    arguments = [word for word in compile_commands.plain_arguments(entry) if word != "-Xclang=-fno-pch-timestamp"]
    while "-Xclang" in arguments:
        index = arguments.index("-Xclang")
        del arguments[index:index + 2]
    if "cmake_pch" in entry["command"]:
        arguments += ["-include", str(REPOSITORY / "src" / ("pch_test.hpp" if "etcdmon_pch_test.dir" in entry["command"] else "pch.hpp"))]
    return arguments


def units_of(build: Path) -> list[Unit]:
    units: dict[str, Unit] = {}
    compiled: set[Path] = set()
    for entry in json.loads((build / "compile_commands.json").read_text()):
        ours = {path for path in map(Path, compile_commands.sources(entry)) if path.is_relative_to(REPOSITORY) and not path.is_relative_to(build)}
        if ours:
            compiled |= ours
            units.setdefault(entry["file"], Unit(entry["file"], entry["directory"], tidy_arguments(entry)))
    if not units:
        raise Failure(f"{build} does not compile any source of {REPOSITORY}")
    library = units.get(str(REPOSITORY / "src/pch.cpp")) or next(iter(units.values()))
    is_other_platform = any(word.startswith("--config=") for word in library.arguments)
    for name in [] if is_other_platform else sorted(cpp_files()):
        path = REPOSITORY / name
        if name.startswith(STANDALONE) and path.suffix == ".cpp" and path not in compiled:
            folders = [f"-I{folder}" for folder in (REPOSITORY / "include", REPOSITORY / "tests", *sorted(REPOSITORY.glob("src/*/")))]
            units[str(path)] = Unit(str(path), library.directory, library.arguments + folders)
    # A unit of etcd has the folders that this header needs, also in a build that does not precompile it.
    if etcd := next((unit for unit in units.values() if "/src/operations/etcd/" in unit.source), None):
        path = REPOSITORY / "src/pch_shared.hpp"
        units[str(path)] = Unit(str(path), etcd.directory, [*etcd.arguments, "-xc++-header"])
    return list(units.values())


class Tidy:
    def __init__(self, units: list[Unit], database: Path, jobs: int) -> None:
        version = next((version for version in VERSIONS if shutil.which(f"clang-tidy-{version}")), None)
        if version is None:
            raise Failure("clang-tidy is missing: run scripts/install-deps.sh --lint")
        self.command = [f"clang-tidy-{version}", "--quiet", f"--config-file={REPOSITORY / CONFIG}"]
        self.program = Path(str(shutil.which(self.command[0])))
        self.database = database
        self.digests: dict[tuple[Path, int, int], str] = {}
        entries = [{"directory": unit.directory, "file": unit.source, "arguments": [*unit.arguments, "-c", unit.source, "-o", f"{index}.o"]}
                   for index, unit in enumerate(units)]
        (database / "compile_commands.json").write_text(json.dumps(entries))
        scan = subprocess.run([f"clang-scan-deps-{version}", "-j", str(jobs), f"-compilation-database={database}/compile_commands.json"],
                              capture_output=True, text=True)
        if scan.returncode != 0:
            raise Failure(f"cannot list the included files. If generated headers are missing, run make build first.\n{scan.stderr}")
        resolved: dict[str, Path] = {}
        for rule in scan.stdout.replace("\\\n", " ").splitlines():
            target, names = rule.split(".o:", 1)
            unit = units[int(target)]
            for name in re.findall(r"(?:\\ |\S)+", names):
                if name not in resolved:
                    resolved[name] = Path(unit.directory, name.replace("\\ ", " ")).resolve()
                unit.inputs.append(resolved[name])
        ours = {path: str(path.relative_to(REPOSITORY)) for path in resolved.values() if path.is_relative_to(REPOSITORY)}
        for unit in units:
            unit.files = {ours[path] for path in unit.inputs if path in ours}

    def digest(self, path: Path) -> str:
        if not path.exists():  # deleted during the run
            return ""
        status = path.stat()
        version = (path, status.st_mtime_ns, status.st_size)
        if version not in self.digests:
            self.digests[version] = hashlib.sha256(path.read_bytes()).hexdigest()
        return self.digests[version]

    def cache_entry(self, unit: Unit) -> Path:
        contents = [self.digest(path) for path in (self.program, REPOSITORY / CONFIG, *unit.inputs)]
        return CACHE / hashlib.sha256(json.dumps([self.command, unit.source, unit.arguments, contents]).encode()).hexdigest()

    def has_passed(self, unit: Unit) -> bool:
        return self.cache_entry(unit).exists()

    def read(self, unit: Unit) -> bool:
        entry, start = self.cache_entry(unit), time.monotonic()
        done = subprocess.run([*self.command, "-p", str(self.database), unit.source], capture_output=True, text=True)
        if done.returncode != 0:
            say(f"{Path(unit.source).name} failed\n{done.stdout}{done.stderr}")
            return False
        # If a file was edited during the run, it is unknown which content passed.
        if entry == self.cache_entry(unit):
            CACHE.mkdir(parents=True, exist_ok=True)
            entry.touch()
        say(f"{Path(unit.source).name} passed ({time.monotonic() - start:.0f} s)")
        return True


def cover(files: Iterable[str], units: list[Unit], has_passed: Callable[[Unit], bool]) -> list[Unit]:
    """Units that together include all files. A header is read with the source beside it, unless a chosen unit includes it."""
    chosen: list[Unit] = []
    readers = {file: [unit for unit in units if file in unit.files] for file in files}
    for file in sorted(readers, key=lambda file: (len(readers[file]), file)):
        if not any(file in unit.files for unit in chosen):
            source = str(Path(file).with_suffix(".cpp"))
            candidates = sorted(readers[file], key=lambda unit: (source not in unit.files, unit.size()))
            chosen.append(next(filter(has_passed, candidates), candidates[0]))
    return chosen


def changed_files(base: Optional[str]) -> Optional[set[str]]:
    """None means that every unit must be read."""
    if base is None:
        say("reading everything, since this clone does not have the newest release")
        return None
    changed = changed_since(base)
    if CONFIG in changed:
        say(f"reading everything, since {CONFIG} has changed after {base[:8]}")
        return None
    say(f"reading the changes since {git('log', '-1', '--format=%h %s', base)}")
    return changed & cpp_files()


def check(files: Optional[set[str]]) -> bool:
    """Reads the files, or every unit if `files` is None."""
    start = time.monotonic()
    if files is not None and not files:
        say("ok (no files)")
        return True
    jobs = int(os.environ.get("JOBS") or len(os.sched_getaffinity(0)))
    units = units_of(build_folder())
    with tempfile.TemporaryDirectory() as database:
        tidy = Tidy(units, Path(database), jobs)
        wanted = cpp_files() if files is None else files
        unread = wanted.difference(*(unit.files for unit in units))
        for file in sorted(unread):
            say(f"{file} is not compiled or included by any unit: use it, remove it, or add it with a reason to NOT_READ in scripts/lint/tidy.py")
        chosen = units if files is None else cover(wanted - unread, units, tidy.has_passed)
        pending = sorted((unit for unit in chosen if not tidy.has_passed(unit)), key=Unit.size, reverse=True)
        say(f"{len(wanted)} files in {len(chosen)} units, of which {len(chosen) - len(pending)} passed before")
        with ThreadPoolExecutor(jobs) as pool:
            failed = list(pool.map(tidy.read, pending)).count(False)
    if failed or unread:
        say(f"FAILED: {failed} units with findings, {len(unread)} files not read")
        return False
    say(f"ok ({time.monotonic() - start:.0f} s)")
    return True


def main(arguments: list[str]) -> int:
    try:
        if arguments == ["--all"]:
            passed = check(None)
        elif arguments == ["--changed"]:
            passed = check(changed_files(base_of_change()))
        elif arguments and not any(word.startswith("-") for word in arguments):
            passed = check({os.path.relpath(Path(word).resolve(), REPOSITORY) for word in arguments})
        else:
            print(__doc__, file=sys.stderr)
            return 2
    except Failure as failure:
        print(f"tidy: {failure}", file=sys.stderr)
        return 2
    return 0 if passed else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
