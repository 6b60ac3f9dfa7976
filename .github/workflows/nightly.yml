# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  advisories:
    name: Scan the bundled libraries
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: ./mvnw -B -ntp -q -Prelease package
      - run: micromamba create -q -y -p "$RUNNER_TEMP/grype" -c conda-forge grype=0.110.0
      # The server contains all libraries of the shaded SDK, in the same versions.
      - run: '"$RUNNER_TEMP/grype/bin/grype" --config .github/grype.yaml sbom:server/target/roster.cdx.json'

  list:
    name: List the suites
    runs-on: ubuntu-24.04
    outputs:
      suites: ${{ steps.list.outputs.suites }}
    steps:
      - uses: actions/checkout@v5
      - id: list
        run: echo "suites=$(awk '!/^#/ { print $1 }' .ci/suites | jq -Rcn '[inputs]')" >>"$GITHUB_OUTPUT"

  suite:
    name: Suite ${{ matrix.suite }}
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(needs.list.outputs.suites) }}
    # The suites use Debian's packages, and create network and mount namespaces as root.
    container:
      image: debian:12
      options: --privileged --init
    env:
      LANG: C.UTF-8
    steps:
      - name: Install what the actions need
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends bzip2 ca-certificates curl git procps python3 unzip
          # Maven ignores HOME, but the cache of setup-java is there.
          mkdir -p "$HOME/.m2" && ln -s "$HOME/.m2" /root/.m2
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          # The upgrade tests build the released servers from the history.
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          # The gate runs on the newest LTS, and the suites on the oldest supported JDK.
          java-version: 17
          cache: maven
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - uses: actions/setup-go@v6
        with:
          go-version-file: integration-tests/src/test/go/go.mod
          cache-dependency-path: integration-tests/src/test/go/*.sum
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Fetch Nacos and MySQL
        if: matrix.suite == 'migration'
        run: |
          for version in 2.5.1 3.0.3; do
            mkdir "/opt/nacos-$version"
            curl -fsSL "https://github.com/alibaba/nacos/releases/download/$version/nacos-server-$version.tar.gz" |
              tar -xz --strip-components=1 -C "/opt/nacos-$version"
          done
          micromamba create -q -y -p /opt/mysql -c conda-forge mysql-server
      - run: .ci/run --nightly "$SUITE" -Droster.nacos=/opt/nacos-2.5.1,/opt/nacos-3.0.3 -Droster.mysql=/opt/mysql
        env:
          SUITE: ${{ matrix.suite }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports-${{ matrix.suite }}
          path: '**/target/*-reports'
