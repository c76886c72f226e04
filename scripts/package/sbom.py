#!/usr/bin/env python3
"""sbom.py VERSION CONTAINED INSTALLED NOTICES SYSROOT: prints the bill of materials of etcd-monitor in SPDX 2.3 (JSON).

CONTAINED has the names of the Debian packages whose code is inside the program, INSTALLED those that are installed with it.
NOTICES is empty, or the folder in which sysroot.sh has recorded further contained packages.
SYSROOT is empty, or the folder of arm64-sysroot.sh. Its packages take the place of this system's.
"""
import json
import os
import subprocess
import sys
import time
import uuid
from pathlib import Path
from urllib.parse import quote

FIELDS = "${Package}\t${Version}\t${Architecture}\t${source:Package}\t${source:Version}\n"


def distribution() -> "tuple[str, str]":
    lines = Path("/etc/os-release").read_text(encoding="utf-8").splitlines()
    values = dict(line.replace('"', "").split("=", 1) for line in lines if "=" in line)
    return values["ID"], f"{values['ID']}-{values['VERSION_ID']}"


def describe(vendor: str, name: str, version: str, qualifiers: str = "") -> "dict[str, object]":
    return {"SPDXID": f"SPDXRef-{name.replace('+', '-')}", "name": name, "versionInfo": version, "downloadLocation": "NOASSERTION",
            "filesAnalyzed": False,
            "externalRefs": [{"referenceCategory": "PACKAGE-MANAGER", "referenceType": "purl",
                              "referenceLocator": f"pkg:deb/{vendor}/{quote(name)}@{quote(version)}{qualifiers}"}]}


def query(*arguments: str) -> "list[list[str]]":
    listed = subprocess.run(["dpkg-query", "--show", f"--showformat={FIELDS}", *arguments], check=True, capture_output=True, text=True).stdout
    return [line.split("\t") for line in listed.splitlines()]


def packages(names: "list[str]", sysroot: str = "") -> "list[dict[str, object]]":
    if not names:
        return []
    in_sysroot = {fields[0]: fields for fields in query(f"--admindir={sysroot}")} if sysroot else {}
    vendor, release = distribution()
    found: "list[dict[str, object]]" = []
    for fields in query(*names):
        name, version, architecture, source, source_version = in_sysroot.get(fields[0], fields)
        found.append({**describe(vendor, name, version, f"?arch={architecture}&distro={release}"),
                      "sourceInfo": f"built package from: {source} {source_version}"})
    return found


def recorded_packages(notices: str) -> "list[dict[str, object]]":
    folders = sorted(Path(notices).iterdir()) if notices else []
    return [describe("debian", folder.name, (folder / "version").read_text(encoding="utf-8").strip()) for folder in folders]


def main() -> None:
    version, contained, installed, notices, sysroot = sys.argv[1:]
    program = {"SPDXID": "SPDXRef-etcd-monitor", "name": "etcd-monitor", "versionInfo": version, "downloadLocation": "NOASSERTION",
               "filesAnalyzed": False, "licenseDeclared": "Apache-2.0"}
    related = [("SPDXRef-DOCUMENT", "DESCRIBES", program)]
    related += [("SPDXRef-etcd-monitor", "CONTAINS", package) for package in packages(contained.split(), sysroot) + recorded_packages(notices)]
    related += [("SPDXRef-etcd-monitor", "DEPENDS_ON", package) for package in packages(installed.split())]
    known = {str(package["SPDXID"]): package for _, _, package in related}
    content = {
        "packages": list(known.values()),
        "relationships": [{"spdxElementId": element, "relationshipType": kind, "relatedSpdxElement": package["SPDXID"]}
                          for element, kind, package in related]}
    created = int(os.environ.get("SOURCE_DATE_EPOCH", time.time()))
    print(json.dumps({
        "spdxVersion": "SPDX-2.3", "dataLicense": "CC0-1.0", "SPDXID": "SPDXRef-DOCUMENT", "name": f"etcd-monitor-{version}",
        "documentNamespace": uuid.uuid5(uuid.NAMESPACE_URL, json.dumps(content)).urn,
        "creationInfo": {"created": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(created)), "creators": ["Tool: etcd-monitor-sbom"]},
        **content}, indent=1))


if __name__ == "__main__":
    main()
