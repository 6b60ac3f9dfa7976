// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.drain;

import io.roster.server.admin.api.AdminContext;
import io.roster.server.cluster.member.Members;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.RegistryException;
import io.roster.server.push.Propagation;
import io.roster.server.push.SubscriberReport;
import io.roster.server.security.AuthorizedRegistry;
import io.roster.server.security.Caller;
import io.roster.server.security.Role;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The operations about the way of a change to the subscribers. Each method authorizes its caller first; a refusal is thrown
 * as a {@link RegistryException}. Thread: any; no method blocks.
 */
public final class PropagationOperations {

    /** The longest time that a call may wait. HTTP connections without traffic are closed later. */
    public static final long MAX_TIMEOUT_MS = 30_000;

    private static final long DEFAULT_TIMEOUT_MS = 10_000;

    /** How long clients have to confirm a list if the caller does not want to wait. */
    private static final long CONFIRMATION_MS = 300;

    private final AuthorizedRegistry commands;
    private final Registry registry;
    private final Propagation propagation;
    private final Members members;

    public PropagationOperations(AdminContext context, Propagation propagation) {
        this.commands = context.commands();
        this.registry = context.registry();
        this.propagation = propagation;
        this.members = context.members();
    }

    /** Checks the time that a request asks to wait; 0 stands for the default. */
    public static long timeoutMs(long requested) {
        if (requested < 0 || requested > MAX_TIMEOUT_MS) {
            throw RegistryException.invalid("timeout_ms", requested, "1 to " + MAX_TIMEOUT_MS);
        }
        return requested == 0 ? DEFAULT_TIMEOUT_MS : requested;
    }

    /** Which subscribers have the present list. */
    public CompletableFuture<PropagationReport> get(Caller caller, ServiceName service) {
        commands.access().authorize(caller, Role.OPERATE, service, "GetPropagation");
        return await(service, registry.snapshot(service).revision(), CONFIRMATION_MS);
    }

    /**
     * Waits until every subscriber has a revision, or a later one.
     *
     * @param revision a revision of this server; 0 for the present one
     * @param timeoutMs when the report is made at the latest
     */
    public CompletableFuture<PropagationReport> await(
            Caller caller, ServiceName service, long revision, long timeoutMs) {
        commands.access().authorize(caller, Role.OPERATE, service, "WaitForPropagation");
        return await(service, revision == 0 ? registry.snapshot(service).revision() : revision, timeoutMs);
    }

    private CompletableFuture<PropagationReport> await(ServiceName service, long revision, long timeoutMs) {
        return propagation
                .await(service, revision, timeoutMs)
                .thenCombine(
                        members.subscribers().await(service, timeoutMs, /* isDeregistration= */ false),
                        (own, others) -> {
                            long published = registry.snapshot(service).revision();
                            SubscriberReport missing = published >= revision
                                    ? SubscriberReport.EMPTY
                                    : SubscriberReport.unknown(
                                            "revision " + revision + " was not published; the latest is " + published);
                            return new PropagationReport(
                                    registry.snapshot(service), SubscriberReport.sum(List.of(missing, own, others)));
                        });
    }
}
