// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import com.google.common.collect.Lists;
import io.roster.proto.v1.ListAuditEventsResponse;
import io.roster.proto.v1.ListChange;
import io.roster.proto.v1.ListChangesResponse;
import io.roster.proto.v1.ListInstancesAtResponse;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.security.AuditEvent;
import java.util.List;

/** The calls of the Operator service about what has happened lately. Thread: any. */
public final class HistoryCalls {

    private HistoryCalls() {}

    public static void addTo(UnaryMethods methods, HistoryOperations operations, NativeDecoder decoder) {
        methods.later(
                OperatorGrpc.getListChangesMethod(),
                (request, caller) -> operations
                        .changes(caller, decoder.service(request.getService()))
                        .thenApply(history -> ListChangesResponse.newBuilder()
                                .setKnownSinceMs(history.knownSinceMs())
                                .addAllChanges(Lists.transform(history.changes(), HistoryCalls::message))
                                .build()));
        methods.later(
                OperatorGrpc.getListInstancesAtMethod(),
                (request, caller) -> operations
                        .listAt(caller, decoder.service(request.getService()), request.getAtMs())
                        .thenApply(all -> ListInstancesAtResponse.newBuilder()
                                .addAllInstances(Lists.transform(all, NativeEncoder::instance))
                                .build()));
        methods.now(
                OperatorGrpc.getListAuditEventsMethod(), (request, caller) -> events(operations.auditEvents(caller)));
    }

    private static ListAuditEventsResponse events(List<AuditEvent> events) {
        ListAuditEventsResponse.Builder response = ListAuditEventsResponse.newBuilder();
        for (AuditEvent event : events) {
            response.addEventsBuilder()
                    .setAtMs(event.atMs())
                    .setCaller(event.caller())
                    .setAddress(event.from())
                    .setAction(event.action())
                    .setTarget(event.on())
                    .setOutcome(event.outcome())
                    .setRefused(event.isRefused());
        }
        return response.build();
    }

    private static ListChange message(io.roster.server.core.state.ListChange change) {
        ListChange.Builder message = ListChange.newBuilder()
                .setAtMs(change.atMs())
                .setRevision(change.revision())
                .setInstance(NativeEncoder.key(change.key()))
                .setReason(ListChange.Reason.valueOf("REASON_" + change.reason().name()))
                .setClientId(change.clientId());
        if (change.client() != null) {
            message.setAddress(change.client().address()).setApp(change.client().app());
        }
        if (change.before() != null) {
            message.setBefore(NativeEncoder.instance(change.before()));
        }
        if (change.after() != null) {
            message.setAfter(NativeEncoder.instance(change.after()));
        }
        return message.build();
    }
}
