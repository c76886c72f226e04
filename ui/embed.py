#!/usr/bin/env python3
"""embed.py dashboard|manual FOLDER SOURCE: writes files, compressed, into the C++ file SOURCE.

dashboard: the bundled files of FOLDER, and src/index.html. manual: the pages and pictures below FOLDER."""

import gzip
import hashlib
import sys
from pathlib import Path
from typing import List

TYPES = {".js": "text/javascript; charset=utf-8", ".css": "text/css; charset=utf-8", ".html": "text/html; charset=utf-8",
         ".md": "text/plain; charset=utf-8", ".png": "image/png"}
BYTES_IN_A_LINE = 40


def hash_of(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()[:12]


def literal(content: bytes) -> str:
    """Octal escapes have a fixed length, so that a digit behind one is not part of it."""
    lines = [content[i:i + BYTES_IN_A_LINE] for i in range(0, len(content), BYTES_IN_A_LINE)]
    return "\n".join('    "' + "".join(f"\\{byte:03o}" for byte in line) + '"' for line in lines)


def entry(path: str, content: bytes) -> str:
    # Without a time, so that the same sources give the same program.
    packed = gzip.compress(content, 9, mtime=0)
    return (f'    {{"{path}", "{TYPES[Path(path).suffix or ".html"]}", "\\"{hash_of(content)}\\"", {len(content)},\n'
            f"     std::string_view(\n{literal(packed)},\n    {len(packed)})}},\n")


def dashboard_entries(folder: Path) -> List[str]:
    """A script or stylesheet gets a hash of its content in its name, so that browsers may keep it forever. index.html refers to these names."""
    page = (Path(__file__).parent / "src/index.html").read_text(encoding="utf-8")
    entries = []
    for file in sorted(folder.iterdir()):
        content = file.read_bytes()
        path = f"/ui/assets/{file.stem}-{hash_of(content)}{file.suffix}"
        assert f"/ui/assets/{file.name}" in page, f"index.html does not load {file.name}"
        page = page.replace(f"/ui/assets/{file.name}", path)
        entries.append(entry(path, content))
    return [entry("/ui/", page.encode()), *entries]


def manual_entries(folder: Path) -> List[str]:
    """The module `alert` contains the runbooks, since it adapts them."""
    names = sorted(file.relative_to(folder).as_posix() for file in folder.rglob("*") if file.suffix in (".md", ".png"))
    return [entry(f"/docs/{name}", (folder / name).read_bytes()) for name in names if not name.startswith("runbooks/")]


def main() -> None:
    kind, folder, source = sys.argv[1:]
    entries = {"dashboard": dashboard_entries, "manual": manual_entries}[kind](Path(folder))
    Path(source).write_text('// Made by ui/embed.py.\n#include "api/http/dashboard.hpp"\n\nnamespace etcdmon::api {\n\n'
                            f"std::span<const DashboardFile> {kind}_files() {{\n"
                            f"  static constexpr DashboardFile kFiles[] = {{\n{''.join(entries)}  }};\n"
                            "  return kFiles;\n}\n\n}  // namespace etcdmon::api\n",
                            encoding="ascii")


if __name__ == "__main__":
    main()
