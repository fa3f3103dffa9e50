# Releases a tag vX.Y.Z: the image with its SBOMs, the chart, and the CLI archives. Everything is
# built with make, so that anyone can reproduce the digests with the Go version in go.version.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: write # the release on GitHub
  packages: write # the image and the chart
  id-token: write # the signature
concurrency: release
jobs:
  release:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    env:
      VERSION: ${{ github.ref_name }}
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      # The latest patch of the Go release in go.mod, whose exact version lacks later security fixes.
      - id: go
        run: sed -nE 's/^go ([0-9]+\.[0-9]+).*/version=\1.x/p' go.mod >>"$GITHUB_OUTPUT"
      - uses: actions/setup-go@v5
        with:
          go-version: ${{ steps.go.outputs.version }}
          check-latest: true
      - uses: actions/setup-java@v4 # for the Kafka plugin in the image
        with:
          distribution: temurin
          java-version: 17
      - name: Pass the tests
        run: make test test-integration
      - name: Build, and push the image
        run: |
          echo "$TOKEN" | docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
          make release PUSH="ghcr.io/sluice-dev/sluice:$VERSION"
        env:
          TOKEN: ${{ secrets.GITHUB_TOKEN }}
      - uses: sigstore/cosign-installer@v3
      - name: Sign the image
        run: cosign sign --yes --recursive "ghcr.io/sluice-dev/sluice@$(cat dist/image.digest)"
      - name: Push the chart
        run: helm push "dist/sluice-${VERSION#v}.tgz" oci://ghcr.io/sluice-dev/charts
      - name: Release
        run: gh release create "$VERSION" --verify-tag --generate-notes dist/*.tar.gz dist/*.tgz dist/SHA256SUMS dist/*.cdx.json dist/image.digest dist/go.version
        env:
          GH_TOKEN: ${{ secrets.GITHUB_TOKEN }}
