# A tag such as v0.5.0 publishes the packages and archives of that version, if it passes the gate.
name: Release
on:
  push: {tags: ["v*"]}
permissions: {contents: read}
jobs:
  gate:
    uses: ./.github/workflows/ci.yml

  release:
    needs: gate
    permissions: {contents: write}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with: {fetch-depth: 0, persist-credentials: false}
      - run: .github/in-debian sh -c 'scripts/install-deps.sh --build && make package dist'
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes "$NOTES" build/*.deb build/*.tar.gz build/sha256sums.txt
        env:
          GH_TOKEN: ${{ github.token }}
          NOTES: "[Changes](https://github.com/${{ github.repository }}/blob/${{ github.ref_name }}/CHANGELOG.md)"
