# What `make demo`, `make test` and `make build` need, from conda-forge: for macOS, and for Linux other than Debian.
# scripts/install-deps.sh --list says what each is for. No version is pinned, so the nightly part `conda` shows what the newest ones break.
name: etcd-monitor
channels:
  - conda-forge
  - nodefaults
dependencies:
  # Tools
  - ccache
  - clangxx
  - cmake >=3.25
  - esbuild
  - ninja
  - nodejs # npm installs React and Marked
  - pkg-config
  - python >=3.11
  # Libraries
  - cpp-expected
  - fmt
  - libabseil
  - libarchive
  - libboost-headers
  - libcurl
  - libedit
  - libhiredis
  - libnghttp2
  - libpq
  - libdeflate
  - libprotobuf
  - libsqlite
  - ncurses
  - nlohmann_json
  - openssl
  - re2
  - snappy
  - yaml-cpp
  - zlib
  # For the demo and the tests
  - etcd
  - gmock
  - gtest
  - pyyaml
  - rapidcheck
