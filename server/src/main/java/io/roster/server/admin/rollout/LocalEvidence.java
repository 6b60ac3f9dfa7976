// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import com.google.common.collect.Iterables;
import io.roster.proto.cluster.v1.ObserveInstancesRequest;
import io.roster.proto.cluster.v1.ObservedInstance;
import io.roster.proto.cluster.v1.ObservedInstances;
import io.roster.proto.cluster.v1.ObservedListeners;
import io.roster.server.admin.api.AdminContext;
import io.roster.server.admin.api.ServerState;
import io.roster.server.admin.configs.ConfigOperations;
import io.roster.server.client.ClientInfo;
import io.roster.server.cluster.ask.ListenerMapper;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ListeningClient;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ChangeReason;
import io.roster.server.core.state.Histories;
import io.roster.server.core.state.ListChange;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.ScannedService;
import io.roster.server.core.state.ServiceHistory;
import io.roster.server.storage.StoredMapper;
import io.roster.server.text.Host;
import io.roster.server.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** This server's part of an {@link Observation}. Only the server of a client knows its address and process. Thread: any. */
record LocalEvidence(AdminContext context, ConfigOperations configs) {

    CompletableFuture<ObservedListeners> listeners(ConfigKey key) {
        return CompletableFuture.supplyAsync(
                () -> {
                    boolean wasComplete = isComplete();
                    ObservedListeners.Builder found = ObservedListeners.newBuilder();
                    for (ConfigKey used : Stream.concat(
                                    Stream.of(key), configs.all().heirs(key))
                            .toList()) {
                        for (ListeningClient each : configs.clients().of(used)) {
                            found.addListenersBuilder()
                                    .setNamespace(used.namespace())
                                    .setClient(ListenerMapper.message(each));
                        }
                    }
                    // Read last, so that a listener that is missing above has its ending here.
                    configs.endings().of(key).forEach(each -> found.addEndings(ListenerMapper.message(each)));
                    return found.setComplete(wasComplete && isComplete()).build();
                },
                configs.searches());
    }

    private boolean isComplete() {
        return context.server().state().get() == ServerState.READY
                && context.startupGrace().isOver()
                && !context.members().readIndex().mayBeStale();
    }

    CompletableFuture<ObservedInstances> instances(ObserveInstancesRequest request) {
        Filter filter = new Filter(
                Set.copyOf(request.getNamespacesList()),
                request.getAddressesList().stream().map(Host::of).collect(Collectors.toSet()),
                Set.copyOf(request.getProcessesList()));
        CompletableFuture<List<ObservedInstance>> deregistered = request.hasDeregisteredSinceMs()
                ? deregistered(filter, request.getDeregisteredSinceMs())
                : CompletableFuture.completedFuture(List.of());
        return registered(filter)
                .thenCombineAsync(
                        deregistered,
                        (present, gone) -> ObservedInstances.newBuilder()
                                .addAllRegistered(present)
                                .addAllDeregistered(gone)
                                .build(),
                        configs.searches());
    }

    private record Filter(Set<String> namespaces, Set<Host> addresses, Set<String> processes) {

        boolean matches(ServiceName service) {
            return namespaces.contains(service.namespace());
        }

        boolean matches(InstanceKey instance, ClientInfo client) {
            return addresses.contains(Host.of(instance.ip()))
                    || processes.contains(client.process())
                    || addresses.contains(Host.of(client.ownHost()));
        }
    }

    private CompletableFuture<List<ObservedInstance>> registered(Filter filter) {
        return ScannedService.scan(context.registry(), (service, found) -> {
            if (!filter.matches(service.name())) {
                return;
            }
            for (Registration claim : service.claims()) {
                ClientInfo client = claim.client().info();
                InstanceKey key = claim.instance().key();
                if (!claim.isRemote() && filter.matches(key, client)) {
                    found.accept(message(service.name(), key, client)
                            .setClientUser(claim.client().principal())
                            .setApplication(
                                    ClientInfo.isAppName(client.app()) ? client.app() : Text.shown(claim.application()))
                            .setHealthy(claim.health().isHealthy())
                            .setDrained(service.isDrained(claim)
                                    || isSwitchedOff(claim.instance(), service.override(claim)))
                            .build());
                }
            }
        });
    }

    private static boolean isSwitchedOff(Instance registered, @Nullable InstanceOverride override) {
        Instance instance = override == null ? registered : override.applyTo(registered);
        return !instance.isEnabled() || instance.weight() == 0;
    }

    private CompletableFuture<List<ObservedInstance>> deregistered(Filter filter, long sinceMs) {
        Histories histories = context.registry().histories();
        long clockOffsetMs = context.registry().clock().rising().nowMs() - histories.wallClockMs();
        return histories
                .all()
                .thenApplyAsync(
                        all -> {
                            List<ObservedInstance> found = new ArrayList<>();
                            for (ServiceHistory history :
                                    Iterables.filter(all, each -> filter.matches(each.service()))) {
                                for (ListChange change : history.changes()) {
                                    ClientInfo client = change.client();
                                    long atMs = change.atMs() + clockOffsetMs;
                                    if (change.reason() == ChangeReason.DEREGISTERED
                                            && atMs >= sinceMs
                                            && client != null
                                            && filter.matches(change.key(), client)) {
                                        found.add(message(history.service(), change.key(), client)
                                                .setDeregisteredAtMs(atMs)
                                                .build());
                                    }
                                }
                            }
                            return found;
                        },
                        configs.searches());
    }

    private static ObservedInstance.Builder message(ServiceName service, InstanceKey key, ClientInfo client) {
        return ObservedInstance.newBuilder()
                .setService(StoredMapper.name(service))
                .setIp(key.ip())
                .setPort(key.port())
                .setClientUser(client.principal())
                .setClientApp(ClientInfo.isAppName(client.app()) ? client.app() : "")
                .setClientAddress(client.ownHost())
                .setClientProcess(client.process());
    }
}
