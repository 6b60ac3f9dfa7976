// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.move;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.command.InstanceMatch;
import io.roster.server.core.model.ClusterSettings;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Mirrors the settings and the persistent instances of one service. */
final class ServiceMirror extends Item {
    private final ServiceName service;
    private final OwnSide own;

    /** The ids of its values in {@link Agreed}. */
    private final Set<String> ids = new HashSet<>();

    private @Nullable Source connection;
    private volatile ServiceSettings compared = ServiceSettings.DEFAULT;
    private volatile boolean isGone;

    ServiceMirror(SourceMirror mirror, ServiceName service) {
        super(mirror, mirror.otherThreads());
        this.service = service;
        this.own = mirror.own();
    }

    @Override
    String namespace() {
        return service.namespace();
    }

    @Override
    String subject() {
        return "service " + service;
    }

    @Override
    long periodMs() {
        return mirror.refreshMs();
    }

    @Override
    void tick(long nowMs) {
        if (mirror.source() != null && !own.registry().settings(service).equals(compared)) {
            compared = own.registry().settings(service);
            request();
        }
        super.tick(nowMs);
    }

    /** Whether the source did not have the service when it was last asked. */
    boolean isGone() {
        return isGone;
    }

    @Override
    synchronized List<String> sync(Source source) throws IOException {
        if (!mirror.owns(service) || !mirror.mayWrite()) {
            forget();
            return List.of();
        }
        own.check(service);
        Source.Details there = source.details(service);
        isGone = there == null;
        ServiceSettings here = own.registry().settings(service);
        boolean isJustConnected = mirror.nowMs() - mirror.connection().connectedMs() < WantedCopies.RETURN_MS;
        if (there == null && source != connection && connection != null) {
            // The source may have lost its data.
            forget();
        }
        List<String> differences = new ArrayList<>();
        if (there != null) {
            differences.addAll(mergeSettings(source, here, there.settings()));
        } else {
            // Nacos forgets an empty service with its settings.
            mirror.agreed().set(id("settings"), Agreed.ABSENT);
        }
        if (!mirror.isReserve()) {
            differences.addAll(mergePersistent(
                    source, here, there, isJustConnected && mirror.connection().hasFailed()));
        }
        connection = source;
        return differences;
    }

    private synchronized String id(String part) {
        String id = subject() + ' ' + part;
        ids.add(id);
        return id;
    }

    private List<String> mergeSettings(Source source, ServiceSettings here, ServiceSettings there) throws IOException {
        List<String> differences = new ArrayList<>(merge(
                id("settings"),
                "its settings",
                digest(here),
                digest(there),
                mirror.prefersOurs(),
                () -> own.execute(command(own, service, here, there)),
                () -> source.configure(service, here)));
        for (Map.Entry<String, ClusterSettings> cluster : there.clusters().entrySet()) {
            String name = cluster.getKey();
            ClusterSettings ours = here.clusters().getOrDefault(name, ClusterSettings.DEFAULT);
            differences.addAll(merge(
                    id("cluster " + name),
                    "the settings of cluster " + name,
                    digest(ours),
                    digest(cluster.getValue()),
                    mirror.prefersOurs(),
                    () -> own.execute(command(own, service, name, cluster.getValue())),
                    () -> source.configure(service, name, ours)));
        }
        return differences;
    }

    /** Throws why this server would refuse the settings. */
    static DurableCommand.ConfigureService command(
            OwnSide own, ServiceName service, ServiceSettings here, ServiceSettings there) {
        Limits limits = own.registry().limits();
        Map<String, String> metadata = limits.metadata(metadata(there));
        limits.checkRules(metadata);
        boolean isDeclared = here.declared() != null
                || !metadata.isEmpty()
                || !there.selector().isEmpty();
        return new DurableCommand.ConfigureService(
                service,
                limits.threshold(there.protectionThreshold()),
                null,
                isDeclared ? metadata : null,
                limits.metadata(there.selector()),
                here.revision());
    }

    /** The same for a cluster. */
    static DurableCommand.ConfigureCluster command(
            OwnSide own, ServiceName service, String name, ClusterSettings settings) {
        Limits limits = own.registry().limits();
        limits.metadata(settings.checker());
        limits.checkRules(limits.metadata(settings.metadata()));
        var unused = settings.check();
        return new DurableCommand.ConfigureCluster(service, limits.cluster(name), settings);
    }

    private List<String> mergePersistent(
            Source source, ServiceSettings settings, Source.@Nullable Details details, boolean mayBeIncomplete)
            throws IOException {
        Map<InstanceKey, Instance> ours = OwnSide.byKey(
                OwnSide.originals(own.claims(service)).values().stream().filter(Instance::isPersistent));
        Map<InstanceKey, Instance> theirs = OwnSide.byKey(
                details == null ? Stream.of() : details.instances().stream().filter(Instance::isPersistent));
        List<String> differences = new ArrayList<>();
        for (InstanceKey key : Sets.union(ours.keySet(), theirs.keySet())) {
            Instance here = ours.get(key);
            Instance there = theirs.get(key);
            String what = "instance " + Text.address(key.ip(), key.port());
            String health = id("health of " + key);
            differences.addAll(merge(
                    id(key.toString()),
                    what,
                    digest(here),
                    digest(there),
                    mirror.prefersOurs(),
                    () -> {
                        if (there != null) {
                            own.check(there);
                            own.execute(new DurableCommand.RegisterPersistentInstances(
                                    service, List.of(there), InstanceMatch.KEY));
                            mirror.agreed().set(health, Agreed.digest(there.isHealthy()));
                        } else if (mayBeIncomplete) {
                            again(WantedCopies.RETURN_MS / 4);
                            throw RegistryException.unavailable(
                                    "it is missing there, but the source may still be starting");
                        } else {
                            own.execute(new DurableCommand.DeregisterPersistentInstances(
                                    service, List.of(key), InstanceMatch.KEY));
                        }
                    },
                    () -> {
                        if (here != null) {
                            source.register(service, here);
                            mirror.agreed().set(health, Agreed.digest(here.isHealthy()));
                        } else if (there != null) {
                            source.deregister(service, there);
                        }
                    }));
            if (here != null
                    && there != null
                    && digest(here) == digest(there)
                    && !HealthCheck.of(settings, here).isSome()) {
                // No check finds it out, so operators set it.
                differences.addAll(merge(
                        health,
                        "the health of " + what,
                        Agreed.digest(here.isHealthy()),
                        Agreed.digest(there.isHealthy()),
                        mirror.prefersOurs(),
                        () -> own.execute(new DurableCommand.SetHealth(service, key, there.isHealthy())),
                        () -> source.register(service, here)));
            }
        }
        // Those that both sides lack now.
        Set<String> present = Sets.union(ours.keySet(), theirs.keySet()).stream()
                .flatMap(key -> Stream.of(id(key.toString()), id("health of " + key)))
                .collect(Collectors.toSet());
        for (String id : List.copyOf(ids)) {
            if (id.lastIndexOf('@') > subject().length() && !present.contains(id)) {
                mirror.agreed().decide(id, Agreed.ABSENT, Agreed.ABSENT, mirror.nowMs());
                if (mirror.agreed().isSent(id)) {
                    again(Agreed.SHOWN_WITHIN_MS);
                } else {
                    ids.remove(id);
                }
            }
        }
        return differences;
    }

    private static Map<String, String> metadata(ServiceSettings settings) {
        return Objects.requireNonNullElse(settings.declared(), Map.of());
    }

    /** The default counts as absent. */
    static long digest(ServiceSettings settings) {
        String selector = settings.selector().getOrDefault("expression", "");
        return settings.protectionThreshold() == 0 && metadata(settings).isEmpty() && selector.isEmpty()
                ? Agreed.ABSENT
                : Agreed.digest((float) settings.protectionThreshold(), new TreeMap<>(metadata(settings)), selector);
    }

    static long digest(ClusterSettings settings) {
        return settings.equals(ClusterSettings.DEFAULT)
                ? Agreed.ABSENT
                : Agreed.digest(
                        settings.checkPort(),
                        settings.isInstancePortChecked(),
                        new TreeMap<>(Maps.filterValues(settings.checker(), value -> !value.isEmpty())),
                        new TreeMap<>(settings.metadata()));
    }

    private synchronized void forget() {
        ids.forEach(id -> mirror.agreed().set(id, Agreed.ABSENT));
        ids.clear();
    }

    /** What another server changes from now on must not look like a change of one side later. */
    synchronized void stop() {
        end();
        if (!mirror.isClosed()) {
            forget();
        }
    }

    /** Without its health, which a check may change at any time. */
    static long digest(@Nullable Instance instance) {
        return instance == null
                ? Agreed.ABSENT
                : Agreed.digest(instance.weight(), instance.isEnabled(), new TreeMap<>(instance.metadata()));
    }
}
