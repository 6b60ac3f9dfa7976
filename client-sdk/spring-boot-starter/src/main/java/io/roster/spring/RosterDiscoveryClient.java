// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.ServiceEvent;
import io.roster.client.ServiceListener;
import io.roster.client.ServiceName;
import io.roster.client.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/** The healthy instances of services. The first question about a service subscribes to it; later ones get the last pushed list. Thread: any. */
final class RosterDiscoveryClient implements DiscoveryClient {

    /** The key of the metadata that says that an instance speaks HTTPS; Spring Cloud Alibaba uses it, too. */
    static final String SECURE = "secure";

    /** How often the heaviest instance is in a weighted list. The lightest one is in it at least once. */
    private static final int ROUNDS = 100;

    private final RosterClient client;
    private final RosterProperties properties;
    private final Map<String, Subscription> subscriptions = new ConcurrentHashMap<>();

    /** @param weighted has each instance as often as its weight says, for balancers that know no weights */
    record Instances(List<ServiceInstance> all, List<ServiceInstance> weighted) {}

    /** The list of one service. */
    private static final class Subscription implements ServiceListener {

        private final CompletableFuture<Void> first = new CompletableFuture<>();
        private volatile Instances instances = new Instances(List.of(), List.of());

        @Override
        public void onChange(ServiceEvent event) {
            List<Instance> healthy = event.instances().select(true);
            List<ServiceInstance> all = healthy.stream()
                    .map(each -> convert(event.service().name(), each))
                    .toList();
            instances = new Instances(all, byWeight(healthy, all));
            first.complete(null);
        }
    }

    RosterDiscoveryClient(RosterClient client, RosterProperties properties) {
        this.client = client;
        this.properties = properties;
    }

    /** The list of a service; complete at once, except at the first question. If that fails, the next one subscribes again. */
    CompletableFuture<Instances> instances(String service) {
        Subscription known = subscriptions.get(service);
        Subscription present = known == null ? subscribe(service) : known;
        CompletableFuture<Instances> list = present.first.thenApply(unused -> present.instances);
        return list.isDone() ? list : list.orTimeout(properties.timeout().toMillis(), TimeUnit.MILLISECONDS);
    }

    private Subscription subscribe(String service) {
        Subscription added = new Subscription();
        Subscription other = subscriptions.putIfAbsent(service, added);
        if (other != null) {
            return other;
        }
        var unused = client.subscribeAsync(ServiceName.of(properties.group(), service), View.ALL, added)
                .exceptionally(failure -> {
                    subscriptions.remove(service, added);
                    added.first.completeExceptionally(failure);
                    return null;
                });
        return added;
    }

    private static List<ServiceInstance> byWeight(List<Instance> instances, List<ServiceInstance> converted) {
        double most = instances.stream().mapToDouble(Instance::weight).max().orElse(0);
        if (instances.stream().allMatch(each -> each.weight() == most)) {
            return converted;
        }
        List<ServiceInstance> weighted = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            for (int i = 0; i < instances.size(); i++) {
                long times = Math.max(1, Math.round(ROUNDS * instances.get(i).weight() / most));
                if ((round + 1) * times / ROUNDS > round * times / ROUNDS) {
                    weighted.add(converted.get(i));
                }
            }
        }
        return List.copyOf(weighted);
    }

    private static ServiceInstance convert(String service, Instance instance) {
        Map<String, String> metadata = new HashMap<>(instance.metadata());
        metadata.put("roster.weight", Double.toString(instance.weight()));
        metadata.put("roster.cluster", instance.cluster());
        String host = instance.ip().contains(":") ? '[' + instance.ip() + ']' : instance.ip();
        return new DefaultServiceInstance(
                host + ':' + instance.port() + '@' + instance.cluster(),
                service,
                host,
                instance.port(),
                Boolean.parseBoolean(metadata.get(SECURE)),
                metadata);
    }

    @Override
    public String description() {
        return "Roster";
    }

    @Override
    public List<ServiceInstance> getInstances(String service) {
        return instances(service).join().all();
    }

    @Override
    public List<String> getServices() {
        return client.getServices("").stream()
                .filter(service -> service.group().equals(properties.group()))
                .map(ServiceName::name)
                .toList();
    }
}
