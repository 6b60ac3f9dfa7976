// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import io.roster.server.client.Client;
import io.roster.server.client.ClientManager;
import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.command.EphemeralCommand.DeregisterInstances;
import io.roster.server.core.command.EphemeralCommand.RecordHeartbeat;
import io.roster.server.core.command.EphemeralCommand.RegisterInstances;
import io.roster.server.core.command.RegistrationRequest;
import io.roster.server.core.command.RegistryCommand;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Lease;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.AddressClients;
import io.roster.server.core.state.InstanceNames;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.RegistryException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Registrations that belong to their addresses and share one lease, which the stream's heartbeats renew. Confined to
 * the stream's loop.
 */
final class LeasedRegistrations implements StreamRegistrations {

    /** The memory of a key and of a service's entry in {@link #registered}, without their characters; by estimate. */
    private static final long KEY_BYTES = 75;

    private static final long SERVICE_BYTES = 200;

    private final Registry registry;
    private final ClientManager clients;
    private final Client stream;
    private final String principal;
    private final EventLoop loop;
    private final Lease lease;

    /** The instances that this stream has registered and not deregistered. */
    private final Map<ServiceName, SortedKeys> registered = new HashMap<>();

    private int count;

    /** What {@link #registered} is charged for. Its keys outlast instances that expire or that others deregister. */
    private long bytes;

    private boolean hasEnded;

    /**
     * @param stream the client of the stream
     * @param loop the stream's loop
     */
    LeasedRegistrations(Registry registry, ClientManager clients, Client stream, EventLoop loop) {
        this.registry = registry;
        this.clients = clients;
        this.stream = stream;
        this.principal = stream.info().principal();
        this.loop = loop;
        this.lease = new Lease(stream.lastActiveMs());
    }

    @Override
    public RegisterInstances register(ServiceName service, List<Instance> instances, boolean isRepeated) {
        int most = registry.limits().instancesPerClient();
        SortedKeys known = registered.get(service);
        long more = 0;
        long moreBytes = known == null ? bytes(service) : 0;
        for (Instance instance : instances) {
            if (known == null || !known.contains(instance.key())) {
                more++;
                moreBytes += bytes(instance.key());
            }
        }
        if (count + more > most) {
            throw RegistryException.exhausted("instances-per-client", most, "deregister some, or raise the limit");
        }
        registry.budgets().heap().check(principal, moreBytes);
        List<RegistrationRequest> requests = new ArrayList<>(instances.size());
        InstanceNames names = registry.instanceNames();
        String from = stream.info().address();
        for (Instance sent : instances) {
            Instance instance = names.listed(service, sent, from);
            Client address = AddressClients.of(
                    clients, names.leased(service, instance.key(), from), stream.info(), stream.lastActiveMs());
            requests.add(new RegistrationRequest(address, instance, lease, isRepeated, 0));
        }
        lease.stamp(stream.lastActiveMs());
        return new RegisterInstances(service, requests);
    }

    @Override
    public void onRegistered(ServiceName service, List<Instance> instances) {
        if (hasEnded) {
            return;
        }
        long moreBytes = registered.containsKey(service) ? 0 : bytes(service);
        SortedKeys keys = registered.computeIfAbsent(service, name -> new SortedKeys(instances.size()));
        for (Instance instance : instances) {
            if (keys.add(instance.key())) {
                count++;
                moreBytes += bytes(instance.key());
            }
        }
        charge(moreBytes);
    }

    private void charge(long more) {
        bytes += more;
        registry.budgets().heap().count(principal, more);
    }

    private static long bytes(ServiceName service) {
        return SERVICE_BYTES + service.group().length() + service.name().length();
    }

    private static long bytes(InstanceKey key) {
        return KEY_BYTES + key.ip().length();
    }

    @Override
    public RegistryCommand<@Nullable Void> deregister(ServiceName service, List<InstanceKey> keys) {
        List<InstanceKey> named = namedOrAll(service, keys);
        if (named.isEmpty()) {
            throw RegistryException.notFound("this stream has registered nothing in " + service);
        }
        return new DeregisterInstances(
                service, named.stream().map(key -> claim(service, key)).toList());
    }

    private ClaimKey claim(ServiceName service, InstanceKey sent) {
        InstanceNames names = registry.instanceNames();
        String from = stream.info().address();
        return names.leased(service, names.listed(service, sent, from), from);
    }

    private List<InstanceKey> namedOrAll(ServiceName service, List<InstanceKey> keys) {
        return keys.isEmpty() ? all(service) : keys;
    }

    private List<InstanceKey> all(ServiceName service) {
        SortedKeys keys = registered.get(service);
        return keys == null ? List.of() : keys.all();
    }

    @Override
    public void onDeregistered(ServiceName service, List<InstanceKey> keys) {
        namedOrAll(service, keys).forEach(key -> forget(service, key));
    }

    private void forget(ServiceName service, InstanceKey key) {
        SortedKeys keys = registered.get(service);
        if (keys == null) {
            // Registered by an earlier stream of the address, or deregistered while a heartbeat was under way.
            return;
        }
        if (keys.remove(key)) {
            count--;
            charge(-bytes(key));
        }
        if (keys.isEmpty()) {
            registered.remove(service);
            charge(-bytes(service));
        }
    }

    @Override
    public void end() {
        hasEnded = true;
        registered.clear();
        count = 0;
        charge(-bytes);
    }

    /**
     * Usually writes only to the shared lease. If an instance was marked as unhealthy or removed since the last
     * heartbeat, each instance gets a heartbeat of its own.
     */
    @Override
    public void heartbeat(Consumer<List<Missing>> done) {
        if (lease.renew(stream.lastActiveMs()) || count == 0) {
            done.accept(List.of());
            return;
        }
        MissingCollector missing = new MissingCollector(
                count,
                all -> loop.run(() -> {
                    all.forEach(each -> forget(each.service(), each.key()));
                    done.accept(all);
                }));
        List<Missing> sent = new ArrayList<>(count);
        registered.forEach((service, keys) -> keys.all().forEach(key -> sent.add(new Missing(service, key))));
        for (Missing each : sent) {
            ClaimKey claim = claim(each.service(), each.key());
            if (AddressClients.mayRenew(clients, claim, principal)) {
                registry.apply(
                        new RecordHeartbeat(each.service(), claim, null),
                        outcome -> missing.add(outcome.isApplied() ? null : each));
            } else {
                missing.add(each);
            }
        }
    }
}
