// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import com.google.common.util.concurrent.Uninterruptibles;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.DrainEffect;
import io.roster.proto.v1.DrainResponse;
import io.roster.proto.v1.InstanceSelector;
import io.roster.proto.v1.Propagation;
import io.roster.proto.v1.RehearseRequest;
import io.roster.proto.v1.ServiceEffect;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.Invocation;
import io.roster.server.cli.command.common.Table;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The timeout of one drain. The server waits for subscribers, and the command then waits for clients that poll. It takes
 * their time from the drain's response, so later changes of a service do not prolong it. Used by one thread.
 */
final class DrainWait {

    /** The longest wait that a server accepts. */
    private static final long MAX_SERVER_MS = 30_000;

    /** What subscribers get without a timeout. Clients that poll then get all the time that they need. */
    private static final long DEFAULT_SERVER_MS = 15_000;

    private static final long PROGRESS_MS = 10_000;

    private final Connection server;
    private final InstanceSelector selector;
    private final Invocation invocation;
    private final @Nullable Duration timeout;
    private final long startNanos = System.nanoTime();
    private boolean isTooShort;

    /** Starts the wait. The timeout is null if the user has given none. */
    DrainWait(Connection server, InstanceSelector selector, Invocation invocation, @Nullable Duration timeout) {
        this.server = server;
        this.selector = selector;
        this.invocation = invocation;
        this.timeout = timeout;
    }

    long serverTimeoutMs() {
        return timeout == null ? DEFAULT_SERVER_MS : Math.min(timeout.toMillis(), MAX_SERVER_MS);
    }

    /** Waits for clients that poll if the timeout allows it, and returns the result that holds afterwards. */
    DrainResponse finish(DrainResponse drained) {
        Propagation report = drained.getPropagation();
        if (!awaitPolls(report.getPollingMs(), report.getPollingClients())) {
            return drained;
        }
        DrainResponse.Builder result = drained.toBuilder();
        result.getPropagationBuilder()
                .setComplete(true)
                .clearProblem()
                .clearPollingMs()
                .clearPollingClients();
        return result.build();
    }

    /** The same for a host, a zone or an application. */
    DrainEffect finish(DrainEffect effect) {
        if (!awaitPolls(effect.getPollingMs(), effect.getPollingClients())) {
            return effect;
        }
        DrainEffect.Builder result =
                effect.toBuilder().setComplete(true).clearPollingMs().clearPollingClients();
        result.getServicesBuilderList().forEach(ServiceEffect.Builder::clearProblem);
        return result.build();
    }

    /** The error for a result that is not complete. */
    CommandException unconfirmed() {
        return new CommandException(
                isTooShort
                        ? "the drain is in effect, but clients that poll may still use the old list. To wait for them, repeat the command without --timeout"
                        : "the drain is in effect, but not all subscribers have confirmed the new list yet. Repeat the command to wait again");
    }

    private boolean awaitPolls(long pollingMs, String pollingClients) {
        if (pollingMs == 0) {
            return false;
        }
        long endMs = elapsedMs() + pollingMs;
        isTooShort = timeout != null && endMs > timeout.toMillis();
        if (isTooShort) {
            return false;
        }
        // A server of 0.9 does not name them.
        String clients = pollingClients.isEmpty() ? "clients that poll" : Table.printable(pollingClients);
        for (long leftMs = pollingMs; leftMs > 0; leftMs = endMs - elapsedMs()) {
            invocation.progress(
                    "The drain is in effect. Waiting another " + (leftMs + 999) / 1_000 + " s for " + clients + ".");
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(Math.min(leftMs, PROGRESS_MS)));
        }
        if (!isStillDrained()) {
            throw new CommandException("a selected instance is not drained, because the drain was ended or the instance"
                    + " has registered during the wait. Repeat the command to drain it");
        }
        return true;
    }

    /** This is a dry run: a second drain would overrule an operator who has ended the first one. */
    private boolean isStillDrained() {
        RehearseRequest request =
                RehearseRequest.newBuilder().setSelector(selector).build();
        try {
            DrainEffect now = server.drains().rehearse(request);
            return now.getAlreadyDrained() == now.getInstances();
        } catch (StatusRuntimeException failure) {
            if (failure.getStatus().getCode() == Status.Code.NOT_FOUND) {
                // The instances have deregistered.
                return true;
            }
            throw failure;
        }
    }

    private long elapsedMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }
}
