// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.pkce.CodeChallenge;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/**
 * An OpenID Connect provider for one login at a time, of the user {@code alice}. A test adds the rules of the product that
 * it stands for. Thread: any.
 */
final class MockProvider implements AutoCloseable {

    static final String CODE = "the:code";

    /** The requests to the device and token endpoints. */
    final List<Request> requests = new CopyOnWriteArrayList<>();

    /** Gives the error for a request, as {@code code: description}; empty to accept it. */
    volatile Function<Request, String> rules = request -> "";

    volatile Map<String, Object> claims = Map.of();
    volatile List<String> methods = List.of("client_secret_basic", "client_secret_post");
    volatile String pageField = "verification_uri";
    volatile int pendingStatus = 400;

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private volatile ECKey key = newKey();

    /** The parameters with which the present login has started. */
    private volatile Map<String, String> start = Map.of();

    private volatile boolean isConfirmed;

    /**
     * @param basic {@code id:secret} from the header; empty without one
     */
    record Request(boolean isStart, String basic, Map<String, String> form) {
        String get(String name) {
            return form.getOrDefault(name, "");
        }

        boolean isOfDevice() {
            return isStart || form.containsKey("device_code");
        }

        /** {@code id:secret}, from the header or else the body. */
        String credentials() {
            return basic.isEmpty() ? get("client_id") + ':' + get("client_secret") : basic;
        }
    }

    private record Response(int status, Map<String, Object> json) {}

    MockProvider() throws IOException {
        server.createContext("/", this::serve);
        server.start();
    }

    String issuer() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    void confirmDevice() {
        isConfirmed = true;
    }

    /** Logs in at the page that the console opens, and returns the parameters of the callback. */
    Map<String, String> logIn(String url) {
        Map<String, String> query = parameters(URI.create(url).getRawQuery());
        start = query;
        isConfirmed = true;
        return Map.of("state", query.getOrDefault("state", ""), "code", CODE);
    }

    /** The new key has the ID of the old one. */
    void replaceKey() {
        key = newKey();
    }

    @Override
    public void close() {
        server.stop(0);
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            Response response = switch (exchange.getRequestURI().getPath()) {
                case "/keys" -> new Response(200, new JWKSet(key).toJSONObject());
                case "/device" -> respond(read(exchange, true));
                case "/token" -> respond(read(exchange, false));
                default -> discovery();
            };
            exchange.getResponseHeaders().set("Content-Type", "application/json; charset=utf-8");
            exchange.sendResponseHeaders(response.status(), 0);
            exchange.getResponseBody()
                    .write(JSONObjectUtils.toJSONString(response.json()).getBytes(UTF_8));
        }
    }

    private Response discovery() {
        return new Response(
                200,
                Map.of(
                        "issuer", issuer(),
                        "jwks_uri", issuer() + "/keys",
                        "authorization_endpoint", issuer() + "/auth",
                        "device_authorization_endpoint", issuer() + "/device",
                        "token_endpoint", issuer() + "/token",
                        "token_endpoint_auth_methods_supported", methods));
    }

    private static Request read(HttpExchange exchange, boolean isStart) throws IOException {
        String header = exchange.getRequestHeaders().getFirst("Authorization");
        String basic = header == null ? "" : new String(Base64.getDecoder().decode(header.substring(6)), UTF_8);
        return new Request(
                isStart, basic, parameters(new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
    }

    private Response respond(Request request) {
        requests.add(request);
        String error = rules.apply(request);
        if (!error.isEmpty()) {
            return error(error.startsWith("invalid_client") ? 401 : 400, error);
        }
        if (request.isStart()) {
            start = request.form();
            isConfirmed = false;
            return new Response(
                    200,
                    Map.of("device_code", CODE, "user_code", "ABCD", pageField, issuer() + "/page", "expires_in", 600));
        }
        if (!CODE.equals(request.get(request.isOfDevice() ? "device_code" : "code"))
                || !start.getOrDefault("code_challenge", "").equals(challenge(request.get("code_verifier")))) {
            return error(400, "invalid_grant: wrong code or verifier");
        }
        return isConfirmed
                ? new Response(200, Map.of("access_token", "a", "token_type", "bearer", "id_token", idToken(request)))
                : error(pendingStatus, "authorization_pending: wait");
    }

    private static Response error(int status, String error) {
        String[] parts = error.split(": ", 2);
        return new Response(status, Map.of("error", parts[0], "error_description", parts[1]));
    }

    private static String challenge(String verifier) {
        return verifier.isEmpty()
                ? ""
                : CodeChallenge.compute(CodeChallengeMethod.S256, new CodeVerifier(verifier))
                        .getValue();
    }

    private String idToken(Request request) {
        String client = request.credentials().replaceFirst(":.*", "");
        JWTClaimsSet.Builder all = new JWTClaimsSet.Builder()
                .issuer(issuer())
                .subject("alice")
                .audience(client)
                .claim("azp", client)
                .claim("nonce", start.get("nonce"))
                .claim("exp", Instant.now().getEpochSecond() + 3_600);
        claims.forEach(all::claim);
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("only").build(), all.build());
        try {
            token.sign(new ECDSASigner(key));
        } catch (JOSEException failure) {
            throw new IllegalStateException(failure);
        }
        return token.serialize();
    }

    private static Map<String, String> parameters(String encoded) {
        Map<String, String> all = new HashMap<>();
        URLUtils.parseParameters(encoded).forEach((name, values) -> all.put(name, String.join(",", values)));
        return all;
    }

    private static ECKey newKey() {
        try {
            return new ECKeyGenerator(Curve.P_256).keyID("only").generate();
        } catch (JOSEException failure) {
            throw new IllegalStateException(failure);
        }
    }
}
