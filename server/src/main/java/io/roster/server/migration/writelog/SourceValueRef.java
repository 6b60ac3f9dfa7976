// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.writelog;

import io.roster.proto.cluster.v1.ChangeSubject;
import io.roster.proto.v1.SourceValue;
import io.roster.proto.v1.WriteTarget;
import io.roster.proto.v1.WriteTarget.Kind;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.config.ConfigKey;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.ServiceName;
import io.roster.server.migration.journal.ChangeSubjects;
import io.roster.server.migration.local.LocalConfigs;
import io.roster.server.migration.local.LocalServices;
import io.roster.server.migration.local.SealedValueChecker;
import io.roster.server.migration.plan.SyncedDigests;
import io.roster.server.migration.source.ConfigReader;
import io.roster.server.migration.source.Source;
import io.roster.server.migration.source.SourceReader;
import io.roster.server.migration.sync.NamespaceSync;
import io.roster.server.migration.sync.ValueKind;
import io.roster.server.outcome.RegistryException;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads, compares and writes one value of a source, in the form of the write log. Null is an absent value. Immutable. */
record SourceValueRef(WriteTarget name) {
    static SourceValueRef ofNamespace(String id) {
        return new SourceValueRef(WriteTarget.newBuilder()
                .setKind(Kind.KIND_NAMESPACE)
                .setNamespace(id)
                .build());
    }

    static SourceValueRef of(ConfigKey key, String gray) {
        return new SourceValueRef(WriteTarget.newBuilder()
                .setKind(gray.isEmpty() ? Kind.KIND_CONFIGURATION : Kind.KIND_GRAY_VERSION)
                .setNamespace(key.namespace())
                .setGroup(key.group())
                .setName(key.dataId())
                .setPart(gray)
                .build());
    }

    static SourceValueRef of(ServiceName service) {
        return new SourceValueRef(named(Kind.KIND_SERVICE_SETTINGS, service).build());
    }

    static SourceValueRef of(ServiceName service, String cluster) {
        return new SourceValueRef(
                named(Kind.KIND_CLUSTER_SETTINGS, service).setPart(cluster).build());
    }

    static SourceValueRef of(Kind kind, ServiceName service, InstanceKey key) {
        return new SourceValueRef(
                named(kind, service).setInstance(NativeEncoder.key(key)).build());
    }

    private static WriteTarget.Builder named(Kind kind, ServiceName service) {
        return WriteTarget.newBuilder()
                .setKind(kind)
                .setNamespace(service.namespace())
                .setGroup(service.group())
                .setName(service.name());
    }

    @Nullable
    SourceValue read(SourceReader reader) throws IOException {
        Optional<SourceValue> value = switch (name.getKind()) {
            case KIND_NAMESPACE ->
                reader.namespaces().stream()
                        .filter(each -> each.id().equals(name.getNamespace()) && NamespaceSync.isCreated(each))
                        .findFirst()
                        .map(SourceValues::of);
            case KIND_CONFIGURATION, KIND_GRAY_VERSION ->
                Optional.ofNullable(configs(reader).read(config()).get(name.getPart()))
                        .map(SourceValues::of);
            case KIND_INSTANCE, KIND_HEALTH ->
                instances(reader).filter(Instance::isPersistent).findFirst().map(SourceValues::of);
            case KIND_OVERRIDE ->
                instances(reader)
                        .filter(each -> !each.isPersistent())
                        .findFirst()
                        .map(MigrationMarks::plain)
                        .map(SourceValues::of);
            case KIND_SERVICE_SETTINGS -> details(reader).map(each -> SourceValues.of(each.settings()));
            case KIND_CLUSTER_SETTINGS ->
                details(reader)
                        .map(each -> each.settings().clusters().get(name.getPart()))
                        .map(SourceValues::of);
            case KIND_UNSPECIFIED, UNRECOGNIZED -> throw unknown();
        };
        return value.orElse(null);
    }

    long digest(@Nullable SourceValue value) {
        if (value == null) {
            return SyncedDigests.ABSENT;
        }
        return switch (name.getKind()) {
            case KIND_NAMESPACE -> ValueKind.NAMESPACE.digest(SourceValues.namespace(name.getNamespace(), value));
            case KIND_CONFIGURATION, KIND_GRAY_VERSION -> ValueKind.VERSION.digest(SourceValues.version(value));
            case KIND_INSTANCE, KIND_OVERRIDE -> ValueKind.INSTANCE.digest(instance(value));
            case KIND_HEALTH -> ValueKind.HEALTH.digest(instance(value));
            case KIND_SERVICE_SETTINGS -> ValueKind.SETTINGS.digest(SourceValues.settings(value));
            case KIND_CLUSTER_SETTINGS -> ValueKind.CLUSTER.digest(SourceValues.cluster(value));
            case KIND_UNSPECIFIED, UNRECOGNIZED -> throw unknown();
        };
    }

    /** @param present what {@link #read} has just returned */
    void put(Source source, SourceValue value, @Nullable SourceValue present) throws IOException {
        switch (name.getKind()) {
            case KIND_NAMESPACE -> source.writer().put(SourceValues.namespace(name.getNamespace(), value));
            case KIND_CONFIGURATION, KIND_GRAY_VERSION ->
                source.writer()
                        .write(
                                config(),
                                name.getPart(),
                                SourceValues.version(value),
                                present == null ? null : SourceValues.version(present));
            case KIND_INSTANCE -> register(source, value, Objects.requireNonNullElse(present, value));
            case KIND_HEALTH -> register(source, Objects.requireNonNull(present), value);
            case KIND_OVERRIDE -> source.writer().override(service(), instance(value));
            case KIND_SERVICE_SETTINGS -> source.writer().configure(service(), SourceValues.settings(value));
            case KIND_CLUSTER_SETTINGS ->
                source.writer().configure(service(), name.getPart(), SourceValues.cluster(value));
            case KIND_UNSPECIFIED, UNRECOGNIZED -> throw unknown();
        }
    }

    /** Rejects an undo that would break or reveal a sealed value. */
    void checkSecrets(LocalConfigs localConfigs, @Nullable SourceValue restored, @Nullable SourceValue present) {
        if (isConfig() && present != null) {
            SealedValueChecker secrets = new SealedValueChecker(localConfigs, config(), name.getPart());
            if (restored != null) {
                secrets.checkCopyThere(SourceValues.version(restored), SourceValues.version(present));
            }
            secrets.checkLoggable(SourceValues.version(present));
        }
    }

    boolean canBeDeleted() {
        return isConfig() || name.getKind() == Kind.KIND_INSTANCE;
    }

    void delete(Source source, SourceValue present) throws IOException {
        if (isConfig()) {
            source.writer().write(config(), name.getPart(), null, SourceValues.version(present));
        } else {
            source.writer().deregister(service(), instance(present).asPersistent());
        }
    }

    /** The gray versions that a deletion would take along. */
    List<SourceValueRef> dependents(SourceReader reader) throws IOException {
        return name.getKind() != Kind.KIND_CONFIGURATION
                ? List.of()
                : configs(reader).read(config()).keySet().stream()
                        .filter(gray -> !gray.isEmpty())
                        .map(gray -> of(config(), gray))
                        .toList();
    }

    /** Whether the value exists only while its instance does. */
    boolean needsInstance() {
        return name.getKind() == Kind.KIND_HEALTH || name.getKind() == Kind.KIND_OVERRIDE;
    }

    ChangeSubject subject() {
        if (name.getKind() == Kind.KIND_NAMESPACE) {
            return ChangeSubjects.ofNamespace(name.getNamespace());
        }
        return isConfig() ? ChangeSubjects.of(config()) : ChangeSubjects.of(service());
    }

    private void register(Source source, SourceValue values, SourceValue health) throws IOException {
        source.writer()
                .register(
                        service(),
                        instance(values)
                                .withHealthy(instance(health).isHealthy())
                                .asPersistent());
    }

    private boolean isConfig() {
        return name.getKind() == Kind.KIND_CONFIGURATION || name.getKind() == Kind.KIND_GRAY_VERSION;
    }

    private static ConfigReader configs(SourceReader reader) {
        return Objects.requireNonNull(reader.configs());
    }

    private Optional<SourceReader.Details> details(SourceReader reader) throws IOException {
        return Optional.ofNullable(reader.details(service()));
    }

    private Stream<Instance> instances(SourceReader reader) throws IOException {
        return details(reader).stream()
                .flatMap(each -> each.instances().stream())
                .filter(each -> each.key().equals(key()));
    }

    private Instance instance(SourceValue value) {
        return SourceValues.instance(key(), value);
    }

    private ConfigKey config() {
        return new ConfigKey(name.getNamespace(), name.getGroup(), name.getName());
    }

    /** Whether a drain or an override on this side changes an instance with this value. */
    boolean isOverridden(LocalServices localServices, SourceValue value) {
        if (name.getKind() != Kind.KIND_INSTANCE && name.getKind() != Kind.KIND_OVERRIDE) {
            return false;
        }
        Instance plain = SourceValues.instance(key(), value);
        return localServices.claims(service()).stream()
                .filter(claim -> claim.effective().key().equals(key()))
                .map(claim -> InstanceFacts.effective(plain, false, claim.override(), claim.drains()))
                .anyMatch(effective -> ValueKind.INSTANCE.digest(effective) != ValueKind.INSTANCE.digest(plain));
    }

    private ServiceName service() {
        return new ServiceName(name.getNamespace(), name.getGroup(), name.getName());
    }

    private InstanceKey key() {
        return new InstanceKey(
                name.getInstance().getIp(),
                name.getInstance().getPort(),
                name.getInstance().getCluster());
    }

    private RegistryException unknown() {
        return RegistryException.precondition(
                "a newer release of Roster made this write, of kind " + name.getKindValue());
    }
}
