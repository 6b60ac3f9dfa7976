// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.overview;

import io.roster.proto.v1.ListProblemsResponse;
import io.roster.proto.v1.OutdatedClientList;
import io.roster.proto.v1.ProblemReport;
import io.roster.proto.v1.RollbackList;
import io.roster.server.admin.configs.OutdatedClients;
import io.roster.server.admin.rollout.RecentRollbacks;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.worker.Lane;
import java.util.concurrent.CompletableFuture;

/** What configuration changes have left behind: outdated clients and automatic rollbacks. Thread: any. */
public record ChangeProblems(OutdatedClients outdated, RecentRollbacks rollbacks, AccessControl access) {

    /**
     * These parts of a problem report. An empty list is left out.
     *
     * @param namespace empty for all
     */
    public CompletableFuture<ProblemReport> report(Caller caller, String namespace, boolean isWholeCluster, Lane lane) {
        Visibility visible = new Visibility(access, namespace, caller);
        return outdated.problems(caller, namespace, isWholeCluster)
                .thenApplyAsync(
                        clients -> {
                            ProblemReport.Builder report = ProblemReport.newBuilder();
                            if (!clients.equals(OutdatedClientList.getDefaultInstance())) {
                                report.setOutdatedClients(clients);
                            }
                            RollbackList recent = rollbacks.list(key -> visible.has(key, Role.READ));
                            if (recent.getTotal() > 0) {
                                report.setRollbacks(recent);
                            }
                            return report.build();
                        },
                        lane.of(caller.budgetName()));
    }

    static ListProblemsResponse addTo(ListProblemsResponse found, ProblemReport report) {
        ListProblemsResponse.Builder all = found.toBuilder();
        if (report.hasOutdatedClients()) {
            all.setOutdatedClients(report.getOutdatedClients());
        }
        if (report.hasRollbacks()) {
            all.setRollbacks(report.getRollbacks());
        }
        return all.build();
    }
}
