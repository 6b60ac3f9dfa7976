// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.roster.server.fixture.Eventually;
import io.roster.server.fixture.TestCertificates;
import io.roster.server.security.AccessControl;
import io.roster.server.security.files.FileWatcher;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A provider that hangs or responds as no real one can be made to. SingleSignOnIT has the real one. */
class ProviderFaultsTest {

    private static final String HOST = "127.0.0.1";
    private static final String CONSOLE = "http://127.0.0.1:1/ui/";

    /** Responds to nothing until it is started. */
    private final HttpsServer provider =
            HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    private final String issuer = "https://127.0.0.1:" + provider.getAddress().getPort();
    private final ECKey key = new ECKeyGenerator(Curve.P_256).keyID("first").generate();
    private final AtomicInteger keyFetches = new AtomicInteger();
    private final AtomicLong nowMs = new AtomicLong();
    private final FileWatcher watch = new FileWatcher(new Workers());
    private final Path users;
    private final AccessControl access;

    private volatile String keys = new JWKSet(key).toString();
    private volatile String discovery = """
            {"issuer": "URL", "jwks_uri": "URL/keys", "authorization_endpoint": "URL/auth"}
            """.replace("URL", issuer);

    ProviderFaultsTest(@TempDir Path folder) throws Exception {
        TestCertificates ca = new TestCertificates("company");
        ca.certificateIn(folder.resolve("ca.pem"));
        provider.setHttpsConfigurator(new HttpsConfigurator(ca.clientContext(ca.issue("CN=provider"))));
        provider.createContext("/.well-known", exchange -> respond(exchange, discovery));
        provider.createContext("/keys", exchange -> {
            String present = keys;
            keyFetches.incrementAndGet();
            respond(exchange, present);
        });
        users = Files.writeString(folder.resolve("users.json"), """
                {"users": [{"name": "operator", "password": "%s"}],
                 "issuers": [{"name": "company", "issuer": "%s", "audience": "roster", "clientId": "roster", "caFile": "ca.pem",
                   "redirectUris": ["%s"], "rules": [{"claim": "sub", "value": "orders", "roles": ["ROLE_ADMIN"]}]}]}
                """.formatted(UsersText.SECRET, issuer, CONSOLE));
        access = AccessControl.of(
                users,
                AccountStore.NONE,
                new TokenKey(null, folder.resolve("data")),
                60_000,
                watch,
                new Workers(),
                nowMs::get);
    }

    @AfterEach
    void close() {
        provider.stop(0);
        access.close();
        watch.close();
    }

    @Test
    void aHangingProviderDelaysNoLocalUserAndFillsOnlyItsOwnQueue() throws Exception {
        List<CompletableFuture<SingleSignOn.Redirect>> logins =
                Stream.generate(this::startLogin).limit(61).toList();

        assertThat(Objects.requireNonNull(access.logins())
                        .login("operator", "secret", HOST)
                        .join()
                        .token())
                .isNotEmpty();
        assertRejected(token("first"), "try again");
        assertThatThrownBy(logins.get(59)::join).hasMessageContaining("too many logins are waiting");
        assertThatThrownBy(logins.get(60)::join).hasMessageContaining("too many logins from this address");

        provider.start();
        assertThat(logins.get(19).join().url()).contains("code_challenge_method=S256");
    }

    @Test
    void unknownKeysCauseOneFetchInFiveSeconds() throws Exception {
        startAndAwaitKeys();
        for (int i = 0; i < 20; i++) {
            assertRejected(token("unknown" + i), "try again");
        }

        nowMs.addAndGet(5_000);

        eventually(() -> assertRejected(token("unknown0"), "kid: unknown0"));
        assertThat(keyFetches).hasValue(2);
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = "first")
    void aNewKeyWithTheSameIdOrNoneCausesOneFetchInFiveSeconds(@Nullable String keyId) throws Exception {
        // A token that arrives before the first keys asks for another fetch. That one must not find the new key.
        assertRejected(token("first"), "try again");
        String old = startAndAwaitKeys();
        nowMs.addAndGet(5_000);
        eventually(() -> assertThat(keyFetches).hasValue(2));
        ECKey next = new ECKeyGenerator(Curve.P_256).keyID(keyId).generate();
        keys = new JWKSet(next).toString();
        String token = token(keyId, next);
        nowMs.addAndGet(5_000);

        eventually(() -> access.authenticator().authenticateToken(token));

        for (int i = 0; i < 20; i++) {
            assertThatThrownBy(() -> access.authenticator().authenticateToken(old));
        }
        assertThat(keyFetches).hasValue(3);
    }

    @Test
    void aNewCaNeedsNoChangeOfTheUsersFile() throws Exception {
        TestCertificates next = new TestCertificates("next");
        provider.setHttpsConfigurator(new HttpsConfigurator(next.clientContext(next.issue("CN=provider"))));
        provider.start();
        assertNoLogin(discovery, "certification path");
        Path file = Files.writeString(users.resolveSibling("ca.pem"), "half written");
        assertNoLogin(discovery, "contains no certificate");

        next.certificateIn(file);

        assertThat(startLogin().join().url()).startsWith(issuer);
    }

    @Test
    void keysSurviveAnOutageAndAReloadButNotTheirRemoval() throws Exception {
        String token = startAndAwaitKeys();
        keys = "<html>maintenance</html>";
        nowMs.addAndGet(300_000);
        eventually(() -> assertThat(keyFetches).hasValue(2));
        eventually(() -> assertRejected(token("unknown"), "keys cannot be loaded"));
        access.editor().createToken("backup", List.of()).join();
        assertThat(access.authenticator().authenticateToken(token).name()).isEqualTo("company#orders");

        keys = new JWKSet().toString();
        nowMs.addAndGet(5_000);

        eventually(() -> assertRejected(token, "first"));
    }

    @Test
    void aWrongDiscoveryDocumentStartsNoLogin() {
        provider.start();
        String right = discovery;
        assertThatThrownBy(access.signOn().startDevice("", HOST)::join).hasMessageContaining("has no device flow");

        assertNoLogin(right.replaceFirst(issuer, issuer + '/'), "(expected: " + issuer + ')');
        assertNoLogin(right.replace(issuer + "/auth", "javascript:void(0)"), "expected: an https URL");
        assertNoLogin(right + " ".repeat(1 << 20), "too large");
        for (String junk : List.of("<html>", "null", "")) {
            assertNoLogin(junk, "not valid OpenID Connect");
        }
    }

    @Test
    void aProviderWithAnUnknownCaIsNotTrusted() throws IOException {
        provider.start();
        Files.writeString(users, Files.readString(users).replace("\"caFile\": \"ca.pem\",", ""));
        watch.check();

        assertNoLogin(discovery, "certification path");
    }

    @Test
    void aLoginEndsOnlyAtItsOwnConsoleAndIssuer() {
        provider.start();
        assertThatThrownBy(access.signOn().startCode("company", "http://127.0.0.1:2/ui/", HOST)::join)
                .hasMessageContaining("redirectUri: ");

        SingleSignOn.Redirect started = startLogin().join();
        var callback = Map.of("state", started.url().replaceFirst(".*state=([^&]+).*", "$1"), "iss", "urn:other");

        assertThatThrownBy(access.signOn().finishCode(started.ticket(), callback, HOST)::join)
                .hasMessageContaining("iss: \"urn:other\"");
        assertThatThrownBy(access.signOn().finishCode(started.ticket() + "AAAA", callback, HOST)::join)
                .hasMessageContaining("log in again");
        assertRejected(started.ticket(), "not valid");
    }

    private CompletableFuture<SingleSignOn.Redirect> startLogin() {
        return access.signOn().startCode("company", CONSOLE, HOST);
    }

    private void assertNoLogin(String document, String reason) {
        discovery = document;
        assertThatThrownBy(startLogin()::join).hasMessageContainingAll("company is unavailable", reason);
    }

    private String startAndAwaitKeys() throws Exception {
        provider.start();
        String token = token("first");
        eventually(() -> access.authenticator().authenticateToken(token));
        return token;
    }

    private void eventually(ThrowingCallable assertion) {
        Eventually.eventually(() -> {
            watch.check();
            return catchThrowable(assertion) == null;
        });
    }

    private void assertRejected(String token, String reason) {
        assertThatThrownBy(() -> access.authenticator().authenticateToken(token))
                .hasMessageContaining(reason);
    }

    private String token(String keyId) throws Exception {
        return token(keyId, key);
    }

    private String token(@Nullable String keyId, ECKey signer) throws Exception {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(keyId).build(),
                new JWTClaimsSet.Builder()
                        .issuer(issuer)
                        .audience("roster")
                        .subject("orders")
                        .claim("exp", Instant.now().getEpochSecond() + 3_600)
                        .build());
        token.sign(new ECDSASigner(signer));
        return token.serialize();
    }

    private static void respond(HttpExchange exchange, String body) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        }
    }
}
