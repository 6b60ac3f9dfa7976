// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.setup;

import io.roster.client.RosterClient;
import io.roster.client.RosterException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Interprets the futures of the client. */
public final class Responses {

    private static final Logger log = LoggerFactory.getLogger(Responses.class);

    private static final long OFFLINE_CHECK_MS = 50;

    private Responses() {}

    /** Throws the client's own exception. */
    public static void awaitConfirmation(CompletableFuture<Void> request) {
        try {
            request.join();
        } catch (CompletionException failure) {
            throw failure.getCause() instanceof RosterException cause ? cause : failure;
        }
    }

    /**
     * Only warns if no server responds, because the client goes on with a registration or deregistration. It does not
     * wait for a client that has waited in vain already.
     */
    public static void awaitOrContinue(CompletableFuture<Void> request, RosterClient client) {
        CompletableFuture<Void> ended = request.exceptionally(failure -> null);
        while (!request.isDone() && !client.isOffline()) {
            ended.copy()
                    .completeOnTimeout(null, OFFLINE_CHECK_MS, TimeUnit.MILLISECONDS)
                    .join();
        }
        if (!request.isDone()) {
            warnOfOutage(Objects.requireNonNullElse(client.serverStatus().lastError(), "no connection"));
            var unused = request.exceptionally(failure -> {
                if (!isTimeout(failure)) {
                    log.warn(
                            "the registration of this instance could not be updated in Roster: {}",
                            failure.getMessage());
                }
                return null;
            });
            return;
        }
        try {
            awaitConfirmation(request);
        } catch (RosterException failure) {
            if (!isTimeout(failure)) {
                throw failure;
            }
            warnOfOutage(String.valueOf(failure.getMessage()));
        }
    }

    private static void warnOfOutage(String cause) {
        log.warn(
                "no Roster server responds ({}). The registration of this instance will be updated as"
                        + " soon as one does. {}",
                cause,
                Advice.UNREACHABLE);
    }

    public static boolean isPendingOrAccepted(CompletableFuture<Void> request) {
        return !request.isDone()
                || request.handle((unused, failure) -> failure == null || isTimeout(failure))
                        .join();
    }

    public static boolean isTimeout(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof RosterException known && known.code() == RosterException.Code.TIMEOUT;
    }
}
