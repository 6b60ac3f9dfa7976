// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.writelog;

import com.google.common.collect.Maps;
import io.roster.proto.v1.SourceValue;
import io.roster.proto.v1.SourceWrite;
import io.roster.proto.v1.WriteTarget.Kind;
import io.roster.server.config.ConfigKey;
import io.roster.server.core.model.ClusterSettings;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.migration.source.ClientReader.Remote;
import io.roster.server.migration.source.ConfigReader;
import io.roster.server.migration.source.ConfigReader.Version;
import io.roster.server.migration.source.OverrideEdit;
import io.roster.server.migration.source.Source;
import io.roster.server.migration.source.SourceReader;
import io.roster.server.migration.source.SourceWriter;
import io.roster.server.migration.sync.SyncItem;
import io.roster.server.migration.sync.ValueKind;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.Text;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the writes to a source. A write of durable data is sent only after the {@link WriteLog} has the value that it
 * replaces; any other gets a line in the server's log. It wraps every writer.
 */
public final class LoggedWriter implements SourceWriter {
    private static final Logger log = LoggerFactory.getLogger(LoggedWriter.class);

    private final SourceReader reader;
    private final SourceWriter writer;
    private final String address;
    private final WriteLog writes;

    private LoggedWriter(Source source, String address, WriteLog writes) {
        this.reader = source.reader();
        this.writer = source.writer();
        this.address = address;
        this.writes = writes;
    }

    public static Map<String, Source.Opener> around(Map<String, Source.Opener> openers, WriteLog writes) {
        return Maps.transformValues(openers, opener -> (address, load, listener) -> {
            Source source = opener.open(address, load, listener);
            return new Source(source.reader(), new LoggedWriter(source, address.text(), writes));
        });
    }

    @Override
    public void put(Namespace namespace) throws IOException {
        replace(SourceValueRef.ofNamespace(namespace.id()), SourceValues.of(namespace), () -> writer.put(namespace));
    }

    @Override
    public void configure(ServiceName service, ServiceSettings settings) throws IOException {
        replace(SourceValueRef.of(service), SourceValues.of(settings), () -> writer.configure(service, settings));
    }

    @Override
    public void configure(ServiceName service, String cluster, ClusterSettings settings) throws IOException {
        replace(
                SourceValueRef.of(service, cluster),
                SourceValues.of(settings),
                () -> writer.configure(service, cluster, settings));
    }

    @Override
    public void register(ServiceName service, Instance instance) throws IOException {
        if (instance.isPersistent()) {
            replaceInstance(
                    service, instance.key(), SourceValues.of(instance), () -> writer.register(service, instance));
        } else {
            log.info("registering in {}: {}", address, ephemeral(service, instance.key()));
            writer.register(service, instance);
        }
    }

    @Override
    public void deregister(ServiceName service, Instance instance) throws IOException {
        if (instance.isPersistent()) {
            replaceInstance(service, instance.key(), null, () -> {
                // No source has a conditional deregistration, and recording it has taken a while.
                SourceValueRef target = SourceValueRef.of(Kind.KIND_INSTANCE, service, instance.key());
                SourceValue present = target.read(reader);
                if (present != null && target.digest(present) != ValueKind.INSTANCE.digest(instance)) {
                    throw RegistryException.aborted("it has just changed in the source");
                }
                writer.deregister(service, instance);
            });
        } else {
            log.info("deregistering in {}: {}", address, ephemeral(service, instance.key()));
            writer.deregister(service, instance);
        }
    }

    @Override
    public boolean renew(ServiceName service, InstanceKey key) throws IOException {
        log.debug("sending a heartbeat to {}: {} of {}", address, key, service);
        return writer.renew(service, key);
    }

    @Override
    public void write(ConfigKey key, String gray, @Nullable Version version, @Nullable Version replaced)
            throws IOException {
        if (version == null) {
            delete(key, gray, replaced);
            return;
        }
        long number = record(
                SourceValueRef.of(key, gray),
                replaced == null ? null : SourceValues.of(replaced),
                SourceValues.of(version));
        writer.write(key, gray, version, replaced);
        writes.confirm(number);
    }

    @Override
    public SourceWriter unlogged() {
        return writer;
    }

    @Override
    public void redirect(Remote client, String server) throws IOException {
        log.info("redirecting in {}: client {} to {}", address, Text.shown(client.id()), Text.shown(server));
        writer.redirect(client, server);
    }

    @Override
    public void override(ServiceName service, Instance instance) throws IOException {
        SyncItem.Write write = () -> writer.override(service, instance);
        if (instance.isPersistent()) {
            replaceInstance(service, instance.key(), SourceValues.of(instance), write);
        } else {
            replace(
                    SourceValueRef.of(Kind.KIND_OVERRIDE, service, instance.key()),
                    SourceValues.of(MigrationMarks.plain(instance)),
                    write);
        }
    }

    @Override
    public void edit(ServiceName service, Instance shown, OverrideEdit edit) throws IOException {
        SourceValue before = SourceValues.of(MigrationMarks.plain(shown));
        SourceValue after = SourceValues.of(MigrationMarks.plain(edit.applyTo(shown)));
        if (before.equals(after)) {
            log.info("updating the override in {}: {}", address, ephemeral(service, shown.key()));
            writer.edit(service, shown, edit);
        } else {
            long number = record(SourceValueRef.of(Kind.KIND_OVERRIDE, service, shown.key()), before, after);
            writer.edit(service, shown, edit);
            writes.confirm(number);
        }
    }

    /** Reads it again: a deletion may take the gray versions along, and Nacos has no conditional one. */
    private void delete(ConfigKey key, String gray, @Nullable Version replaced) throws IOException {
        ConfigReader configs = Objects.requireNonNull(reader.configs());
        Map<String, Version> present = replaced == null ? Map.of() : configs.read(key);
        if (!present.containsKey(gray)) {
            log.info("deleting in {}: absent configuration {}", address, Text.shown((key + " " + gray).strip()));
        } else if (ValueKind.VERSION.digest(present.get(gray)) != ValueKind.VERSION.digest(replaced)) {
            throw RegistryException.aborted("it has just changed in the source");
        }
        Map<String, Long> numbers = new HashMap<>();
        present.forEach((name, version) -> {
            if (gray.isEmpty() || name.equals(gray)) {
                numbers.put(name, record(SourceValueRef.of(key, name), SourceValues.of(version), null));
            }
        });
        writer.write(key, gray, null, replaced);
        if (numbers.size() > 1) {
            Set<String> left = configs.read(key).keySet();
            numbers.keySet().removeIf(name -> !name.equals(gray) && left.contains(name));
        }
        numbers.values().forEach(writes::confirm);
    }

    private void replace(SourceValueRef target, SourceValue value, SyncItem.Write write) throws IOException {
        long number = record(target, target.read(reader), value);
        write.run();
        writes.confirm(number);
    }

    private void replaceInstance(
            ServiceName service, InstanceKey key, @Nullable SourceValue value, SyncItem.Write write)
            throws IOException {
        SourceReader.Details details = reader.details(service);
        SourceValue before = null;
        for (Instance each : details == null ? List.<Instance>of() : details.instances()) {
            if (each.isPersistent() && each.key().equals(key)) {
                before = SourceValues.of(each);
            } else if (each.isPersistent()
                    && each.key().ip().equals(key.ip())
                    && each.key().port() == key.port()) {
                // Nacos 2 and 3 keep one instance for each address, whatever its cluster. So this one may go.
                record(SourceValueRef.of(Kind.KIND_INSTANCE, service, each.key()), SourceValues.of(each), null);
            }
        }
        SourceValueRef instance = SourceValueRef.of(Kind.KIND_INSTANCE, service, key);
        boolean isOnlyHealth = before != null && instance.digest(before) == instance.digest(value);
        long number =
                record(isOnlyHealth ? SourceValueRef.of(Kind.KIND_HEALTH, service, key) : instance, before, value);
        write.run();
        writes.confirm(number);
    }

    private long record(SourceValueRef target, @Nullable SourceValue before, @Nullable SourceValue after) {
        SourceWrite.Builder write = SourceWrite.newBuilder()
                .setSource(address)
                .setTarget(target.name())
                .setAction(SourceWrite.Action.ACTION_CREATE)
                .setReplacedDigest(target.digest(before))
                .setWrittenDigest(target.digest(after));
        if (before != null) {
            write.setAction(SourceWrite.Action.ACTION_OVERWRITE).setReplaced(before);
        }
        return writes.record(after == null ? write.setAction(SourceWrite.Action.ACTION_DELETE) : write);
    }

    private static String ephemeral(ServiceName service, InstanceKey key) {
        return "ephemeral instance " + Text.shown(Text.address(key.ip(), key.port())) + " of "
                + Text.shown(service.toString());
    }
}
