# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Keeps the tools that tests need outside the working tree, so that they survive `clean` and serve every clone.

# cached LINK VERSION COMMAND...
# Links to the file or directory that COMMAND makes at the path that is appended to it. The command runs only if it
# has not yet succeeded with this VERSION.
cached() {
  local cache=${XDG_CACHE_HOME:-$HOME/.cache}/roster-build key entry work
  key=$(cksum <<<"${*:2}")
  entry=$cache/${key%% *}-${1##*/}
  mkdir -p "$cache" "${1%/*}"
  rm -rf "$1"
  if [[ ! -e $entry ]]; then
    work=$(mktemp -d "$cache/new-XXXXXX")
    if "${@:3}" "$work/made" && [[ ! -e $entry ]]; then
      mv "$work/made" "$entry"
    fi
    rm -rf "$work"
  fi
  [[ -e $entry ]] && ln -s "$entry" "$1"
}

# Prints a version that changes with the files below these paths.
version_of() {
  find "$@" -type f -exec cksum {} + | sort | cksum
}

# Says what is missing. That is an error in CI.
missing() {
  echo "$1; the tests that need it cannot run" >&2
  [[ -z ${CI-} ]]
}
