// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.grpc.Metadata;
import io.grpc.Status;
import io.roster.client.RosterException;

/**
 * A server has rejected a request.
 *
 * @param retryAfterMs the delay that it asks for before the next attempt, or 0
 */
public record Rejection(RosterException exception, long retryAfterMs) {

    private static final Metadata.Key<String> RETRY_PUSHBACK =
            Metadata.Key.of("grpc-retry-pushback-ms", Metadata.ASCII_STRING_MARSHALLER);

    /** The delay in the trailers of a failed call, or 0. */
    static long retryAfterMsOf(Throwable failure) {
        Metadata trailers = Status.trailersFromThrowable(failure);
        String text = trailers == null ? null : trailers.get(RETRY_PUSHBACK);
        return text == null || !text.matches("\\d{1,9}") ? 0 : Long.parseLong(text);
    }

    /** Whether the server is only too busy for the request at the moment. */
    public boolean asksForRetry() {
        return retryAfterMs > 0 && exception.code() == RosterException.Code.RESOURCE_EXHAUSTED;
    }
}
