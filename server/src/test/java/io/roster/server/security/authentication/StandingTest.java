// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.files.FileWatcher;
import io.roster.server.security.principal.Caller;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What credentials are worth as time passes and logins are revoked. */
class StandingTest {

    private static final long LIFETIME_MS = 60_000;

    private final FileWatcher files = new FileWatcher(new Workers());
    private final MemoryAccounts store = new MemoryAccounts();
    private final ECKey key = new ECKeyGenerator(Curve.P_256).keyID("key").generate();
    private final AccessControl access;
    private final Path users;
    private long nowMs;
    private long wallMs = System.currentTimeMillis();

    /** Applies commands at once. Like a member that catches up, it can report them late. */
    private static final class MemoryAccounts implements AccountStore {
        private volatile Accounts accounts = Accounts.NONE;
        private Runnable listener = () -> {};
        private boolean hasQuorum = true;

        @Override
        public Accounts accounts() {
            return accounts;
        }

        @Override
        public CompletableFuture<Void> execute(AccountCommand command) {
            if (!hasQuorum) {
                return CompletableFuture.failedFuture(RegistryException.unavailable("no quorum"));
            }
            return CompletableFuture.allOf().thenRun(() -> {
                accounts = accounts.after(command, 1);
                listener.run();
            });
        }

        @Override
        public void onChange(Runnable task) {
            listener = task;
        }
    }

    StandingTest(@TempDir Path folder) throws IOException, JOSEException {
        Files.writeString(folder.resolve("keys.json"), new JWKSet(key).toString());
        users = Files.writeString(folder.resolve("users.json"), """
                {"users": [{"name": "ann", "password": "HASH", GRANTS}, {"name": "bob", "password": "HASH", GRANTS}],
                 "certificates": [{"name": "gateway", "subject": "CN=gateway", GRANTS}],
                 "issuers": [{"name": "k8s", "issuer": "urn:cluster", "audience": "roster", "keysFile": "keys.json",
                              "rules": [{"claim": "sub", "value": "pod*", GRANTS}]}]}
                """.replace("HASH", UsersText.SECRET)
                .replace("GRANTS", "\"grants\": [{\"role\": \"read\", \"namespace\": \"*\"}]"));
        access = AccessControl.of(
                users,
                store,
                new TokenKey(null, folder.resolve("data")),
                LIFETIME_MS,
                files,
                new Workers(),
                () -> nowMs,
                () -> wallMs);
    }

    @AfterEach
    void close() {
        access.close();
        files.close();
    }

    @Test
    void aJumpOfTheClockOnlyWithholdsSecrets() throws Exception {
        List<RegistryException> ends = new ArrayList<>();
        List<Caller> callers = List.of(caller(logIn("ann")), caller(jwt("pod", 0)));
        callers.forEach(caller -> access.openCalls().add(caller, ends::add));
        callers.forEach(access.authenticator()::requireCurrent);

        wallMs += TimeUnit.DAYS.toMillis(400);
        access.revoker().revokeUser("bob").join();

        assertThat(ends).isEmpty();
        assertThat(access.openCalls().count()).containsExactly(Standing.EXPIRED, Standing.EXPIRED);
        for (Caller caller : callers) {
            assertThat(access.grants(caller)).hasSize(1);
            assertThatThrownBy(() -> access.authenticator().requireCurrent(caller))
                    .hasMessageContaining("a secret is withheld");
        }
        access.authenticator().requireCurrent(caller(logIn("ann")));
    }

    @Test
    void aRevocationEndsExpiredLoginsAndThoseFromAClockThatWasAhead() {
        Caller expired = caller(logIn("ann"));
        wallMs += 10 * LIFETIME_MS;
        String ahead = logIn("ann");
        wallMs -= 5 * LIFETIME_MS;

        access.revoker().revokeUser("ann").join();

        assertThat(access.authenticator().standing(expired)).isEqualTo(Standing.REVOKED);
        assertThat(access.grants(expired)).isEmpty();
        assertThatThrownBy(() -> caller(ahead)).hasMessageContaining("was revoked");
        assertThatThrownBy(() -> logins().renew(ahead, "127.0.0.1")).hasMessageContaining("was revoked");
        assertThat(access.authenticator().standing(caller(logIn("ann")))).isEqualTo(Standing.CURRENT);
    }

    @Test
    void aRevocationAfterTwentyThousandOthersHoldsAndDropsNone() {
        String ofAnn = logIn("ann");
        String ofBob = logIn("bob");
        access.revoker().revokeUser("ann").join();
        for (int i = 0; i < Revocations.LIMIT; i++) {
            store.accounts = store.accounts().with(new Revocation("former" + i, 1, wallMs));
        }

        access.revoker().revokeUser("bob").join();

        assertThatThrownBy(() -> caller(ofAnn)).hasMessageContaining("was revoked");
        assertThatThrownBy(() -> caller(ofBob)).hasMessageContaining("was revoked");
    }

    @Test
    void aLoginFromBeforeARestoreDoesNotSurviveTheNextRevocation() {
        access.revoker().revokeUser("ann").join();
        String token = logIn("ann");

        store.accounts = Accounts.NONE;
        access.revoker().revokeUser("ann").join();

        assertThatThrownBy(() -> caller(token)).hasMessageContaining("was revoked");
    }

    @Test
    void tokensAreAsInEarlierReleasesUntilTheirUserIsRevoked() throws Exception {
        String before = logIn("ann");
        access.revoker().revokeUser("bob").join();
        access.revoker().revokeProvider("k8s").join();

        assertThat(access.authenticator().standing(caller(before))).isEqualTo(Standing.CURRENT);
        assertThat(SignedJWT.parse(logIn("ann")).getJWTClaimsSet().getClaims())
                .containsOnlyKeys("iss", "sub", "iat", "exp", "jti", "pwd", "auth_time");
    }

    @Test
    void anIssuerMustSignANewTokenAfterARevocation() throws Exception {
        String old = jwt("pod", -5);
        Caller other = caller(jwt("pod-2", -5));
        caller(old);

        access.revoker().revokeUser("k8s#pod").join();

        assertThatThrownBy(() -> caller(old)).hasMessageContaining("issued after the logins of k8s#pod were revoked");
        assertThatThrownBy(() -> caller(jwt("pod", null))).hasMessageContaining("iat: missing");
        assertThat(access.authenticator().standing(caller(jwt("pod", 5)))).isEqualTo(Standing.CURRENT);
        assertThat(access.authenticator().standing(other)).isEqualTo(Standing.CURRENT);

        access.revoker().revokeProvider("k8s").join();

        assertThat(store.accounts.revocations().all())
                .extracting(Revocation::name)
                .containsExactly("k8s#");
        assertThatThrownBy(() -> caller(old)).hasMessageContaining("were revoked");
        assertThat(access.authenticator().standing(other)).isEqualTo(Standing.REVOKED);
    }

    @Test
    void noSecretIsGivenOutBetweenARevocationAndItsReport() {
        Caller caller = caller(logIn("ann"));
        store.onChange(() -> {});
        access.revoker().revokeUser("ann").join();

        assertThatThrownBy(() -> access.authenticator().requireCurrent(caller)).hasMessageContaining("was revoked");
    }

    @Test
    void aCallThatOpensAfterItsRevocationEndsAtOnce() {
        Caller caller = caller(logIn("ann"));
        access.revoker().revokeUser("ann").join();
        List<RegistryException> ends = new ArrayList<>();

        access.openCalls().add(caller, ends::add);

        assertThat(ends).hasSize(1);
        assertThat(access.openCalls().count()).isEmpty();
    }

    @Test
    void aRemovalCountsAtOnceAndIsStoredWhenThatIsPossible() throws IOException {
        store.hasQuorum = false;
        String first = logIn("ann");
        removeAndPutBack("ann");
        String second = logIn("ann");
        caller(second);
        removeAndPutBack("ann");

        assertThatThrownBy(() -> caller(first)).hasMessageContaining("was revoked");
        assertThatThrownBy(() -> caller(second)).hasMessageContaining("was revoked");

        store.hasQuorum = true;
        files.check();
        Caller third = caller(logIn("ann"));
        files.check();

        assertThat(store.accounts.revocations().all())
                .extracting(Revocation::name)
                .contains("ann");
        assertThatThrownBy(() -> caller(first)).hasMessageContaining("was revoked");
        assertThat(access.authenticator().standing(third)).isEqualTo(Standing.CURRENT);
    }

    private void removeAndPutBack(String user) throws IOException {
        String text = Files.readString(users);
        Files.writeString(users, text.replace('"' + user + '"', "\"somebody-else\""));
        files.check();
        Files.writeString(users, text);
        files.check();
    }

    @Test
    void anOutdatedLoginKeepsASubscriptionWhileItPolls() {
        Caller caller = caller(logIn("ann"));
        PolledSubscriptions polled = access.polled();
        long lifetimeMs = PolledSubscriptions.LIFETIME.toMillis();
        assertThat(polled.onPoll(caller, "a", "b")).isTrue();
        wallMs += 2 * LIFETIME_MS;

        assertThat(polled.onPoll(caller, "ab", "")).isFalse();
        for (int i = 0; i < 3; i++) {
            nowMs += lifetimeMs - 1;
            assertThat(polled.onPoll(caller, "a", "b")).isTrue();
        }
        nowMs += lifetimeMs + 1;
        assertThat(polled.onPoll(caller, "a", "b")).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''         | there is no user
            '#ann'     | there is no user #ann
            gateway    | is a token or a certificate
            corp#ann   | there is no identity provider corp
            k8s#       | expected: PROVIDER#SUBJECT
            """)
    void aRevocationThatCouldHaveNoEffectIsRejected(String name, String reason) {
        assertThatThrownBy(() -> access.revoker().revokeUser(name).join()).hasMessageContaining(reason);
        assertThat(store.accounts.revocations().all()).isEmpty();
    }

    private LoginService logins() {
        return Objects.requireNonNull(access.logins());
    }

    private String logIn(String user) {
        return logins().login(user, "secret", "127.0.0.1").join().token();
    }

    private Caller caller(String token) {
        return access.caller(access.authenticator().authenticateToken(token), "127.0.0.1:1");
    }

    /** @param issuedS from now on; null for a token that does not say */
    private String jwt(String subject, @Nullable Integer issuedS) throws JOSEException {
        long nowS = Instant.now().getEpochSecond();
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("key").build(),
                new JWTClaimsSet.Builder()
                        .issuer("urn:cluster")
                        .audience("roster")
                        .subject(subject)
                        .claim("iat", issuedS == null ? null : nowS + issuedS)
                        .claim("exp", nowS + 3_600)
                        .build());
        token.sign(new ECDSASigner(key));
        return token.serialize();
    }
}
