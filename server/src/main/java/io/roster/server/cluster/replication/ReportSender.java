// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import com.google.common.collect.Iterables;
import io.roster.proto.cluster.v1.ClientReport;
import io.roster.proto.cluster.v1.ClientReports;
import io.roster.proto.cluster.v1.FollowerMessage;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sends a member the heartbeats that its clients have sent to this server. They are sent together, because their
 * timeouts are much longer. Confined to the loop of the link.
 */
final class ReportSender {

    /** More heartbeats than this in a second are not reported; their clients send the next ones in time. */
    private static final int MAX_HEARTBEATS = 100_000;

    private static final int REPORTS_PER_MESSAGE = 1_000;

    private final Set<ClientReport> heartbeats = new LinkedHashSet<>();

    /** The call that carries the reports; null without a connection. */
    private MemberTransport.@Nullable Call call;

    /** Uses this call for the next reports; null if the connection has ended. Drops heartbeats that were not sent. */
    void use(MemberTransport.@Nullable Call next) {
        call = next;
        heartbeats.clear();
    }

    void addHeartbeat(ClientReport report) {
        if (heartbeats.size() < MAX_HEARTBEATS) {
            heartbeats.add(report);
        }
    }

    void sendHeartbeats() {
        if (call != null) {
            for (List<ClientReport> part : Iterables.partition(heartbeats, REPORTS_PER_MESSAGE)) {
                call.send(message(part));
            }
        }
        heartbeats.clear();
    }

    private static FollowerMessage message(List<ClientReport> reports) {
        return FollowerMessage.newBuilder()
                .setReports(ClientReports.newBuilder().addAllReports(reports))
                .build();
    }
}
