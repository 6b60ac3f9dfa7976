// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.services;

import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.Registry;
import io.roster.server.push.Fanouts;
import io.roster.server.push.SubscriptionView;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.storage.raft.DurableDrains;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads what operators can see of a service. Each method with a caller authorizes it first. Thread: any. */
public final class ServiceOperations {

    private final Registry registry;
    private final DurableDrains drains;
    private final AccessControl access;
    private final Fanouts fanouts;
    private final OtherServers others;

    public ServiceOperations(
            Registry registry, DurableDrains drains, AccessControl access, Fanouts fanouts, OtherServers others) {
        this.registry = registry;
        this.drains = drains;
        this.access = access;
        this.fanouts = fanouts;
        this.others = others;
    }

    /** The subscriptions to a service, on all servers. */
    public CompletableFuture<Answers<List<SubscriptionView>>> subscriptionsTo(Caller caller, ServiceName service) {
        return subscriptionsTo(caller, Role.OPERATE, service);
    }

    /** The same for an API that requires another role. */
    public CompletableFuture<Answers<List<SubscriptionView>>> subscriptionsTo(
            Caller caller, Role role, ServiceName service) {
        access.authorize(caller, role, service, "ListSubscribers");
        return others.subscribers(service).thenCombine(fanouts.subscriptionsTo(service), Answers::withOwn);
    }

    /** All registrations of a service with their clients, visible to consumers or not. */
    public CompletableFuture<List<ClaimView>> claims(Caller caller, ServiceName service) {
        access.authorize(caller, Role.OPERATE, service, "ListClaims");
        return registry.claims(service);
    }

    /** The overrides and drains of instances: of one service or, with null, of all. */
    public CompletableFuture<List<DurableDrains.Entry>> overrides(Caller caller, @Nullable ServiceName service) {
        authorizeOneOrAll(caller, service, "ListOverrides");
        return CompletableFuture.completedFuture(drains.entries(each -> service == null || each.equals(service)));
    }

    private void authorizeOneOrAll(Caller caller, @Nullable ServiceName service, String action) {
        if (service == null) {
            access.authorizeAll(caller, Role.OPERATE, action);
        } else {
            access.authorize(caller, Role.OPERATE, service, action);
        }
    }
}
