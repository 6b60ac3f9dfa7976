// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import io.roster.proto.storage.v1.Record;
import io.roster.proto.storage.v1.StoredClaim;
import io.roster.proto.storage.v1.StoredClient;
import io.roster.proto.storage.v1.StoredDrains;
import io.roster.proto.storage.v1.StoredKey;
import io.roster.proto.storage.v1.StoredOverride;
import io.roster.proto.storage.v1.StoredService;
import io.roster.proto.storage.v1.StoredSettings;
import io.roster.server.client.Client;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.ClientManager;
import io.roster.server.client.CloseReason;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.client.IpPortBasedClient;
import io.roster.server.client.SessionHash;
import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.command.DrainCommand;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.command.DurableCommand.ConfigureCluster;
import io.roster.server.core.command.DurableCommand.ConfigureService;
import io.roster.server.core.command.DurableCommand.DeclareService;
import io.roster.server.core.command.DurableCommand.SetOverride;
import io.roster.server.core.command.EphemeralCommand.RegisterInstances;
import io.roster.server.core.command.RegistrationRequest;
import io.roster.server.core.command.TrafficRecord;
import io.roster.server.core.model.AddressRules;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Lease;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.CheckFailures;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.RegistryShard;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import io.roster.server.storage.format.EurekaMapper;
import io.roster.server.storage.format.StoredMapper;
import io.roster.server.storage.format.TrafficMapper;
import io.roster.server.storage.raft.DurableCommands;
import io.roster.server.text.Quantity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the registry from a snapshot. Settings and overrides stay; instances stay if their client returns in time or
 * sends heartbeats. Every value is checked and restored by the same commands that clients use. What exceeds the present
 * limits is kept and counted; records that this version cannot read are left out. Used by one thread, before the server
 * accepts clients.
 */
final class WarmStart {

    private static final Logger log = LoggerFactory.getLogger(WarmStart.class);

    /** Commands that run at once: enough to keep the loops busy without filling their mailboxes. */
    private static final int RUNNING = 64;

    private final Registry registry;
    private final DurableCommands durable;
    private final Limits limits;
    private final Limits savedLimits;
    private final ClientManager clients;
    private final EventLoop loop;
    private final Map<Integer, Client> clientsByIndex = new HashMap<>();
    private final Semaphore running = new Semaphore(RUNNING);
    private final AtomicInteger refused = new AtomicInteger();
    private final AtomicInteger beyondLimits = new AtomicInteger();
    private final List<CheckFailures.Failure> failures = new ArrayList<>();
    private final Set<ServiceName> services = new HashSet<>();
    private int claims;

    /**
     * @param durable takes the settings and overrides
     * @param loop the loop whose clock is used
     */
    WarmStart(Registry registry, DurableCommands durable, ClientManager clients, EventLoop loop) {
        this.registry = registry;
        this.durable = durable;
        this.limits = registry.limits();
        this.savedLimits = limits.withLengths(Integer.MAX_VALUE);
        this.clients = clients;
        this.loop = loop;
    }

    void restore(Record stored) {
        try {
            switch (stored.getKindCase()) {
                case CLIENT -> client(stored.getClient());
                case HELD_DRAINS -> drains(stored.getHeldDrains(), Map.of());
                case SERVICE -> service(stored.getService());
                default -> refused.incrementAndGet();
            }
        } catch (RegistryException | IllegalArgumentException refusal) {
            log.debug("warm start: a record was rejected: {}", refusal.getMessage());
            refused.incrementAndGet();
        }
    }

    /**
     * Every record was restored: waits until all of them take effect.
     *
     * @return whether none was refused
     */
    boolean finish() {
        running.acquireUninterruptibly(RUNNING);
        for (CheckFailures.Failure failure : failures) {
            RegistryShard shard = registry.shardOf(failure.service());
            shard.loop().execute(() -> shard.failures().addEphemeral(failure));
        }
        for (Client client : clientsByIndex.values()) {
            if (client instanceof ConnectionBasedClient && client.registrationCount() == 0) {
                clients.close(client, CloseReason.LOST, "it had no registrations before the restart of the server");
            }
        }
        if (!services.isEmpty()) {
            log.info(
                    "warm start: restored {} of {}; waiting for {} to reconnect",
                    Quantity.of(claims, "instance"),
                    Quantity.of(services.size(), "service"),
                    Quantity.of(clientsByIndex.size(), "client"));
        }
        if (beyondLimits.get() > 0) {
            log.warn(
                    "warm start: {} saved values exceed the current limits; they are kept, but new ones are rejected",
                    beyondLimits.get());
        }
        if (refused.get() > 0) {
            log.warn("warm start: {} records were left out because they cannot be read", refused.get());
        }
        return refused.get() == 0;
    }

    private void client(StoredClient stored) {
        if (clientsByIndex.containsKey(stored.getIndex())) {
            throw new IllegalArgumentException("a second client " + stored.getIndex() + " (expected: one)");
        }
        ClientInfo info = new ClientInfo(
                stored.getProtocol(),
                stored.getAddress(),
                stored.getApp(),
                stored.getSdk(),
                stored.getLabelsMap(),
                stored.getConnectedAtMs());
        Client client =
                stored.getKind() == StoredClient.Kind.KIND_IP_PORT ? address(stored, info) : stream(stored, info);
        if (client == null) {
            refused.incrementAndGet();
        } else {
            client.inheritPorts(StoredMapper.ports(stored.getPortsList()));
            client.chosenGraceMs(stored.hasChosenGraceMs() ? (Long) stored.getChosenGraceMs() : null);
            clientsByIndex.put(stored.getIndex(), client);
        }
    }

    private Client address(StoredClient stored, ClientInfo info) {
        String id = stored.getClientId();
        if (!IpPortBasedClient.isIdOfEphemeral(id)) {
            throw new IllegalArgumentException("id of a client with heartbeats: " + id + " (expected: ip:port#true)");
        }
        return clients.restoredIpPort(id, info, loop.nowMs());
    }

    private @Nullable Client stream(StoredClient stored, ClientInfo info) {
        SessionHash session = stored.getSessionSha256().isEmpty() ? null : new SessionHash(stored.getSessionSha256());
        ConnectionBasedClient client = ConnectionBasedClient.restored(
                stored.getClientId(), info, loop.nowMs(), session, Math.max(0, stored.getGracePeriodMs()));
        return clients.restore(client) ? client : null;
    }

    private void service(StoredService stored) {
        ServiceName name = read(present -> present.service(stored.getNamespace(), stored.getGroup(), stored.getName()));
        Map<ClaimKey, RegistrationRequest> requests = new LinkedHashMap<>();
        for (StoredClaim claim : stored.getClaimsList()) {
            addRequest(claim, requests);
        }
        RegistryShard shard = registry.shardOf(name);
        stored.getTrafficList().forEach(saved -> {
            InstanceKey key = key(saved.getKey());
            TrafficRecord traffic = new TrafficRecord(saved.getInTrafficSinceMs(), saved.getFormerIpsList());
            shard.loop().execute(() -> shard.restore(name, key, traffic));
        });
        for (StoredKey failing : stored.getFailingList()) {
            var failure = new CheckFailures.Failure(name, key(failing));
            if (requests.isEmpty()) {
                shard.loop().execute(() -> shard.failures().addPersistent(failure));
            } else {
                failures.add(failure);
            }
        }
        if (!requests.isEmpty() || stored.hasSettings() || stored.getOverridesCount() + stored.getDrainsCount() > 0) {
            services.add(name);
        }
        claims += requests.size();
        if (!requests.isEmpty()) {
            register(name, List.copyOf(requests.values()));
        }
        if (stored.hasSettings()) {
            settings(name, stored.getSettings());
        }
        stored.getOverridesList().forEach(override -> override(name, override, waits(override, stored)));
        stored.getDrainsList().forEach(drains -> drains(drains, Map.of(name, Set.of(key(drains.getKey())))));
    }

    private void drains(StoredDrains stored, Map<ServiceName, Set<InstanceKey>> instances) {
        for (Drain drain : TrafficMapper.drains(stored)) {
            running.acquireUninterruptibly();
            durable.restore(
                    new DrainCommand(DrainCommand.Action.START, drain, instances, null),
                    outcome -> finish(outcome, running::release));
        }
    }

    /** Registers all instances; one after the other if they exceed a limit, so that those beyond it are counted. */
    private void register(ServiceName name, List<RegistrationRequest> requests) {
        running.acquireUninterruptibly();
        registry.apply(new RegisterInstances(name, requests), outcome -> {
            if (outcome.isApplied()) {
                running.release();
                return;
            }
            Runnable oneIsDone = Futures.afterCalls(requests.size(), running::release);
            requests.forEach(request -> restore(new RegisterInstances(name, List.of(request)), oneIsDone));
        });
    }

    private void addRequest(StoredClaim claim, Map<ClaimKey, RegistrationRequest> requests) {
        Client client = clientsByIndex.get(claim.getClient());
        if (client == null) {
            refused.incrementAndGet();
            return;
        }
        InstanceKey key = key(claim.getKey());
        Function<Limits, Instance> check = present -> present.instance(
                key, claim.getWeight(), claim.getEnabled(), claim.getHealthy(), claim.getMetadataMap());
        // The metadata that repeats Eureka's fields does not count toward the limit.
        Instance instance = claim.hasEureka()
                ? EurekaMapper.restored(AddressRules.decoded(check.apply(savedLimits)), claim.getEureka())
                : EurekaMapper.restored(AddressRules.decoded(read(check)), null);
        Lease lease = client instanceof ConnectionBasedClient ? null : Lease.restored(loop.nowMs());
        requests.put(
                new ClaimKey(client.id(), instance.key()),
                new RegistrationRequest(client, instance, lease, true, claim.getStamp()));
    }

    private void settings(ServiceName name, StoredSettings stored) {
        double threshold = limits.threshold(stored.getProtectionThreshold());
        if (stored.hasDeclared()) {
            Map<String, String> metadata = metadata(stored.getDeclared().getEntriesMap());
            execute(new DeclareService(
                    name,
                    metadata,
                    metadata(stored.getSelectorMap()),
                    threshold,
                    DeclareService.Condition.ALWAYS,
                    null));
        }
        stored.getClustersMap()
                .forEach((cluster, settings) -> execute(new ConfigureCluster(
                        name, read(present -> present.cluster(cluster)), StoredMapper.cluster(settings))));
        execute(new ConfigureService(
                name,
                threshold,
                stored.getHealthChecked(),
                null,
                Map.of(),
                TrafficMapper.rules(stored.getRules()),
                null));
    }

    /** Old snapshots omit how long an override waits. One without its instance was probably set in advance. */
    private static boolean waits(StoredOverride override, StoredService service) {
        if (override.getRevision() != 0) {
            return override.getLasting();
        }
        return service.getClaimsCount() < RecordWriter.CLAIMS_PER_RECORD
                && service.getClaimsList().stream()
                        .noneMatch(claim -> claim.getKey().equals(override.getKey()));
    }

    private void override(ServiceName name, StoredOverride stored, boolean isLasting) {
        InstanceOverride override = new InstanceOverride(
                stored.hasEnabled() ? (Boolean) stored.getEnabled() : null,
                stored.hasWeight() ? (Double) limits.weight(stored.getWeight()) : null,
                stored.hasMetadata() ? metadata(stored.getMetadata().getEntriesMap()) : null);
        execute(new SetOverride(
                name,
                key(stored.getKey()),
                override,
                isLasting ? SetOverride.Condition.LASTING : SetOverride.Condition.ALWAYS));
    }

    private InstanceKey key(StoredKey stored) {
        return read(present -> present.key(stored.getIp(), stored.getPort(), stored.getCluster()));
    }

    private Map<String, String> metadata(Map<String, String> stored) {
        return read(present -> present.metadata(stored));
    }

    /**
     * Checks a saved value. One that is only longer than the present limits allow is kept and counted.
     *
     * @throws RegistryException if it is invalid
     */
    private <T> T read(Function<Limits, T> check) {
        try {
            return check.apply(limits);
        } catch (RegistryException refusal) {
            T value = check.apply(savedLimits);
            beyondLimits.incrementAndGet();
            return value;
        }
    }

    /** Executes a command of an operator; waits while too many are running. */
    private <T extends @Nullable Object> void execute(DurableCommand<T> command) {
        running.acquireUninterruptibly();
        durable.restore(command, outcome -> finish(outcome, running::release));
    }

    /** Executes a command, and once more without limits if it exceeds one. */
    private void restore(RegisterInstances command, Runnable done) {
        registry.apply(command, outcome -> {
            if (outcome.isRefusedWith(RegistryException.Code.RESOURCE_EXHAUSTED)) {
                beyondLimits.incrementAndGet();
                registry.restore(command, again -> finish(again, done));
            } else {
                finish(outcome, done);
            }
        });
    }

    private void finish(Outcome<?> outcome, Runnable done) {
        refused.addAndGet(outcome.isApplied() ? 0 : 1);
        done.run();
    }
}
