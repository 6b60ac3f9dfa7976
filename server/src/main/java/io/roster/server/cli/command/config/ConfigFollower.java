// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.AcknowledgeConfigRequest;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ConnectionOptions;
import io.roster.server.cli.command.common.OutputFile;
import java.io.IOException;
import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the contents of a configuration one at a time, across reconnects. A deletion or an outage delivers nothing.
 * A version that the target rejects is delivered again until it is accepted or replaced. A version with ciphertext is
 * rejected without a delivery, and the server sends it again when the grants change. Used by one thread; only
 * {@link #leave} is for any.
 */
final class ConfigFollower {

    /** Changes in quick succession cause one reload. */
    private static final long QUIET_MS = 500;

    /** A configuration that never stops changing is delivered this often. */
    private static final long MAX_DELAY_MS = 5_000;

    private static final long RETRY_MS = 1_000;

    /** The pause before a rejected version is delivered again doubles up to this. */
    private static final long MAX_REDELIVERY_MS = 60_000;

    private final GetConfigRequest request;
    private final boolean reports;
    private final Function<Configuration, String> ciphertextProblem;
    private final Target target;
    private final OutputFile file;
    private final @Nullable FormerFile former;
    private final Consumer<String> warnings;
    private volatile @Nullable ConfigWatch watch;

    /** Whether the last attempt to watch has received an event. */
    private boolean wasAnswered;

    /** Whether the state at the start has been handled. */
    private boolean isRunning;

    /** Keeps a member that is behind from sending an older version. */
    private long afterRevision;

    private @Nullable Configuration delivered;

    /** The last accepted version that was not a canary. */
    private @Nullable Configuration stable;

    private String error = "";

    /** Whether the application may still use a canary that was rolled back, and that no version has replaced. */
    private boolean keepsCanary;

    /** The pause before the next attempt with the delivered version; 0 if there is to be none. */
    private long redeliveryMs;

    private long attemptEndNanos;

    /** Where the contents go. */
    interface Target {
        /** Returns why the version is rejected, or an empty string. */
        String deliver(Configuration config) throws IOException;
    }

    /**
     * @param reports whether the target knows if a version was applied
     * @param ciphertextProblem returns why the target must not get a version, or an empty string
     * @param file what the target writes, which others may change or delete
     * @param former null unless the target is a regular file
     */
    ConfigFollower(
            GetConfigRequest request,
            boolean reports,
            Function<Configuration, String> ciphertextProblem,
            Target target,
            OutputFile file,
            @Nullable FormerFile former,
            Consumer<String> warnings) {
        this.request =
                request.toBuilder().setProcess(UUID.randomUUID().toString()).build();
        this.reports = reports;
        this.ciphertextProblem = ciphertextProblem;
        this.target = target;
        this.file = file;
        this.former = former;
        this.warnings = warnings;
    }

    /**
     * Runs until it is done or interrupted.
     *
     * @throws StatusRuntimeException if the first watch fails at once, or access is denied
     * @throws CommandException if the version at the start has ciphertext
     */
    void follow(Connection first, ConnectionOptions servers, BooleanSupplier isDone) throws IOException {
        try {
            followAcrossOutages(first, servers, isDone);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } finally {
            watch = null;
        }
    }

    private void followAcrossOutages(Connection first, ConnectionOptions servers, BooleanSupplier isDone)
            throws IOException, InterruptedException {
        for (boolean isFirst = true; !isDone.getAsBoolean(); isFirst = false) {
            wasAnswered = false;
            try (Connection server = isFirst ? first : servers.open()) {
                followOn(server, isDone);
            } catch (StatusRuntimeException failure) {
                // A watch also ends when its login is revoked. Only the next attempt shows whether access is gone.
                if (wasAnswered) {
                    warnings.accept("the watch has ended (" + failure.getMessage() + "); reconnecting");
                } else if (isFirst || isPermanent(failure)) {
                    throw failure;
                }
                Thread.sleep(ThreadLocalRandom.current().nextLong(RETRY_MS / 2, RETRY_MS * 3 / 2));
            }
        }
    }

    private static boolean isPermanent(StatusRuntimeException failure) {
        return switch (failure.getStatus().getCode()) {
            case UNAUTHENTICATED, PERMISSION_DENIED, INVALID_ARGUMENT -> true;
            default -> false;
        };
    }

    private void followOn(Connection server, BooleanSupplier isDone) throws IOException, InterruptedException {
        ConfigWatch current = new ConfigWatch(server, request);
        boolean isReporting = needsReports();
        current.start(afterRevision, delivered == null ? 0 : delivered.getRevision(), isReporting, !file.isStandard());
        watch = current;
        boolean owesReport = false;
        while (!isDone.getAsBoolean()) {
            ConfigEvent event = current.poll(RETRY_MS);
            if (event != null && event.getUnconfirmed() && !ConfigWatch.hasVersion(event)) {
                wasAnswered = true;
            } else if (event != null) {
                if (!wasAnswered && delivered == null && !ConfigWatch.hasVersion(event)) {
                    // A watch accepts names that no configuration can have. A read rejects them.
                    deliver(current.read());
                }
                wasAnswered = true;
                ConfigEvent last = delivered == null ? event : afterQuiet(current, event);
                if (last.getFailure().getLoginOutdated()) {
                    // A secret waits for a new login, which the next connection makes.
                    return;
                }
                onEvent(current, last);
                isRunning = true;
                owesReport = isReporting;
            } else if (wasAnswered) {
                // Only now is it known that the version is still current.
                owesReport |= redeliverIfDue();
            }
            if (isReporting != needsReports()) {
                endOnPurpose(current, isReporting);
                return;
            }
            if (owesReport) {
                owesReport = !current.report(report());
            }
        }
    }

    /** A target that cannot confirm a version reports only while it rejects one. That takes another watch. */
    private boolean needsReports() {
        return reports || !error.isEmpty();
    }

    private static void endOnPurpose(ConfigWatch current, boolean isReporting) {
        if (isReporting) {
            current.report(AcknowledgeConfigRequest.newBuilder().setLeaving(true));
        }
    }

    private AcknowledgeConfigRequest.Builder report() {
        AcknowledgeConfigRequest.Builder report = AcknowledgeConfigRequest.newBuilder();
        if (delivered != null) {
            return report.setRevision(delivered.getRevision()).setError(error);
        }
        return keepsCanary ? report.addRestartProperties("(the whole file)") : report;
    }

    private static ConfigEvent afterQuiet(ConfigWatch current, ConfigEvent first) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(MAX_DELAY_MS);
        ConfigEvent all = first;
        while (all.hasConfig() && deadline - System.nanoTime() > 0) {
            ConfigEvent next = current.poll(QUIET_MS);
            if (next == null) {
                break;
            }
            all = ConfigWatch.merged(all, next);
        }
        return all;
    }

    private void onEvent(ConfigWatch current, ConfigEvent event) throws IOException {
        if (event.hasFailure()) {
            warnings.accept(
                    event.getFailure().getReason() + (delivered == null ? "; waiting" : "; keeping the last content"));
        } else if (event.hasConfig()) {
            Configuration config = event.getConfig();
            deliver(config.hasContent() ? config : config.getRemoved() ? null : current.read());
        }
        if (event.getRevision() != 0) {
            // A new version may have a lower revision: after a restored backup.
            afterRevision = event.hasConfig() ? event.getRevision() : Math.max(afterRevision, event.getRevision());
        }
    }

    private void deliver(@Nullable Configuration config) throws IOException {
        if (config == null && delivered != null && !delivered.getGray().isEmpty()) {
            rollBack(delivered);
        }
        if (config == null) {
            redeliveryMs = 0;
            warnings.accept("configuration " + request.getKey().getDataId() + " does not exist; "
                    + (delivered == null ? "waiting for it" : "keeping its last content"));
            return;
        }
        if (needsDelivery(config)) {
            if (delivered == null && former != null && !config.getGray().isEmpty()) {
                former.save();
            }
            attempt(config, RETRY_MS);
            if (!error.isEmpty()) {
                warnings.accept("revision " + config.getRevision() + " is rejected: " + error);
            }
        }
        onDelivered(config);
    }

    private boolean needsDelivery(Configuration config) throws IOException {
        if (delivered == null || !delivered.getContent().equals(config.getContent())) {
            return true;
        }
        if (!error.isEmpty()) {
            return delivered.getRevision() != config.getRevision();
        }
        return !file.isStream()
                && !Arrays.equals(
                        file.presentContent(), config.getContentBytes().toByteArray());
    }

    /** A canary was rolled back, and the configuration has no stable version: it is new, or was deleted. */
    private void rollBack(Configuration canary) throws IOException {
        if (stable != null) {
            deliver(stable);
        } else if (former != null) {
            FormerFile.Result result = former.restore(canary.getContentBytes().toByteArray());
            warnings.accept("revision " + canary.getRevision() + " was rolled back; " + result.text());
            keepsCanary = !result.isComplete() && (keepsCanary || error.isEmpty());
            delivered = null;
            error = "";
        }
    }

    /** Returns whether the result has changed. */
    private boolean redeliverIfDue() throws IOException {
        if (delivered == null
                || redeliveryMs == 0
                || System.nanoTime() - attemptEndNanos < TimeUnit.MILLISECONDS.toNanos(redeliveryMs)) {
            return false;
        }
        String before = error;
        Configuration config = delivered;
        attempt(config, Math.min(2 * redeliveryMs, MAX_REDELIVERY_MS));
        onDelivered(config);
        return !error.equals(before);
    }

    private void attempt(Configuration config, long pauseIfRejectedMs) throws IOException {
        String problem = ciphertextProblem.apply(config);
        if (!problem.isEmpty() && !isRunning) {
            throw new CommandException(problem);
        }
        error = problem.isEmpty() ? target.deliver(config) : problem;
        redeliveryMs = error.isEmpty() || !problem.isEmpty() ? 0 : pauseIfRejectedMs;
        attemptEndNanos = System.nanoTime();
    }

    private void onDelivered(Configuration config) {
        delivered = config;
        if (error.isEmpty() && config.getGray().isEmpty()) {
            stable = config;
        }
    }

    /** Reports an orderly exit, so that a rollout does not count a crash. */
    void leave() {
        ConfigWatch last = watch;
        if (last != null) {
            endOnPurpose(last, reports);
        }
    }
}
