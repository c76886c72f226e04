#!/usr/bin/env python3
"""api_endpoints.py: prints the reference page of the API's endpoints, from the OpenAPI document on standard input.

    curl -s localhost:8080/openapi.json | scripts/generate/api_endpoints.py >docs/reference/endpoints.md
"""

import json
import re
import sys
from typing import Any, Dict

METHODS = ("get", "post", "put", "patch", "delete")
INTRODUCTION = """\
# API endpoints

This list is generated from the OpenAPI document, which a running monitor serves at `/openapi.json` with all parameters and fields.
[HTTP API](api.md) has the conventions, and [Security](security.md#authorization) explains the permissions.

| Endpoint | Purpose | Permission |
|---|---|---|"""


def permission(operation: Dict[str, Any]) -> str:
    """The document states it only in the description."""
    if operation.get("security") == []:
        return "none"
    return "`{}`".format(re.findall(r'Requires the permission "(\w+)"', operation["description"])[-1])


def main() -> None:
    print(INTRODUCTION)
    for path, item in sorted(json.load(sys.stdin)["paths"].items()):
        for method in (each for each in METHODS if each in item):
            summary = item[method]["summary"].replace("|", r"\|")
            print(f"| `{method.upper()} {path}` | {summary} | {permission(item[method])} |")


if __name__ == "__main__":
    main()
