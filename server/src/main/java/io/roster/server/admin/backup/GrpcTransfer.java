// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.backup;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.stub.ServerCallStreamObserver;
import io.roster.proto.v1.BackupPart;
import io.roster.proto.v1.BackupSummary;
import io.roster.server.loop.Threads;
import io.roster.server.outcome.RegistryException;
import io.roster.server.transport.grpc.GrpcErrors;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** A backup as a gRPC stream. */
final class GrpcTransfer extends Transfer {

    private final ServerCallStreamObserver<BackupPart> stream;

    /** Completes when the stream becomes ready or is cancelled. The sending thread replaces it before each look. */
    private volatile CompletableFuture<Boolean> changed = new CompletableFuture<>();

    /** Called before the handler of the call returns. */
    GrpcTransfer(ServerCallStreamObserver<BackupPart> stream) {
        this.stream = stream;
        stream.setOnReadyHandler(() -> changed.complete(true));
        stream.setOnCancelHandler(() -> changed.complete(true));
    }

    @Override
    void begin(BackupSummary summary) {
        stream.onNext(BackupPart.newBuilder().setSummary(summary).build());
    }

    @Override
    void send(byte[] part) throws IOException {
        while (!isReady()) {
            Threads.await(changed, TIMEOUT_MS, "waiting for the client to read");
        }
        stream.onNext(BackupPart.newBuilder()
                .setData(UnsafeByteOperations.unsafeWrap(part))
                .build());
    }

    private boolean isReady() throws IOException {
        changed = new CompletableFuture<>();
        if (stream.isCancelled()) {
            throw new IOException("the client has left");
        }
        return stream.isReady();
    }

    @Override
    void end() {
        stream.onCompleted();
    }

    @Override
    void fail(RegistryException failure) {
        stream.onError(GrpcErrors.status(failure));
    }
}
