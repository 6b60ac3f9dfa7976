// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import io.roster.server.core.model.Budget;
import io.roster.server.core.model.RegistryBudgets;
import io.roster.server.outcome.RegistryException;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/** The usage of each principal. The users file bounds their number. Thread: any. */
public final class PrincipalUsages {

    private static final long RETRY_AFTER_MS = 1_000;

    private final ConcurrentMap<String, PrincipalUsage> byPrincipal = new ConcurrentHashMap<>();
    private final PrincipalUsage withoutPrincipal;
    private final PrincipalQuota quota;
    private final RegistryBudgets budgets;

    public PrincipalUsages(PrincipalQuota quota, RegistryBudgets budgets) {
        this.quota = quota;
        this.budgets = budgets;
        this.withoutPrincipal = new PrincipalUsage("", PrincipalQuota.NONE, budgets);
    }

    /** The caps of each principal that has a name. */
    public PrincipalQuota quota() {
        return quota;
    }

    /** The most of {@code max-registry-bytes} that the cap allows a user. It does not limit an account's services. */
    public long maxRegistryBytes(String user) {
        PrincipalUsage usage = byPrincipal.get(user);
        long ofServices = usage == null ? 0 : budgets.bytes().used(user) - usage.registrationBytes();
        return Math.min(quota.registrationBytes(), budgets.bytes().max()) + ofServices;
    }

    /** The budget that clients count toward. */
    Budget heap() {
        return budgets.heap();
    }

    /**
     * The usage of a principal.
     *
     * @param principal its name; empty if authentication is off, and then there is no quota
     */
    PrincipalUsage of(String principal) {
        return principal.isEmpty()
                ? withoutPrincipal
                : byPrincipal.computeIfAbsent(principal, name -> new PrincipalUsage(name, quota, budgets));
    }

    /**
     * Counts an HTTP request or a unary gRPC request. Streams with too many requests are delayed instead.
     *
     * @param principal the name of the principal, or empty
     * @throws RegistryException RESOURCE_EXHAUSTED if its clients send too many
     */
    public void countRequest(String principal) {
        if (!principal.isEmpty()) {
            PrincipalUsage usage = of(principal);
            if (!usage.addRequest(System.nanoTime())) {
                throw RegistryException.exhausted(
                                "requests per second of " + principal,
                                usage.quota().requestsPerSecond(),
                                "raise requests-per-second")
                        .retryAfter(RETRY_AFTER_MS);
            }
        }
    }

    /**
     * The principals that use most memory.
     *
     * @param others principals that may hold memory without having a client
     */
    public List<PrincipalUsage> largest(int most, Set<String> others) {
        others.forEach(this::of);
        return byPrincipal.values().stream()
                .sorted(Comparator.<PrincipalUsage>comparingLong(usage -> heap().used(usage.principal()))
                        .thenComparingLong(PrincipalUsage::clients)
                        .reversed())
                .limit(most)
                .toList();
    }

    /**
     * A principal registers instances of a client: they count to its quota from now on, and only its heartbeats renew
     * their leases.
     *
     * @param principal the name of the principal, or empty
     */
    public void assign(IpPortBasedClient client, String principal) {
        PrincipalUsage former = client.usage();
        if (!principal.isEmpty() && former != null && !former.principal().equals(principal)) {
            moveUsage(client, former, principal);
        }
    }

    private void moveUsage(Client client, PrincipalUsage former, String principal) {
        synchronized (client) {
            if (client.usage() == former) {
                PrincipalUsage usage = of(principal);
                // The client is not ended if there are too many; the next one is refused.
                usage.countClient();
                client.usage(usage);
                former.removeClient();
            }
        }
    }

    /**
     * A client has authenticated after it had connected, or after it was restored from a snapshot. Only its first principal
     * counts.
     *
     * @param principal the name of the principal, or empty
     */
    public void identify(Client client, String principal) {
        PrincipalUsage former = client.usage();
        if (principal.isEmpty() || former == null || !former.principal().isEmpty()) {
            return;
        }
        moveUsage(client, former, principal);
    }
}
