#!/bin/sh
# build.sh OUT [OPTION ...]: bundles the dashboard into the folder OUT with the system's esbuild. React and Marked come from Debian's
#   packages node-react, node-react-dom and node-marked, or on other systems from npm.
set -eu
out=$1
shift
cd "$(dirname "$0")"
modules=/usr/share/nodejs
has_libraries() { [ -d "$modules/react-dom" ] && [ -d "$modules/marked" ]; }
if ! has_libraries; then
  modules=$PWD/../.deps/react/node_modules
  has_libraries || npm install --prefix ../.deps/react --ignore-scripts --no-audit --no-fund react@18.2.0 react-dom@18.2.0 marked@4.2.3
fi
NODE_PATH=$modules exec esbuild src/main.tsx --bundle --minify --charset=utf8 --jsx=automatic --format=esm --target=es2021 \
  "--define:process.env.NODE_ENV=\"production\"" --legal-comments=none --log-level=warning "--outdir=$out" "$@"
