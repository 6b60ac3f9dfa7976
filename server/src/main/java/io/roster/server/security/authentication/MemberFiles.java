// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The users files of the members of a cluster, which may differ. Thread: any; does not block. */
@FunctionalInterface
public interface MemberFiles {

    /**
     * What this member and the connected ones have under a name, by the names of those that have it. Fails with
     * UNAVAILABLE if that cannot be known for a connected member.
     */
    CompletableFuture<Map<String, FileEntry>> find(String name);
}
