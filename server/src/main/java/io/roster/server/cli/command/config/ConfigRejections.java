// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ListProblemsRequest;
import io.roster.proto.v1.ListProblemsResponse;
import io.roster.proto.v1.OverviewGrpc;
import io.roster.proto.v1.ProblemGroup;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.Invocation;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Finds the rejections that {@code config list} shows. Stateless. */
final class ConfigRejections {

    private ConfigRejections() {}

    /** How many listeners have rejected each stored configuration, also by inheritance. A failure is only a warning. */
    static Map<ConfigKey, Integer> read(Connection server, Invocation invocation) {
        ListProblemsResponse problems;
        try {
            problems = OverviewGrpc.newBlockingStub(server.channel())
                    .withDeadlineAfter(Connection.TIMEOUT_S, TimeUnit.SECONDS)
                    .listProblems(ListProblemsRequest.getDefaultInstance());
        } catch (StatusRuntimeException failure) {
            // A user without a role for services may not read them.
            if (failure.getStatus().getCode() != Status.Code.PERMISSION_DENIED) {
                invocation.warn("rejections are not shown: " + failure.getMessage());
            }
            return Map.of();
        }
        if (problems.getSilentMembersCount() > 0) {
            invocation.warn("rejections may be missing: no response from "
                    + String.join(", ", problems.getSilentMembersList()));
        }
        Map<ConfigKey, Integer> rejections = new HashMap<>();
        for (ProblemGroup group : problems.getGroupsList()) {
            if (group.getKind() == ProblemGroup.Kind.KIND_REJECTED_CONFIG) {
                group.getEntriesList().forEach(each -> rejections.merge(stored(each), each.getFailing(), Integer::sum));
                if (group.getTotal() > group.getEntriesCount()) {
                    invocation.warn("rejections are shown for only " + group.getEntriesCount() + " configurations");
                }
            }
        }
        return rejections;
    }

    private static ConfigKey stored(ProblemGroup.Entry entry) {
        return entry.getInheritedFrom().isEmpty()
                ? entry.getConfig()
                : entry.getConfig().toBuilder()
                        .setNamespace(entry.getInheritedFrom())
                        .build();
    }
}
