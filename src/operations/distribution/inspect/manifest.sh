#!/bin/sh
# Reads the manifest of a static pod into $settings for a restore, which runs without the program. It needs settings.sh.

# read_manifest FILE. Everything that matters is in the items of lists, so this needs no YAML parser.
# shellcheck disable=SC2034 # settings.sh reads it
read_manifest() {
  settings=$(tr -d "\"'\\r" <"$1" | awk '
    function end_item() {
      if ("mountPath:" in item) print "mount", item["name:"], item["mountPath:"]
      if ("hostPath:" in item) print "volume", item["name:"], item["path:"]
      if ("value:" in item) print "env", item["name:"] "=" item["value:"]
      split("", item)
    }
    { sub(/(^| +)#.*| +$/, "") }
    sub(/^ *- +/, "") { end_item(); if (/^[-\/]/) print "arg", $0 }
    { key = $1; sub(/^ *[^ ]+ */, ""); if (key in item) next; item[key] = $0 }
    END { end_item() }')
}
