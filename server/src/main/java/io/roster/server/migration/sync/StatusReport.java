// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import com.google.protobuf.Message;
import io.roster.proto.v1.MoveFinding;
import io.roster.proto.v1.MoveLoad;
import io.roster.proto.v1.MoveStatus;
import io.roster.proto.v1.MovedNamespace;
import io.roster.proto.v1.RemainingService;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.admin.api.Sentences;
import io.roster.server.core.model.ServiceName;
import io.roster.server.migration.plan.Findings;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** Adds up the items of one server, and the parts of all servers. Used by one thread. */
public final class StatusReport {
    private static final int MAX_DIFFERENCES = 100;
    private static final int MAX_REMAINING = 1_000;
    private static final Comparator<ServiceRef> BY_NAME = Comparator.comparing(ServiceRef::getNamespace)
            .thenComparing(ServiceRef::getGroup)
            .thenComparing(ServiceRef::getName);

    private final long nowMs;
    private final Map<String, MovedNamespace.Builder> namespaces = new TreeMap<>();
    private final List<MoveFinding> differences = new ArrayList<>();
    private final List<MoveFinding> notes = new ArrayList<>();
    private final List<RemainingService> remaining = new ArrayList<>();

    StatusReport(long nowMs) {
        this.nowMs = nowMs;
    }

    private MovedNamespace.Builder namespace(String id) {
        return namespaces.computeIfAbsent(
                Text.shown(id), shown -> MovedNamespace.newBuilder().setId(shown));
    }

    void addService(ServiceName service, InstanceSync item) {
        MovedNamespace.Builder sum = namespace(item.namespace());
        sum.setInstancesHere(sum.getInstancesHere() + item.countHere())
                .setInstancesThere(sum.getInstancesThere() + item.countThere());
        if (item.countThere() > 0) {
            remaining.add(RemainingService.newBuilder()
                    .setService(NativeEncoder.ref(service))
                    .setInstancesThere(item.countThere())
                    .setInstancesHere(item.countHere())
                    .build());
        }
        item.departed()
                .forEach(key ->
                        addNote(item.subject(), MigrationText.MAY_BE_SWITCHING.of(Text.address(key.ip(), key.port()))));
        if (item.isWaiting(nowMs) || item.durable.isWaiting(nowMs) || item.servers.isWaiting(nowMs)) {
            sum.setWaiting(sum.getWaiting() + 1);
        } else if (addDifferences(item, item.durable, item.servers)) {
            sum.setDifferentServices(sum.getDifferentServices() + 1);
        } else {
            sum.setEqualServices(sum.getEqualServices() + 1);
        }
    }

    void addConfig(ConfigSync item) {
        MovedNamespace.Builder sum = namespace(item.namespace());
        if (item.isWaiting(nowMs)) {
            sum.setWaiting(sum.getWaiting() + 1);
        } else if (addDifferences(item)) {
            sum.setDifferentConfigs(sum.getDifferentConfigs() + 1);
        } else {
            sum.setEqualConfigs(sum.getEqualConfigs() + 1);
        }
    }

    /** Returns whether the parts of one subject have any. */
    boolean addDifferences(SyncItem... parts) {
        List<Sentence> texts = Stream.of(parts)
                .filter(part -> !part.isWaiting(nowMs))
                .flatMap(part -> part.differences(nowMs))
                .distinct()
                .toList();
        texts.stream()
                .limit(MAX_DIFFERENCES - differences.size())
                .forEach(text ->
                        differences.add(Findings.of(MoveFinding.Kind.KIND_DIFFERENCE, parts[0].subject(), text)));
        return !texts.isEmpty();
    }

    void addNote(Sentence subject, Sentence text) {
        notes.add(Findings.of(MoveFinding.Kind.KIND_NOTE, subject, text));
    }

    MoveStatus.Builder status() {
        MoveStatus.Builder status = MoveStatus.newBuilder();
        namespaces.values().forEach(status::addNamespaces);
        differences.stream()
                .sorted(Comparator.comparing(MoveFinding::getSubject))
                .limit(MAX_DIFFERENCES)
                .forEach(status::addDifferences);
        notes.stream()
                .distinct()
                .sorted(Comparator.comparing(MoveFinding::getSubject))
                .limit(MAX_DIFFERENCES)
                .forEach(status::addNotes);
        remaining.stream()
                .sorted(Comparator.comparing(RemainingService::getService, BY_NAME))
                .limit(MAX_REMAINING)
                .forEach(status::addRemainingServices);
        return status;
    }

    /**
     * Adds up the parts of all servers.
     *
     * @param parts at least one; only those of the servers that share the work have items
     */
    public static MoveStatus.Builder sum(List<MoveStatus> parts) {
        StatusReport all = new StatusReport(0);
        MoveLoad.Builder load = MoveLoad.newBuilder();
        for (MoveStatus part : parts) {
            part.getNamespacesList().forEach(each -> add(each, all.namespace(each.getId())));
            all.differences.addAll(part.getDifferencesList());
            all.notes.addAll(part.getNotesList());
            all.remaining.addAll(part.getRemainingServicesList());
            add(part.getLoad(), load);
        }
        MoveStatus.Builder status = all.status().setLoad(load).setServers(parts.size());
        Sentences.set(
                first(parts, part -> Sentences.decode(part.getProblem(), part.getCodedProblem())),
                status::setProblem,
                status::setCodedProblem);
        Sentences.set(
                first(parts, part -> Sentences.decode(part.getUsageUnknown(), part.getCodedUsageUnknown())),
                status::setUsageUnknown,
                status::setCodedUsageUnknown);
        return parts.stream().allMatch(MoveStatus::hasEqualMs)
                ? status.setEqualMs(
                        parts.stream().mapToLong(MoveStatus::getEqualMs).min().orElse(0))
                : status;
    }

    private static Sentence first(List<MoveStatus> parts, Function<MoveStatus, Sentence> text) {
        return parts.stream()
                .map(text)
                .filter(each -> !each.isEmpty())
                .findFirst()
                .orElse(Sentence.EMPTY);
    }

    private static void add(Message part, Message.Builder sum) {
        part.getAllFields().forEach((field, value) -> {
            if (value instanceof Integer number) {
                sum.setField(field, number + (Integer) sum.getField(field));
            } else if (value instanceof Long number) {
                sum.setField(field, number + (Long) sum.getField(field));
            }
        });
    }
}
