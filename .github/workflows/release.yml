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

jobs:
  build:
    name: Build the packages
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Check that the tag is the version
        run: |
          version=$(sed -n 's/^-Drevision=//p' .mvn/maven.config)
          if [[ $GITHUB_REF_NAME != "v$version" ]]; then
            echo "::error::tag: $GITHUB_REF_NAME (expected: v$version, the version in .mvn/maven.config)"
            exit 1
          fi
          echo "VERSION=$version" >>"$GITHUB_ENV"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
      - name: Build the packages, and try the libraries in a new project
        run: server/release/check-libraries
      - name: Build the image, and restore a backup with it
        run: |
          docker build -t "roster:$VERSION" target/release
          server/release/check-image "roster:$VERSION"
          docker save "roster:$VERSION" | gzip >"target/roster-image-$VERSION.tar.gz"
      - name: Check that the archive alone builds an image
        run: |
          tar xf "target/release/roster-$VERSION.tar.gz" -C "$RUNNER_TEMP"
          docker build -t from-archive "$RUNNER_TEMP/roster-$VERSION"
          docker run --rm from-archive --version
      - name: Collect the files
        run: |
          mkdir target/assets
          cp target/release/roster* target/roster-image-* target/assets
          cd target/assets
          sha256sum roster* >SHA256SUMS
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          path: target/assets
          if-no-files-found: error

  # A separate job, so that the build's plugins never have a token that can write.
  draft:
    name: Draft the release
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v5
        with:
          name: packages
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Roster ${GITHUB_REF_NAME#v}" --notes '' ./*
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
