// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.format;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.roster.proto.storage.v1.StoredClaim;
import io.roster.proto.storage.v1.StoredCluster;
import io.roster.proto.storage.v1.StoredEureka;
import io.roster.proto.storage.v1.StoredKey;
import io.roster.proto.storage.v1.StoredMetadata;
import io.roster.proto.storage.v1.StoredNamespace;
import io.roster.proto.storage.v1.StoredOverride;
import io.roster.proto.storage.v1.StoredPort;
import io.roster.proto.storage.v1.StoredService;
import io.roster.proto.storage.v1.StoredServiceDigests;
import io.roster.proto.storage.v1.StoredServiceName;
import io.roster.proto.storage.v1.StoredSettings;
import io.roster.server.client.Reachability;
import io.roster.server.core.model.AttributedOverride;
import io.roster.server.core.model.ClusterSettings;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.OverrideOrigins;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.core.model.TrafficPolicy;
import io.roster.server.push.ServiceDigests;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Converts between the values of the registry and their stored messages, without checks. Stateless; thread: any. */
public final class StoredMapper {

    private StoredMapper() {}

    /** The constant of an enum whose name was stored. */
    public static <E extends Enum<E>> E constant(Class<E> type, String name) {
        for (E each : type.getEnumConstants()) {
            if (each.name().equals(name)) {
                return each;
            }
        }
        throw new IllegalArgumentException(type.getSimpleName() + ": " + name + " (expected: one of "
                + Arrays.toString(type.getEnumConstants()) + ")");
    }

    public static StoredSettings settings(ServiceSettings settings) {
        StoredSettings.Builder stored = StoredSettings.newBuilder()
                .setProtectionThreshold(settings.protectionThreshold())
                .setHealthChecked(settings.healthChecked())
                .putAllSelector(settings.selector())
                .setRevision(settings.revision());
        settings.clusters().forEach((name, cluster) -> stored.putClusters(name, cluster(cluster)));
        TrafficMapper.stored(settings.policy().written()).ifPresent(stored::setRules);
        Map<String, String> declared = settings.declared();
        if (declared != null) {
            stored.setDeclared(metadata(declared));
        }
        return stored.build();
    }

    public static ServiceSettings settings(StoredSettings stored) {
        Map<String, ClusterSettings> clusters = new HashMap<>();
        stored.getClustersMap().forEach((name, cluster) -> clusters.put(name, cluster(cluster)));
        return new ServiceSettings(
                stored.getProtectionThreshold(),
                stored.getHealthChecked(),
                stored.hasDeclared() ? stored.getDeclared().getEntriesMap() : null,
                stored.getSelectorMap(),
                clusters,
                TrafficPolicy.NONE.with(TrafficMapper.rules(stored.getRules())),
                stored.getRevision());
    }

    public static StoredCluster cluster(ClusterSettings cluster) {
        return StoredCluster.newBuilder()
                .setCheckPort(cluster.checkPort())
                .setInstancePortChecked(cluster.isInstancePortChecked())
                .putAllChecker(cluster.checker())
                .putAllMetadata(cluster.metadata())
                .build();
    }

    public static ClusterSettings cluster(StoredCluster stored) {
        return new ClusterSettings(
                stored.getCheckPort(),
                stored.getInstancePortChecked(),
                stored.getCheckerMap(),
                stored.getMetadataMap());
    }

    /**
     * An instance.
     *
     * @param client the {@code StoredClient.index} of the client that has registered it; 0 for a persistent instance
     * @param stamp see {@code StampClock}; 0 for a persistent instance
     */
    public static StoredClaim claim(Instance instance, int client, long stamp) {
        return StoredClaim.newBuilder()
                .setClient(client)
                .setStamp(stamp)
                .setKey(key(instance.key()))
                .setWeight(instance.weight())
                .setEnabled(instance.isEnabled())
                .setHealthy(instance.isHealthy())
                .putAllMetadata(instance.metadata())
                .build();
    }

    /** The same with what only the registration of a client can have. */
    public static StoredClaim ephemeralClaim(Instance instance, int client, long stamp) {
        StoredClaim claim = claim(instance, client, stamp);
        StoredEureka eureka = EurekaMapper.stored(instance);
        return eureka == null ? claim : claim.toBuilder().setEureka(eureka).build();
    }

    public static Instance instance(StoredClaim stored) {
        return new Instance(
                key(stored.getKey()),
                stored.getWeight(),
                stored.getEnabled(),
                stored.getHealthy(),
                stored.getMetadataMap());
    }

    public static Instance persistentInstance(StoredClaim stored) {
        return instance(stored).asPersistent();
    }

    public static StoredOverride override(InstanceKey key, InstanceOverride override) {
        StoredOverride.Builder stored = StoredOverride.newBuilder().setKey(key(key));
        Map<String, String> metadata = override.metadata();
        Optional.ofNullable(override.enabled()).ifPresent(stored::setEnabled);
        Optional.ofNullable(override.weight()).ifPresent(stored::setWeight);
        if (metadata != null) {
            stored.setMetadata(metadata(metadata));
        }
        return stored.build();
    }

    public static InstanceOverride override(StoredOverride stored) {
        return new InstanceOverride(
                stored.hasEnabled() ? (Boolean) stored.getEnabled() : null,
                stored.hasWeight() ? (Double) stored.getWeight() : null,
                stored.hasMetadata() ? stored.getMetadata().getEntriesMap() : null);
    }

    public static StoredMetadata metadata(Map<String, String> metadata) {
        return StoredMetadata.newBuilder().putAllEntries(metadata).build();
    }

    public static StoredKey key(InstanceKey key) {
        return StoredKey.newBuilder()
                .setIp(key.ip())
                .setPort(key.port())
                .setCluster(key.cluster())
                .build();
    }

    public static InstanceKey key(StoredKey stored) {
        return new InstanceKey(stored.getIp(), stored.getPort(), stored.getCluster());
    }

    /** An input whose messages share the array instead of copying their contents, which may have 10 MiB. */
    public static CodedInputStream withoutCopies(byte[] unchanging) {
        CodedInputStream input = UnsafeByteOperations.unsafeWrap(unchanging).newCodedInput();
        input.enableAliasing(true);
        return input;
    }

    public static StoredServiceName name(ServiceName name) {
        return StoredServiceName.newBuilder()
                .setNamespace(name.namespace())
                .setGroup(name.group())
                .setName(name.name())
                .build();
    }

    public static ServiceName name(StoredServiceName stored) {
        return new ServiceName(stored.getNamespace(), stored.getGroup(), stored.getName());
    }

    public static StoredServiceDigests digests(ServiceDigests services) {
        return StoredServiceDigests.newBuilder()
                .addAllDigests(services.digests())
                .setAll(services.isAll())
                .build();
    }

    public static ServiceDigests digests(StoredServiceDigests stored) {
        return stored.getAll() ? ServiceDigests.ALL : ServiceDigests.of(stored.getDigestsList());
    }

    /** The beginning of a record of a service. */
    public static StoredService.Builder service(ServiceName name) {
        return StoredService.newBuilder()
                .setNamespace(name.namespace())
                .setGroup(name.group())
                .setName(name.name());
    }

    public static ServiceName name(StoredService stored) {
        return new ServiceName(stored.getNamespace(), stored.getGroup(), stored.getName());
    }

    public static StoredNamespace namespace(Namespace namespace) {
        return StoredNamespace.newBuilder()
                .setId(namespace.id())
                .setName(namespace.name())
                .setDescription(namespace.description())
                .setParent(namespace.parent())
                .build();
    }

    public static Namespace namespace(StoredNamespace stored) {
        return new Namespace(stored.getId(), stored.getName(), stored.getDescription(), stored.getParent());
    }

    /** An operator's override has no origins. */
    public static StoredOverride override(InstanceKey key, AttributedOverride override) {
        OverrideOrigins origins = override.origins();
        return override(key, override.values()).toBuilder()
                .addAllWritten(new TreeSet<>(origins.written()))
                .addAllCopied(new TreeSet<>(origins.copied()))
                .setDisabledInSource(origins.isDisabledInSource())
                .build();
    }

    public static AttributedOverride attributed(StoredOverride stored) {
        return new AttributedOverride(
                override(stored),
                new OverrideOrigins(
                        Set.copyOf(stored.getWrittenList()),
                        Set.copyOf(stored.getCopiedList()),
                        stored.getDisabledInSource()));
    }

    public static List<StoredPort> ports(Map<Reachability.Address, Boolean> ports) {
        List<StoredPort> stored = new ArrayList<>(ports.size());
        ports.forEach((address, keepsOpen) -> stored.add(StoredPort.newBuilder()
                .setHost(address.host())
                .setPort(address.port())
                .setKeepsOpen(keepsOpen)
                .build()));
        return stored;
    }

    public static Map<Reachability.Address, Boolean> ports(List<StoredPort> stored) {
        Map<Reachability.Address, Boolean> ports = new HashMap<>();
        stored.forEach(
                each -> ports.put(new Reachability.Address(each.getHost(), each.getPort()), each.getKeepsOpen()));
        return Map.copyOf(ports);
    }
}
