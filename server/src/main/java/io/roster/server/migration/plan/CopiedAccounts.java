// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.plan;

import io.roster.proto.cluster.v1.AccountCopies;
import java.util.Map;

/**
 * Records which users and roles a migration has copied. The source keeps no record once it has deleted
 * one, so each member keeps and saves the newest state. It is not in the plan, where a change in the background could
 * replace one of an operator on another server. Thread: any.
 */
final class CopiedAccounts {
    private volatile AccountCopies newest = AccountCopies.getDefaultInstance();

    /** Empty, with the version 0, if that migration has copied nothing. */
    AccountCopies of(String planId) {
        AccountCopies known = newest;
        return known.getPlanId().equals(planId) ? known : AccountCopies.getDefaultInstance();
    }

    /** Takes a state from another server or an earlier run. Returns whether it is a newer one of that migration. */
    synchronized boolean accept(String planId, AccountCopies next) {
        boolean isNewer = next.getPlanId().equals(planId)
                && next.getVersion() > of(planId).getVersion();
        if (isNewer) {
            newest = next;
        }
        return isNewer;
    }

    synchronized void replace(String planId, Map<String, Long> digests, long wallClockMs) {
        newest = AccountCopies.newBuilder()
                .setPlanId(planId)
                .setVersion(Math.max(of(planId).getVersion() + 1, wallClockMs))
                .putAllDigests(digests)
                .build();
    }
}
