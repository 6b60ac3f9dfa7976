// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import com.google.common.collect.Iterables;
import io.roster.proto.cluster.v1.ObserveInstancesRequest;
import io.roster.proto.cluster.v1.ObservedInstance;
import io.roster.proto.cluster.v1.ObservedInstances;
import io.roster.proto.storage.v1.StoredServiceName;
import io.roster.server.client.ClientInfo;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ChangeReason;
import io.roster.server.core.state.Histories;
import io.roster.server.core.state.ListChange;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.ScannedService;
import io.roster.server.core.state.ServiceHistory;
import io.roster.server.storage.format.StoredMapper;
import io.roster.server.text.Host;
import io.roster.server.text.Text;
import io.roster.server.worker.Lane;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** This server's instances in an {@link Observation}. Only the server of a client knows its address and process. Thread: any. */
record LocalEvidence(Registry registry, Lane lane) {

    CompletableFuture<ObservedInstances> instances(ObserveInstancesRequest request) {
        Filter filter = new Filter(
                Set.copyOf(request.getNamespacesList()),
                request.getAddressesList().stream().map(Host::of).collect(Collectors.toSet()),
                Set.copyOf(request.getProcessesList()),
                request.hasService() ? StoredMapper.name(request.getService()) : null);
        // The namespaces are those of one configuration's listeners, so usually there is only one.
        Executor share = lane.ofNamespace(
                request.getNamespacesCount() > 0
                        ? request.getNamespaces(0)
                        : request.getService().getNamespace());
        CompletableFuture<List<ObservedInstance>> deregistered = request.hasDeregisteredSinceMs()
                ? deregistered(filter, request.getDeregisteredSinceMs(), share)
                : CompletableFuture.completedFuture(List.of());
        return registered(filter)
                .thenCombineAsync(
                        deregistered,
                        (present, gone) -> ObservedInstances.newBuilder()
                                .addAllRegistered(present)
                                .addAllDeregistered(gone)
                                .build(),
                        share);
    }

    private record Filter(
            Set<String> namespaces,
            Set<Host> addresses,
            Set<String> processes,
            @Nullable ServiceName wholeService) {

        boolean matches(ServiceName service) {
            return service.equals(wholeService) || namespaces.contains(service.namespace()) || !processes.isEmpty();
        }

        /** An instance in any namespace shows that a process registers its own. */
        boolean matches(ServiceName service, InstanceKey instance, ClientInfo client) {
            if (service.equals(wholeService) || processes.contains(client.process())) {
                return true;
            }
            return namespaces.contains(service.namespace())
                    && (addresses.contains(Host.of(instance.ip())) || addresses.contains(Host.of(client.ownHost())));
        }
    }

    private CompletableFuture<List<ObservedInstance>> registered(Filter filter) {
        BiConsumer<ScannedService, Consumer<ObservedInstance>> visitor = (service, found) -> {
            if (!filter.matches(service.name())) {
                return;
            }
            StoredServiceName name = StoredMapper.name(service.name());
            for (Registration claim : service.claims()) {
                ClientInfo client = claim.client().info();
                InstanceKey key = claim.instance().key();
                if (!claim.isRemote() && filter.matches(service.name(), key, client)) {
                    found.accept(message(name, key, client)
                            .setClientUser(claim.client().principal())
                            .setApplication(
                                    ClientInfo.isAppName(client.app()) ? client.app() : Text.shown(claim.application()))
                            .setHealthy(claim.health().isHealthy())
                            .setDrained(service.isDrained(claim)
                                    || isSwitchedOff(claim.instance(), service.override(claim)))
                            .build());
                }
            }
        };
        ServiceName whole = filter.wholeService();
        return whole == null
                ? registry.index().at(filter.addresses(), filter.processes(), visitor)
                : registry.index().named(whole, visitor);
    }

    private static boolean isSwitchedOff(Instance registered, @Nullable InstanceOverride override) {
        Instance instance = override == null ? registered : override.applyTo(registered);
        return !instance.isEnabled() || instance.weight() == 0;
    }

    private CompletableFuture<List<ObservedInstance>> deregistered(Filter filter, long sinceMs, Executor share) {
        Histories histories = registry.histories();
        long clockOffsetMs = registry.clock().rising().nowMs() - histories.wallClockMs();
        return histories
                .all()
                .thenApplyAsync(
                        all -> {
                            Set<ObservedInstance> found = new LinkedHashSet<>();
                            for (ServiceHistory history :
                                    Iterables.filter(all, each -> filter.matches(each.service()))) {
                                for (ListChange change : history.changes()) {
                                    ClientInfo client = change.client();
                                    long atMs = change.atMs() + clockOffsetMs;
                                    if (atMs < sinceMs
                                            || client == null
                                            || !filter.matches(history.service(), change.key(), client)) {
                                        continue;
                                    }
                                    ObservedInstance.Builder gone =
                                            message(StoredMapper.name(history.service()), change.key(), client);
                                    if (change.reason() == ChangeReason.DEREGISTERED) {
                                        found.add(gone.setDeregisteredAtMs(atMs).build());
                                    } else if (change.after() == null
                                            && filter.processes().contains(client.process())) {
                                        // Without it, a crashed process would own its neighbor's instances.
                                        found.add(gone.build());
                                    }
                                }
                            }
                            return List.copyOf(found);
                        },
                        share);
    }

    private static ObservedInstance.Builder message(StoredServiceName service, InstanceKey key, ClientInfo client) {
        return ObservedInstance.newBuilder()
                .setService(service)
                .setIp(key.ip())
                .setPort(key.port())
                .setClientUser(client.principal())
                .setClientApp(ClientInfo.isAppName(client.app()) ? client.app() : "")
                .setClientAddress(client.ownHost())
                .setClientProcess(client.process());
    }
}
