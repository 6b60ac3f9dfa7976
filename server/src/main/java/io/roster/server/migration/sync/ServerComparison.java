// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.ServiceName;
import io.roster.server.migration.journal.ChangeJournal;
import io.roster.server.migration.source.ServerReader;
import io.roster.server.migration.source.Source;
import io.roster.server.text.CommonText;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Compares the lists that the servers of the source give for one service. {@link InstanceSync} compares Roster with only
 * one of them.
 */
public final class ServerComparison extends SyncItem {
    /** A new difference is read again at this interval, so that a replication delay does not fail the status. */
    private static final long SPREADING_MS = 500;

    private final ServiceName service;

    ServerComparison(Synchronizer synchronizer, ServiceName service, ChangeJournal journal) {
        super(synchronizer, journal, synchronizer.serverThreads());
        this.service = service;
    }

    /** Reads the lists now. */
    public static List<Sentence> differences(ServerReader servers, ServiceName service) {
        Map<String, List<Instance>> lists = servers.lists(service);
        Map<InstanceKey, SetMultimap<String, Instance>> listed = new TreeMap<>();
        lists.forEach((server, list) ->
                list.forEach(instance -> listed.computeIfAbsent(instance.key(), key -> HashMultimap.create())
                        .put(server, instance)));
        List<Sentence> found = new ArrayList<>();
        listed.forEach((key, byServer) -> {
            String address = Text.address(key.ip(), key.port());
            Set<String> lacking = Sets.difference(lists.keySet(), byServer.keySet());
            if (!lacking.isEmpty()) {
                found.add(MigrationText.MISSING_ON_SERVERS.of(address, String.join(", ", lacking)));
            } else if (differ(byServer, Instance::isPersistent)) {
                found.add(MigrationText.SERVERS_DISAGREE_ON_KIND.of(address));
            } else if (differ(byServer, MigrationMarks::plain)) {
                found.add(MigrationText.SERVERS_DISAGREE.of(address));
            }
        });
        return found;
    }

    private static boolean differ(SetMultimap<String, Instance> byServer, Function<Instance, Object> part) {
        return byServer.asMap().values().stream()
                        .map(instances -> instances.stream().map(part).collect(Collectors.toSet()))
                        .distinct()
                        .count()
                > 1;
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
        return synchronizer.serverComparisonMs();
    }

    @Override
    List<Sentence> sync(Source source) {
        List<Sentence> found =
                synchronizer.owns(service) ? differences(source.reader().cluster(), service) : List.of();
        if (!found.isEmpty() && differences(synchronizer.nowMs()).findAny().isEmpty()) {
            again(SPREADING_MS);
        }
        return found;
    }

    @Override
    boolean lacksData(long nowMs) {
        return false;
    }
}
