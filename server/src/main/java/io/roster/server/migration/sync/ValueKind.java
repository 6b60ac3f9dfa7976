// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import com.google.common.collect.Maps;
import io.roster.proto.cluster.v1.PendingChange;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ContentDigest;
import io.roster.server.core.model.ClusterSettings;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.migration.journal.ValueFields;
import io.roster.server.migration.plan.SyncedDigests;
import io.roster.server.migration.source.ConfigReader.Version;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** How one kind of durable value is compared, and combined field by field. Immutable. */
public record ValueKind<V>(ToLongFunction<V> digester, Function<V, ValueFields> splitter, Combiner<V> combiner) {
    public static final ValueKind<Version> VERSION = new ValueKind<>(
            ConfigSync::digest,
            version -> ValueFields.of(ContentDigest.of(version.bytes()), version.attributes(), version.rule()),
            ValueKind::version);
    public static final ValueKind<Instance> INSTANCE =
            new ValueKind<>(ServiceSync::digest, ValueFields::of, ValueKind::instance);
    public static final ValueKind<Instance> HEALTH = new ValueKind<>(
            instance -> SyncedDigests.digest(instance.isHealthy()),
            ValueFields::ofHealth,
            sides -> sides.of(ValueFields.HEALTHY));
    public static final ValueKind<ServiceSettings> SETTINGS =
            new ValueKind<>(ServiceSync::digest, ValueFields::of, ValueKind::settings);
    public static final ValueKind<ClusterSettings> CLUSTER =
            new ValueKind<>(ServiceSync::digest, ValueFields::of, ValueKind::cluster);
    public static final ValueKind<Namespace> NAMESPACE =
            new ValueKind<>(NamespaceSync::digest, ValueFields::of, ValueKind::namespace);

    static final ValueKind<String> PARENT = new ValueKind<>(SyncedDigests::digest, ValueFields::ofParent, Sides::here);

    @FunctionalInterface
    interface Combiner<V> {
        V combine(Sides<V> sides);
    }

    /** The values of both sides, and the fields that were changed here. */
    record Sides<V>(V here, V there, Set<String> changed) {
        /** The value from which a field is taken. */
        V of(String field) {
            return changed.contains(field) ? here : there;
        }

        Map<String, String> metadata(Function<V, Map<String, String>> entries) {
            Map<String, String> all = new HashMap<>(
                    Maps.filterKeys(entries.apply(there), key -> !changed.contains(ValueFields.metadata(key))));
            all.putAll(Maps.filterKeys(entries.apply(here), key -> changed.contains(ValueFields.metadata(key))));
            return all;
        }
    }

    /** What {@link SyncedDigests} keeps. */
    public long digest(@Nullable V value) {
        return value == null ? SyncedDigests.ABSENT : digester.applyAsLong(value);
    }

    /** Whether this side had a value, and a change has replaced it. */
    boolean isReplacedBy(PendingChange change, @Nullable V value) {
        return change.getReplacedList().contains(fields(value).fingerprint());
    }

    ValueFields fields(@Nullable V value) {
        return value == null ? ValueFields.ABSENT : splitter.apply(value);
    }

    /** The value of the source with the fields that a change has set here. */
    V combine(V here, V there, PendingChange change) {
        return combiner.combine(new Sides<>(here, there, Set.copyOf(change.getFieldsList())));
    }

    private static Version version(Sides<Version> sides) {
        Version content = sides.of(ValueFields.CONTENT);

        return new Version(
                content.content(),
                ConfigAttributes.of(attribute -> {
                    Version source = switch (attribute) {
                        case TYPE -> sides.of(ValueFields.TYPE);
                        case APP -> sides.of(ValueFields.APP);
                        case TAGS -> sides.of(ValueFields.TAGS);
                        case DESCRIPTION -> sides.of(ValueFields.DESCRIPTION);
                        case ENCRYPTED_DATA_KEY -> content;
                        default -> sides.there();
                    };
                    return source.attributes().get(attribute);
                }),
                sides.of(ValueFields.RULE).rule(),
                sides.here().change());
    }

    private static Instance instance(Sides<Instance> sides) {
        return sides.there()
                .withWeight(sides.of(ValueFields.WEIGHT).weight())
                .withEnabled(sides.of(ValueFields.ENABLED).isEnabled())
                .withMetadata(sides.metadata(Instance::metadata));
    }

    private static ServiceSettings settings(Sides<ServiceSettings> sides) {
        return sides.here()
                .with(sides.of(ValueFields.THRESHOLD).protectionThreshold(), null)
                .declaredWith(
                        sides.metadata(ServiceSync::metadata),
                        sides.of(ValueFields.SELECTOR).selector());
    }

    private static ClusterSettings cluster(Sides<ClusterSettings> sides) {
        return new ClusterSettings(
                sides.of(ValueFields.CHECK_PORT).checkPort(),
                sides.of(ValueFields.INSTANCE_PORT).isInstancePortChecked(),
                sides.of(ValueFields.CHECKER).checker(),
                sides.metadata(ClusterSettings::metadata));
    }

    private static Namespace namespace(Sides<Namespace> sides) {
        return new Namespace(
                sides.here().id(),
                sides.of(ValueFields.NAME).name(),
                sides.of(ValueFields.DESCRIPTION).description());
    }
}
