# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

defaults:
  run:
    # Adds pipefail.
    shell: bash

# The jobs that run Maven get no secret and no token that can write. The three jobs that publish run no build plugin,
# and do not depend on each other.
jobs:
  gate:
    uses: ./.github/workflows/ci.yml

  build:
    name: Build the packages
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    outputs:
      version: ${{ steps.names.outputs.version }}
      image: ${{ steps.names.outputs.image }}
    env:
      URL: ${{ github.server_url }}/${{ github.repository }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Check the tag and the changelog
        id: names
        run: |
          server/release/publish/notes "$GITHUB_REF_NAME" "$URL" >"$RUNNER_TEMP/notes.md"
          printf '%s\n' "version=${GITHUB_REF_NAME#v}" "image=ghcr.io/${GITHUB_REPOSITORY,,}" >>"$GITHUB_OUTPUT"
          echo "VERSION=${GITHUB_REF_NAME#v}" >>"$GITHUB_ENV"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - name: Build the packages, and try the libraries in a new project
        run: server/release/check-libraries "-Drepository.url=$URL" "-Dimage.repository=$IMAGE"
        env:
          IMAGE: ${{ steps.names.outputs.image }}
      - name: Build the image, and restore a backup with it
        run: |
          docker build -t "roster:$VERSION" --label "org.opencontainers.image.source=$URL" target/release
          server/release/check-image "roster:$VERSION"
          docker save "roster:$VERSION" | gzip >"target/roster-image-$VERSION.tar.gz"
      - name: Check that the archive alone builds an image
        run: |
          tar xf "target/release/roster-$VERSION.tar.gz" -C "$RUNNER_TEMP"
          docker build -t from-archive "$RUNNER_TEMP/roster-$VERSION"
          docker run --rm from-archive --version
      - name: Collect the files
        run: |
          mkdir -p target/publish/assets
          cp -R target/release/maven "$RUNNER_TEMP/notes.md" target/publish
          cp target/release/roster* target/roster-image-* target/publish/assets
          cd target/publish/assets
          sha256sum roster* >SHA256SUMS
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          path: target/publish
          if-no-files-found: error

  release:
    name: Publish the release
    needs: [gate, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v5
        with:
          name: packages
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --title "Roster $VERSION" --notes-file notes.md assets/*
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          VERSION: ${{ needs.build.outputs.version }}

  containers:
    name: Publish the image and the chart
    needs: [gate, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
      packages: write
    steps:
      # The scripts come from the tag, because a build plugin could have changed a copy in the artifact.
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v5
        with:
          name: packages
          path: target
      - run: server/release/publish/containers target/assets "$VERSION" "$IMAGE"
        env:
          VERSION: ${{ needs.build.outputs.version }}
          IMAGE: ${{ needs.build.outputs.image }}
          REGISTRY_USER: ${{ github.actor }}
          REGISTRY_PASSWORD: ${{ github.token }}

  libraries:
    name: Publish the libraries
    # It holds the secrets, so that workflows on other refs cannot read them.
    environment: maven-central
    needs: [gate, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v5
        with:
          name: packages
          path: target
      - run: server/release/publish/libraries target/maven https://central.sonatype.com
        env:
          CENTRAL_USER: ${{ secrets.CENTRAL_USER }}
          CENTRAL_PASSWORD: ${{ secrets.CENTRAL_PASSWORD }}
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
          SIGNING_PASSPHRASE: ${{ secrets.SIGNING_PASSPHRASE }}
