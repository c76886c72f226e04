#!/bin/sh
# build.sh OUT [OPTION ...]: bundles the dashboard into the folder OUT with the system's esbuild. React comes from Debian's packages
#   node-react and node-react-dom, or on other systems from npm.
set -eu
out=$1
shift
cd "$(dirname "$0")"
modules=/usr/share/nodejs
if [ ! -d $modules/react-dom ]; then
  modules=$PWD/../.deps/react/node_modules
  [ -d "$modules/react-dom" ] || npm install --prefix ../.deps/react --ignore-scripts --no-audit --no-fund react@18.2.0 react-dom@18.2.0
fi
NODE_PATH=$modules exec esbuild src/main.tsx --bundle --minify --charset=utf8 --jsx=automatic --format=esm --target=es2021 \
  "--define:process.env.NODE_ENV=\"production\"" --legal-comments=none --log-level=warning "--outdir=$out" "$@"
