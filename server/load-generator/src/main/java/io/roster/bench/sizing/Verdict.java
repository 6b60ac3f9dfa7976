// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.sizing;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Locale;
import java.util.Optional;

/**
 * Whether a cluster carries a load.
 *
 * @param reason sentences for the user
 */
public record Verdict(Result result, String reason) {

    /** An event loop that is so busy queues its work. */
    private static final double SATURATED = 0.85;

    // What the generator needs, by estimate.
    private static final int SPARE_FILES = 200;
    private static final long CLIENT_BYTES = 40_000;
    private static final long SUBSCRIPTION_BYTES = 400;
    private static final long LISTED_INSTANCE_BYTES = 400;

    private static final String LARGER_MACHINE =
            " Run it on an idle machine with more cores, or split the load over several machines.";

    /** The three verdicts. */
    public enum Result {
        CARRIED,
        NOT_CARRIED,
        /** The generator was the limit, or may have been. */
        INCONCLUSIVE
    }

    /** The verdict on a load that this process cannot generate. Empty if it may. */
    public static Optional<Verdict> inAdvance(Load load) {
        long files = load.clients() + (long) SPARE_FILES;
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                && system.getMaxFileDescriptorCount() < files) {
            return Optional.of(new Verdict(
                    Result.INCONCLUSIVE,
                    String.format(
                            Locale.ROOT,
                            "The generator may open only %d files, but needs %d. Raise the limit with ulimit -n.",
                            system.getMaxFileDescriptorCount(),
                            files)));
        }
        long listBytes = SUBSCRIPTION_BYTES + LISTED_INSTANCE_BYTES * load.instances() / load.services();
        long bytes = load.clients() * (CLIENT_BYTES + load.subscriptions() * listBytes)
                + 2 * LISTED_INSTANCE_BYTES * load.instances();
        if (bytes > Runtime.getRuntime().maxMemory()) {
            return Optional.of(new Verdict(
                    Result.INCONCLUSIVE,
                    String.format(
                            Locale.ROOT,
                            "The generator needs a larger heap. Set JDK_JAVA_OPTIONS=-Xmx%dm.",
                            (2 * bytes) >> 20)));
        }
        return Optional.empty();
    }

    /**
     * Judges a run. The cluster is blamed only for what the generator cannot have caused.
     *
     * @param clientsPerMachine how many clients the servers certainly accept from one address
     */
    public static Verdict of(Load load, Outcome outcome, long clientsPerMachine) {
        Outcome.Failure failure = outcome.failure();
        if (failure == null) {
            double p99Ms = Math.max(outcome.replies().p99Ms(), outcome.pushes().p99Ms());
            long allowedMs = load.maxLatency().toMillis();
            return p99Ms <= allowedMs
                    ? new Verdict(
                            Result.CARRIED,
                            String.format(
                                    Locale.ROOT,
                                    "No request failed, all lists were right, and 99 %% of the changes took at most %.1f ms.",
                                    p99Ms))
                    : late(
                            String.format(
                                    Locale.ROOT,
                                    "The slowest 1 %% of the changes took %.1f ms or more, but %d ms are allowed.",
                                    p99Ms,
                                    allowedMs),
                            p99Ms - allowedMs,
                            outcome.generator());
        }
        if (failure.kind() == Outcome.Failure.Kind.LATE) {
            return late(failure.reason(), failure.delayMs(), outcome.generator());
        }
        if (failure.kind() == Outcome.Failure.Kind.CLIENT_REJECTED
                && outcome.clients() + LoadClients.CONNECTING_AT_ONCE >= clientsPerMachine) {
            return new Verdict(
                    Result.INCONCLUSIVE,
                    String.format(
                            Locale.ROOT,
                            "%s One machine may be limited to %d clients. Split the load over several machines.",
                            failure.reason(),
                            clientsPerMachine));
        }
        return new Verdict(Result.NOT_CARRIED, failure.reason());
    }

    /** A change passes the generator twice: when it is sent, and when its reply or push is read. */
    private static Verdict late(String reason, double excessMs, Outcome.Generator generator) {
        if (generator.busyShare() >= SATURATED) {
            return new Verdict(
                    Result.INCONCLUSIVE,
                    String.format(
                            Locale.ROOT,
                            "%s But the generator itself was %.0f %% busy.%s",
                            reason,
                            100 * generator.busyShare(),
                            LARGER_MACHINE));
        }
        if (2 * generator.longestStallMs() >= excessMs) {
            return new Verdict(
                    Result.INCONCLUSIVE,
                    String.format(
                            Locale.ROOT,
                            "%s But the generator itself stood still for %.0f ms.%s",
                            reason,
                            generator.longestStallMs(),
                            LARGER_MACHINE));
        }
        return new Verdict(Result.NOT_CARRIED, reason);
    }
}
