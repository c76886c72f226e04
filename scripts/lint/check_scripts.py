#!/usr/bin/env python3
"""check_scripts.py [ROOT]: runs shellcheck on shell scripts, pyflakes on Python, and strict mypy on Python outside tests.

It reads every file that git does not ignore, so a new script is checked without being listed anywhere.
"""

import re
import shutil
import subprocess
import sys
from pathlib import Path

from cpp_source import REPOSITORY

# These scripts are older than the checks and do not pass them. Do not add to the lists.
WITHOUT_SHELLCHECK = {
    "scripts/test/fuzz.sh",
    "scripts/package/image-root.sh",
    "scripts/package/package.sh",
    "scripts/fetch/suite-apt.sh",
    "tests/e2e/clone_test.sh",
    "tests/e2e/installed_library_test.sh",
}
WITHOUT_MYPY = {
    "deploy/grafana/check.py",
    "scripts/lint/check_headers.py",
    "scripts/lint/check_sizes.py",
    "scripts/generate/kubernetes_schema.py",
    "scripts/package/man_pages.py",
}


def scripts(root: Path, suffix: str, interpreter: bytes) -> list[str]:
    """The files with this suffix, and those whose first line names the interpreter."""
    def is_script(path: Path) -> bool:
        with path.open("rb") as file:
            return path.suffix == suffix or re.match(rb"#!.*[/ ]" + interpreter + rb"\b", file.readline(200)) is not None

    names = subprocess.run(["git", "-c", "safe.directory=*", "ls-files", "-z", "--cached", "--others", "--exclude-standard"],
                           cwd=root, capture_output=True, text=True, check=True).stdout.split("\0")
    return [name for name in names if (root / name).is_file() and is_script(root / name)]


def passes(root: Path, command: list[str], files: list[str]) -> bool:
    if not shutil.which(command[0]):
        print(f"{command[0]} is missing: run scripts/install-deps.sh --lint", file=sys.stderr)
        return False
    if files and subprocess.run([*command, *files], cwd=root).returncode != 0:
        return False
    print(f"{command[0]}: ok ({len(files)} files)", flush=True)
    return True


def main() -> int:
    root = Path(sys.argv[1]) if len(sys.argv) > 1 else REPOSITORY
    shell, python = scripts(root, ".sh", b"(?:ba|da)?sh"), scripts(root, ".py", b"python3?")
    mypy = ["mypy", "--strict", "--follow-imports=silent", "--scripts-are-modules", "--no-error-summary", "--cache-dir=build/mypy"]
    results = [
        passes(root, ["shellcheck", "--external-sources", "--source-path=SCRIPTDIR", "--format=gcc"],
               [name for name in shell if name not in WITHOUT_SHELLCHECK]),
        passes(root, ["pyflakes3"], python),
        passes(root, mypy, [name for name in python if not name.startswith("tests/") and name not in WITHOUT_MYPY]),
    ]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
