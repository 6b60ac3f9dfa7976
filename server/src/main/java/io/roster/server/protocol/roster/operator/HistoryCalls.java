// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.operator;

import io.grpc.stub.StreamObserver;
import io.roster.proto.v1.AuditEvent;
import io.roster.proto.v1.ListAuditEventsRequest;
import io.roster.proto.v1.ListAuditEventsResponse;
import io.roster.proto.v1.ListChange;
import io.roster.proto.v1.ListChangesRequest;
import io.roster.proto.v1.ListChangesResponse;
import io.roster.proto.v1.ListInstancesAtRequest;
import io.roster.proto.v1.ListInstancesAtResponse;
import io.roster.server.core.model.ServiceName;
import io.roster.server.operator.HistoryOperations;
import io.roster.server.protocol.roster.call.NativeDecoder;
import io.roster.server.protocol.roster.call.NativeEncoder;
import io.roster.server.protocol.roster.call.UnaryReplies;
import io.roster.server.security.Caller;

/** The calls of the Operator service about what has happened lately. Thread: any. */
final class HistoryCalls {

    private final HistoryOperations operations;
    private final NativeDecoder decoder;

    HistoryCalls(HistoryOperations operations, NativeDecoder decoder) {
        this.operations = operations;
        this.decoder = decoder;
    }

    void changes(ListChangesRequest request, StreamObserver<ListChangesResponse> call, Caller caller) {
        ServiceName service = decoder.service(request.getService(), ServiceName.DEFAULT_NAMESPACE);
        UnaryReplies.answerWhen(call, operations.changes(caller, service), history -> {
            ListChangesResponse.Builder response =
                    ListChangesResponse.newBuilder().setKnownSinceMs(history.knownSinceMs());
            history.changes().forEach(change -> response.addChanges(message(change)));
            return response.build();
        });
    }

    void listAt(ListInstancesAtRequest request, StreamObserver<ListInstancesAtResponse> call, Caller caller) {
        ServiceName service = decoder.service(request.getService(), ServiceName.DEFAULT_NAMESPACE);
        UnaryReplies.answerWhen(call, operations.listAt(caller, service, request.getAtMs()), instances -> {
            ListInstancesAtResponse.Builder response = ListInstancesAtResponse.newBuilder();
            instances.forEach(instance -> response.addInstances(NativeEncoder.instance(instance)));
            return response.build();
        });
    }

    void auditEvents(ListAuditEventsRequest request, StreamObserver<ListAuditEventsResponse> call, Caller caller) {
        ListAuditEventsResponse.Builder response = ListAuditEventsResponse.newBuilder();
        operations
                .auditEvents(caller)
                .forEach(event -> response.addEvents(AuditEvent.newBuilder()
                        .setAtMs(event.atMs())
                        .setCaller(event.caller())
                        .setAddress(event.from())
                        .setAction(event.action())
                        .setTarget(event.on())
                        .setOutcome(event.outcome())
                        .setRefused(event.isRefused())));
        UnaryReplies.answer(call, response.build());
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
