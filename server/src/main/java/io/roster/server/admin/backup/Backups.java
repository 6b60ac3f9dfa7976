// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.backup;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.roster.proto.v1.BackupPart;
import io.roster.proto.v1.BackupSummary;
import io.roster.proto.v1.BackupsGrpc;
import io.roster.proto.v1.DownloadBackupRequest;
import io.roster.server.admin.api.Feature;
import io.roster.server.client.PrincipalUsages;
import io.roster.server.config.ReadIndex;
import io.roster.server.files.PrivateFiles;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.authentication.OpenCalls;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Permission;
import io.roster.server.security.principal.Role;
import io.roster.server.storage.raft.DurableStore;
import io.roster.server.storage.raft.LiveBackup;
import io.roster.server.text.ErrorText;
import io.roster.server.transport.grpc.CallerAttributes;
import io.roster.server.transport.grpc.GrpcServiceBuilder;
import io.roster.server.transport.grpc.ProtectedService;
import io.roster.server.transport.http.PlainApi;
import io.roster.server.transport.http.Router;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends backups over gRPC and HTTP. Thread: any. */
public final class Backups implements Feature {

    private static final Logger log = LoggerFactory.getLogger(Backups.class);
    private static final String ACTION = "Backup";

    /** Each holds a thread, references to all durable data, and one content. */
    private static final int MAX_RUNNING = 2;

    private static final long RETRY_MS = 10_000;

    /** The semaphore limits them. A backup waits only while an earlier one records its outcome. */
    private static final Purpose BACKUPS = new Purpose("backups", "backups", MAX_RUNNING, 100);

    private final Semaphore running = new Semaphore(MAX_RUNNING);

    private final AccessControl access;
    private final PrincipalUsages usages;
    private final ReadIndex readIndex;
    private final @Nullable DurableStore store;
    private final Lane lane;

    /** @param store null if the server keeps no durable data */
    public Backups(
            AccessControl access,
            PrincipalUsages usages,
            ReadIndex readIndex,
            @Nullable DurableStore store,
            Workers workers) {
        this.access = access;
        this.usages = usages;
        this.readIndex = readIndex;
        this.store = store;
        this.lane = workers.open(BACKUPS);
    }

    @Override
    public List<ProtectedService> definitions() {
        GrpcServiceBuilder service = new GrpcServiceBuilder(BackupsGrpc.getServiceDescriptor());
        service.add(BackupsGrpc.getDownloadMethod(), (call, headers) -> {
            Caller caller = CallerAttributes.of(access, call.getAttributes());
            return ServerCalls.<DownloadBackupRequest, BackupPart>asyncServerStreamingCall((request, stream) -> accept(
                            caller, request.getAllowStale(), new GrpcTransfer((ServerCallStreamObserver<BackupPart>)
                                    stream)))
                    .startCall(call, headers);
        });
        return List.of(new ProtectedService(service.build(), Permission.OPERATE_ALL));
    }

    @Override
    public void addRoutes(Router router) {
        router.add(
                "GET",
                "/v1/roster/backup",
                PlainApi.INSTANCE,
                Permission.OPERATE_ALL,
                exchange -> accept(
                        exchange.caller(),
                        exchange.parameters().flag("allowStale", false),
                        new HttpTransfer(exchange)));
    }

    private void accept(Caller caller, boolean allowsStale, Transfer transfer) {
        try {
            access.authorizeAll(caller, Role.OPERATE, ACTION);
            usages.countRequest(caller.authenticatedName());
            if (!running.tryAcquire()) {
                throw RegistryException.exhausted("backups at once", MAX_RUNNING, ErrorText.TRY_LATER.of())
                        .retryAfter(RETRY_MS);
            }
        } catch (RegistryException refusal) {
            transfer.fail(refusal);
            return;
        }
        // Before any data leaves, in case the server stops meanwhile.
        audit(caller, "requested");
        try {
            lane.execute(() -> run(caller, allowsStale, transfer));
        } catch (RegistryException stopping) {
            running.release();
            fail(caller, transfer, stopping);
        }
    }

    private void run(Caller caller, boolean allowsStale, Transfer transfer) {
        RegistryException failure;
        try {
            send(caller, allowsStale, transfer);
            audit(caller, "OK");
            transfer.end();
            return;
        } catch (RegistryException refusal) {
            failure = refusal;
        } catch (IOException broken) {
            failure = RegistryException.unavailable("the backup has failed: " + PrivateFiles.problem(broken));
        } catch (RuntimeException | Error unexpected) {
            log.error("a backup has failed", unexpected);
            failure = RegistryException.serverFailed();
        }
        fail(caller, transfer, failure);
    }

    private void fail(Caller caller, Transfer transfer, RegistryException failure) {
        audit(caller, String.valueOf(failure.getMessage()));
        transfer.fail(failure);
    }

    private void send(Caller caller, boolean allowsStale, Transfer transfer) throws IOException {
        OpenCalls.Entry revocable = access.openCalls().add(caller, transfer::revoke);
        try (LiveBackup backup = store().backUp(isStale(allowsStale))) {
            transfer.begin(BackupSummary.newBuilder()
                    .setBytes(backup.bytes())
                    .setStale(backup.isStale())
                    .build());
            backup.writeTo(transfer);
        } finally {
            revocable.remove();
            running.release();
        }
    }

    /** Waits until this server is current, or until it is clear that it may not be. */
    private boolean isStale(boolean allowsStale) {
        Throwable failure = readIndex
                .whenCurrent()
                .handle((current, unconfirmed) -> unconfirmed)
                .join();
        if (failure != null && !allowsStale) {
            throw RegistryException.unavailable(
                    Futures.cause(failure).getMessage() + ". To back up this member's data anyway, use --allow-stale");
        }
        return failure != null;
    }

    private DurableStore store() {
        if (store == null) {
            throw RegistryException.precondition(
                    "there is no durable data to back up: this server runs with --durable=false");
        }
        return store;
    }

    private void audit(Caller caller, String outcome) {
        access.audit().backedUp(caller, outcome);
    }
}
