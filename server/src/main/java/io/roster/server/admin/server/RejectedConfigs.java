// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.server;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.roster.proto.v1.ListProblemsResponse;
import io.roster.proto.v1.ProblemGroup;
import io.roster.proto.v1.ProblemReport;
import io.roster.server.admin.overview.Problems;
import io.roster.server.cluster.member.Answers;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ListeningClients;
import io.roster.server.worker.Lane;
import java.util.concurrent.CompletableFuture;

/**
 * The part of a problem report about configurations that listeners have rejected. It asks the members the overview's
 * question. Thread: any.
 */
public record RejectedConfigs(Problems problems, ListeningClients listeningClients) {

    private static final int MAX_NAMED = 100;

    CompletableFuture<ProblemReport> report(boolean isWholeCluster, Lane lane) {
        CompletableFuture<Answers<ListProblemsResponse>> others =
                isWholeCluster ? problems.ofOthers() : CompletableFuture.completedFuture(Answers.none());
        return others.thenApplyAsync(this::withOwn, lane);
    }

    private ProblemReport withOwn(Answers<ListProblemsResponse> others) {
        Multiset<ConfigKey> all = TreeMultiset.create(listeningClients.rejections());
        others.values().stream()
                .flatMap(sent -> sent.getGroupsList().stream())
                .filter(group -> group.getKind() == ProblemGroup.Kind.KIND_REJECTED_CONFIG)
                .flatMap(group -> group.getEntriesList().stream())
                .forEach(each -> all.add(key(each.getConfig()), each.getFailing()));
        ProblemReport.Builder report =
                ProblemReport.newBuilder().setMoreConfigs(all.elementSet().size() > MAX_NAMED);
        all.elementSet().stream()
                .limit(MAX_NAMED)
                .forEach(key -> report.addRejectedConfigsBuilder()
                        .setNamespace(key.namespace())
                        .setGroup(key.group())
                        .setDataId(key.dataId())
                        .setListeners(all.count(key)));
        return report.build();
    }

    private static ConfigKey key(io.roster.proto.v1.ConfigKey key) {
        return new ConfigKey(key.getNamespace(), key.getGroup(), key.getDataId());
    }
}
