# The gate is .ci/run, as on the machine of a developer.
name: CI
on:
  push: {branches: [main]}
  pull_request:
  workflow_call: # the release runs it first
permissions: {contents: read}
# When the release calls it, github.workflow is that of the release, so a push does not cancel that gate.
concurrency: {group: "ci-${{ github.workflow }}-${{ github.ref }}", cancel-in-progress: true}
jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 240 # a runner has no caches, and for a release clang-tidy reads all that has changed since the last one
    steps:
      - uses: actions/checkout@v7
        with: {fetch-depth: 0, persist-credentials: false} # clang-tidy reads what has changed since an earlier commit
      - uses: mamba-org/setup-micromamba@v3
        with: {init-shell: none}
      - run: .github/in-debian .ci/run
        env:
          TIDY_BASE: ${{ github.ref_type == 'branch' && github.event_name == 'push' && !github.event.created && !github.event.forced && github.event.before || '' }}
