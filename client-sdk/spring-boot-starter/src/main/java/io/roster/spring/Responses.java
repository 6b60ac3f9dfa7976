// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import io.roster.client.RosterException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Interprets the futures of the client. */
final class Responses {

    private static final Logger log = LoggerFactory.getLogger(Responses.class);

    private Responses() {}

    /** Throws the client's own exception. */
    static void awaitConfirmation(CompletableFuture<Void> request) {
        try {
            request.join();
        } catch (CompletionException failure) {
            throw failure.getCause() instanceof RosterException cause ? cause : failure;
        }
    }

    /** Only warns of a timeout, after which the client goes on with a registration or deregistration. */
    static void awaitOrContinue(CompletableFuture<Void> request) {
        try {
            awaitConfirmation(request);
        } catch (RosterException failure) {
            if (!isTimeout(failure)) {
                throw failure;
            }
            log.warn("the registry is updated as soon as a server answers: {}", failure.getMessage());
        }
    }

    static boolean isPendingOrAccepted(CompletableFuture<Void> request) {
        return !request.isDone()
                || request.handle((unused, failure) -> failure == null || isTimeout(failure))
                        .join();
    }

    static boolean isTimeout(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof RosterException known && known.code() == RosterException.Code.TIMEOUT;
    }
}
