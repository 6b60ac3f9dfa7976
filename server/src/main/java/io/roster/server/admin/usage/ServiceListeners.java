// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.usage;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ListMultimap;
import io.roster.proto.cluster.v1.ListenersAt;
import io.roster.proto.cluster.v1.ListenersAtRequest;
import io.roster.proto.cluster.v1.ObservedInstance;
import io.roster.proto.v1.ConfigListener;
import io.roster.proto.v1.ListenerName;
import io.roster.server.admin.configs.ListenerEncoder;
import io.roster.server.admin.configs.ListenerInstances;
import io.roster.server.admin.rollout.InstanceFinder;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.Encoding;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.Question;
import io.roster.server.cluster.rpc.ListenerMapper;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigState;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.ListeningClient;
import io.roster.server.config.ListeningClients;
import io.roster.server.core.model.ServiceName;
import io.roster.server.security.principal.Caller;
import io.roster.server.storage.format.ConfigMapper;
import io.roster.server.text.Host;
import io.roster.server.text.Text;
import io.roster.server.worker.Lane;
import io.roster.server.worker.SharedWork;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds what the instances of a service listen to. It asks all members for the instances first and then for their listeners, which may be connected to other members. Thread: any; does not block.
 */
public final class ServiceListeners {

    private static final int MAX_INSTANCES = 1_000;
    private static final int MAX_CONFIGS = 100;

    /** Of one member: about 10,000 listeners. */
    private static final int MAX_ANSWER_BYTES = 2 << 20;

    private final ConfigStore store;
    private final ListeningClients clients;
    private final InstanceFinder finder;
    private final Lane searches;
    private final Question<ListenersAtRequest, ListenersAt> question;
    private final SharedWork<ServiceName, Candidates> shared;

    /**
     * The instances of a service and the listeners that may be theirs, for any user.
     *
     * @param others what else the processes of these listeners have registered
     */
    private record Candidates(
            List<ObservedInstance> instances, List<ObservedInstance> others, Answers<ListenersAt> listeners) {}

    /** The listeners of a service.
     *
     * @param byConfig sorted by key; one listener for each instance, those with a problem first */
    public record Found(
            Map<ConfigKey, List<ConfigListener>> byConfig,
            boolean hasHealthyInstance,
            boolean isTruncated,
            List<String> silentMembers) {}

    public ServiceListeners(
            ConfigStore store, ListeningClients clients, InstanceFinder finder, OtherServers others, Lane searches) {
        this.store = store;
        this.clients = clients;
        this.finder = finder;
        this.searches = searches;
        this.question = new Question<>(
                others,
                "ListenersAt",
                Encoding.of(ListenersAtRequest.parser()),
                Encoding.of(ListenersAt.parser()),
                request -> searches.submit(() -> findHere(request)));
        this.shared = new SharedWork<>(searches, this::candidates);
    }

    public CompletableFuture<Found> find(Caller caller, ServiceName service, Predicate<ConfigKey> readable) {
        return shared.call(
                caller.budgetName(), service, all -> join(all.instances(), all.others(), all.listeners(), readable));
    }

    private CompletableFuture<Candidates> candidates(ServiceName service) {
        return finder.of(service)
                .thenComposeAsync(
                        registered -> {
                            List<ObservedInstance> all = InstanceFinder.sorted(registered);
                            if (all.isEmpty()) {
                                return CompletableFuture.completedFuture(new Candidates(
                                        all,
                                        List.of(),
                                        Answers.<ListenersAt>none().withSilent(registered.silent())));
                            }
                            return question.askAll(request(service, examined(all)))
                                    .thenComposeAsync(
                                            answers -> withoutNeighbors(
                                                    service, all, answers.withSilent(registered.silent())),
                                            searches);
                        },
                        searches);
    }

    private static List<ObservedInstance> examined(List<ObservedInstance> all) {
        return all.subList(0, Math.min(all.size(), MAX_INSTANCES));
    }

    private static ListenersAtRequest request(ServiceName service, List<ObservedInstance> instances) {
        ListenersAtRequest.Builder request = ListenersAtRequest.newBuilder().setNamespace(service.namespace());
        for (ObservedInstance each : instances) {
            request.addAddresses(each.getIp()).addAddresses(each.getClientAddress());
            if (!each.getClientProcess().isEmpty()) {
                request.addProcesses(each.getClientProcess());
            }
        }
        return request.build();
    }

    /** Goes through the stored configurations, because a listener may select them by a prefix. */
    private ListenersAt findHere(ListenersAtRequest request) {
        Set<Host> hosts = request.getAddressesList().stream().map(Host::of).collect(Collectors.toSet());
        Set<String> processes = Set.copyOf(request.getProcessesList());
        ConfigState state = store.configs();
        ListenersAt.Builder found = ListenersAt.newBuilder();
        int bytes = 0;
        for (ConfigKey key : ImmutableSet.copyOf(state.withInherited(request.getNamespace(), state::ofNamespace))) {
            for (ListeningClient each : clients.of(key)) {
                if (!processes.contains(each.client().process())
                        && !hosts.contains(Host.of(each.hosts().own()))) {
                    continue;
                }
                ListenersAt.Entry entry = ListenersAt.Entry.newBuilder()
                        .setKey(ConfigMapper.stored(key))
                        .setClient(ListenerMapper.message(each))
                        .build();
                bytes += entry.getSerializedSize();
                if (bytes > MAX_ANSWER_BYTES) {
                    return found.setTruncated(true).build();
                }
                found.addEntries(entry);
            }
        }
        return found.build();
    }

    /** A listener at the address of an instance may be another process, whose instances are in other services. */
    private CompletableFuture<Candidates> withoutNeighbors(
            ServiceName service, List<ObservedInstance> instances, Answers<ListenersAt> answers) {
        Set<String> known = examined(instances).stream()
                .map(ObservedInstance::getClientProcess)
                .collect(Collectors.toSet());
        Set<String> unknown = answers.values().stream()
                .flatMap(answer -> answer.getEntriesList().stream())
                .map(each -> each.getClient().getProcess())
                .filter(process -> !process.isEmpty() && !known.contains(process))
                .collect(Collectors.toSet());
        if (unknown.isEmpty()) {
            return CompletableFuture.completedFuture(new Candidates(instances, List.of(), answers));
        }
        return finder.ofProcesses(service.namespace(), unknown)
                .thenApplyAsync(
                        others -> new Candidates(
                                instances, InstanceFinder.sorted(others), answers.withSilent(others.silent())),
                        searches);
    }

    private static Found join(
            List<ObservedInstance> instances,
            List<ObservedInstance> others,
            Answers<ListenersAt> answers,
            Predicate<ConfigKey> readable) {
        ListMultimap<ConfigKey, ListeningClient> candidates = ArrayListMultimap.create();
        answers.values().stream()
                .flatMap(answer -> answer.getEntriesList().stream())
                .forEach(each ->
                        candidates.put(ConfigMapper.key(each.getKey()), ListenerMapper.listener(each.getClient())));
        boolean isTruncated =
                instances.size() > MAX_INSTANCES || answers.values().stream().anyMatch(ListenersAt::getTruncated);
        Map<ConfigKey, List<ConfigListener>> byConfig = new TreeMap<>();
        for (ConfigKey key :
                candidates.keySet().stream().filter(readable).sorted().toList()) {
            List<ConfigListener> listeners = ofInstances(key, candidates.get(key), examined(instances), others);
            if (listeners.isEmpty()) {
                continue;
            }
            if (byConfig.size() == MAX_CONFIGS) {
                isTruncated = true;
                break;
            }
            byConfig.put(key, listeners);
        }
        return new Found(
                byConfig, instances.stream().anyMatch(ObservedInstance::getHealthy), isTruncated, answers.silent());
    }

    /** If an instance has several listeners, the one with the worst state stands for it. */
    private static List<ConfigListener> ofInstances(
            ConfigKey key,
            List<ListeningClient> candidates,
            List<ObservedInstance> instances,
            List<ObservedInstance> others) {
        BinaryOperator<ConfigListener> worse = BinaryOperator.minBy(ListenerEncoder.PROBLEMS_FIRST);
        Map<ListenerIdentity, ConfigListener> listeners = candidates.stream()
                .filter(ListeningClient.notReplacedIn(candidates.stream()))
                .collect(Collectors.toMap(
                        each -> each.client().identity(key.namespace()),
                        each -> ListenerEncoder.listener(each).build(),
                        worse));
        ListMultimap<ListenerIdentity, ObservedInstance> owned =
                InstanceFinder.join(listeners.keySet(), instances, others);
        Map<String, ConfigListener> byAddress = new HashMap<>();
        listeners.forEach((identity, listener) -> {
            for (ObservedInstance instance : owned.get(identity)) {
                ListenerName.Builder name = ListenerInstances.named(identity, instance)
                        .setAddress(Text.address(instance.getIp(), instance.getPort()));
                byAddress.merge(
                        name.getAddress(), listener.toBuilder().setName(name).build(), worse);
            }
        });
        return byAddress.values().stream()
                .sorted(ListenerEncoder.PROBLEMS_FIRST)
                .toList();
    }
}
