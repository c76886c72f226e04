# A tag such as v0.12.0 publishes the packages, archives, images and chart of that version, if it passes the gate and each program works on
# its own system. docs/development/releasing.md lists the settings that this needs.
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
      - run: .github/in-debian sh -c 'scripts/install-deps.sh --build && make package dist && scripts/package/libc-source.sh build'
      - uses: actions/upload-artifact@v7
        with:
          name: dist
          path: |
            build/*.deb
            build/*.tar.gz
            build/*.zip
            build/glibc-source.tar
            build/sha256sums.txt

  archive:
    name: ${{ matrix.platform }}${{ matrix.variant }}
    needs: build
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 15
    strategy:
      fail-fast: false
      matrix:
        include:
          - {platform: linux-amd64, runner: ubuntu-24.04}
          - {platform: linux-arm64, runner: ubuntu-24.04-arm}
          - {platform: linux-amd64, variant: -static, runner: ubuntu-24.04}
          - {platform: linux-arm64, variant: -static, runner: ubuntu-24.04-arm}
          - {platform: windows-amd64, runner: windows-2025}
          - {platform: darwin-arm64, runner: macos-15}
    defaults: {run: {shell: bash}}
    env:
      PLATFORM: ${{ matrix.platform }}
      VARIANT: ${{ matrix.variant }}
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false, sparse-checkout: tests/e2e}
      - run: |
          gh run download "$GITHUB_RUN_ID" --name dist --dir dist
          gh release download v3.6.18 --repo etcd-io/etcd --pattern "etcd-*-$PLATFORM.*" --dir etcd
        env:
          GH_TOKEN: ${{ github.token }}
      - run: python tests/e2e/archive_test.py dist/*."$PLATFORM$VARIANT".* etcd/*

  image:
    name: image ${{ matrix.architecture }}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 120
    strategy:
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    env:
      ARCHITECTURE: ${{ matrix.architecture }}
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - run: |
          for flavor in minimal debian; do
            docker build -t "etcd-monitor:$flavor-$ARCHITECTURE" --build-arg "FLAVOR=$flavor" .
            docker run --rm "etcd-monitor:$flavor-$ARCHITECTURE" --version
          done
          docker save --output "$RUNNER_TEMP/image.tar" "etcd-monitor:minimal-$ARCHITECTURE" "etcd-monitor:debian-$ARCHITECTURE"
      - uses: actions/upload-artifact@v7
        with:
          name: image-${{ matrix.architecture }}
          path: ${{ runner.temp }}/image.tar
          retention-days: 7

  # One job, so that a wrong version or setting stops it before anything is published.
  publish:
    if: github.ref_type == 'tag' && github.event_name == 'push'
    needs: [gate, archive, image]
    permissions: {contents: write, packages: write, actions: read}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    env:
      GH_TOKEN: ${{ github.token }}
      REGISTRY: ${{ vars.REGISTRY }}
      IMAGE_PATH: ${{ vars.IMAGE_PATH || github.repository }}
      CHART_PATH: ${{ vars.CHART_PATH }}
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - name: Prepare
        run: |
          : "${REGISTRY:?set this variable in the settings of the repository}"
          grep -qxF "appVersion: ${GITHUB_REF_NAME#v}" deploy/helm/etcd-monitor/Chart.yaml
          docker login "$REGISTRY" --username "$REGISTRY_USER" --password-stdin <<<"$TOKEN"
          [ -z "$CHART_PATH" ] || helm registry login "$REGISTRY" --username "$REGISTRY_USER" --password-stdin <<<"$TOKEN"
          gh run download "$GITHUB_RUN_ID" --name dist --dir dist
          for architecture in amd64 arm64; do
            gh run download "$GITHUB_RUN_ID" --name "image-$architecture" --dir "$architecture"
            docker load --input "$architecture/image.tar"
          done
          # The published chart uses the published image.
          sed -i "/^image:/,/^[a-z]/ { s|^  registry: .*|  registry: $REGISTRY|; s|^  repository: .*|  repository: ${IMAGE_PATH,,}|; }" \
            deploy/helm/etcd-monitor/values.yaml
          helm package deploy/helm/etcd-monitor --destination dist
        env:
          REGISTRY_USER: ${{ vars.REGISTRY_USER || github.actor }}
          TOKEN: ${{ secrets.REGISTRY_TOKEN || github.token }}
      - name: Images
        run: |
          for flavor in minimal debian; do
            image=$REGISTRY/${IMAGE_PATH,,}:${GITHUB_REF_NAME#v}
            [ "$flavor" = minimal ] || image+=-$flavor
            for architecture in amd64 arm64; do
              docker tag "etcd-monitor:$flavor-$architecture" "$image-$architecture"
              docker push "$image-$architecture"
            done
            docker buildx imagetools create --tag "$image" "$image-amd64" "$image-arm64"
          done
      - name: Chart
        if: vars.CHART_PATH != ''
        run: helm push dist/*.tgz "oci://$REGISTRY/${CHART_PATH,,}"
      - name: Release
        run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes "$NOTES" dist/*
        env:
          NOTES: "[Changes](https://github.com/${{ github.repository }}/blob/${{ github.ref_name }}/CHANGELOG.md)"
