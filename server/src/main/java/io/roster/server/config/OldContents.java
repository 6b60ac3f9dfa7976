// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import java.util.HashSet;
import java.util.Set;

/** Stored contents that are old enough to be removed, unless a version has them. Used by one thread. */
public final class OldContents {

    private final Set<String> files;
    private final Set<ContentDigest> packed;

    /** @param files the names of their own files */
    OldContents(Set<String> files, Set<ContentDigest> packed) {
        this.files = new HashSet<>(files);
        this.packed = new HashSet<>(packed);
    }

    public boolean isEmpty() {
        return files.isEmpty() && packed.isEmpty();
    }

    void keep(ContentDigest used) {
        packed.remove(used);
        if (!files.isEmpty()) {
            files.remove(used.sha256Text());
        }
    }

    Set<String> files() {
        return files;
    }

    Set<ContentDigest> packed() {
        return packed;
    }
}
