#!/usr/bin/env python3
"""openapi_structs.py CONTRACT FOLDER: writes answers.hpp and answers.cpp, the C++ structs of the API's answers and their readers.

The build runs it on src/services/api/openapi.json. src/program/openapi/fields.hpp describes the types of the fields."""

import json
import re
import sys
from pathlib import Path
from typing import Any

# The answers that `cli` and `top` read. The schemas that they refer to are added.
ANSWERS = """
    Acknowledgements AlertHistory AlertStory Alerts Anomalies Backups Channels ClusterStatus Clusters Configuration CreatedSilence
    CurrentMetrics DeadLetters Deliveries Events Explanation Health HistoryStatus IncidentStory Incidents KeyUsage Leader LoginLink
    Losses MaintenanceList MaintenancePlan Me Members MetricHistory Monitors Peers Permissions Problem RepairPlans RepairStop
    Repairs Rules Setup Silences Trial WhatIf WriteHistory""".split()

# Texts that are parsed, compared or copied, and so keep their line breaks and control characters.
VERBATIM = {"Configuration.text", "KeyUsagePrefix.prefix", "KeyUsagePrefix.resource", "ListedAlert.labels", "MaintenanceStep.command",
            "NextStep.command", "NextStep.then_command", "Silence.matchers", "WriteHistoryOtherLoad.command"}

# Schemas and fields for which the usual type would lose a distinction.
SPECIAL_TYPES = {
    "Id": "std::optional<std::uint64_t>",
    "KeyUsagePrefix.prefix": "std::optional<std::string>",  # null: all other prefixes; empty: keys without a slash
}

SCALARS = {"string": "std::string", "date-time": "Time", "integer": "Integer", "number": "Number", "boolean": "Boolean"}
NOTICE = "// Generated from src/services/api/openapi.json by scripts/generate/openapi_structs.py.\n"

Schema = dict[str, Any]


class Structs:
    def __init__(self, schemas: dict[str, Schema]) -> None:
        self.schemas = schemas
        self.fields: dict[str, dict[str, str]] = {}  # each struct follows those that it contains

    def type_of_schema(self, name: str) -> str:
        return SPECIAL_TYPES.get(name) or (name if name in self.fields else self.type_of(self.schemas[name], name))

    def type_of(self, schema: Schema, name: str) -> str:
        """`name` is used if the schema is an object."""
        if "$ref" in schema:
            return self.type_of_schema(schema["$ref"].rpartition("/")[2])
        alternatives = [each for each in schema.get("oneOf", schema.get("anyOf", [])) if each != {"type": "null"}]
        if len(alternatives) == 1:
            return self.nullable(self.type_of(alternatives[0], name))
        if "properties" in schema:
            self.fields[name] = {field: SPECIAL_TYPES.get(f"{name}.{field}") or self.type_of(part, name + field.title().replace("_", ""))
                                 for field, part in schema["properties"].items()}
            return name
        if "prefixItems" in schema:
            return f"std::tuple<{', '.join(self.type_of(each, name) for each in schema['prefixItems'])}>"
        if "items" in schema:
            items = f"std::vector<{self.type_of(schema['items'], re.sub('(?<=x)es$|s$', '', name))}>"
            return self.nullable(items) if "null" in schema["type"] else items
        if isinstance(schema.get("additionalProperties"), dict):
            return f"Map<{self.type_of(schema['additionalProperties'], name)}>"
        declared = schema.get("type", "string" if "enum" in schema or "const" in schema else [])
        types = [each for each in ([declared] if isinstance(declared, str) else declared) if each != "null"]
        if len(types) != 1:
            sys.exit(f"{sys.argv[1]}: {name} must have exactly one type other than null")
        return "Object" if types == ["object"] else SCALARS["date-time" if schema.get("format") == "date-time" else types[0]]

    @staticmethod
    def nullable(cpp_type: str) -> str:
        """All other types already have a value for "unknown"."""
        return f"std::optional<{cpp_type}>" if cpp_type.startswith("std::vector") else cpp_type

    def header(self) -> str:
        text = NOTICE + '#pragma once\n\n#include "openapi/fields.hpp"\n\nnamespace etcdmon::openapi {\n\n'
        for name, fields in self.fields.items():
            text += f"struct {name} : Object {{\n" + "".join(f"  {cpp_type} {field};\n" for field, cpp_type in fields.items())
            text += f"}};\nbool read_value(const Node& from, {name}& to);\n\n"
        return text + "}  // namespace etcdmon::openapi\n"

    def source(self) -> str:
        text = NOTICE + '#include "openapi/answers.hpp"\n\nnamespace etcdmon::openapi {\n\n'
        for name, fields in self.fields.items():
            text += f"bool read_value(const Node& from, {name}& to) {{\n"
            for field in fields:
                text += f'  read_value(from.field("{field}"){".verbatim()" if f"{name}.{field}" in VERBATIM else ""}, to.{field});\n'
            text += "  return read_value(from, static_cast<Object&>(to));\n}\n\n"
        return text + "}  // namespace etcdmon::openapi\n"


def main() -> None:
    contract, folder = Path(sys.argv[1]), Path(sys.argv[2])
    structs = Structs(json.loads(contract.read_text(encoding="utf-8"))["components"]["schemas"])
    for name in ANSWERS:
        structs.type_of_schema(name)
    known = {*structs.schemas, *(f"{name}.{field}" for name, fields in structs.fields.items() for field in fields)}
    if unknown := sorted({*VERBATIM, *SPECIAL_TYPES} - known):
        sys.exit(f"{sys.argv[0]} names fields that are not in {contract}: {', '.join(unknown)}")
    folder.mkdir(parents=True, exist_ok=True)
    for path, text in ((folder / "answers.hpp", structs.header()), (folder / "answers.cpp", structs.source())):
        # A changed description in the contract does not recompile the commands.
        if not path.exists() or path.read_text(encoding="utf-8") != text:
            path.write_text(text, encoding="utf-8")


if __name__ == "__main__":
    main()
