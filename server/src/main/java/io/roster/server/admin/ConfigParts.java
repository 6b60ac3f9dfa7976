// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin;

import io.roster.proto.v1.SecretsGrpc;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.ServerState;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.admin.configs.Acknowledgements;
import io.roster.server.admin.configs.ClusterListeners;
import io.roster.server.admin.configs.ConfigApply;
import io.roster.server.admin.configs.ConfigChecks;
import io.roster.server.admin.configs.ConfigDelivery;
import io.roster.server.admin.configs.ConfigListCalls;
import io.roster.server.admin.configs.ConfigPermissions;
import io.roster.server.admin.configs.ConfigPublisher;
import io.roster.server.admin.configs.ConfigReadCalls;
import io.roster.server.admin.configs.ConfigStats;
import io.roster.server.admin.configs.ConfigTransferCalls;
import io.roster.server.admin.configs.ConfigTransfers;
import io.roster.server.admin.configs.ConfigWriteCalls;
import io.roster.server.admin.configs.ContentReads;
import io.roster.server.admin.configs.DeliveryCall;
import io.roster.server.admin.configs.FirstSealedValues;
import io.roster.server.admin.configs.ImportCall;
import io.roster.server.admin.configs.ImportQueue;
import io.roster.server.admin.configs.KeysOfMembers;
import io.roster.server.admin.configs.ListenerCountsCall;
import io.roster.server.admin.configs.ListenerObserver;
import io.roster.server.admin.configs.ListenerSearch;
import io.roster.server.admin.configs.ListenersCall;
import io.roster.server.admin.configs.MissingGrants;
import io.roster.server.admin.configs.OutdatedClients;
import io.roster.server.admin.configs.RejectedVersions;
import io.roster.server.admin.configs.SecretChecks;
import io.roster.server.admin.configs.SyntaxLog;
import io.roster.server.admin.configs.WriteWarningsCall;
import io.roster.server.admin.rollout.InstanceFinder;
import io.roster.server.admin.rollout.Observer;
import io.roster.server.admin.rollout.Prometheus;
import io.roster.server.admin.rollout.RecentRollbacks;
import io.roster.server.admin.rollout.RolloutCalls;
import io.roster.server.admin.rollout.RolloutChecks;
import io.roster.server.admin.rollout.Rollouts;
import io.roster.server.admin.rollout.StartingClients;
import io.roster.server.admin.secrets.KeyRotation;
import io.roster.server.admin.secrets.SecretCalls;
import io.roster.server.admin.usage.ReachedServicesCall;
import io.roster.server.admin.usage.ServiceConfigsCall;
import io.roster.server.admin.usage.ServiceListeners;
import io.roster.server.client.PrincipalUsages;
import io.roster.server.client.StartupGrace;
import io.roster.server.cluster.member.Members;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ListenerEndings;
import io.roster.server.config.ListeningClients;
import io.roster.server.config.ReturningListeners;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.RisingClock;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Caller;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Workers;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Builds the parts about configurations, secrets and rollouts, each from those above it. Thread: any. */
public final class ConfigParts {

    public final ConfigStore store;
    public final ConfigPermissions permissions;
    public final ContentReads contentReads;
    public final ListeningClients listeningClients;
    public final ListenerEndings endings;
    public final ReturningListeners returning;
    public final ConfigDelivery delivery;
    public final SecretChecks secretChecks;
    public final ConfigPublisher publisher;
    public final SyntaxLog syntaxLog;
    public final ConfigTransfers transfers;
    public final ClusterListeners clusterListeners;
    public final StartingClients starting;
    public final Acknowledgements acknowledgements;
    public final Observer observer;
    public final InstanceFinder listenerInstances;
    public final ServiceListeners serviceListeners;
    public final List<Consumer<UnaryMethods>> usageCalls;
    public final RolloutChecks rolloutChecks;
    public final Rollouts rollouts;
    public final OutdatedClients outdatedClients;
    public final RecentRollbacks rollbacks;
    public final SecretCalls secretCalls;

    /** These add the unary calls of the Config service. */
    public final List<Consumer<UnaryMethods>> calls;

    /** @param namespaces the ids of the namespaces that a caller may see */
    public ConfigParts(
            ConfigStore store,
            ListeningClients listeningClients,
            SecretKeys keys,
            Function<Caller, List<String>> namespaces,
            AccessControl access,
            PrincipalUsages usages,
            Registry registry,
            NativeDecoder decoder,
            Members members,
            Map<String, String> settings,
            Supplier<ServerState> state,
            StartupGrace startupGrace,
            Workers workers) {

        OtherServers others = members.others();
        RisingClock clock = registry.clock().rising();
        BooleanSupplier hasAllClients = () -> state.get() == ServerState.READY && startupGrace.isOver();
        Lane searches = workers.open(ConfigListCalls.SEARCHES);
        ImportQueue imports = new ImportQueue(workers, System::nanoTime);

        // Reading.
        this.store = store;
        this.listeningClients = listeningClients;
        store.listen(listeningClients);
        permissions = new ConfigPermissions(store, access);
        contentReads = new ContentReads(store, workers);
        endings = new ListenerEndings(
                store::configs, clock::nowMs, registry.budgets().heap());
        returning = new ReturningListeners(store, members.readIndex());
        delivery = new ConfigDelivery(store, contentReads, listeningClients, returning, access, keys, workers);

        // Publishing.
        KeysOfMembers keysOfMembers = new KeysOfMembers(others, delivery::keys);
        secretChecks = new SecretChecks(store, contentReads, delivery, keysOfMembers, workers);
        publisher = new ConfigPublisher(store, secretChecks, access, registry.clock());
        ConfigChecks checks = new ConfigChecks(store, namespaces, workers);
        syntaxLog = new SyntaxLog(workers);
        transfers =
                new ConfigTransfers(store, permissions, contentReads, publisher, syntaxLog, access.audit(), workers);

        // The listeners of all members.
        clusterListeners = new ClusterListeners(listeningClients, permissions, access, others, searches);
        ListenerSearch listenerSearch = new ListenerSearch(store, listeningClients, others, hasAllClients, searches);
        ListenerObserver listeners =
                new ListenerObserver(store, listeningClients, endings, members, hasAllClients, workers);
        MissingGrants missingGrants = new MissingGrants(store, listeningClients, delivery, others, searches);
        FirstSealedValues firstSealed =
                new FirstSealedValues(store, permissions, contentReads, delivery, missingGrants, workers);
        RejectedVersions rejected = new RejectedVersions(store, others);
        acknowledgements = new Acknowledgements(permissions, decoder, others, rejected);

        // Rollouts.
        observer = new Observer(store, listeners, registry, members, workers);
        listenerInstances = new InstanceFinder(observer, registry, others, searches);
        Prometheus prometheus = new Prometheus(settings, workers);
        rolloutChecks = new RolloutChecks(
                store, secretChecks, observer, prometheus, registry, members, access.audit(), state, workers);
        starting = new StartingClients(store, rolloutChecks, clock);
        rollouts = new Rollouts(store, secretChecks, publisher, observer, prometheus, rolloutChecks);
        outdatedClients = new OutdatedClients(
                store, listeningClients, permissions, access, listenerInstances, others, registry.clock(), workers);
        rollbacks = new RecentRollbacks(store, registry.clock());

        // Which services use which configurations.
        serviceListeners = new ServiceListeners(store, listeningClients, listenerInstances, others, searches);
        usageCalls = List.of(
                new ServiceConfigsCall(store, permissions, access, serviceListeners, searches, decoder)::addTo,
                new ReachedServicesCall(store, permissions, access, listeners, listenerInstances, searches, decoder)
                        ::addTo);

        // The calls of the API.
        calls = List.of(
                new ConfigReadCalls(
                                store,
                                permissions,
                                contentReads,
                                endings,
                                delivery,
                                starting::beforeRead,
                                searches,
                                decoder)::addTo,
                new ConfigWriteCalls(permissions, publisher, checks, firstSealed, decoder)::addTo,
                new DeliveryCall(store, permissions, access, searches, listeners, listenerInstances, decoder)::addTo,
                new ListenersCall(store, permissions, access, clusterListeners, listenerInstances, searches, decoder)
                        ::addTo,
                new ListenerCountsCall(store, permissions, listeningClients, others, hasAllClients, searches, decoder)
                        ::addTo,
                new WriteWarningsCall(store, permissions, rejected, searches, decoder)::addTo,
                new ConfigListCalls(store, permissions, contentReads, searches)::addTo,
                new ImportCall(
                                store,
                                permissions,
                                contentReads,
                                publisher,
                                transfers,
                                checks,
                                firstSealed,
                                decoder,
                                imports)::addTo,
                new ConfigApply(
                        store,
                        permissions,
                        contentReads,
                        publisher,
                        checks,
                        firstSealed,
                        listenerSearch,
                        decoder,
                        imports)::addTo,
                new ConfigTransferCalls(store, permissions, publisher, transfers, searches, decoder)::addTo,
                new RolloutCalls(
                        permissions,
                        publisher,
                        checks,
                        firstSealed,
                        rollouts,
                        outdatedClients,
                        observer,
                        access,
                        decoder,
                        workers)::addTo,
                acknowledgements::addTo);
        secretCalls = new SecretCalls(
                new UnaryMethods(access, usages, members.readIndex(), SecretsGrpc.getServiceDescriptor()),
                access,
                decoder,
                store,
                keysOfMembers,
                missingGrants,
                new KeyRotation(store, permissions, contentReads, publisher),
                workers);
    }

    /** The configurations in numbers. Needs no permission. */
    public ConfigStats stats() {
        return new ConfigStats(
                store.configs().count(), publisher.changeCount(), contentReads.count(), listeningClients.counts());
    }
}
