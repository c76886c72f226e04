#!/bin/sh
# Reads a systemd service into $settings. It needs settings.sh.

# systemd has --value since version 230.
property() { systemctl show --property="$1" --value "$service" 2>/dev/null || systemctl show --property="$1" "$service" | sed "s/^$1=//"; }

# A value in an EnvironmentFile continues after a backslash, and within quotes.
read_variables() {
  tr -d '\r' <"$1" | awk '
    line == "" && /^[ \t]*[#;]/ { next }
    { line = line $0 }
    sub(/\\$/, "", line) { next }
    line ~ /^[^=]*=("[^"]*|\047[^\047]*)$/ { line = line " "; next }
    { gsub(/["\047]/, "", line); gsub(/^[ \t]+|[ \t]+$/, "", line); sub(/[ \t]*=[ \t]*/, "=", line); print "env " line; line = "" }'
}

environment_files() { property EnvironmentFiles | sed 's/ (ignore_errors=.*//'; }

# read_unit SERVICE
# shellcheck disable=SC2034 # settings.sh reads it
read_unit() {
  service=$1
  settings=$(
    property Environment | xargs printf 'env %s\n'
    environment_files | while IFS= read -r file; do [ ! -f "$file" ] || read_variables "$file"; done
    property ExecStart | sed 's/.* argv\[\]=//; s/ ; ignore_errors=.*//; s/^/arg /'
  )
}

# require_unit SERVICE ADVICE_IF_MISSING: reads a service that can be started.
require_unit() {
  service=$1
  case $(property LoadState) in
    not-found) refuse "This host has no service $service. $2" ;;
    masked) refuse "The service $service is masked, so it could not be started. Run: systemctl unmask $service" ;;
  esac
  read_unit "$service"
}
