// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.server.admin.access.AccessOperations;
import io.roster.server.cluster.member.Members;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.audit.AuditEvent;
import io.roster.server.security.audit.AuditKind;
import io.roster.server.security.audit.AuditSearch;
import io.roster.server.security.files.FileWatcher;
import io.roster.server.security.principal.Caller;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What callers can cause by setting passwords. */
class PasswordChangeTest {
    private static final String HOST = "127.0.0.1";
    private static final ApiToken TOKEN = ApiToken.random();

    private final AtomicLong nowMs = new AtomicLong();

    @AutoClose
    private final FileWatcher watcher = new FileWatcher(new Workers());

    @AutoClose
    private final AccessControl access;

    private final Path file;

    PasswordChangeTest(@TempDir Path folder) throws IOException {
        file = new UsersText()
                .user("deployer", "read *")
                .user("tester", "read *")
                .token(TOKEN, "robot", "read *")
                .in(folder.resolve("users.json"));
        access = AccessControl.of(
                file,
                AccountStore.NONE,
                new TokenKey(null, folder.resolve("data")),
                60_000,
                watcher,
                new Workers(),
                nowMs::get);
    }

    @Test
    void noChangeUsesTheThreadThatReloadsFiles() throws Exception {
        CountDownLatch busy = new CountDownLatch(1);
        CountDownLatch ended = new CountDownLatch(1);
        watcher.onEachCheck(() -> {
            busy.countDown();
            Uninterruptibles.awaitUninterruptibly(ended);
        });
        watcher.start(1);
        busy.await();
        try {
            access.editor().changePassword("deployer", "secret", "better", HOST).get(30, TimeUnit.SECONDS);
            access.editor().deleteToken("robot").get(30, TimeUnit.SECONDS);
        } finally {
            ended.countDown();
        }

        assertThat(login("deployer", "better").join().principal().name()).isEqualTo("deployer");
    }

    @Test
    void aCallerWithoutAPasswordIsDeniedAtOnce() {
        Caller robot = access.caller(access.authenticator().authenticateToken(TOKEN.secret()), HOST);

        assertThatThrownBy(() -> {
                    var unused = setOwn(robot, "x");
                })
                .isInstanceOfSatisfying(
                        RegistryException.class,
                        denial -> assertThat(denial.code()).isEqualTo(RegistryException.Code.PERMISSION_DENIED));
        assertThat(events(AuditKind.DENIED)).map(AuditEvent::caller).containsExactly("robot");
        assertThat(events(AuditKind.CHANGE)).isEmpty();
    }

    @Test
    void aUserCannotRepeatAValidChangeWithoutLimit() {
        Caller deployer = caller("deployer");
        for (int i = 0; i < 5; i++) {
            setOwn(deployer, "secret").join();
        }

        assertThatThrownBy(setOwn(deployer, "secret")::join).hasMessageContaining("too many password changes");
        setOwn(caller("tester"), "better").join();
        nowMs.addAndGet(6_000);
        setOwn(deployer, "better").join();
    }

    @Test
    void aFloodOfNewPasswordsIsRejectedAndLeavesRoomForLogins() {
        List<CompletableFuture<Void>> flood = IntStream.range(0, 400)
                .mapToObj(i -> access.editor().setUser("user" + i, "secret", null, Precondition.NONE))
                .toList();

        login("deployer", "secret").join();

        assertThat(flood).anyMatch(change -> !change.isDone());
        assertThat(flood)
                .filteredOn(CompletableFuture::isDone)
                .anySatisfy(
                        change -> assertThatThrownBy(change::join).hasMessageContaining("password changes at once"));
    }

    @Test
    void aChangeDoesNotUndoAResetInTheFile() throws IOException {
        Caller deployer = caller("deployer");
        new UsersText().user("deployer", Passwords.DUMMY, List.of("read *")).in(file);

        assertThatThrownBy(setOwn(deployer, "mine")::join).hasMessageContaining("has changed meanwhile");
        assertThat(Files.readString(file)).contains(Passwords.DUMMY);
    }

    private CompletableFuture<?> setOwn(Caller caller, String password) {
        return new AccessOperations(access, Members.NONE).setOwnPassword(caller, "PUT /nacos/v1/auth/users", password);
    }

    private Caller caller(String user) {
        return access.caller(login(user, "secret").join().principal(), HOST);
    }

    private CompletableFuture<LoginService.Login> login(String user, String password) {
        return Objects.requireNonNull(access.logins()).login(user, password, HOST);
    }

    private List<AuditEvent> events(AuditKind kind) {
        var search = new AuditSearch(0, new AuditEvent.Position(Long.MAX_VALUE, 0), List.of(), event -> true, 10);
        access.audit().store().search(kind, search);
        return search.events();
    }
}
