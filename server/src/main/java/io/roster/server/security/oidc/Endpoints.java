// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.oidc;

import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import io.roster.server.text.Text;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A provider's endpoints, and requests to them with bounded time and size. Immutable; requests block.
 *
 * @param metadata the discovery document
 * @param dateMs the provider's time of day when it was fetched; 0 if the provider does not say
 */
record Endpoints(Issuer issuer, Map<String, Object> metadata, long dateMs) {

    private static final int TIMEOUT_MS = 10_000;
    private static final int MAX_RESPONSE_BYTES = 1 << 20;

    /** The header in which {@link #send} passes on the provider's time, in milliseconds since 1970. */
    private static final String DATE_MS = "Roster-Date-Ms";

    /** Fetches the discovery document. */
    static Endpoints discover(Issuer issuer) throws IOException, ParseException {
        URI url = URI.create(issuer.id().replaceFirst("/$", "") + "/.well-known/openid-configuration");
        HTTPResponse response = new Endpoints(issuer, Map.of(), 0).send(new HTTPRequest(HTTPRequest.Method.GET, url));
        Map<String, Object> metadata = json(url, response);
        String named = String.valueOf(metadata.get("issuer"));
        if (!issuer.id().equals(named)) {
            throw new IOException("issuer in " + url + ": " + Text.shown(named) + " (expected: " + issuer.id() + ')');
        }
        return new Endpoints(issuer, metadata, Long.parseLong(response.getHeaderValue(DATE_MS)));
    }

    boolean has(String name) {
        return metadata.get(name) != null;
    }

    URI url(String name) throws IOException {
        String text = String.valueOf(metadata.get(name));
        URI url = Issuer.secureUrl(text);
        if (url == null) {
            throw new IOException(name + ": " + Text.shown(text) + " (expected: " + Issuer.SECURE_URLS + ')');
        }
        return url;
    }

    Map<String, Object> get(URI url) throws IOException, ParseException {
        return json(url, send(new HTTPRequest(HTTPRequest.Method.GET, url)));
    }

    private static Map<String, Object> json(URI url, HTTPResponse response) throws IOException, ParseException {
        if (!response.indicatesSuccess()) {
            throw new IOException(url + " responded with status " + response.getStatusCode());
        }
        Map<String, Object> json = JSONObjectUtils.parse(response.getBody());
        if (json == null) {
            throw new ParseException("the response is null", 0);
        }
        return json;
    }

    /** Sends a request. The library's own method would read a response of any size. */
    HTTPResponse send(HTTPRequest request) throws IOException {
        request.setConnectTimeout(TIMEOUT_MS);
        request.setReadTimeout(TIMEOUT_MS);
        request.setFollowRedirects(false);
        Issuer.CaFile caFile = issuer.caFile();
        request.setSSLSocketFactory(caFile == null ? null : caFile.sockets());
        request.setAccept("application/json, */*");
        HttpURLConnection connection = request.toHttpURLConnection();
        try {
            int status = connection.getResponseCode();
            if (status >= 500) {
                throw new IOException(request.getURI() + " responded with status " + status);
            }
            HTTPResponse response = new HTTPResponse(status);
            response.setHeader("Content-Type", connection.getContentType());
            // A cache keeps the date of a response, and says how many seconds ago that was (RFC 9111, 5.1).
            long ageMs = 1_000L * Math.max(0, connection.getHeaderFieldInt("Age", 0));
            response.setHeader(DATE_MS, Long.toString(connection.getDate() == 0 ? 0 : connection.getDate() + ageMs));
            InputStream body = status < 400 ? connection.getInputStream() : connection.getErrorStream();
            response.setBody(body == null ? "" : read(body));
            return response;
        } finally {
            connection.disconnect();
        }
    }

    private static String read(InputStream body) throws IOException {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        byte[] part = new byte[8_192];
        for (int count = body.read(part); count >= 0; count = body.read(part)) {
            all.write(part, 0, count);
            if (all.size() > MAX_RESPONSE_BYTES || System.nanoTime() - endNs > 0) {
                throw new IOException("response: too large or too slow (expected: at most 1 MiB within 10 s)");
            }
        }
        return all.toString(StandardCharsets.UTF_8);
    }
}
