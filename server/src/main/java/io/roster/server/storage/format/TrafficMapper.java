// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.format;

import io.roster.proto.storage.v1.StoredDrain;
import io.roster.proto.storage.v1.StoredDrainCommand;
import io.roster.proto.storage.v1.StoredDrains;
import io.roster.proto.storage.v1.StoredRules;
import io.roster.server.core.command.DrainCommand;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.TrafficPolicy;
import io.roster.server.text.Endpoint;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Converts drains and traffic rules to their stored messages and back. Stateless; thread: any. */
public final class TrafficMapper {

    private TrafficMapper() {}

    /** Empty without rules: a field that is set needs version 3. */
    public static Optional<StoredRules> stored(Map<TrafficPolicy.Rule, String> rules) {
        StoredRules.Builder stored = StoredRules.newBuilder();
        Optional.ofNullable(rules.get(TrafficPolicy.Rule.SLOW_START)).ifPresent(stored::setSlowStart);
        Optional.ofNullable(rules.get(TrafficPolicy.Rule.SAME_ZONE)).ifPresent(stored::setSameZone);
        Optional.ofNullable(rules.get(TrafficPolicy.Rule.ADDRESSES)).ifPresent(stored::setAddresses);
        return rules.isEmpty() ? Optional.empty() : Optional.of(stored.build());
    }

    public static StoredDrains.Builder stored(List<Drain> drains, long revision) {
        return StoredDrains.newBuilder()
                .setRevision(revision)
                .addAllDrains(drains.stream().map(TrafficMapper::stored).toList());
    }

    public static StoredDrainCommand stored(DrainCommand command) {
        StoredDrainCommand.Builder stored = StoredDrainCommand.newBuilder()
                .setAction(command.action().name())
                .setDrain(stored(command.drain()));
        command.instances()
                .forEach((service, keys) -> stored.addInstancesBuilder()
                        .setService(StoredMapper.name(service))
                        .addAllKeys(keys.stream().map(StoredMapper::key).toList()));
        Optional.ofNullable(command.expectedRevision()).ifPresent(stored::setExpectedRevision);
        return stored.build();
    }

    private static StoredDrain stored(Drain drain) {
        StoredDrain.Builder stored = StoredDrain.newBuilder()
                .setBy(drain.selector().by().name())
                .setValue(drain.selector().value())
                .setNamespace(drain.scope().namespace())
                .setGroup(drain.scope().group())
                .setCluster(drain.scope().cluster())
                .setAuthor(drain.author())
                .setReason(drain.reason())
                .setSinceMs(drain.sinceMs())
                .setHeld(drain.isHeld())
                .setKeepsListed(drain.keepsListed());
        if (drain.selector().hasPort()) {
            stored.setPort(drain.selector().port());
        }
        return stored.build();
    }

    public static Map<TrafficPolicy.Rule, String> rules(StoredRules stored) {
        Map<TrafficPolicy.Rule, String> rules = new HashMap<>();
        if (stored.hasSlowStart()) {
            rules.put(TrafficPolicy.Rule.SLOW_START, stored.getSlowStart());
        }
        if (stored.hasSameZone()) {
            rules.put(TrafficPolicy.Rule.SAME_ZONE, stored.getSameZone());
        }
        if (stored.hasAddresses()) {
            rules.put(TrafficPolicy.Rule.ADDRESSES, stored.getAddresses());
        }
        return rules;
    }

    public static List<Drain> drains(StoredDrains stored) {
        return stored.getDrainsList().stream().map(TrafficMapper::drain).toList();
    }

    public static DrainCommand command(StoredDrainCommand stored) {
        Map<ServiceName, Set<InstanceKey>> instances = new HashMap<>();
        stored.getInstancesList()
                .forEach(each -> instances.put(
                        StoredMapper.name(each.getService()),
                        each.getKeysList().stream().map(StoredMapper::key).collect(Collectors.toSet())));
        return new DrainCommand(
                StoredMapper.constant(DrainCommand.Action.class, stored.getAction()),
                drain(stored.getDrain()),
                instances,
                stored.hasExpectedRevision() ? (Long) stored.getExpectedRevision() : null);
    }

    private static Drain drain(StoredDrain stored) {
        return new Drain(
                new Drain.Selector(
                        StoredMapper.constant(Drain.By.class, stored.getBy()),
                        stored.getValue(),
                        stored.hasPort() ? stored.getPort() : Endpoint.NO_PORT),
                new Drain.Scope(stored.getNamespace(), stored.getGroup(), stored.getCluster()),
                stored.getAuthor(),
                stored.getReason(),
                stored.getSinceMs(),
                stored.getHeld(),
                stored.getKeepsListed());
    }
}
