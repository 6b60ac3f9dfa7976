// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.nacos;

import com.google.common.base.Suppliers;
import io.roster.server.migration.source.SourceAddress;
import io.roster.server.migration.source.SourceLoad;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.function.Supplier;

/** Sends requests with the method PATCH, which {@code HttpURLConnection} rejects. Thread: any that may wait. */
final class PatchRequests {
    /** It starts a thread, and most migrations never need it. */
    private final Supplier<HttpClient> client = Suppliers.memoize(() -> HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build());

    /** Returns the status code. The body of the response is not read. */
    int send(URI uri, String token) throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(uri)
                .method("PATCH", HttpRequest.BodyPublishers.noBody())
                .timeout(Duration.ofMillis(SourceAddress.TIMEOUT_MS))
                .header("User-Agent", SourceLoad.APP);
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        try {
            HttpResponse<InputStream> response =
                    client.get().send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
            response.body().close();
            return response.statusCode();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("the request was interrupted", interrupted);
        }
    }
}
