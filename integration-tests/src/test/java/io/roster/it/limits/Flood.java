// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.roster.it.fixture.Timeouts;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Keeps many calls of a team open until the team is closed: the way to fill a queue that the server keeps emptying. */
final class Flood implements Pressure.Push {
    private final Team team;
    private final String method;
    private final Message request;
    private final int calls;
    private final Semaphore free;
    private final CompletableFuture<Status> firstError = new CompletableFuture<>();
    private volatile boolean isOver;

    /** @param calls how many are open at a time */
    Flood(Team team, String method, Message request, int calls) {
        this.team = team;
        this.method = "roster.v1." + method;
        this.request = request;
        this.calls = calls;
        this.free = new Semaphore(calls);
    }

    /** The first push starts the calls, and the second one waits for an error. */
    @Override
    public void push(int number) throws Exception {
        if (number > 0) {
            throw new Team.RejectedException(
                    firstError.get(Timeouts.EVENT.toSeconds(), TimeUnit.SECONDS).toString());
        }
        GrpcPort port = team.connect();
        CompletableFuture<Void> sent =
                CompletableFuture.runAsync(() -> send(port), task -> new Thread(task, "flood").start());
        team.onClose(() -> {
            isOver = true;
            sent.join();
            free.acquireUninterruptibly(calls);
        });
    }

    private void send(GrpcPort port) {
        while (!isOver) {
            free.acquireUninterruptibly();
            GrpcPort.Started started =
                    port.start(team.token(), method, Timeouts.EVENT, List.of(request.toByteString()));
            started.call.halfClose();
            var unused = started.end.thenAccept(status -> {
                if (!status.isOk()) {
                    firstError.complete(status);
                }
                free.release();
            });
        }
    }
}
