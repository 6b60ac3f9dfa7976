// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.Client;
import io.roster.server.client.ClientRegistration;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Futures;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** An edit of each service in which a client has registered instances. Stateless; thread: any. */
final class ClientEdit {

    private ClientEdit() {}

    /** Runs the work with the instances of each service, and then {@code done} on any thread. */
    static void run(
            Registry registry, Client client, BiConsumer<ServiceEditor, List<InstanceKey>> work, Runnable done) {
        run(registry, client, claim -> true, work, done);
    }

    /** The same for some of its registrations. */
    static void run(
            Registry registry,
            Client client,
            Predicate<Registration> isWanted,
            BiConsumer<ServiceEditor, List<InstanceKey>> work,
            Runnable done) {
        Map<RegistryShard, Map<ServiceName, List<InstanceKey>>> registered = registeredBy(registry, client, isWanted);
        Runnable shardIsDone = Futures.afterCalls(1 + registered.size(), done);
        registered.forEach((shard, services) -> shard.loop().run(() -> {
            services.forEach(
                    (service, keys) -> shard.edit(service, target -> work.accept(target, keys), Ack.ignored()));
            shardIsDone.run();
        }));
        shardIsDone.run();
    }

    /** What a client has registered. The keys of each service are sorted, so that all servers of a cluster do the same with them. */
    private static Map<RegistryShard, Map<ServiceName, List<InstanceKey>>> registeredBy(
            Registry registry, Client client, Predicate<Registration> isWanted) {
        Map<RegistryShard, Map<ServiceName, List<InstanceKey>>> registered = new HashMap<>();
        for (ClientRegistration registration : client.registrations()) {
            if (registration instanceof Registration claim && isWanted.test(claim)) {
                registered
                        .computeIfAbsent(registry.shardOf(claim.service()), shard -> new LinkedHashMap<>())
                        .computeIfAbsent(claim.service(), service -> new ArrayList<>(1))
                        .add(claim.instance().key());
            }
        }
        registered.values().forEach(services -> services.values().forEach(keys -> keys.sort(null)));
        return registered;
    }
}
