# What is too slow for every change: the parts of scripts/test/nightly.sh, and the test matrix.
name: Nightly
on:
  schedule: [{cron: "17 2 * * *"}]
  workflow_dispatch:
permissions: {contents: read}
concurrency: {group: "nightly-${{ github.ref }}"}
jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - id: list
        shell: bash
        run: scripts/test/nightly.sh --list | jq -Rrn '"parts=\([inputs | split(" ")[0]])"' >>"$GITHUB_OUTPUT"

  part:
    name: ${{ matrix.part }}
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ (matrix.part == 'windows' || matrix.part == 'arm64') && 135 || 75 }}
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    steps:
      - uses: actions/checkout@v7
        with: {fetch-depth: 0, persist-credentials: false} # the downgrade builds earlier releases
      - uses: mamba-org/setup-micromamba@v3
        with: {init-shell: none}
      - run: .github/in-debian env CI=true scripts/test/nightly.sh "$PART"
        env:
          PART: ${{ matrix.part }}
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.part }}
          if-no-files-found: ignore
          retention-days: 14
          path: |
            build/*/Testing/Temporary/LastTest.log
            build/careless/
            build/coverage/report/
            build/fuzz/crashes/
            build/matrix/
            build/perf/*.md

  matrix:
    name: matrix ${{ matrix.part }}/8, etcd ${{ matrix.etcd }}
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    strategy:
      fail-fast: false
      matrix:
        etcd: ["3.5", "3.7"]
        part: [1, 2, 3, 4, 5, 6, 7, 8]
    steps:
      - uses: actions/checkout@v7
        with: {fetch-depth: 0, persist-credentials: false}
      - uses: mamba-org/setup-micromamba@v3
        with: {init-shell: none}
      - run: scripts/fetch/get-etcd.sh .deps/etcd "$VERSION"
        env:
          VERSION: ${{ matrix.etcd }}
      - run: >-
          .github/in-debian env CI=true ETCDMON_ETCD_DIR="$PWD/.deps/etcd"
          sh -c "scripts/install-deps.sh && make matrix ARGS='--part $PART/8 --etcd $VERSION'"
        env:
          PART: ${{ matrix.part }}
          VERSION: ${{ matrix.etcd }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: matrix-${{ matrix.part }}-etcd-${{ matrix.etcd }}
          retention-days: 14
          path: build/matrix/
