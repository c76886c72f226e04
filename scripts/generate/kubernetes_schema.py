#!/usr/bin/env python3
"""kubernetes_schema.py API APIMACHINERY: prints src/operations/snapshot/detail/kubernetes_schema.inc: what Kubernetes' stored objects are made of.

Both are git checkouts (or bare copies) of the repositories of these names; a release of Kubernetes is a tag of them. What is read is the
names, numbers and types that the struct tags of types.go give to the fields.
"""

import re
import subprocess
import sys

# The folders of these groups have only requests, reviews and lists that no API server stores.
GROUPS_NOT_STORED = {"admission", "apidiscovery", "authentication", "authorization"}
NOT_STORED = {"Binding", "ComponentStatus", "Eviction", "Scale"}
META = "apimachinery/pkg/apis/meta/v1"
SCALARS = {
    "string": "", "types.UID": "", "types.NodeName": "", "apitypes.UID": "", "bool": "bool", "[]byte": "bytes",
    "int": "int", "int32": "int", "int64": "int", "uint32": "int", "uint64": "int",
    "Time": "time", "metav1.Time": "time", "MicroTime": "micro_time", "metav1.MicroTime": "micro_time",
    "resource.Quantity": "quantity", "intstr.IntOrString": "int_or_text",
    "FieldsV1": "json", "runtime.RawExtension": "json", "[]string": "texts",
}
TYPES = re.compile(r"^(\w+)/(v\d+(?:beta\d+)?)/types\.go$", re.M)
# A kind is stored in its last beta version for one release after it has become stable. Earlier betas ended before this release.
OLDEST_BETA = 26
INTRODUCED = re.compile(r"prerelease-lifecycle-gen:introduced=1\.(\d+)\n(?:(?://.*)?\n)*type (\w+) struct")
GROUP_NAME = re.compile(r'^const GroupName = "([^"]*)"', re.M)
STRUCT = re.compile(r"^type (\w+) struct \{\n(.*?)^\}", re.S | re.M)
FIELD = re.compile(r'^\t(?:\w+\s+)?(\*?[\[\]\w.]+)\s+`json:"([^"]*)"[^`]*?protobuf:"\w+,(\d+)', re.M)
ALIAS = re.compile(r"^type (\w+) (?:= )?([\w.\[\]]+)$", re.M)
IMPORT = re.compile(r'^\t(?:(\w+) )?"k8s\.io/(?:api/(\w+/\w+)|(' + META + '))"$', re.M)


def git(repository, *arguments):
    return subprocess.run(["git", "-C", repository, *arguments], capture_output=True, text=True, check=True).stdout


class Api:
    def __init__(self, api, machinery):
        self.repository = api
        self.structs, self.aliases, self.imports, self.kinds = {}, {}, {}, []
        self.versions = {}  # by folder: what objects say as their apiVersion
        for file in ("types.go", "group_version.go"):
            self.add(META, git(machinery, "show", f"HEAD:{META.partition('/')[2]}/{file}"))
        for folder, version in TYPES.findall(git(api, "ls-tree", "-r", "--name-only", "HEAD")):
            if folder in GROUPS_NOT_STORED:
                continue
            group = f"{folder}/{version}"
            name = GROUP_NAME.search(git(api, "show", f"HEAD:{group}/register.go")).group(1)
            self.versions[group] = f"{name}/{version}" if name else version
        for group in self.versions:
            self.read(group)

    def read(self, group):
        """Also reads the groups that it imports: a stable kind may have fields of an alpha."""
        if group in self.imports:
            return
        self.add(group, git(self.repository, "show", f"HEAD:{group}/types.go"))
        for other in self.imports[group].values():
            self.read(other)

    def add(self, group, text):
        self.imports.setdefault(group, {}).update(
            {name or (api or META).rpartition("/")[2]: api or META for name, api, _ in IMPORT.findall(text)})
        recent = {name for minor, name in INTRODUCED.findall(text) if int(minor) >= OLDEST_BETA}
        text = re.sub(r"^\s*//.*\n", "", text, flags=re.M)
        for name, body in STRUCT.findall(text):
            self.structs[group, name] = FIELD.findall(body)
            is_kind = group in self.versions and "metav1.TypeMeta" in body and "metav1.ObjectMeta" in body
            if is_kind and name not in NOT_STORED and ("beta" not in group or name in recent):
                self.kinds.append((group, name))
        self.aliases.update({(group, name): target for name, target in ALIAS.findall(text)})

    def resolve(self, group, name):
        """A scalar's word, or the key of a struct."""
        if name in SCALARS:
            return SCALARS[name]
        if "." in name:
            package, name = name.split(".")
            group = self.imports[group][package]
        if (group, name) in self.aliases:
            return self.resolve(group, self.aliases[group, name])
        if (group, name) not in self.structs:
            raise LookupError(f"{group} has no type {name}")
        return group, name

    def field(self, group, go_type):
        """Its shape ("", "[]", "{}") and the type of one."""
        name, shape = go_type.lstrip("*"), ""
        package, _, plain = name.rpartition(".")
        alias = self.aliases.get((self.imports[group].get(package, group), plain), "")
        if alias.startswith(("[]", "map[")):
            name = alias
        if name.startswith("map["):
            name, shape = name[name.index("]") + 1:], "{}"
        elif name.startswith("[]") and name != "[]byte":
            name, shape = name[2:], "[]"
        return shape, self.resolve(group, name)


def title(api, key):
    group, name = key
    if key in api.kinds:
        return f"{api.versions[group]}/{name}"
    alone = "beta" not in group and sum(other == name and "beta" not in g and (g, other) not in api.kinds for g, other in api.structs) == 1
    return name if alone else f"{name}@{group}"


def is_part_of(api, key, other):
    """Whether `other` has all fields of `key`, with the same numbers, names and types."""
    if isinstance(key, str) or isinstance(other, str) or key == other:
        return key == other
    theirs = {(number, json.split(",")[0]): api.field(other[0], go_type) for go_type, json, number in api.structs[other]}
    for go_type, json, number in api.structs[key]:
        shape, found = api.field(key[0], go_type)
        their_shape, their_type = theirs.get((number, json.split(",")[0]), (None, ""))
        if shape != their_shape or not is_part_of(api, found, their_type):
            return False
    return True


def stable_form(api, key):
    """The stable kind that a beta has become without a change, or None."""
    stable = re.sub(r"beta\d+", "", key[0]), key[1]
    return stable if stable != key and stable in api.kinds and is_part_of(api, key, stable) else None


def line(api, key, wanted):
    words, last = [title(api, key)], 0
    for go_type, json, number in sorted(api.structs[key], key=lambda field: int(field[2])):
        shape, found = api.field(key[0], go_type)
        name = "" if json == ",inline" else json.split(",")[0]
        is_struct = not isinstance(found, str)
        if is_struct:
            wanted.append(found)
        text = shape + (title(api, found) if is_struct else found)
        # Go omits zero values, except in pointers and required fields.
        said = name and (go_type.startswith("*") or not (shape or is_struct or "omitempty" in json))
        words.append(("" if int(number) == last + 1 else f"{number}=") + name + (f":{text}" if text else "") + ("!" if said else ""))
        last = int(number)
    return " ".join(words)


def main():
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    api = Api(*sys.argv[1:])
    wanted, seen, lines = sorted(api.kinds), set(), []
    for key in wanted:
        if key not in seen:
            seen.add(key)
            stable = stable_form(api, key)
            lines.append(f"{title(api, key)} ={api.versions[stable[0]]}" if stable else line(api, key, wanted))
    print("// Generated by scripts/generate/kubernetes_schema.py. Each line is a message: its name, then its fields. A field is NUMBER=NAME:TYPE!")
    print("// NUMBER defaults to the previous one plus 1, TYPE to text. Without a NAME, the fields of the message are inlined. The type prefix [] marks a")
    print("// list and {} a map. ! marks a field that is written even if it is zero or empty.")
    print("// A line with only =VERSION is a beta kind that is unchanged in that stable version.")
    print('R"(')
    print("\n".join(sorted(lines)))
    print(')"')


if __name__ == "__main__":
    main()
