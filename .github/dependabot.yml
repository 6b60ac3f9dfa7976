# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      libraries:
        update-types: [minor, patch]
    ignore:
      # The tests need these old clients, and the starter is compiled against the oldest Spring that it supports.
      - dependency-name: com.alibaba.nacos:*
      - dependency-name: org.springframework*
      # These versions need a newer JDK or Maven than the build does.
      - dependency-name: com.google.errorprone:error_prone_core
        versions: ['[2.43,)']
      - dependency-name: io.github.ascopes:protobuf-maven-plugin
        versions: ['[4,)']
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ['*']
