#!/bin/sh
# if-promtool.sh COMMAND...: runs a test that needs promtool, or tells ctest that the test is skipped.
command -v promtool >/dev/null || { echo "promtool is not installed"; exit 77; }
exec "$@"
