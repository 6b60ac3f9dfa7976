// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.command.InstanceMatch;
import io.roster.server.core.model.ClusterSettings;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.MetadataView;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.core.state.Registry;
import io.roster.server.migration.journal.ChangeJournal;
import io.roster.server.migration.journal.ChangeSubjects;
import io.roster.server.migration.journal.SubjectData;
import io.roster.server.migration.local.LocalServices;
import io.roster.server.migration.plan.SyncedDigests;
import io.roster.server.migration.source.Source;
import io.roster.server.migration.source.SourceReader;
import io.roster.server.migration.sync.ChangeEvidence.Verdict;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.CommonText;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Synchronizes the settings and the persistent instances of one service. */
public final class ServiceSync extends SyncItem {
    private final ServiceName service;
    private final Registry registry;
    private final LocalServices localServices;

    private final StaleOverrides staleOverrides;

    /** The parts that have values in {@link SyncedDigests}. */
    private final Set<String> parts = new HashSet<>();

    /** The parts that the source lacked because it had no such service or cluster, until it has them. */
    private final Set<String> vacant = new HashSet<>();

    /** The instances whose address the migration has registered in another cluster. Nacos 2 keeps only the later one. */
    private final Set<InstanceKey> displaced = new HashSet<>();

    /** The instances that the migration has just created in the source, where an earlier override may still apply. */
    private final Set<InstanceKey> created = new HashSet<>();

    /** The instances as they were registered here when both sides last agreed. */
    private final Map<InstanceKey, Instance> agreedOn = new HashMap<>();

    /** Whether the running comparison has looked for data loss in the source. */
    private boolean hasProbed;

    private @Nullable Source connection;
    private volatile boolean isGone;

    ServiceSync(
            Synchronizer synchronizer,
            ServiceName service,
            Registry registry,
            LocalServices localServices,
            ChangeJournal journal) {
        super(synchronizer, journal, synchronizer.otherThreads());
        this.service = service;
        this.registry = registry;
        this.localServices = localServices;

        this.staleOverrides = new StaleOverrides(localServices, journal, service);
    }

    @Override
    String namespace() {
        return service.namespace();
    }

    @Override
    Sentence subject() {
        return CommonText.SERVICE.of(service);
    }

    @Override
    long periodMs() {
        return synchronizer.refreshMs();
    }

    /** Whether the source did not have the service when it was last asked. */
    boolean isGone() {
        return isGone;
    }

    @Override
    List<Sentence> sync(Source source) throws IOException {
        if (!synchronizer.owns(service) || !synchronizer.mayWrite()) {
            forget();
            return List.of();
        }
        localServices.check(service);
        synchronizer.checkMayMerge();
        hasProbed = false;
        SourceReader.Details there = source.reader().details(service);
        ChangeJournal.View view = journal.view(ChangeSubjects.of(service));
        boolean isJustConnected =
                synchronizer.nowMs() - synchronizer.connection().connectedMs() < WantedReplicas.RETURN_MS;
        boolean isReconnected = source != connection && connection != null;
        if (there == null && isReconnected) {
            // The source may have lost its data.
            forget();
        }
        if (there == null && (isReconnected || journal.losses() == 0)) {
            view.data().instances().keySet().forEach(key -> vacant.add(SubjectData.instancePart(key)));
        }
        Set<String> earlier = Sets.union(parts, view.changes().keySet()).immutableCopy();
        Set<String> present = new HashSet<>();
        List<Sentence> differences = mergeSettings(source, view, there == null ? null : there.settings(), present);
        if (!synchronizer.isReserve()) {
            Map<InstanceKey, Instance> theirs = LocalServices.byKey(
                    there == null ? Stream.of() : there.instances().stream().filter(Instance::isPersistent));
            boolean mayBeIncomplete =
                    isJustConnected && synchronizer.connection().hasFailed();
            displaced.removeIf(key -> !view.data().instances().containsKey(key)
                    || (theirs.containsKey(key) && sameAddress(view, key).allMatch(theirs::containsKey)));
            agreedOn.keySet().retainAll(view.data().instances().keySet());
            created.removeIf(key -> isReconnected
                    || !view.data().instances().containsKey(key)
                    || digest(view.data().effective(key)) == digest(theirs.get(key)));
            present.addAll(staleOverrides.compare(view.data(), theirs, mayBeIncomplete));
            for (InstanceKey key : Sets.union(view.data().instances().keySet(), theirs.keySet())) {
                present.add(SubjectData.instancePart(key));
                present.add(SubjectData.healthPart(key));
                differences.addAll(mergeInstance(source, view, key, theirs, there != null));
                differences.addAll(mergeHealth(source, view, key, theirs.get(key)));
            }
        }
        for (String part : Sets.difference(earlier, present)) {
            if (forgetAbsent(id(part), view.changes().get(part))) {
                parts.remove(part);
            }
        }
        vacant.retainAll(present);
        isGone = there == null && !journal.hasChanges(ChangeSubjects.of(service));
        connection = source;
        return differences;
    }

    private String id(String part) {
        parts.add(part);
        return "service " + service + ' ' + part;
    }

    private <V> ValueMerge<V> merge(
            ValueKind<V> kind,
            ChangeJournal.View view,
            String part,
            Sentence what,
            @Nullable V here,
            @Nullable V there) {
        if (kind.digest(there) != SyncedDigests.ABSENT) {
            vacant.remove(part);
        }
        return new ValueMerge<>(
                        this, kind, id(part), what, here, there, view.changes().get(part))
                .creatingIf(vacant.contains(part))
                .guarding(ChangeSubjects.of(service), part)
                .judgedBy(this::judge);
    }

    private Verdict judge(ChangeEvidence.Difference difference) {
        if (!hasProbed && difference.looksLikeLoss() && observations.judge(difference) == Verdict.PROVEN) {
            synchronizer.probeForLoss();
            hasProbed = true;
        }
        return observations.judge(difference);
    }

    /** @param present gets the parts that either side has */
    private List<Sentence> mergeSettings(
            Source source, ChangeJournal.View view, @Nullable ServiceSettings there, Set<String> present)
            throws IOException {
        ServiceSettings here = view.data().settings();
        List<Sentence> differences = new ArrayList<>();
        if (there != null) {
            present.add(SubjectData.SETTINGS);
            differences.addAll(merge(
                            ValueKind.SETTINGS,
                            view,
                            SubjectData.SETTINGS,
                            MigrationText.ITS_SETTINGS.of(),
                            here,
                            withSelectorOf(here, there, source.reader()))
                    .run(
                            value -> localServices.copy(
                                    command(registry.limits(), service, here, Objects.requireNonNull(value))),
                            value -> source.writer()
                                    .configure(
                                            service,
                                            withSelectorOf(there, Objects.requireNonNull(value), source.reader()))));
            if (source.reader().appliesSelectors() && !there.selector().isEmpty()) {
                differences.add(MigrationText.SELECTOR_NOT_COPIED.of());
            }
        } else if (digest(here) != SyncedDigests.ABSENT) {
            // Nacos forgets an empty service with its settings.
            present.add(SubjectData.SETTINGS);
            vacate(SubjectData.SETTINGS);
        }
        Map<String, ClusterSettings> clusters = there == null ? Map.of() : there.clusters();
        for (String name : Sets.union(here.clusters().keySet(), clusters.keySet())) {
            String part = SubjectData.clusterPart(name);
            present.add(part);
            ClusterSettings theirs = clusters.get(name);
            if (theirs == null) {
                vacate(part);
                continue;
            }
            differences.addAll(merge(
                            ValueKind.CLUSTER,
                            view,
                            part,
                            MigrationText.ITS_CLUSTER.of(name),
                            view.data().cluster(name),
                            theirs)
                    .run(
                            value -> localServices.copy(
                                    command(registry.limits(), service, name, Objects.requireNonNull(value))),
                            value -> source.writer().configure(service, name, Objects.requireNonNull(value))));
        }
        return differences;
    }

    private void vacate(String part) {
        vacant.add(part);
        synchronizer.agreed().set(id(part), SyncedDigests.ABSENT);
    }

    /** Settings as they go to one side. A selector that only the source would apply is copied in neither direction. */
    public static ServiceSettings withSelectorOf(ServiceSettings side, ServiceSettings settings, SourceReader source) {
        return source.appliesSelectors() ? settings.declaredWith(settings.declared(), side.selector()) : settings;
    }

    /** Throws why this server would refuse the settings. */
    public static DurableCommand.ConfigureService command(
            Limits limits, ServiceName service, ServiceSettings here, ServiceSettings there) {

        Map<String, String> metadata = limits.metadata(metadata(there));
        limits.checkRules(metadata);
        boolean isDeclared = here.declared() != null
                || !metadata.isEmpty()
                || !there.selector().isEmpty();
        return new DurableCommand.ConfigureService(
                service,
                limits.threshold(there.protectionThreshold()),
                null,
                isDeclared ? MetadataView.withoutRules(metadata) : null,
                limits.metadata(there.selector()),
                isDeclared ? MetadataView.allRulesIn(metadata) : Map.of(),
                here.revision());
    }

    /** The same for a cluster. */
    public static DurableCommand.ConfigureCluster command(
            Limits limits, ServiceName service, String name, ClusterSettings settings) {

        limits.metadata(settings.checker());
        limits.checkRules(limits.metadata(settings.metadata()));
        var unused = settings.check();
        return new DurableCommand.ConfigureCluster(service, limits.cluster(name), settings);
    }

    private List<Sentence> mergeInstance(
            Source source,
            ChangeJournal.View view,
            InstanceKey key,
            Map<InstanceKey, Instance> theirs,
            boolean hasService)
            throws IOException {
        Instance there = theirs.get(key);
        Instance registered = view.data().instances().get(key);
        if (registered != null && digest(there) == digest(view.data().effective(key))) {
            agreedOn.put(key, registered);
        }
        // A drain or an override must not bring back an instance that was deregistered just after it.
        boolean isDeregistered = there == null
                && registered != null
                && Objects.equals(registered, agreedOn.get(key))
                && view.data().overrides().containsKey(key);
        return merge(
                        ValueKind.INSTANCE,
                        view,
                        SubjectData.instancePart(key),
                        name(key),
                        view.data().effective(key),
                        there)
                .yieldingIf(isDeregistered)
                .judgedBy(difference -> judgeInstance(source, view, key, there, hasService, difference))
                .run(
                        value -> {
                            if (value != null) {
                                registerHere(value, view);
                                agreedOn.put(key, value);
                            } else {
                                localServices.copy(new DurableCommand.DeregisterPersistentInstances(
                                        service, List.of(key), InstanceMatch.KEY));
                            }
                        },
                        value -> {
                            if (value == null) {
                                if (!sameAddress(view, key).allMatch(theirs::containsKey)) {
                                    // Nacos 2 deregisters by address, and replaces the instance by itself.
                                    throw RegistryException.unavailable("the source does not show its new cluster yet");
                                }
                                source.writer().deregister(service, Objects.requireNonNull(there));
                            } else if (there == null) {
                                sameAddress(view, key).forEach(displaced::add);
                                source.writer().register(service, value);
                                created.add(key);
                                agreedOn.remove(key);
                                agreeOnHealth(value);
                            } else {
                                // Its health needs a change of its own.
                                source.writer().register(service, value.withHealthy(there.isHealthy()));
                            }
                        });
    }

    private Verdict judgeInstance(
            Source source,
            ChangeJournal.View view,
            InstanceKey key,
            @Nullable Instance there,
            boolean hasService,
            ChangeEvidence.Difference difference)
            throws IOException {
        if (!difference.looksLikeLoss()
                || (there != null && (created.contains(key) || staleOverrides.hides(there, view.data())))) {
            return Verdict.PROVEN;
        }
        if (there != null && !there.isEnabled() && digest(there.withEnabled(true)) == difference.ours()) {
            // Holding it would leave the instance in traffic, and no value is lost.
            return Verdict.PROVEN;
        }
        Verdict verdict = judge(difference);
        if (verdict != Verdict.PROVEN) {
            return verdict;
        }
        // Behind a load balancer, each read may reach a lagging server. The subscription stays with one server.
        boolean isStillListed = source.reader().follow(service).instances().stream()
                .anyMatch(each -> each.isPersistent()
                        && each.key().equals(key)
                        && (there == null || digest(each) == difference.ours()));
        // The subscription says nothing about a disabled instance.
        boolean isUnverified = !hasService
                && !Objects.requireNonNull(view.data().effective(key)).isEnabled();
        if (isStillListed || isUnverified || displaced.contains(key)) {
            return Verdict.DOUBTFUL;
        }
        // The requests took time, in which a user may have registered it again.
        String part = SubjectData.instancePart(key);
        return Objects.equals(
                        view.changes().get(part),
                        journal.view(ChangeSubjects.of(service)).changes().get(part))
                ? Verdict.PROVEN
                : Verdict.UNCONFIRMED;
    }

    /** The instances here that have the same address in other clusters. */
    private static Stream<InstanceKey> sameAddress(ChangeJournal.View view, InstanceKey key) {
        return view.data().instances().keySet().stream()
                .filter(other -> !other.equals(key) && InstanceMatch.ADDRESS.isSame(key, other));
    }

    private void registerHere(Instance instance, ChangeJournal.View view) {
        localServices.check(instance);
        staleOverrides.removeBefore(instance, view);
        localServices.copy(
                new DurableCommand.RegisterPersistentInstances(service, List.of(instance), InstanceMatch.KEY));
        agreeOnHealth(instance);
    }

    private void agreeOnHealth(Instance instance) {
        synchronizer.agreed().set(id(SubjectData.healthPart(instance.key())), ValueKind.HEALTH.digest(instance));
    }

    /** Synchronizes the health if no check finds it out, so that operators set it. */
    private List<Sentence> mergeHealth(
            Source source, ChangeJournal.View view, InstanceKey key, @Nullable Instance there) throws IOException {
        String part = SubjectData.healthPart(key);
        Instance here = view.data().effective(key);
        if (here == null || there == null || digest(here) != digest(there)) {
            return List.of();
        } else if (HealthCheck.of(view.data().settings(), here).isSome()) {
            settle(view.changes().get(part));
            return List.of();
        }
        return merge(ValueKind.HEALTH, view, part, MigrationText.ITS_HEALTH.of(name(key)), here, there)
                // With only two values, an earlier one is no sign of loss.
                .judgedBy(difference -> Verdict.PROVEN)
                .run(
                        value -> localServices.copy(new DurableCommand.SetHealth(service, key, there.isHealthy())),
                        value -> source.writer().register(service, here));
    }

    private static Sentence name(InstanceKey key) {
        return MigrationText.PART_INSTANCE.of(Text.address(key.ip(), key.port()));
    }

    public static Map<String, String> metadata(ServiceSettings settings) {
        return Objects.requireNonNullElse(settings.declared(), Map.of());
    }

    /** The default counts as absent. */
    public static long digest(ServiceSettings settings) {
        String selector = settings.selector().getOrDefault("expression", "");
        return settings.protectionThreshold() == 0 && metadata(settings).isEmpty() && selector.isEmpty()
                ? SyncedDigests.ABSENT
                : SyncedDigests.digest(
                        (float) settings.protectionThreshold(), new TreeMap<>(metadata(settings)), selector);
    }

    public static long digest(ClusterSettings settings) {
        return settings.equals(ClusterSettings.DEFAULT)
                ? SyncedDigests.ABSENT
                : SyncedDigests.digest(
                        settings.checkPort(),
                        settings.isInstancePortChecked(),
                        new TreeMap<>(Maps.filterValues(settings.checker(), value -> !value.isEmpty())),
                        new TreeMap<>(settings.metadata()));
    }

    private void forget() {
        List.copyOf(parts).forEach(part -> synchronizer.agreed().set(id(part), SyncedDigests.ABSENT));
        parts.clear();
        vacant.clear();
    }

    /** What another server changes from now on must not look like a change of one side later. */
    CompletableFuture<?> stop() {
        end();
        return runInTurn(() -> {
            if (!synchronizer.isClosed()) {
                forget();
            }
        });
    }

    /** Without its health, which a check may change at any time. */
    public static long digest(@Nullable Instance instance) {
        return instance == null
                ? SyncedDigests.ABSENT
                : SyncedDigests.digest(instance.weight(), instance.isEnabled(), new TreeMap<>(instance.metadata()));
    }
}
