// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ListMultimap;
import io.roster.proto.cluster.v1.ObserveInstancesRequest;
import io.roster.proto.cluster.v1.ObservedInstance;
import io.roster.proto.cluster.v1.ObservedInstances;
import io.roster.server.admin.configs.ListenerInstances;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.Encoding;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.Question;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.storage.format.StoredMapper;
import io.roster.server.text.Host;
import io.roster.server.text.Text;
import io.roster.server.worker.Lane;
import io.roster.server.worker.SharedWork;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Finds the instances of listeners for operators, by the same rule as rollouts. Thread: any. */
public final class InstanceFinder implements ListenerInstances.Finder {
    private static final Comparator<ObservedInstance> ORDER =
            Comparator.comparing(ObservedInstance::getApplication).thenComparing(InstanceFinder::compareAddresses);

    /** Listeners and instances in all kept results: at most about a tenth of the heap. */
    private static final long MAX_KEPT = Runtime.getRuntime().maxMemory() / 4_000;

    private static final Duration KEPT_FOR = Duration.ofSeconds(30);

    /** A slower member only prevents the reuse of a result. */
    private static final long DIGEST_TIMEOUT_MS = 500;

    private final Observer observer;
    private final Lane searches;
    private final Question<ObserveInstancesRequest, String> digest;
    private final SharedWork<Set<ListenerIdentity>, ListenerInstances> shared;
    private final Cache<Set<ListenerIdentity>, Kept> kept = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .expireAfterAccess(KEPT_FOR)
            .maximumWeight(MAX_KEPT)
            .weigher((Set<ListenerIdentity> listeners, Kept result) ->
                    listeners.size() + result.instances().byListener().size())
            .build();

    /** A result that is valid while the members have the same digests of these instances. */
    private record Kept(Answers<String> digests, ListenerInstances instances) {}

    public InstanceFinder(Observer observer, Registry registry, OtherServers others, Lane searches) {
        this.observer = observer;
        this.searches = searches;
        this.digest = new Question<>(
                others,
                "InstancesDigest",
                Encoding.of(ObserveInstancesRequest.parser()),
                Encoding.TEXT,
                request -> registry.index()
                        .digestAt(
                                request.getAddressesList().stream()
                                        .map(Host::of)
                                        .collect(Collectors.toSet()),
                                Set.copyOf(request.getProcessesList()))
                        .thenApply(Long::toHexString));
        this.shared = new SharedWork<>(searches, this::findUnlessKept);
        searches.every(KEPT_FOR.toMillis(), kept::cleanUp);
    }

    @Override
    public CompletableFuture<ListenerInstances> find(Set<ListenerIdentity> listeners) {
        if (listeners.isEmpty()) {
            return CompletableFuture.completedFuture(ListenerInstances.NONE);
        }
        return shared.call("", listeners, found -> found);
    }

    /** The instances of a service, each from the member that knows its client. */
    public CompletableFuture<Answers<ObservedInstances>> of(ServiceName service) {
        return observer.instances()
                .askAll(ObserveInstancesRequest.newBuilder()
                        .setService(StoredMapper.name(service))
                        .build());
    }

    /** The instances that some processes have registered. */
    public CompletableFuture<Answers<ObservedInstances>> ofProcesses(String namespace, Set<String> processes) {
        return observer.instances()
                .askAll(ObserveInstancesRequest.newBuilder()
                        .addNamespaces(namespace)
                        .addAllProcesses(processes)
                        .build());
    }

    /** By application and address. Not for an event loop. */
    public static List<ObservedInstance> sorted(Answers<ObservedInstances> found) {
        return found.values().stream()
                .flatMap(each -> each.getRegisteredList().stream())
                .sorted(ORDER)
                .toList();
    }

    /**
     * The instances that each listener owns. Not for an event loop.
     *
     * @param others what else the processes of the listeners have registered
     */
    public static ListMultimap<ListenerIdentity, ObservedInstance> join(
            Set<ListenerIdentity> listeners, List<ObservedInstance> instances, List<ObservedInstance> others) {
        return new InstanceOwners(listeners).match(instances, others).owned();
    }

    private CompletableFuture<Answers<String>> digests(ObserveInstancesRequest request) {
        return digest.askOthersWithin(request, DIGEST_TIMEOUT_MS)
                .thenCombine(digest.askHere(request), Answers::withOwn);
    }

    private CompletableFuture<ListenerInstances> findUnlessKept(Set<ListenerIdentity> listeners) {
        return digests(request(listeners))
                .thenComposeAsync(
                        digests -> {
                            Kept last = kept.getIfPresent(listeners);
                            return last != null && last.digests().equals(digests)
                                    ? CompletableFuture.completedFuture(last.instances())
                                    : search(listeners, digests);
                        },
                        searches);
    }

    private CompletableFuture<ListenerInstances> search(Set<ListenerIdentity> listeners, Answers<String> digests) {
        kept.invalidate(listeners);
        return observer.instances()
                .askAll(request(listeners))
                .thenComposeAsync(
                        answers -> {
                            List<ObservedInstance> all = answers.values().stream()
                                    .flatMap(each -> each.getRegisteredList().stream())
                                    .toList();
                            ListenerInstances found = new ListenerInstances(
                                    ImmutableListMultimap.<ListenerIdentity, ObservedInstance>builder()
                                            .orderValuesBy(ORDER)
                                            .putAll(join(listeners, all, List.of()))
                                            .build(),
                                    answers.silent());
                            if (!digests.failed().isEmpty() || !answers.silent().equals(digests.silent())) {
                                return CompletableFuture.completedFuture(found);
                            }
                            // A change during the search could be undone later, which would bring the first digests
                            // back.
                            return digests(request(listeners))
                                    .thenApplyAsync(
                                            after -> {
                                                if (after.equals(digests)) {
                                                    kept.put(listeners, new Kept(digests, found));
                                                }
                                                return found;
                                            },
                                            searches);
                        },
                        searches);
    }

    private static int compareAddresses(ObservedInstance one, ObservedInstance other) {
        return one.getPort() == other.getPort() && one.getIp().equals(other.getIp())
                ? 0
                : Text.address(one.getIp(), one.getPort()).compareTo(Text.address(other.getIp(), other.getPort()));
    }

    private static ObserveInstancesRequest request(Set<ListenerIdentity> listeners) {
        InstanceOwners owners = new InstanceOwners(listeners);
        return ObserveInstancesRequest.newBuilder()
                .addAllNamespaces(listeners.stream()
                        .map(ListenerIdentity::namespace)
                        .distinct()
                        .toList())
                .addAllAddresses(owners.addresses())
                .addAllProcesses(owners.processes())
                .build();
    }
}
