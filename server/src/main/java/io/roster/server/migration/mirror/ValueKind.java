// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.mirror;

import com.google.common.collect.Maps;
import io.roster.proto.cluster.v1.PendingChange;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ContentDigest;
import io.roster.server.core.model.ClusterSettings;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.durable.Fields;
import io.roster.server.migration.mirror.ConfigSource.Version;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** How one kind of durable value is compared, and combined field by field. Immutable. */
record ValueKind<V>(ToLongFunction<V> digester, Function<V, Fields> splitter, Combiner<V> combiner) {
    static final ValueKind<Version> VERSION = new ValueKind<>(
            ConfigMirror::digest,
            version -> Fields.of(ContentDigest.of(version.bytes()), version.attributes(), version.rule()),
            ValueKind::version);
    static final ValueKind<Instance> INSTANCE = new ValueKind<>(ServiceMirror::digest, Fields::of, ValueKind::instance);
    static final ValueKind<Instance> HEALTH = new ValueKind<>(
            instance -> Agreed.digest(instance.isHealthy()), Fields::ofHealth, sides -> sides.of(Fields.HEALTHY));
    static final ValueKind<ServiceSettings> SETTINGS =
            new ValueKind<>(ServiceMirror::digest, Fields::of, ValueKind::settings);
    static final ValueKind<ClusterSettings> CLUSTER =
            new ValueKind<>(ServiceMirror::digest, Fields::of, ValueKind::cluster);
    static final ValueKind<Namespace> NAMESPACE =
            new ValueKind<>(NamespaceMirror::digest, Fields::of, ValueKind::namespace);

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
                    Maps.filterKeys(entries.apply(there), key -> !changed.contains(Fields.metadata(key))));
            all.putAll(Maps.filterKeys(entries.apply(here), key -> changed.contains(Fields.metadata(key))));
            return all;
        }
    }

    /** What {@link Agreed} keeps. */
    long digest(@Nullable V value) {
        return value == null ? Agreed.ABSENT : digester.applyAsLong(value);
    }

    /** Whether this side had a value, and a change has replaced it. */
    boolean isReplacedBy(PendingChange change, @Nullable V value) {
        return change.getReplacedList().contains(fields(value).fingerprint());
    }

    Fields fields(@Nullable V value) {
        return value == null ? Fields.ABSENT : splitter.apply(value);
    }

    /** The value of the source with the fields that a change has set here. */
    V combine(V here, V there, PendingChange change) {
        return combiner.combine(new Sides<>(here, there, Set.copyOf(change.getFieldsList())));
    }

    private static Version version(Sides<Version> sides) {
        Version content = sides.of(Fields.CONTENT);
        ConfigAttributes theirs = sides.there().attributes();
        return new Version(
                content.content(),
                new ConfigAttributes(
                        sides.of(Fields.TYPE).attributes().type(),
                        sides.of(Fields.APP).attributes().app(),
                        sides.of(Fields.TAGS).attributes().tags(),
                        sides.of(Fields.DESCRIPTION).attributes().description(),
                        theirs.use(),
                        theirs.effect(),
                        theirs.schema(),
                        content.attributes().encryptedDataKey()),
                sides.of(Fields.RULE).rule(),
                sides.here().change());
    }

    private static Instance instance(Sides<Instance> sides) {
        return sides.there()
                .withWeight(sides.of(Fields.WEIGHT).weight())
                .withEnabled(sides.of(Fields.ENABLED).isEnabled())
                .withMetadata(sides.metadata(Instance::metadata));
    }

    private static ServiceSettings settings(Sides<ServiceSettings> sides) {
        return sides.here()
                .with(sides.of(Fields.THRESHOLD).protectionThreshold(), null)
                .declaredWith(
                        sides.metadata(ServiceMirror::metadata),
                        sides.of(Fields.SELECTOR).selector());
    }

    private static ClusterSettings cluster(Sides<ClusterSettings> sides) {
        return new ClusterSettings(
                sides.of(Fields.CHECK_PORT).checkPort(),
                sides.of(Fields.INSTANCE_PORT).isInstancePortChecked(),
                sides.of(Fields.CHECKER).checker(),
                sides.metadata(ClusterSettings::metadata));
    }

    private static Namespace namespace(Sides<Namespace> sides) {
        return new Namespace(
                sides.here().id(),
                sides.of(Fields.NAME).name(),
                sides.of(Fields.DESCRIPTION).description());
    }
}
