// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.journal;

import com.google.common.collect.Sets;
import io.roster.proto.cluster.v1.ChangeSubject;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.GrayVersion;
import io.roster.server.core.model.ClusterSettings;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.storage.raft.DurableData;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The durable data of one configuration, service or namespace at one moment; the components of the other two kinds are
 * empty. Its values are called parts. Immutable.
 *
 * @param instances the persistent ones, as they were registered
 */
public record SubjectData(
        @Nullable ConfigEntry config,
        @Nullable Namespace namespace,
        ServiceSettings settings,
        Map<InstanceKey, Instance> instances,
        Map<InstanceKey, InstanceOverride> overrides) {
    /** The part that is a namespace, or the version of a configuration for all clients. A gray version has its name. */
    public static final String MAIN = "";

    public static final String SETTINGS = "settings";
    public static final String PARENT = "parent";

    static final SubjectData EMPTY = new SubjectData(null, null, ServiceSettings.DEFAULT, Map.of(), Map.of());

    /** What a command has done to one part. */
    record Edit(String part, ValueFields before, ValueFields after) {}

    public static String clusterPart(String name) {
        return "cluster " + name;
    }

    public static String instancePart(InstanceKey key) {
        return key.toString();
    }

    public static String healthPart(InstanceKey key) {
        return "health of " + key;
    }

    /** It is never sent. Its pending change shows that the override is not left over from older data. */
    public static String overridePart(InstanceKey key) {
        return "override of " + key;
    }

    static SubjectData of(DurableData state, ChangeSubject subject) {
        return switch (subject.getKind()) {
            case KIND_CONFIG ->
                new SubjectData(
                        state.configs().find(ChangeSubjects.config(subject)),
                        null,
                        ServiceSettings.DEFAULT,
                        Map.of(),
                        Map.of());
            case KIND_NAMESPACE ->
                new SubjectData(
                        null, state.namespace(subject.getNamespace()), ServiceSettings.DEFAULT, Map.of(), Map.of());
            case KIND_SERVICE -> {
                DurableData.ShownService service = state.service(ChangeSubjects.service(subject));
                yield new SubjectData(null, null, service.settings(), service.instances(), service.overrides());
            }
            case KIND_UNSPECIFIED, UNRECOGNIZED -> throw new IllegalArgumentException("a subject of an unknown kind");
        };
    }

    /** A persistent instance with the effect of its override; null if there is none. */
    public @Nullable Instance effective(InstanceKey key) {
        Instance instance = instances.get(key);
        InstanceOverride override = overrides.get(key);
        return instance == null || override == null ? instance : override.applyTo(instance);
    }

    /** The parent of the namespace; null if it has none. */
    public @Nullable String parent() {
        return namespace == null || namespace.parent().isEmpty() ? null : namespace.parent();
    }

    public ClusterSettings cluster(String name) {
        return settings.clusters().getOrDefault(name, ClusterSettings.DEFAULT);
    }

    /**
     * The parts that a command has changed. Publishing or registering the same value again counts, too: it confirms that the
     * value shall exist.
     *
     * @param registered the instances that the command has registered
     */
    List<Edit> editsSince(SubjectData before, Set<InstanceKey> registered) {
        List<Edit> edits = new ArrayList<>();
        Map<String, ConfigVersion> earlier = before.versions();
        Map<String, ConfigVersion> present = versions();
        for (String gray : Sets.union(earlier.keySet(), present.keySet())) {
            if (!Objects.equals(earlier.get(gray), present.get(gray))) {
                edits.add(new Edit(gray, before.fields(earlier.get(gray)), fields(present.get(gray))));
            }
        }
        compare(MAIN, before.namespace, namespace, ValueFields::of).ifPresent(edits::add);
        compare(PARENT, before.parent(), parent(), ValueFields::ofParent).ifPresent(edits::add);
        compare(SETTINGS, before.settings, settings, ValueFields::of).ifPresent(edits::add);
        for (String name : Sets.union(
                before.settings.clusters().keySet(), settings.clusters().keySet())) {
            compare(clusterPart(name), before.cluster(name), cluster(name), ValueFields::of)
                    .ifPresent(edits::add);
        }
        for (InstanceKey key : Sets.union(before.instances.keySet(), instances.keySet())) {
            Instance former = before.effective(key);
            Instance next = effective(key);
            if (!Objects.equals(former, next)) {
                compare(instancePart(key), former, next, ValueFields::of).ifPresent(edits::add);
                compare(healthPart(key), former, next, ValueFields::ofHealth).ifPresent(edits::add);
            }
            if (next != null
                    && registered.contains(key)
                    && former != null
                    && ValueFields.of(former).equals(ValueFields.of(next))) {
                edits.add(new Edit(instancePart(key), ValueFields.of(former), ValueFields.of(next)));
            }
        }
        overrides.forEach((key, next) -> {
            InstanceOverride former = before.overrides.get(key);
            if (!next.equals(former)) {
                compare(overridePart(key), former, next, ValueFields::of).ifPresent(edits::add);
            }
        });
        return edits;
    }

    /** What its override changes in a persistent instance. */
    Optional<Edit> effectOfOverride(InstanceKey key) {
        return compare(instancePart(key), instances.get(key), effective(key), ValueFields::of);
    }

    private static <V> Optional<Edit> compare(
            String part, @Nullable V former, @Nullable V next, Function<V, ValueFields> split) {
        ValueFields before = former == null ? ValueFields.ABSENT : split.apply(former);
        ValueFields after = next == null ? ValueFields.ABSENT : split.apply(next);
        return before.equals(after) ? Optional.empty() : Optional.of(new Edit(part, before, after));
    }

    private Map<String, ConfigVersion> versions() {
        Map<String, ConfigVersion> all = new HashMap<>();
        if (config != null) {
            config.grays().forEach(gray -> all.put(gray.name(), gray.version()));
            Optional.ofNullable(config.current()).ifPresent(current -> all.put(MAIN, current));
        }
        return all;
    }

    private ValueFields fields(@Nullable ConfigVersion version) {
        if (config == null || version == null) {
            return ValueFields.ABSENT;
        }
        GrayVersion gray = config.gray(version.gray());
        return ValueFields.of(version.digest(), version.attributes(), gray == null ? null : gray.rule());
    }
}
