# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
#
# The nightly scan fails on each advisory that is not listed here. An entry names a version, so an update ends it.
fail-on-severity: negligible
by-cve: true
check-for-app-update: false
ignore:
  - vulnerability: CVE-2026-93492
    package: {version: 4.2.17.Final}
    reason: HeaderTableLimit bounds the table of HTTP/2 headers on each port of the server.
  - vulnerability: CVE-2026-93574
    package: {version: 4.2.17.Final}
    reason: RequestDecoder rejects a malformed chunk size.
  - vulnerability: CVE-2026-89044
    package: {version: 4.2.17.Final}
    reason: The main port rejects a second Transfer-Encoding header.
  - vulnerability: CVE-2026-24001
    package: {name: diff, version: 5.1.0}
    reason: The console does not call the functions that parse patches.
