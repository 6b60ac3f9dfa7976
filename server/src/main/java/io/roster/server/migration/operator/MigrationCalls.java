// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.operator;

import io.grpc.MethodDescriptor;
import io.roster.proto.v1.CheckSourceRequest;
import io.roster.proto.v1.MoveGrpc;
import io.roster.proto.v1.MoveStatus;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Role;
import io.roster.server.worker.Lane;
import java.util.function.Function;
import java.util.function.Predicate;

/** The calls of the Move service that check, start, show and finish a migration, and those of the cut-over. Thread: any. */
public final class MigrationCalls {
    /** Longer than any valid address of a source. */
    private static final int MAX_SOURCE = 1_024;

    private final UnaryMethods methods;
    private final AccessControl access;
    private final Lane lane;
    private final NativeDecoder decoder;
    private final MigrationOperations operations;
    private final WriteEnabling writeEnabling;
    private final CutOver cutOver;

    public MigrationCalls(
            UnaryMethods methods,
            AccessControl access,
            Lane lane,
            NativeDecoder decoder,
            MigrationOperations operations,
            WriteEnabling writeEnabling,
            CutOver cutOver) {
        this.methods = methods;
        this.access = access;
        this.lane = lane;
        this.decoder = decoder;
        this.operations = operations;
        this.writeEnabling = writeEnabling;
        this.cutOver = cutOver;
    }

    /** Adds the calls to the service. */
    public void addAll() {
        add(MoveGrpc.getCheckSourceMethod(), request -> operations.check(checked(request), false));
        add(MoveGrpc.getCheckSourceReadOnlyMethod(), request -> operations.check(checked(request), true));
        add(MoveGrpc.getStartMoveMethod(), request -> operations.start(request, false));
        add(MoveGrpc.getStartMoveReadOnlyMethod(), request -> operations.start(request, true));
        add(
                MoveGrpc.getEnableWritesMethod(),
                writeEnabling::enable,
                request -> !request.getDryRun(),
                // Fixed text: stored audit records have it.
                response -> "the move");
        add(MoveGrpc.getGetMoveMethod(), request -> operations.status());
        add(
                MoveGrpc.getSendClientsMethod(),
                request -> cutOver.send(
                        request.hasService()
                                ? request.toBuilder()
                                        .setService(NativeEncoder.ref(decoder.service(request.getService())))
                                        .build()
                                : request));
        add(MoveGrpc.getStopSendingMethod(), request -> cutOver.stopSending());
        add(MoveGrpc.getExpectClientsMethod(), request -> cutOver.expect(request.getMinutes()));
        add(MoveGrpc.getFinishMoveMethod(), operations::finish);
    }

    /** The error does not repeat the address, which may contain a password. */
    private static CheckSourceRequest checked(CheckSourceRequest request) {
        if (request.getSource().length() > MAX_SOURCE) {
            throw RegistryException.invalid(
                    "source", request.getSource().length() + " characters", "the address of a registry");
        }
        return request;
    }

    private <Q> void add(MethodDescriptor<Q, MoveStatus> method, Function<Q, MoveStatus> body) {
        add(method, body, request -> !method.isSafe(), MoveStatus::getSource);
    }

    private <Q, R> void add(
            MethodDescriptor<Q, R> method, Function<Q, R> body, Predicate<Q> isAudited, Function<R, String> subject) {
        String action = String.valueOf(method.getBareMethodName());
        methods.later(method, (request, caller) -> {
            access.authorizeAll(caller, Role.OPERATE, action);
            return lane.submit(() -> body.apply(request)).whenComplete((response, failure) -> {
                if (isAudited.test(request)) {
                    access.auditOperation(
                            caller,
                            action,
                            // Fixed text: stored audit records have it.
                            failure == null ? subject.apply(response) : "the move",
                            failure == null
                                    ? "OK"
                                    : String.valueOf(Futures.cause(failure).getMessage()));
                }
            });
        });
    }
}
