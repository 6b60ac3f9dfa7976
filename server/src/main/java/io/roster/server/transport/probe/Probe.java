// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.probe;

import io.roster.server.core.model.HealthCheck;
import io.roster.server.health.probe.ProbeResult;
import io.roster.server.health.probe.ProbeResult.Outcome;
import io.roster.server.health.probe.Prober.Closing;
import io.roster.server.transport.netty.ConnectFailure;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One connection to an instance. Its first result counts. Thread: any. */
final class Probe {

    /** The system gives a connection up after this time at the earliest. The JDK reports that like a refusal. */
    private static final long SYSTEM_TIMEOUT_MS = 3_000;

    private final String host;
    private final InetSocketAddress address;
    private final HealthCheck check;
    private final Closing closing;
    private final Consumer<ProbeResult> done;
    private final AtomicBoolean isDone = new AtomicBoolean();
    private final long startNs = System.nanoTime();

    /**
     * @param host the name or IP address that the instance has registered
     * @param address where the connection goes
     */
    Probe(String host, InetSocketAddress address, HealthCheck check, Closing closing, Consumer<ProbeResult> done) {
        this.host = host;
        this.address = address;
        this.check = check;
        this.closing = closing;
        this.done = done;
    }

    InetSocketAddress address() {
        return address;
    }

    Authority authority() {
        return Authority.of(host, address.getPort(), check);
    }

    HealthCheck check() {
        return check;
    }

    /** The value of SO_LINGER: 0 resets the connection, and -1 turns the option off. */
    int linger() {
        return closing == Closing.RESET ? 0 : -1;
    }

    /** What is left of the timeout; at least 1. */
    long remainingMs() {
        return Math.max(1, check.timeoutMs() - tookMs());
    }

    private long tookMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
    }

    void end(Outcome outcome, String detail) {
        if (isDone.compareAndSet(false, true)) {
            done.accept(new ProbeResult(outcome, detail, tookMs()));
        }
    }

    /** The instance has accepted the connection, and closed it without a response. */
    void endDropped(String detail) {
        if (isDone.compareAndSet(false, true)) {
            Outcome outcome = check.type() == HealthCheck.Type.TCP ? Outcome.PASSED : Outcome.FAILED;
            done.accept(new ProbeResult(outcome, detail, tookMs(), true));
        }
    }

    /** Whether it is part of crash detection, which must know if the connection stays open. */
    boolean watchesConnection() {
        return closing == Closing.NORMAL;
    }

    /** The timeout has passed. */
    void endLate() {
        end(Outcome.NO_ANSWER, "no response within " + check.timeoutMs() + " ms");
    }

    /** The connection could not be opened. */
    void endUnconnected(@Nullable Throwable failure) {
        switch (ConnectFailure.of(failure)) {
            case REFUSED ->
                end(tookMs() < SYSTEM_TIMEOUT_MS ? Outcome.REFUSED : Outcome.NO_ANSWER, "connection refused");
            case RESET -> endDropped("the connection was accepted, then reset");
            case TIMEOUT -> endLate();
            case NO_ROUTE -> end(Outcome.NO_ANSWER, "no route to the host");
            case LOCAL ->
                end(
                        Outcome.NOT_RUN,
                        "this server could not connect: it has no file descriptors or ports left, or no permission");
            case OTHER ->
                end(
                        Outcome.NO_ANSWER,
                        failure instanceof ConnectException ? "the network is not reachable" : "no connection");
        }
    }
}
