// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.journal;

import com.google.common.collect.Streams;
import io.roster.proto.cluster.v1.ChangeSubject;
import io.roster.proto.storage.v1.StoredCommand;
import io.roster.proto.storage.v1.StoredConfigCommand;
import io.roster.proto.storage.v1.StoredConfigKey;
import io.roster.server.config.ConfigKey;
import io.roster.server.core.command.DrainCommand;
import io.roster.server.core.model.ServiceName;
import io.roster.server.storage.format.ConfigMapper;
import io.roster.server.storage.format.StoredMapper;
import io.roster.server.storage.format.TrafficMapper;
import io.roster.server.storage.raft.DurableData;
import java.util.stream.Stream;

/** Names the configurations, services and namespaces in a {@link ChangeJournal}. Stateless; thread: any. */
public final class ChangeSubjects {
    private ChangeSubjects() {}

    public static ChangeSubject of(ConfigKey key) {
        return subject(ChangeSubject.Kind.KIND_CONFIG, key.namespace(), key.group(), key.dataId());
    }

    public static ChangeSubject of(ServiceName service) {
        return subject(ChangeSubject.Kind.KIND_SERVICE, service.namespace(), service.group(), service.name());
    }

    public static ChangeSubject ofNamespace(String id) {
        return subject(ChangeSubject.Kind.KIND_NAMESPACE, id, "", "");
    }

    public static ConfigKey config(ChangeSubject subject) {
        return new ConfigKey(subject.getNamespace(), subject.getGroup(), subject.getName());
    }

    public static ServiceName service(ChangeSubject subject) {
        return new ServiceName(subject.getNamespace(), subject.getGroup(), subject.getName());
    }

    static Stream<ChangeSubject> allIn(DurableData state) {
        return Streams.concat(
                state.configs().all().stream().map(entry -> of(entry.key())),
                state.serviceNames().stream().map(ChangeSubjects::of),
                state.namespaces().stream().map(each -> ofNamespace(each.id())));
    }

    /** Those that a command may change. A record of a backup is no change. */
    static Stream<ChangeSubject> namedBy(StoredCommand command, DurableData state) {
        return switch (command.getBodyCase()) {
            case CONFIG ->
                keys(command.getConfig()).distinct().map(ConfigMapper::key).map(ChangeSubjects::of);
            case DRAIN -> {
                DrainCommand drain = TrafficMapper.command(command.getDrain());
                yield (drain.instances().isEmpty()
                                ? state.serviceNames()
                                : drain.instances().keySet())
                        .stream().filter(drain.drain().scope()::has).map(ChangeSubjects::of);
            }
            case PUT_NAMESPACE ->
                Stream.of(ofNamespace(command.getPutNamespace().getNamespace().getId()));
            case REMOVE_NAMESPACE -> Stream.of(ofNamespace(command.getRemoveNamespace()));
            default -> command.hasService() ? Stream.of(of(StoredMapper.name(command.getService()))) : Stream.of();
        };
    }

    private static Stream<StoredConfigKey> keys(StoredConfigCommand command) {
        return switch (command.getBodyCase()) {
            case PUBLISH -> Stream.of(command.getPublish().getKey());
            case REMOVE -> Stream.of(command.getRemove().getKey());
            case ROLLBACK -> Stream.of(command.getRollback().getKey());
            case BATCH -> command.getBatch().getCommandsList().stream().flatMap(ChangeSubjects::keys);
            case UPDATE_ROLLOUT -> Stream.of(command.getUpdateRollout().getKey());
            case QUOTA, START_ROLLOUT, TAKE_PLACE, MIGRATE_ROLLOUT, OWN, BODY_NOT_SET -> Stream.of();
        };
    }

    private static ChangeSubject subject(ChangeSubject.Kind kind, String namespace, String group, String name) {
        return ChangeSubject.newBuilder()
                .setKind(kind)
                .setNamespace(namespace)
                .setGroup(group)
                .setName(name)
                .build();
    }
}
