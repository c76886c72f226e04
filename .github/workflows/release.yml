# A tag such as v0.7.0 publishes the packages and archives of that version, if it passes the gate and each archive works on its own system.
name: Release
on:
  push: {tags: ["v*"]}
  workflow_dispatch: # builds and tests, but does not publish
permissions: {contents: read, actions: read}
jobs:
  gate:
    uses: ./.github/workflows/ci.yml

  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
        with: {fetch-depth: 0, persist-credentials: false}
      - uses: mamba-org/setup-micromamba@v3
        with: {init-shell: none}
      - run: .github/in-debian sh -c 'scripts/install-deps.sh --build && make package dist'
      - uses: actions/upload-artifact@v7
        with:
          name: dist
          path: |
            build/*.deb
            build/*.tar.gz
            build/*.zip
            build/sha256sums.txt

  archive:
    name: ${{ matrix.platform }}
    needs: build
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 15
    strategy:
      fail-fast: false
      matrix:
        include:
          - {platform: linux-amd64, runner: ubuntu-24.04}
          - {platform: linux-arm64, runner: ubuntu-24.04-arm}
          - {platform: windows-amd64, runner: windows-2025}
          - {platform: darwin-arm64, runner: macos-15}
    defaults: {run: {shell: bash}}
    env:
      PLATFORM: ${{ matrix.platform }}
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false, sparse-checkout: tests/e2e}
      - run: |
          gh run download "$GITHUB_RUN_ID" --name dist --dir dist
          gh release download v3.6.14 --repo etcd-io/etcd --pattern "etcd-*-$PLATFORM.*" --dir etcd
        env:
          GH_TOKEN: ${{ github.token }}
      - run: python tests/e2e/archive_test.py dist/*."$PLATFORM".* etcd/*

  release:
    if: github.ref_type == 'tag' && github.event_name == 'push'
    needs: [gate, archive]
    permissions: {contents: write, actions: read}
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - run: |
          gh run download "$GITHUB_RUN_ID" --name dist --dir dist
          gh release create "$GITHUB_REF_NAME" --verify-tag --notes "$NOTES" dist/*
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          NOTES: "[Changes](https://github.com/${{ github.repository }}/blob/${{ github.ref_name }}/CHANGELOG.md)"

  # The repository's variable REGISTRY names the host. GitHub's own accepts the workflow's token; another one needs the secret REGISTRY_TOKEN.
  registry:
    name: image and chart
    if: github.ref_type == 'tag' && github.event_name == 'push'
    needs: [gate, archive]
    permissions: {contents: read, packages: write}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    env:
      REGISTRY: ${{ vars.REGISTRY }}
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - name: Build
        run: |
          : "${REGISTRY:?set this variable in the settings of the repository}"
          version=${GITHUB_REF_NAME#v}
          grep -qx "appVersion: $version" deploy/helm/etcd-monitor/Chart.yaml
          docker build -t "$REGISTRY/${GITHUB_REPOSITORY,,}:$version" .
          docker build -t "$REGISTRY/${GITHUB_REPOSITORY,,}:$version-debian" --build-arg FLAVOR=debian .
          docker run --rm "$REGISTRY/${GITHUB_REPOSITORY,,}:$version" --version
          # The published chart uses the published image.
          sed -i "/^image:/,/^[a-z]/ { s|^  registry: .*|  registry: $REGISTRY|; s|^  repository: .*|  repository: ${GITHUB_REPOSITORY,,}|; }" \
            deploy/helm/etcd-monitor/values.yaml
          helm package deploy/helm/etcd-monitor --destination chart
      - name: Publish
        run: |
          docker login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          helm registry login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          docker push --all-tags "$REGISTRY/${GITHUB_REPOSITORY,,}"
          helm push chart/*.tgz "oci://$REGISTRY/${GITHUB_REPOSITORY_OWNER,,}/charts"
        env:
          TOKEN: ${{ secrets.REGISTRY_TOKEN || github.token }}
