// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jwt.SignedJWT;
import io.roster.server.fixture.TestCertificates;
import io.roster.server.security.audit.AuditLog;
import io.roster.server.security.authentication.OneUserDirectory.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The console of an LDAP user lasts as long as the directory would let the user log in again. */
class LdapRenewalTest {

    private static final String USERS = """
            {"ldap": {"name": "corp", "urls": ["%s"], "caFile": "ca.pem", "bindDn": "cn=roster", "bindPassword": "search",
                      "userBase": "dc=example",
                      "rules": [{"group": "cn=staff", "grants": [{"role": "operate", "namespace": "*"}]}]}}""";

    private static final String HOST = "127.0.0.1";
    private static final String PASSWORD = "marked-password";
    private static final long LIFETIME_MS = TimeUnit.MINUTES.toMillis(30);
    private static final long RENEWAL_MS = TimeUnit.MINUTES.toMillis(5);

    private final AtomicLong nowMs = new AtomicLong();
    private final LoginTokens tokens = new LoginTokens(new byte[32], LIFETIME_MS, nowMs::get);
    private final OneUserDirectory ldap;
    private final UserDirectory users;
    private final LoginService logins;

    LdapRenewalTest(@TempDir Path folder) throws IOException {
        TestCertificates ca = new TestCertificates("ca");
        ca.certificateIn(folder.resolve("ca.pem"));
        ldap = new OneUserDirectory(ca);
        UserDirectory read =
                new UsersFile(Files.writeString(folder.resolve("users.json"), USERS.formatted(ldap.url()))).read();
        users = read;
        logins = new LoginService(() -> read, AccountStore.NONE, tokens, new AuditLog(), nowMs::get);
    }

    @AfterEach
    void close() throws IOException {
        logins.close();
        ldap.close();
    }

    @Test
    void anOpenConsoleLastsTwelveHours() {
        String token = logIn(PASSWORD);
        for (int thirds = 1; thirds < 36; thirds++) {
            token = renewAfter(TimeUnit.MINUTES.toMillis(20), token).orElseThrow();
        }

        assertThat(renewAfter(TimeUnit.MINUTES.toMillis(20), token)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"USER_LOCKED", "USER_DELETED", "USER_LEFT_GROUP"})
    void aUserWhoCannotLogInLosesTheConsoleAtItsNextRenewal(State change) {
        String token = renewAfter(RENEWAL_MS, logIn(PASSWORD)).orElseThrow();
        String other = logIn(PASSWORD);

        ldap.set(change);

        assertThatThrownBy(() -> renewAfter(RENEWAL_MS, token)).hasMessageMatching(".*(wrong password|no rule).*");
        int binds = ldap.userBinds();
        assertThatThrownBy(() -> renewAfter(RENEWAL_MS, token)).hasMessageContaining("not valid");
        assertThat(ldap.userBinds()).isEqualTo(binds);
        nowMs.addAndGet(LIFETIME_MS);
        assertThatThrownBy(() -> tokens.verify(other, users)).hasMessageContaining("expired");
    }

    @Test
    void anOutageNeitherEndsNorProlongsALogin() {
        String token = logIn(PASSWORD);
        ldap.set(State.DOWN);

        assertThat(renewAfter(RENEWAL_MS, token)).isEmpty();
        assertThat(tokens.verify(token, users).name()).isEqualTo("corp#developer");

        ldap.set(State.WORKING);
        assertThat(renewAfter(RENEWAL_MS, token)).isPresent();
    }

    @Test
    void theTokenOfAnApplicationOrACommandIsNotRenewed() {
        String token = logins.login("developer", PASSWORD, HOST).join().token();

        assertThat(renewAfter(RENEWAL_MS, token)).isEmpty();
    }

    @Test
    void anotherMemberRenewsWithItsOwnKey() {
        byte[] key = new byte[32];
        Arrays.fill(key, (byte) 1);
        LoginTokens ofMember = new LoginTokens(key, LIFETIME_MS, nowMs::get);
        ofMember.accept("first", tokens.key());
        tokens.accept("second", key);

        try (LoginService member =
                new LoginService(() -> users, AccountStore.NONE, ofMember, new AuditLog(), nowMs::get)) {
            String renewed = member.renew(logIn(PASSWORD), HOST).join().orElseThrow();

            assertThat(renewAfter(RENEWAL_MS, renewed)).isPresent();
        }
    }

    @Test
    void aTokenShowsNeitherThePasswordNorItsLength() throws ParseException {
        String token = logIn(PASSWORD);
        SignedJWT parsed = SignedJWT.parse(token);
        String sealed = parsed.getJWTClaimsSet().getStringClaim("ldap");

        assertThat(parsed.getPayload().toString()).doesNotContain(PASSWORD);
        assertThat(new String(Base64.getUrlDecoder().decode(sealed), ISO_8859_1))
                .doesNotContain(PASSWORD);
        assertThat(token).hasSameSizeAs(logIn("short"));
        assertThat(LdapPassword.open(sealed, tokens.key(), "another login")).isEmpty();
    }

    @Test
    void aPasswordThatDoesNotFitIntoACookieLogsInWithoutRenewals() {
        String token = logIn("密".repeat(1_024));

        assertThat(renewAfter(RENEWAL_MS, token)).isEmpty();
    }

    private String logIn(String password) {
        return logins.renewableLogin("developer", password, HOST).join().token();
    }

    private Optional<String> renewAfter(long ms, String token) {
        nowMs.addAndGet(ms);
        return logins.renew(token, HOST).join();
    }
}
