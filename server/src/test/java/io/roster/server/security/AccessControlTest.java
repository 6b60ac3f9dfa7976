// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.authentication.AccountStore;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.LoginService;
import io.roster.server.security.authentication.LoginTokens;
import io.roster.server.security.authentication.Passwords;
import io.roster.server.security.authentication.TokenKey;
import io.roster.server.security.authentication.UsersFile;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.security.authentication.VerifiedCredential;
import io.roster.server.security.files.FileWatcher;
import io.roster.server.security.files.FileWatching;
import io.roster.server.security.files.UnusableFileException;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Principal;
import io.roster.server.security.principal.Role;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Authentication and authorization with tokens, passwords and the users file. */
class AccessControlTest {

    private static final ServiceName ORDERS = new ServiceName("public", "DEFAULT_GROUP", "orders");
    private static final ServiceName STAGING = new ServiceName("staging", "DEFAULT_GROUP", "orders");
    private static final String HOST = "10.0.0.1";

    @TempDir
    Path folder;

    private final FileWatcher watch = new FileWatcher(new Workers());
    private long nowMs = 1_000_000;
    private final UsersText users = new UsersText();
    private long lifetimeMs = 60_000;

    @AfterEach
    void close() {
        watch.close();
    }

    private AccessControl open() throws IOException {
        return AccessControl.of(
                users.in(folder.resolve("users.json")),
                AccountStore.NONE,
                new TokenKey(null, folder.resolve("data")),
                lifetimeMs,
                watch,
                new Workers(),
                () -> nowMs);
    }

    @Test
    void disabledAccessControlPermitsEverything() {
        AccessControl access = AccessControl.off();
        Caller anybody = access.caller(null, HOST);
        access.authorize(anybody, Role.OPERATE, ORDERS, "test");
        access.authorizeAll(anybody, Role.OPERATE, "test");
        assertThat(access.readable(anybody).test(ORDERS)).isTrue();
        assertThat(access.logins()).isNull();
    }

    @Test
    void aCallerWithoutCredentialsHasNoPermissions() throws IOException {
        AccessControl access = open();
        Caller anonymous = access.caller(null, HOST);
        for (Role role : Role.values()) {
            refused(RegistryException.Code.UNAUTHENTICATED, () -> access.authorize(anonymous, role, ORDERS, "test"));
            refused(RegistryException.Code.UNAUTHENTICATED, () -> access.authorizeAny(anonymous, role, "test"));
            refused(RegistryException.Code.UNAUTHENTICATED, () -> access.authorizeAll(anonymous, role, "test"));
        }
        assertThat(access.readable(anonymous).test(ORDERS)).isFalse();
        assertThat(access.maySee(anonymous, "public")).isFalse();
    }

    @Test
    void aGrantIsLimitedToItsNamespacePrefixAndRole() throws IOException {
        ApiToken token = ApiToken.random();
        users.token(token, "shop", "write public ord", "read staging");
        AccessControl access = open();
        Caller shop = access.caller(access.authenticator().authenticateToken(token.secret()), HOST);
        access.authorize(shop, Role.WRITE, ORDERS, "test");
        access.authorize(shop, Role.READ, ORDERS, "test");
        access.authorize(shop, Role.READ, STAGING, "test");
        access.authorizeAny(shop, Role.WRITE, "test");
        refused(RegistryException.Code.PERMISSION_DENIED, () -> access.authorize(shop, Role.OPERATE, ORDERS, "test"));
        refused(RegistryException.Code.PERMISSION_DENIED, () -> access.authorize(shop, Role.WRITE, STAGING, "test"));
        refused(
                RegistryException.Code.PERMISSION_DENIED,
                () -> access.authorize(shop, Role.READ, new ServiceName("public", "ord", "stock"), "test"));
        refused(RegistryException.Code.PERMISSION_DENIED, () -> access.authorizeAll(shop, Role.READ, "test"));
        assertThat(access.maySee(shop, "staging")).isTrue();
        assertThat(access.maySee(shop, "secret")).isFalse();
    }

    @Test
    void aLoginTokenIsValidForItsLifetime() throws Exception {
        users.user("deployer", "operate *");
        lifetimeMs = 2_000;
        AccessControl access = open();
        LoginService.Login login = login(access, "deployer", "secret");
        assertThat(login.lifetimeMs()).isEqualTo(2_000);
        assertThat(login.isOperator()).isTrue();
        assertThat(login.toString()).doesNotContain(login.token());
        assertThat(access.authenticator().authenticateToken(login.token()).name())
                .isEqualTo("deployer");
    }

    @Test
    void foreignAlteredAndTruncatedTokensAreRefused() throws Exception {
        users.user("deployer", "operate *").token(ApiToken.random(), "ci", "read *");
        AccessControl access = open();
        String token = login(access, "deployer", "secret").token();
        LoginTokens foreign = new LoginTokens(new byte[32], 60_000, System::currentTimeMillis);
        String unsigned = token.substring(0, token.lastIndexOf('.') + 1);
        String none = "eyJhbGciOiJub25lIn0" + unsigned.substring(unsigned.indexOf('.'));
        for (String wrong : List.of(
                "",
                ".",
                "..",
                token.substring(0, token.length() - 1),
                token.substring(1),
                token + "A",
                unsigned,
                none,
                foreign.issue(new Principal("deployer", List.of())
                        .provenBy(new VerifiedCredential.Login(
                                ApiToken.sha256Of(UsersText.SECRET).substring(0, 16), 0))),
                "x".repeat(100_000),
                ApiToken.random().secret(),
                ApiToken.PREFIX)) {
            refused(
                    RegistryException.Code.UNAUTHENTICATED,
                    () -> access.authenticator().authenticateToken(wrong));
        }
        assertThat(access.authenticator().authenticateToken(token).name()).isEqualTo("deployer");
    }

    @Test
    void aTokenIsInvalidAfterItsUserOrPasswordHasChanged() throws Exception {
        users.user("deployer", "operate *").user("developer", "read *");
        AccessControl access = open();
        String deployers = login(access, "deployer", "secret").token();
        String developers = login(access, "developer", "secret").token();
        assertThat(access.authenticator().authenticateToken(deployers).name()).isEqualTo("deployer");
        assertThat(access.authenticator().authenticateToken(developers).name()).isEqualTo("developer");
        new UsersText()
                .user("developer", Passwords.hash("other"), List.of("read *"))
                .in(folder.resolve("users.json"));
        FileWatching.at(watch);
        refused(
                RegistryException.Code.UNAUTHENTICATED,
                () -> access.authenticator().authenticateToken(deployers));
        refused(
                RegistryException.Code.UNAUTHENTICATED,
                () -> access.authenticator().authenticateToken(developers));
        assertThat(login(access, "developer", "other").principal().name()).isEqualTo("developer");
    }

    @Test
    void revokedGrantsTakeEffectAtOnce() throws IOException {
        ApiToken token = ApiToken.random();
        users.token(token, "shop", "write *");
        AccessControl access = open();
        Caller shop = access.caller(access.authenticator().authenticateToken(token.secret()), HOST);
        access.authorize(shop, Role.WRITE, ORDERS, "test");
        new UsersText().token(token, "shop", "read *").in(folder.resolve("users.json"));
        FileWatching.at(watch);
        refused(RegistryException.Code.PERMISSION_DENIED, () -> access.authorize(shop, Role.WRITE, ORDERS, "test"));
        access.authorize(shop, Role.READ, ORDERS, "test");
        new UsersText().in(folder.resolve("users.json"));
        FileWatching.at(watch);
        refused(RegistryException.Code.UNAUTHENTICATED, () -> access.authorize(shop, Role.READ, ORDERS, "test"));
    }

    @Test
    void anInvalidUsersFileKeepsThePreviousOne() throws IOException {
        ApiToken token = ApiToken.random();
        users.token(token, "shop", "write *");
        AccessControl access = open();
        Files.writeString(folder.resolve("users.json"), "{\"users\":[{\"name\":\"x\"}]}");
        FileWatching.at(watch);
        assertThat(access.authenticator().authenticateToken(token.secret()).name())
                .isEqualTo("shop");
        Files.delete(folder.resolve("users.json"));
        FileWatching.at(watch);
        assertThat(access.authenticator().authenticateToken(token.secret()).name())
                .isEqualTo("shop");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "null",
                "[]",
                "{",
                "{} {}",
                "{\"admins\":[]}",
                "{\"users\":[null]}",
                "{\"users\":[{\"name\":\"a\",\"password\":\"hunter2hunter2\"}]}",
                "{\"users\":[{\"name\":\"a\",\"password\":[\"hunter2hunter2\"]}]}",
                "{\"tokens\":[{\"name\":\"a\",\"sha256\":\"hunter2hunter2\"}]}",
                "{\"tokens\":[{\"sha256\":\"00\"}]}",
                "{\"certificates\":[{\"name\":\"a\",\"subject\":\"hunter2hunter2\"}]}",
                "{\"users\":[],\"users\":[]}",
                "[[[[[[[[[[[[[[[[[[[["
            })
    void errorsInTheUsersFileFitOneLineAndQuoteNoSecret(String text) throws IOException {
        Path file = Files.writeString(folder.resolve("bad.json"), text);
        assertThatExceptionOfType(UnusableFileException.class)
                .isThrownBy(() -> new UsersFile(file).read())
                .satisfies(refusal -> assertThat(refusal.getMessage())
                        .startsWith("users: " + file)
                        .contains("(expected: ")
                        .doesNotContain("hunter2", "\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"admin public", "Read public", " public", "read ", "write"})
    void anUnknownRoleOrAMissingNamespaceIsRefused(String grant) {
        String whole = grant.contains(" ") ? grant : grant + " ";
        assertThatExceptionOfType(UnusableFileException.class)
                .isThrownBy(() ->
                        new UsersFile(new UsersText().user("deployer", whole).in(folder.resolve("bad.json"))).read())
                .withMessageContaining("deployer");
    }

    @Test
    void anErrorInAnEntryNamesItsLine() throws IOException {
        Path file = Files.writeString(folder.resolve("bad.json"), """
                {"certificates": [
                  {"name": "gateway", "subject": "CN=gateway"},
                  {"name": "a b",
                   "subject": "CN=other"}
                ]}
                """);
        assertThatExceptionOfType(UnusableFileException.class)
                .isThrownBy(() -> new UsersFile(file).read())
                .withMessageEndingWith("in the entry at line 3");
    }

    @Test
    void aUserNameMustBeUnique() {
        Path file = new UsersText()
                .user("deployer", "read *")
                .token(ApiToken.random(), "deployer", "operate *")
                .in(folder.resolve("bad.json"));
        assertThatExceptionOfType(UnusableFileException.class)
                .isThrownBy(() -> new UsersFile(file).read())
                .withMessageContaining("deployer twice");
    }

    @Test
    void theTokenKeyIsRandomAndReadableByItsOwnerOnly() throws IOException {
        Path data = folder.resolve("deep/data");
        byte[] first = new TokenKey(null, data).readOrCreate(null);
        assertThat(first).hasSize(32);
        assertThat(new TokenKey(null, data).readOrCreate(null))
                .as("key after a restart")
                .isEqualTo(first);
        assertThat(new TokenKey(null, folder.resolve("other")).readOrCreate(null))
                .isNotEqualTo(first);
        Path file = data.resolve("token.key");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        Files.writeString(file, "AAAA");
        assertThatExceptionOfType(UnusableFileException.class)
                .isThrownBy(() -> new TokenKey(null, data).readOrCreate(null))
                .withMessageContaining("token.key contains no key");
    }

    @Test
    void wrongPasswordsAndUnknownUsersHaveTheSameErrorAndRateLimit() throws Exception {
        users.user("deployer", "read *");
        AccessControl access = open();
        String wrong = message(access, "deployer", "wrong", HOST);
        assertThat(message(access, "unknown-user", "secret", HOST)).isEqualTo(wrong);
        for (int i = 0; i < 4; i++) {
            assertThat(message(access, "deployer", "wrong" + i, HOST)).isEqualTo(wrong);
        }
        assertThat(message(access, "deployer", "secret", HOST)).contains("too many failed logins", "try again in 6 s");
        assertThat(login(access, "deployer", "secret", "10.0.0.2").principal().name())
                .as("from another address")
                .isEqualTo("deployer");
        nowMs += 6_000;
        assertThat(login(access, "deployer", "secret", "10.0.0.2").principal().name())
                .isEqualTo("deployer");
    }

    @Test
    void anAddressThatTriesManyUsersIsRateLimited() throws Exception {
        AccessControl access = open();
        for (int i = 0; i < 20; i++) {
            assertThat(message(access, "user-" + i, "wrong", HOST)).contains("unknown user or wrong password");
        }
        assertThat(message(access, "user-20", "wrong", HOST)).contains("too many failed logins");
    }

    private static LoginService.Login login(AccessControl access, String user, String password) throws Exception {
        return login(access, user, password, HOST);
    }

    private static LoginService.Login login(AccessControl access, String user, String password, String host)
            throws Exception {
        return Objects.requireNonNull(access.logins())
                .login(user, password, host)
                .get(1, TimeUnit.MINUTES);
    }

    private static String message(AccessControl access, String user, String password, String host) {
        CompletableFuture<LoginService.Login> login =
                Objects.requireNonNull(access.logins()).login(user, password, host);
        try {
            return "let in as " + login.join().principal().name();
        } catch (CompletionException refusal) {
            return String.valueOf(refusal.getCause());
        }
    }

    private static void refused(RegistryException.Code code, Runnable step) {
        assertThatExceptionOfType(RegistryException.class)
                .isThrownBy(step::run)
                .satisfies(refusal -> assertThat(refusal.code()).isEqualTo(code));
    }
}
