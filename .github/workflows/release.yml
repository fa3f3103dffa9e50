# Releases a tag vX.Y.Z: the image, the chart, and the files that dist/SHA256SUMS lists. Everything is
# built with make, so that anyone can reproduce the digests with the Go version in go.version.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: write # the release on GitHub
  packages: write # the image and the chart
  id-token: write # the signatures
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
      - uses: actions/setup-java@v4 # for the Kafka plugin
        with:
          distribution: temurin
          java-version: 17
      - name: Check that the tag matches the source
        run: go run -C release . -check -archives -version "$VERSION"
      - name: Pass the tests
        run: make principal-test test test-integration
      - uses: sigstore/cosign-installer@v3
      - name: Build, and push the image
        run: |
          echo "$TOKEN" | docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
          make release PUSH="ghcr.io/sluice-dev/sluice:$VERSION"
        env:
          TOKEN: ${{ secrets.GITHUB_TOKEN }}
      - name: Sign the image
        run: cosign sign --yes --recursive "ghcr.io/sluice-dev/sluice@$(cat dist/image.digest)"
      - name: Push and sign the chart
        shell: bash # for pipefail
        run: |
          helm push "dist/sluice-${VERSION#v}.tgz" oci://ghcr.io/sluice-dev/charts 2>&1 | tee "$RUNNER_TEMP/pushed"
          digest=$(grep -oE 'sha256:[0-9a-f]{64}' "$RUNNER_TEMP/pushed")
          cosign sign --yes "ghcr.io/sluice-dev/charts/sluice@$digest"
      - name: Sign the checksums
        run: cosign sign-blob --yes --bundle dist/SHA256SUMS.bundle dist/SHA256SUMS
      - name: Release
        working-directory: dist
        run: |
          mapfile -t files < <(cut -c67- SHA256SUMS)
          prerelease=false
          if [[ $VERSION == *-* ]]; then prerelease=true; fi
          gh release create "$VERSION" --verify-tag --generate-notes --prerelease="$prerelease" SHA256SUMS SHA256SUMS.bundle "${files[@]}"
        env:
          GH_TOKEN: ${{ secrets.GITHUB_TOKEN }}
