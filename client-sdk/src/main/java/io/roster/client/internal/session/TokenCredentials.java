// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.grpc.CallCredentials;
import io.grpc.Metadata;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Adds the current access token to each call. The loop sets the token; gRPC reads it on any thread. */
final class TokenCredentials extends CallCredentials {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");

    private final @Nullable TokenFile file;
    private volatile @Nullable String token;

    /** With a file, each call reads its token from there. */
    TokenCredentials(@Nullable TokenFile file) {
        this.file = file;
    }

    void set(String accessToken) {
        token = accessToken;
    }

    @Override
    public void applyRequestMetadata(RequestInfo call, Executor executor, MetadataApplier applier) {
        if (file == null) {
            applier.apply(headers(token));
        } else {
            // This is gRPC's executor for blocking work, also on a channel with a direct executor.
            executor.execute(() -> applier.apply(headers(file.current())));
        }
    }

    private static Metadata headers(@Nullable String current) {
        Metadata headers = new Metadata();
        if (current != null) {
            // gRPC would log a header with a control character, such as the line break at the end of a file.
            headers.put(AUTHORIZATION, "Bearer " + CONTROL.matcher(current).replaceAll(""));
        }
        return headers;
    }
}
