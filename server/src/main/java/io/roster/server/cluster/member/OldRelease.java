// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.member;

/** A rolling upgrade is supported from the previous release only. A member of an older one is rejected. Stateless. */
public final class OldRelease {

    private OldRelease() {}

    /** Why a member is rejected, and both ways out. */
    public static String rejection(String member) {
        return member + " is rejected, because it runs Roster 0.8 or older and a rolling upgrade is supported only from"
                + " 0.9. Upgrade all servers to 0.9 first, or stop all servers and upgrade them together";
    }
}
