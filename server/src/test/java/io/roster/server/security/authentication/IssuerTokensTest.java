// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import static io.roster.server.fixture.Eventually.eventually;
import static io.roster.server.outcome.RegistryException.Code.PERMISSION_DENIED;
import static io.roster.server.outcome.RegistryException.Code.UNAUTHENTICATED;
import static io.roster.server.outcome.RegistryException.Code.UNAVAILABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.TestAccess;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.Principal;
import io.roster.server.security.principal.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The JWTs of applications, from an issuer whose keys are in a file. */
class IssuerTokensTest {

    private static final String ORDERS = "system:serviceaccount:prod:orders";
    private static final RSAKey KEY = newKey("first");
    private static final RSAKey NEXT_KEY = newKey("next");
    private static final String USERS = """
            {"issuers": [{"name": "k8s", "issuer": "urn:cluster", "audience": "roster", "keysFile": "keys.json", "rules": [
              {"claim": "sub", "value": "system:serviceaccount:prod:*", "grants": [{"role": "write", "namespace": "prod"}]},
              {"claim": "/kubernetes.io/namespace", "value": "tools", "roles": ["ROLE_ADMIN", "missing"]},
              {"claim": "email", "value": "ci@example.com", "grants": [{"role": "read", "namespace": "*"}]}]}]}
            """;

    private final Path folder;
    private final TestAccess users;
    private final AccessControl access;

    IssuerTokensTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        users = new TestAccess(folder, new UsersText());
        access = users.control();
        writeKeys(new JWKSet(KEY).toString());
        users.becomes(USERS);
    }

    @AfterEach
    void close() {
        users.close();
    }

    @Test
    void anApplicationHasTheGrantsOfAllMatchingRules() throws Exception {
        Principal orders = access.authenticator()
                .authenticateToken(token(claims().claim("kubernetes.io", Map.of("namespace", "tools"))));

        assertThat(orders.name()).isEqualTo("k8s#" + ORDERS);
        assertThat(orders.grants())
                .containsExactly(new Grant(Role.WRITE, "prod", ""), new Grant(Role.OPERATE, "*", ""));
    }

    @Test
    void theErrorNamesTheWrongClaim() throws Exception {
        long nowS = Instant.now().getEpochSecond();
        assertRejected(token(claims().issuer("urn:other")), UNAUTHENTICATED, "iss: urn:other");
        assertRejected(token(claims().audience("account")), UNAUTHENTICATED, "aud: [account] (expected: roster)");
        assertRejected(token(claims().claim("aud", null)), UNAUTHENTICATED, "aud: []");
        assertRejected(token(claims().claim("exp", nowS - 31)), UNAUTHENTICATED, "has not expired");
        assertRejected(token(claims().claim("exp", null)), UNAUTHENTICATED, "exp: missing");
        assertRejected(token(claims().claim("nbf", nowS + 3_000)), UNAUTHENTICATED, "nbf: ");
        assertRejected(token(claims().subject(null)), UNAUTHENTICATED, "subject: ");
        assertRejected(token(claims().subject(ORDERS + "\nadmin")), UNAUTHENTICATED, "subject: ");
        assertRejected(token(claims().subject("admin")), PERMISSION_DENIED, "the claim sub is [admin]");
    }

    @Test
    void aCachedTokenExpires() throws Exception {
        String token = token(claims().claim("exp", Instant.now().getEpochSecond() - 29));

        eventually(() -> catchThrowable(() -> access.authenticator().authenticateToken(token)) != null);
        assertRejected(token, UNAUTHENTICATED, "has not expired");
    }

    @Test
    void onlyTheIssuersPrivateKeyCanSign() throws Exception {
        SignedJWT symmetric = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.HS256).keyID("first").build(), claims().build());
        symmetric.sign(new MACSigner(KEY.toPublicKey().getEncoded()));

        assertRejected(symmetric.serialize(), UNAUTHENTICATED, "alg: HS256");
        assertRejected(new PlainJWT(claims().build()).serialize(), UNAUTHENTICATED, "alg: none");
        assertRejected(
                token(claims(), new RSAKey.Builder(NEXT_KEY).keyID("first").build()), UNAUTHENTICATED, "signature");
        for (String junk : List.of("", "..", "e30.e30.e30", "bnVsbA.bnVsbA.AA", "a".repeat(20_000))) {
            assertRejected(junk, UNAUTHENTICATED, "not valid");
        }
    }

    @Test
    void anEmailAddressCountsOnlyIfItIsVerified() throws Exception {
        JWTClaimsSet.Builder job = claims().subject("job").claim("email", "ci@example.com");

        assertRejected(token(job), PERMISSION_DENIED, "email is missing or not verified");
        assertThat(access.authenticator()
                        .authenticateToken(token(job.claim("email_verified", true)))
                        .name())
                .isEqualTo("k8s#job");
    }

    @Test
    void keysFollowTheirFileUnlessItIsInvalid() throws Exception {
        String old = token(claims());
        String next = token(claims(), NEXT_KEY);
        writeKeys("{");
        assertThat(access.problems()).singleElement().asString().contains("issuer k8s");
        assertThat(access.authenticator().authenticateToken(old).isForeign()).isTrue();
        assertRejected(next, UNAVAILABLE, "try again");

        writeKeys(new JWKSet(NEXT_KEY).toString());
        assertThat(access.problems()).isEmpty();

        assertThat(access.authenticator().authenticateToken(next).isForeign()).isTrue();
        assertRejected(old, UNAVAILABLE, "try again");
        users.checkFiles();
        assertRejected(old, UNAUTHENTICATED, "kid: first");
    }

    @Test
    void anOpenStreamFollowsItsRule() throws Exception {
        String token = token(claims());
        Caller stream = access.caller(access.authenticator().authenticateToken(token), "127.0.0.1:1");

        users.becomes(USERS.replace("write", "read"));
        assertThat(access.grants(stream)).containsExactly(new Grant(Role.READ, "prod", ""));

        users.becomes(USERS.replace(":prod:", ":test:"));
        assertThat(access.grants(stream)).isEmpty();
        assertRejected(token, PERMISSION_DENIED, "no rule matches");

        users.becomes(USERS.replace("urn:cluster", "urn:other"));
        assertThat(access.grants(stream)).isEmpty();
    }

    @Test
    void aForeignLoginSurvivesARestartAndIsRenewedForTwelveHours() throws Exception {
        Principal principal = access.authenticator().authenticateToken(token(claims()));
        UserDirectory directory = new UsersFile(folder.resolve("users.json")).read();
        String renewed = tokensAt(11).renew(tokensAt(0).issue(directory.loggedIn(principal)), directory);

        assertThat(renewed).isNotNull();
        assertThat(tokensAt(13).verify(renewed, directory).provenBy(principal.credential()))
                .isEqualTo(principal);
        assertThat(tokensAt(13).renew(renewed, directory)).isNull();
        assertThatThrownBy(() -> tokensAt(13).verify(renewed, new UserDirectory()))
                .hasMessageContaining("its provider or rules have changed");
    }

    @Test
    void issuersSurviveARewriteOfTheFile() throws Exception {
        access.editor().createToken("backup", List.of()).join();
        assertThat(access.authenticator().authenticateToken(token(claims())).isForeign())
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            k8s                    | k#s                   | without a valid name
            "audience": "roster"   | "audience": " "       | has neither clientId nor audience for the issuer k8s
            "audience"             | "audiences"           | unknown key audiences
            "audience"             | "clientSecret"        | has no clientId for k8s
            "audience"             | "deviceClientId": "a", "audience" | has no clientId for k8s
            "audience"             | "clientId": "a", "deviceClientSecret" | has no deviceClientId for k8s
            "audience"             | "clientId"            | has no valid issuer for k8s
            keys.json              | none.json             | does not exist
            keys.json              | users.json            | expected: a JSON Web Key Set
            "rules"                | "caFile": "keys.json", "rules" | contains no certificate
            "rules"                | "clientId": "a", "redirectUris": ["http://roster.example/ui/"], "rules" | https
            "rules"                | "clientId": "a", "redirectUris": ["https://roster.example"], "rules" | ending in /ui/
            "value": "tools"       | "value": ""           | a rule without a condition
            ["ROLE_ADMIN", "missing"] | []                 | a rule without grants or roles
            """)
    void aWrongEntryIsNamedWithItsLine(String right, String wrong, String error) throws IOException {
        Path file = Files.writeString(folder.resolve("wrong.json"), USERS.replace(right, wrong));
        assertThatThrownBy(new UsersFile(file)::read).hasMessageContainingAll(error, "at line ");
    }

    private static LoginTokens tokensAt(long hour) {
        return new LoginTokens(new byte[32], 86_400_000, () -> hour * 3_600_000);
    }

    private void writeKeys(String json) throws IOException {
        Files.writeString(folder.resolve("keys.json"), json);
        users.checkFiles();
    }

    private void assertRejected(String token, RegistryException.Code code, String reason) {
        assertThatThrownBy(() -> access.authenticator().authenticateToken(token))
                .hasMessageContaining(reason)
                .isInstanceOfSatisfying(
                        RegistryException.class,
                        error -> assertThat(error.code()).isEqualTo(code));
    }

    private static JWTClaimsSet.Builder claims() {
        return new JWTClaimsSet.Builder()
                .issuer("urn:cluster")
                .audience("roster")
                .subject(ORDERS)
                .claim("exp", Instant.now().getEpochSecond() + 3_600);
    }

    private static String token(JWTClaimsSet.Builder claims) throws JOSEException {
        return token(claims, KEY);
    }

    private static String token(JWTClaimsSet.Builder claims, RSAKey key) throws JOSEException {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(key.getKeyID()).build(), claims.build());
        token.sign(new RSASSASigner(key));
        return token.serialize();
    }

    private static RSAKey newKey(String id) {
        try {
            return new RSAKeyGenerator(2_048).keyID(id).generate();
        } catch (JOSEException failure) {
            throw new IllegalStateException(failure);
        }
    }
}
