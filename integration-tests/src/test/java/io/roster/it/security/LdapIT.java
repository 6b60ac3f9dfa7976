// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.security.SelfSignedCertificate;
import io.roster.it.fixture.security.Slapd;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.authentication.AccountStore;
import io.roster.server.security.authentication.LoginService;
import io.roster.server.security.authentication.LoginService.Login;
import io.roster.server.security.authentication.TokenKey;
import io.roster.server.security.files.FileWatcher;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Password checks against a real directory. The clock of the login limits is manual. */
@Tag("security")
class LdapIT {

    private static final String HOST = "127.0.0.1";
    private static final String DEVELOPER = "corp#Developer";
    private static final String WRONG = "UNAUTHENTICATED unknown user or wrong password";
    private static final String OUTAGE =
            "UNAVAILABLE the LDAP directory corp is unavailable; the server's log has the reason";

    @AutoClose
    private static Slapd slapd;

    private final Path directory;
    private final FileWatcher files = new FileWatcher(new Workers());
    private final AtomicLong nowMs = new AtomicLong();
    private AccessControl access = AccessControl.off();

    LdapIT(@TempDir Path directory) throws IOException {
        this.directory = directory;
        restart(ldap -> {});
    }

    @BeforeAll
    static void startDirectory(@TempDir Path data) throws Exception {
        slapd = new Slapd(data);
    }

    @AfterEach
    void close() {
        files.close();
        access.close();
    }

    @Test
    void groupsGiveGrantsAndTheNameHasTheSpellingOfTheDirectory() {
        assertThat(outcome(" DEVELOPER ", "secret")).isEqualTo(DEVELOPER);
        assertThat(login("developer", "secret").join().isOperator()).isFalse();
        assertThat(login("OPERATOR", "secret").join().isOperator()).isTrue();
        assertThat(outcome("developer", "Secret")).isEqualTo(WRONG);
        assertThat(outcome("unknown", "secret")).isEqualTo(WRONG);
    }

    @Test
    void aConsoleIsRenewedOnlyWhileTheDirectoryHasItsUser() throws IOException {
        String first = Objects.requireNonNull(access.logins())
                .renewableLogin("developer", "secret", HOST)
                .join()
                .token();
        nowMs.addAndGet(60_001);
        String renewed = Objects.requireNonNull(access.logins())
                .renew(first, HOST)
                .join()
                .orElseThrow();

        restart(ldap -> ldap.put("userFilter", "(!(uid=developer))"));

        assertThatThrownBy(() -> Objects.requireNonNull(access.logins())
                        .renew(renewed, HOST)
                        .join())
                .hasMessageContaining("wrong password");
    }

    @Test
    void withoutAGroupBaseOnlyMemberOfCounts() throws IOException {
        restart(ldap -> ldap.remove("groupBase"));
        assertThat(outcome("developer", "secret")).isEqualTo(DEVELOPER);
        assertThat(outcome("operator", "secret")).contains("PERMISSION_DENIED", "groups: []");
    }

    @Test
    void aUserWithoutAMatchingGroupIsRejected() {
        assertThat(outcome("guest", "secret")).contains("PERMISSION_DENIED", "groups: [cn=operators,cn=readers,");
        assertThat(outcome("guest", "wrong")).isEqualTo(WRONG);
    }

    @Test
    void anEmptyPasswordIsWrongAlthoughTheDirectoryAcceptsIt() {
        for (String password : List.of("", "\0", " ")) {
            assertThat(outcome("operator", password)).isEqualTo(WRONG);
        }
        assertThat(outcome("operator", "x".repeat(1_025))).contains("password: too long");
    }

    @Test
    void filterCharactersInANameAreText() {
        for (String name :
                List.of("*", "oper*", "operator)(uid=*", "\\6fperator", "operator\0", ")", "{0}", "", "\uD800")) {
            assertThat(outcome(name, "secret")).as(name).isEqualTo(WRONG);
        }
        // This password is also longer than bcrypt allows.
        assertThat(outcome("运维, (a/b)*\\", "密码".repeat(15))).isEqualTo("corp#运维, (a/b)*\\");
    }

    @Test
    void aNameMustSelectExactlyOneEntry() throws IOException {
        assertThat(outcome("twin", "secret")).isEqualTo(WRONG);
        restart(ldap -> ldap.put("userFilter", "(host=a)"));
        assertThat(outcome("twin", "secret")).isEqualTo("corp#twin");
        assertThat(outcome("developer", "secret")).isEqualTo(WRONG);
    }

    @Test
    void anEntryWithTwoNamesIsOneUser() throws IOException {
        restart(ldap -> ldap.remove("groupBase"));

        assertThat(outcome("former", "secret")).isEqualTo("corp#renamed");
        assertThat(outcome("renamed", "secret")).isEqualTo("corp#renamed");
    }

    @Test
    void tooManyGroupsRejectOnlyThatLogin() throws IOException {
        // The directory returns at most five entries, and this filter finds all of them.
        restart(ldap -> ldap.put("groupBase", "dc=example").put("groupFilter", "(|(member={dn})(objectClass=*))"));

        assertThat(outcome("developer", "secret")).contains("PERMISSION_DENIED", "more groups for this user");
        assertThat(outcome("developer", "wrong")).isEqualTo(WRONG);
        assertThat(access.problems()).isEmpty();
    }

    @Test
    void theAdminOfTheDirectoryIsNotTheLocalOne() {
        assertThat(outcome("admin", "secret")).isEqualTo(WRONG);
        assertThat(outcome("Admin", "local")).isEqualTo(WRONG);
        assertThat(outcome("Admin", "secret")).isEqualTo("corp#admin");
        assertThat(login("Admin", "secret").join().isOperator()).isFalse();
        assertThatThrownBy(() -> access.editor()
                        .changePassword("Admin", "secret", "new", HOST)
                        .join())
                .hasMessageContaining("corp#admin has no password on this server");
        assertThat(outcome("admin", "local")).isEqualTo("admin");
    }

    @Test
    void allSpellingsOfANameShareALoginLimit() {
        List<String> spellings = List.of("developer", "DEVELOPER", " developer", "developer  ", "ｄeveloper");
        spellings.forEach(name -> assertThat(outcome(name, "secret")).isEqualTo(DEVELOPER));
        spellings.forEach(name -> assertThat(outcome(name, "guess " + name)).isEqualTo(WRONG));
        assertThat(outcome("deVeloper", "secret")).contains("too many failed logins");
        assertThat(outcome("devel\u00ADoper", "secret")).isEqualTo(WRONG);
        assertThat(outcome("operator", "secret")).isEqualTo("corp#operator");
        nowMs.addAndGet(6_000);
        assertThat(outcome("deVeloper", "secret")).isEqualTo(DEVELOPER);
    }

    @Test
    void theCertificateMustHaveTheRightCaAndHostName() throws Exception {
        restart(ldap -> ldap.putArray("urls").add(slapd.url("127.0.0.2")));
        assertThat(outcome("developer", "secret")).isEqualTo(OUTAGE);
        restart(ldap -> ldap.remove("caFile"));
        assertThat(outcome("developer", "secret")).isEqualTo(OUTAGE);
        Path other = SelfSignedCertificate.make(directory, "slapd").certificate();
        restart(ldap -> ldap.put("caFile", other.toString()));
        assertThat(outcome("developer", "secret")).isEqualTo(OUTAGE);
    }

    @Test
    void anOutageIsNeitherCachedNorCountedAndACorrectPasswordIsCachedForAMinute() throws IOException {
        assertThat(outcome("developer", "secret")).isEqualTo(DEVELOPER);
        Files.writeString(directory.resolve("ldap-password"), "outdated");
        assertThat(outcome("developer", "secret")).isEqualTo(DEVELOPER);
        nowMs.addAndGet(60_000);
        for (int i = 0; i < 6; i++) {
            assertThat(outcome("developer", "secret")).isEqualTo(OUTAGE);
        }
        Files.writeString(directory.resolve("ldap-password"), "search");
        assertThat(outcome("developer", "secret")).isEqualTo(DEVELOPER);
    }

    @Test
    void anOutageIsAProblemForFifteenMinutesOrUntilALoginSucceeds() throws IOException {
        Files.writeString(directory.resolve("ldap-password"), "outdated");
        assertThat(outcome("developer", "secret")).isEqualTo(OUTAGE);
        nowMs.addAndGet(900_000);
        assertThat(access.problems()).isEmpty();
        assertThat(outcome("developer", "secret")).isEqualTo(OUTAGE);
        assertThat(access.problems()).singleElement().asString().contains("LDAP directory corp");

        Files.writeString(directory.resolve("ldap-password"), "search");
        assertThat(outcome("developer", "secret")).isEqualTo(DEVELOPER);
        assertThat(access.problems()).isEmpty();
    }

    @Test
    void theLastVerifiedPasswordCountsOnlyInAnOutageAndCannotBeGuessed() throws IOException {
        LoginService logins = Objects.requireNonNull(access.logins());
        assertThat(outcome("developer", "secret")).isEqualTo(DEVELOPER);
        assertThat(outcome("developer", "typo")).isEqualTo(WRONG);
        assertThat(logins.lastVerified("developer", "secret", HOST)).isEmpty();

        Files.writeString(directory.resolve("ldap-password"), "outdated");
        nowMs.addAndGet(3_600_000);
        assertThat(outcome("developer", "secret")).isEqualTo(OUTAGE);

        assertThat(logins.lastVerified("DEVELOPER", "secret", HOST))
                .get()
                .extracting("name")
                .isEqualTo(DEVELOPER);
        assertThat(logins.lastVerified("operator", "secret", HOST)).isEmpty();
        IntStream.range(0, 5)
                .forEach(i -> assertThat(logins.lastVerified("developer", "guess" + i, HOST))
                        .isEmpty());
        assertThat(logins.lastVerified("developer", "secret", HOST))
                .as("beyond the limit")
                .isEmpty();
        assertThat(logins.lastVerified("developer", "secret", "127.0.0.2")).isPresent();
    }

    @Test
    void oneOutdatedPasswordDoesNotLockOutTheLastVerifiedOne() throws IOException {
        LoginService logins = Objects.requireNonNull(access.logins());
        assertThat(outcome("developer", "secret")).isEqualTo(DEVELOPER);
        Files.writeString(directory.resolve("ldap-password"), "outdated");
        nowMs.addAndGet(3_600_000);
        assertThat(outcome("developer", "secret")).isEqualTo(OUTAGE);

        for (int i = 0; i < 30; i++) {
            assertThat(logins.lastVerified("developer", "former", HOST)).isEmpty();
        }

        assertThat(logins.lastVerified("developer", "secret", HOST)).isPresent();
    }

    @Test
    void aServerThatIsDownIsSkippedAndTokensNeedNone() throws IOException {
        String down = "ldaps://127.0.0.1:" + RosterProcess.freePorts();
        restart(ldap -> ldap.withArray("urls").insert(0, down));
        String token = login("developer", "secret").join().token();
        restart(ldap -> ldap.putArray("urls").add(down));
        assertThat(outcome("developer", "secret")).isEqualTo(OUTAGE);
        assertThat(access.authenticator().authenticateToken(token).name()).isEqualTo(DEVELOPER);
    }

    @Test
    void localUsersLogInWhileTheDirectoryHangsAndLateChecksAreDropped() throws Exception {
        List<CompletableFuture<Login>> waiting;
        slapd.signal("STOP");
        try {
            // As many as one address may have.
            waiting = IntStream.range(0, 20)
                    .mapToObj(i -> login("user" + i, "secret"))
                    .toList();
            assertThat(outcome("admin", "local")).isEqualTo("admin");
            assertThat(waiting).noneMatch(CompletableFuture::isDone);
            nowMs.addAndGet(60_001);
        } finally {
            slapd.signal("CONT");
        }
        assertThat(outcome(waiting.get(19))).contains("UNAVAILABLE", "too slow");
        assertThat(outcome("developer", "secret")).isEqualTo(DEVELOPER);
    }

    @Test
    void aHangingDirectoryTimesOut() throws Exception {
        restart(ldap -> ldap.put("timeoutMs", 100));
        slapd.signal("STOP");
        try {
            assertThat(outcome("developer", "secret")).isEqualTo(OUTAGE);
        } finally {
            slapd.signal("CONT");
        }
    }

    @Test
    void theSectionSurvivesARewriteAndRemovingARuleRevokes() throws IOException {
        access.editor().changePassword("admin", "local", "new", HOST).join();
        String token = login("operator", "secret").join().token();
        slapd.usersFile(directory, ldap -> ldap.withArray("rules").remove(0));
        files.start(10);
        await().atMost(Timeouts.EVENT)
                .untilAsserted(
                        () -> assertThatThrownBy(() -> access.authenticator().authenticateToken(token))
                                .isInstanceOf(RegistryException.class));
        assertThat(outcome("operator", "secret")).contains("no rule matches corp#operator");
    }

    @Test
    void aRuleWhoseRoleDoesNotExistGivesNoLogin() throws IOException {
        restart(ldap ->
                ldap.withObject("/rules/0").retain("group").putArray("roles").add("deleted"));
        assertThat(outcome("operator", "secret")).contains("the rules give corp#operator no grants");
    }

    private void restart(Consumer<ObjectNode> edit) throws IOException {
        access.close();
        TokenKey key = new TokenKey(null, directory.resolve("data"));
        access = AccessControl.of(
                slapd.usersFile(directory, edit), AccountStore.NONE, key, 3_600_000, files, new Workers(), nowMs::get);
    }

    private CompletableFuture<Login> login(String user, String password) {
        return Objects.requireNonNull(access.logins()).login(user, password, HOST);
    }

    private String outcome(String user, String password) {
        return outcome(login(user, password));
    }

    /** The principal's name, or the code and the message of the error. */
    private static String outcome(CompletableFuture<Login> login) {
        return login.thenApply(done -> done.principal().name())
                .exceptionally(failure -> Futures.cause(failure) instanceof RegistryException rejection
                        ? rejection.code() + " " + rejection.text()
                        : failure.toString())
                .join();
    }
}
