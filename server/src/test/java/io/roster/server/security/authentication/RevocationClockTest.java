// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.net.InetAddresses;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.roster.server.fixture.Eventually;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.files.FileWatcher;
import io.roster.server.worker.Workers;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An issuer's JWTs are revoked while the server's clock differs from the issuer's. */
class RevocationClockTest {

    private static final long HOUR_S = 3_600;

    private final FileWatcher files = new FileWatcher(new Workers());
    private final Path folder;

    /** The JDK's HTTP server would send the machine's date. */
    private final ServerSocket listener = new ServerSocket(0, 4, InetAddresses.forString("127.0.0.1"));

    private final String issuer = "http://127.0.0.1:" + listener.getLocalPort();
    private volatile ECKey key = newKey();
    private volatile long issuerAheadS;
    private volatile long cachedS;
    private volatile long monotonicMs;
    private AccessControl access = AccessControl.off();

    RevocationClockTest(@TempDir Path folder) throws IOException, JOSEException {
        this.folder = folder;
    }

    @AfterEach
    void close() throws IOException {
        access.close();
        files.close();
        listener.close();
    }

    @ParameterizedTest
    @CsvSource({"3600, 0", "-3600, 0", "0, 600"})
    void theIssuersOwnTimeSeparatesOldTokensFromNewOnes(long aheadS, long ageS) throws Exception {
        issuerAheadS = aheadS;
        cachedS = ageS;
        new Thread(this::serveIssuer, "issuer").start();
        start("");
        String early = jwt(-2 * HOUR_S);
        Eventually.eventually(() -> isAccepted(early));
        String leaked = jwt(-5);

        access.revoker().revokeUser("k8s#pod").join();

        assertThat(isAccepted(leaked)).isFalse();
        assertThat(isAccepted(jwt(60))).isTrue();
    }

    @Test
    void withAKeysFileTheNewestTokenShowsThatTheClockIsBehind() throws Exception {
        issuerAheadS = HOUR_S;
        startWithKeysFile();
        assertThat(isAccepted(jwt(-600))).isTrue();
        monotonicMs = 600_000;
        String leaked = jwt(-5);

        access.revoker().revokeProvider("k8s").join();

        assertThat(isAccepted(leaked)).isFalse();
        assertThat(isAccepted(jwt(60))).isTrue();
    }

    @Test
    void withAKeysFileAClockThatIsAheadRejectsTooMuchAndSaysSo() throws Exception {
        issuerAheadS = -HOUR_S;
        startWithKeysFile();

        access.revoker().revokeUser("k8s#pod").join();

        assertThat(isAccepted(jwt(-5))).isFalse();
        assertThatThrownBy(() -> access.authenticator().authenticateToken(jwt(60)))
                .hasMessageContaining("revoke them again");

        issuerAheadS = 0;
        access.revoker().revokeUser("k8s#pod").join();
        assertThat(isAccepted(jwt(60))).isTrue();
    }

    @Test
    void aTokenThatWasForgedWithARemovedKeyLocksNobodyOut() throws Exception {
        startWithKeysFile();
        assertThat(isAccepted(jwt(1_000 * HOUR_S))).isTrue();
        key = newKey();
        Files.writeString(folder.resolve("keys.json"), new JWKSet(key).toString());
        access.signOn().issuers().refreshKeys();

        access.revoker().revokeProvider("k8s").join();

        assertThat(isAccepted(jwt(60))).isTrue();
    }

    private static ECKey newKey() throws JOSEException {
        return new ECKeyGenerator(Curve.P_256).keyID("key").generate();
    }

    private void startWithKeysFile() throws IOException {
        Files.writeString(folder.resolve("keys.json"), new JWKSet(key).toString());
        start("'keysFile': 'keys.json',");
    }

    private void start(String keys) throws IOException {
        Path users = Files.writeString(
                folder.resolve("users.json"), """
                {'issuers': [{'name': 'k8s', 'issuer': '%s', 'audience': 'roster', %s
                  'rules': [{'claim': 'sub', 'value': 'pod', 'grants': [{'role': 'read', 'namespace': '*'}]}]}]}
                """.formatted(issuer, keys).replace('\'', '"'));
        AccountStore store = new AccountStore() {
            private Accounts accounts = Accounts.NONE;
            private Runnable onChange = () -> {};

            @Override
            public Accounts accounts() {
                return accounts;
            }

            @Override
            public CompletableFuture<Void> execute(AccountCommand command) {
                accounts = accounts.after(command, 1);
                onChange.run();
                return CompletableFuture.allOf();
            }

            @Override
            public void onChange(Runnable task) {
                onChange = task;
            }
        };
        access = AccessControl.of(
                users,
                store,
                new TokenKey(null, folder.resolve("data")),
                60_000,
                files,
                new Workers(),
                () -> monotonicMs);
    }

    /** Answers the requests for the discovery document and for the keys with one document. */
    private void serveIssuer() {
        for (int request = 0; request < 2; request++) {
            try (Socket socket = listener.accept()) {
                new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))
                        .lines()
                        .takeWhile(line -> !line.isEmpty())
                        .forEach(line -> {});
                String date = DateTimeFormatter.RFC_1123_DATE_TIME.format(
                        issuerTime(-cachedS).atOffset(ZoneOffset.UTC));
                String response =
                        "HTTP/1.0 200 OK\r\nDate: %s\r\nAge: %d\r\n\r\n{'issuer':'%s','jwks_uri':'%s/keys','keys':[%s]}"
                                .formatted(date, cachedS, issuer, issuer, key.toPublicJWK());
                socket.getOutputStream().write(response.replace('\'', '"').getBytes(UTF_8));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private Instant issuerTime(long fromNowS) {
        return Instant.now().plusSeconds(issuerAheadS + fromNowS);
    }

    private String jwt(long issuedFromNowS) throws JOSEException {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("key").build(),
                new JWTClaimsSet.Builder()
                        .issuer(issuer)
                        .audience("roster")
                        .subject("pod")
                        .claim("iat", issuerTime(issuedFromNowS).getEpochSecond())
                        .claim("exp", issuerTime(24 * HOUR_S).getEpochSecond())
                        .build());
        token.sign(new ECDSASigner(key));
        return token.serialize();
    }

    private boolean isAccepted(String token) {
        try {
            return access.authenticator().authenticateToken(token) != null;
        } catch (RegistryException rejected) {
            return false;
        }
    }
}
