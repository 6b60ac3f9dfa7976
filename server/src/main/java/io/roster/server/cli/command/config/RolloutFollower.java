// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.GetRolloutRequest;
import io.roster.proto.v1.Rollout;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import io.roster.server.loop.Threads;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Polls one rollout until it ends, also while servers restart. Used by one thread. */
final class RolloutFollower implements AutoCloseable {

    private static final long POLL_MS = 300;

    /** Each step waits briefly for its clients. Only a longer wait is worth a line. */
    private static final int POLLS_BEFORE_REASON = 10;

    private static final long MAX_OUTAGE_MS = 300_000;
    private static final long RECONNECT_MS = 1_000;

    /** A proxy's error page is UNKNOWN, and a member that is behind does not find the rollout. */
    private static final Set<Status.Code> TRANSIENT = Set.of(
            Status.Code.UNAVAILABLE,
            Status.Code.DEADLINE_EXCEEDED,
            Status.Code.CANCELLED,
            Status.Code.UNKNOWN,
            Status.Code.RESOURCE_EXHAUSTED,
            Status.Code.NOT_FOUND);

    private final ServerCommand command;
    private final GetRolloutRequest request;
    private Connection server;

    RolloutFollower(ServerCommand command, Connection server, ConfigKey key) {
        this.command = command;
        this.server = server;
        this.request = GetRolloutRequest.newBuilder().setKey(key).build();
    }

    /** Shows each step when its clients have the content, each warning and each lasting wait. Returns the end. */
    Rollout follow(Rollout first, Consumer<Rollout> show) throws IOException {
        Rollout rollout = first;
        int shownPercent = 0;
        String shownUntested = "";
        int pollsWithReason = 0;
        while (rollout.getState() == Rollout.State.STATE_RUNNING) {
            // Clients need a moment to report. A line about missing reports would alarm the user at each step.
            boolean isDelivered = rollout.getHealthyMs() > 0
                    || (rollout.getReached() >= Math.max(1, rollout.getQuota())
                            && rollout.getReason().isEmpty());
            boolean isNewWarning =
                    !rollout.getUntested().isEmpty() && !rollout.getUntested().equals(shownUntested);
            if (isDelivered && rollout.getPercent() > shownPercent) {
                shownPercent = rollout.getPercent();
                show.accept(rollout);
            } else if (isNewWarning || pollsWithReason == POLLS_BEFORE_REASON) {
                show.accept(rollout);
            }
            shownUntested = rollout.getUntested();
            Threads.sleep(POLL_MS, "following the rollout");
            Rollout next = poll(first.getRevision());
            pollsWithReason = !next.getReason().isEmpty() && next.getReason().equals(rollout.getReason())
                    ? pollsWithReason + 1
                    : 0;
            rollout = next;
        }
        return rollout;
    }

    /** The connection of the last poll. */
    Connection connection() {
        return server;
    }

    @Override
    public void close() {
        server.close();
    }

    private Rollout poll(long revision) throws IOException {
        long startNanos = System.nanoTime();
        for (int failures = 0; ; failures++) {
            try {
                if (failures > 0) {
                    server.close();
                    server = command.connection.open();
                }
                return read(revision);
            } catch (StatusRuntimeException failure) {
                Status.Code code = failure.getStatus().getCode();
                boolean mayHaveExpired = code == Status.Code.UNAUTHENTICATED && failures == 0;
                if (!(TRANSIENT.contains(code) || mayHaveExpired)
                        || TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) > MAX_OUTAGE_MS) {
                    command.invocation.warn("the rollout may still be running; see roster rollout status");
                    throw failure;
                }
                if (failures == 1) {
                    command.invocation.warn("the status of the rollout cannot be read; retrying for up to "
                            + Table.duration(MAX_OUTAGE_MS));
                }
                Threads.sleep(RECONNECT_MS, "following the rollout");
            }
        }
    }

    /** Never takes another rollout's outcome for that of this revision. One that awaits its conversion has none. */
    private Rollout read(long revision) {
        Rollout rollout = server.configs().getRollout(request);
        if (revision == 0 || rollout.getRevision() == revision) {
            return rollout;
        }
        if (rollout.getRevision() < revision) {
            throw Status.NOT_FOUND
                    .withDescription("the server does not know the rollout of revision " + revision)
                    .asRuntimeException();
        }
        throw new CommandException("the rollout has ended and another one has started; see roster config history");
    }
}
