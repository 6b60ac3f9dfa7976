// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.roster.proto.v1.AuthGrpc;
import io.roster.proto.v1.ChangePasswordRequest;
import io.roster.proto.v1.CreateTokenRequest;
import io.roster.proto.v1.CredentialWarning;
import io.roster.proto.v1.DeleteTokenRequest;
import io.roster.proto.v1.DeleteUserRequest;
import io.roster.proto.v1.Grant;
import io.roster.proto.v1.ListPrincipalsRequest;
import io.roster.proto.v1.ListUserRolesRequest;
import io.roster.proto.v1.Principal;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.SetUserRequest;
import io.roster.proto.v1.WatchRequest;
import io.roster.server.cli.CommandProcess;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.TestCertificates;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.client.ReceivedStream;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.loop.Threads;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.DurableStore;
import io.roster.server.storage.raft.ratis.RatisLog;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A change of an account holds on the whole cluster, or is rejected. Each member has its own users file. */
@Tag("security")
class ClusterAccountsTest extends Sites {
    private static final DurableFiles FILES = new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock);
    private static final Peer PEER = Peer.at("127.0.0.1");
    private static final Grant READ =
            Grant.newBuilder().setRole(Grant.Role.ROLE_READ).setNamespace("*").build();

    private final List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
    private final ApiToken operator = ApiToken.random();
    private final ApiToken leaked = ApiToken.random();
    private final Map<Setting, Object> settings = new HashMap<>(Map.of(Setting.LEAVE_GRACE, 0));

    @BeforeEach
    void writeFiles() throws IOException {
        settings.put(Setting.TOKEN_KEY, Files.writeString(folder.resolve("token.key"), SecretKeys.newKey()));
        for (int member = 0; member < ports.size(); member++) {
            users().token(leaked, "script", "read *").in(file(member));
        }
    }

    @Test
    @Tag("gate")
    void aDeletedTokenOfTheFileWorksOnNoMemberAndItsReplacementOnAll() throws Exception {
        List<Site> members = startAll();
        ReceivedStream<ServerMessage> stream = watch(members.get(2), leaked);
        stream.next();
        String before = Files.readString(file(0));
        Path login = Files.writeString(folder.resolve("token"), operator.secret());

        assertThat(members.get(0).roster("token", "delete", "script", "--token-file=" + login))
                .isEqualToIgnoringNewLines("Revoked token script.");

        assertThat(members).noneMatch(member -> accepts(member, leaked));
        assertThat(members).noneMatch(member -> names(member).contains("script"));
        assertThat(stream.end().getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
        assertThat(file(0)).hasContent(before);
        assertRejected(() -> deleteToken(members.get(1), "script"), "NOT_FOUND");

        ApiToken replacement = createToken(members.get(1), "script");

        assertThat(members).allMatch(member -> accepts(member, replacement));
        assertThat(members).noneMatch(member -> accepts(member, leaked));
        deleteToken(members.get(2), "script");
        assertThat(members).noneMatch(member -> accepts(member, replacement));
    }

    @Test
    void aNewPasswordHoldsOnAllMembersOrIsRejected() throws IOException {
        List<Site> members = startAll();
        Site asked = members.get(0);
        String before = Files.readString(file(0));

        assertRejected(() -> changePassword(asked, "ann"), "FAILED_PRECONDITION", file(0) + ", ", "on every member");
        assertThat(PEER.http(asked.port(), "PUT /nacos/v1/auth/users?username=ann&password=secret&newPassword=other"))
                .doesNotStartWith("HTTP/1.1 200")
                .contains("on every member");
        assertThat(file(0)).hasContent(before);
        assertThat(members).allMatch(member -> logsIn(member, "ann", "secret"));

        setUser(asked, "bob");
        assertThat(members).allMatch(member -> logsIn(member, "bob", "secret"));
        changePassword(members.get(1), "bob");
        assertThat(members).allMatch(member -> logsIn(member, "bob", "other"));
        assertThat(members).noneMatch(member -> logsIn(member, "bob", "secret"));
    }

    @Test
    void theFilesOfAllMembersCount() {
        ApiToken namesake = ApiToken.random();
        ApiToken extra = ApiToken.random();
        users().token(namesake, "script", "read *")
                .token(extra, "extra", "read *")
                .user("cy", "read *")
                .in(file(2));
        List<Site> members = startAll();
        Site asked = members.get(0);
        assertThat(List.of(namesake, extra)).allMatch(token -> accepts(members.get(2), token));

        for (ThrowingCallable change : List.<ThrowingCallable>of(
                () -> createToken(asked, "extra"),
                () -> setUser(asked, "cy"),
                () -> asked.operator()
                        .deleteUser(DeleteUserRequest.newBuilder().setName("cy").build()))) {
            assertRejected(change, "FAILED_PRECONDITION", name(2), file(2) + " on every member");
        }
        for (String request : List.of(
                "POST /nacos/v1/auth/users?password=other&",
                "PUT /nacos/v1/auth/users?newPassword=other&",
                "DELETE /nacos/v3/auth/user?",
                "POST /nacos/v1/auth/roles?role=readers&")) {
            assertThat(PEER.http(asked.port(), request + "username=cy&accessToken=" + operator.secret()))
                    .as(request)
                    .doesNotStartWith("HTTP/1.1 200")
                    .contains("on every member");
        }
        assertThat(names(asked)).containsExactly("ann", "operator", "script");
        assertThat(asked.operator()
                        .listUserRoles(ListUserRolesRequest.getDefaultInstance())
                        .getRolesList())
                .isEmpty();

        deleteToken(asked, "script");
        deleteToken(asked, "extra");

        for (ApiToken token : List.of(leaked, namesake, extra)) {
            assertThat(members).noneMatch(member -> accepts(member, token));
        }
    }

    @Test
    void aTokenThatTheFileHasHiddenIsDeletedWithIt() {
        List<Site> members = startAll();
        ApiToken hidden = createToken(members.get(0), "job");
        ApiToken ofFile = ApiToken.random();
        users().token(ofFile, "job", "read *").in(file(1));
        Site.eventually(() -> assertThat(accepts(members.get(1), ofFile)).isTrue());

        assertThat(deleteToken(members.get(0), "job")).isEmpty();

        assertThat(members).noneMatch(member -> accepts(member, hidden) || accepts(member, ofFile));
    }

    @Test
    void aRevocationOutlastsAnAbsenceARestartAndARestoreWithTheOldFile() throws IOException {
        List<Site> members = startAll();
        int away = follower(members);
        Site asked = members.get((away + 1) % members.size());
        members.get(away).close();

        assertThat(deleteToken(asked, "script")).isEmpty();

        Site returned = start(away).get(0);
        Site.eventually(() -> assertThat(names(returned)).containsExactly("ann", "operator"));
        assertThat(accepts(returned, leaked)).isFalse();

        members.forEach(Site::close);
        returned.close();
        FILES.backUp(data(away), folder.resolve("backup"));
        FILES.restore(folder.resolve("backup"), folder.resolve("restored"));
        for (Site site : List.of(start(away).get(0), site("restored", settings(0)))) {
            assertThat(accepts(site, operator)).isTrue();
            assertThat(accepts(site, leaked)).isFalse();
        }
    }

    @Test
    void aLostMemberFailsARevocationThatIsStoredButNoOtherChange() throws IOException {
        List<Site> members = startBesideALostMember();
        Site asked = members.get(0);

        assertRejected(() -> deleteToken(asked, "script"), "UNAVAILABLE", "revocation is stored", name(2));
        ApiToken replacement = createToken(asked, "script");
        assertThat(members).allMatch(member -> accepts(member, replacement) && !accepts(member, leaked));

        setUser(asked, "bob");
        assertRejected(() -> changePassword(asked, "bob"), "UNAVAILABLE", "is stored", name(2));
        assertThat(members).allMatch(member -> logsIn(member, "bob", "other"));
        for (String request : List.of("PUT /nacos/v1/auth/users?newPassword=third&", "DELETE /nacos/v3/auth/user?")) {
            assertThat(PEER.http(asked.port(), request + "username=bob&accessToken=" + operator.secret()))
                    .as(request)
                    .doesNotStartWith("HTTP/1.1 200")
                    .contains("is stored", name(2));
        }
        assertThat(names(asked)).doesNotContain("bob");
    }

    @Test
    void aStoppedMemberCountsAgainWhenItRunsWithAnUntrustedCertificate() throws IOException {
        TestCertificates authority = new TestCertificates("Roster tests");
        settings.put(Setting.CLUSTER_CA, authority.certificateIn(folder.resolve("ca.pem")));
        settings.put(Setting.ALLOW_PLAIN_TEXT, true);
        useCertificateOf(authority, "trusted");
        List<Site> members = startAll();
        members.get(2).close();
        awaitState(members.get(0), MemberView.State.ENDED);

        useCertificateOf(new TestCertificates("Others"), "untrusted");
        Site untrusted = start(2).get(0);
        awaitState(members.get(0), MemberView.State.LOST);
        awaitQuorum(members.subList(0, 2));

        assertRejected(() -> deleteToken(members.get(0), "script"), "UNAVAILABLE", "revocation is stored", name(2));
        assertThat(accepts(untrusted, leaked)).isTrue();
        untrusted.close();
        awaitState(members.get(0), MemberView.State.ENDED);
    }

    @Test
    void eachCommandThatRevokesExitsWithOneBesideALostMember() throws IOException {
        Site asked = startBesideALostMember().get(0);
        setUser(asked, "bob");
        Files.writeString(folder.resolve("token"), operator.secret());
        Files.writeString(folder.resolve("password"), "other\n");
        CommandProcess commands = opened(new CommandProcess(folder, Map.of("ROSTER_PASSWORD", "secret")));
        assertThat(commands.run("login --user ann --server 127.0.0.1:" + asked.port())
                        .exitCode())
                .isZero();

        for (String line : List.of(
                "token delete script --token-file token",
                "user revoke bob --token-file token -o json",
                "call RevokeLogins {\"user\":\"bob\"} --token-file token",
                "user set bob --token-file token <password",
                "user delete bob --token-file token -o yaml",
                "logout")) {
            CommandProcess.Result result = commands.run(line);
            assertThat(result.exitCode()).as(line).isOne();
            assertThat(result.err()).as(line).contains("is stored", name(2));
        }
        assertThat(folder.resolve("roster/login")).doesNotExist();
    }

    @Test
    void aConnectedMemberThatDoesNotApplyTheLogPreventsASuccess() {
        List<Site> members = startAll();
        int slow = follower(members);
        Site asked = members.get((slow + 1) % members.size());
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        opened(() -> resumed.complete(null));
        // This runs on the thread that applies the log.
        members.get(slow).parts().access().onChange(resumed::join);

        assertRejected(() -> createToken(asked, "job"), "UNAVAILABLE", "deleted again", name(slow));
        assertThat(names(asked)).doesNotContain("job");
        assertRejected(() -> deleteToken(asked, "script"), "UNAVAILABLE", "is stored", name(slow));
        assertThat(accepts(members.get(slow), leaked)).isTrue();

        resumed.complete(null);
        Site.eventually(() -> assertThat(members).noneMatch(member -> accepts(member, leaked)));
    }

    @Test
    void aTokenOfTheFileIsNotRevokedWhileAMemberMayRunThePreviousRelease() throws IOException {
        startAll().forEach(Site::close);
        for (int member = 0; member < ports.size(); member++) {
            // As release 0.9 has left it.
            Files.writeString(DurableStore.directoryIn(data(member)).resolve("common-version"), "8");
        }
        List<Site> members = start(0, 1);
        Site asked = members.get(0);
        awaitQuorum(members);

        assertRejected(
                () -> deleteToken(asked, "script"),
                "FAILED_PRECONDITION",
                name(2) + " is not connected, and may be too old",
                "remove it from " + file(0));

        assertThat(members).allMatch(member -> accepts(member, leaked));
        ApiToken durable = createToken(asked, "job");
        deleteToken(asked, "job");
        assertThat(members).noneMatch(member -> accepts(member, durable));
    }

    @Test
    void withoutDurableDataEachChangeIsRejected() throws IOException {
        settings.put(Setting.DURABLE, false);
        List<Site> members = start(0, 1, 2);
        Site asked = members.get(0);
        asked.awaitMembers(ports.size());
        String before = Files.readString(file(0));

        for (ThrowingCallable change : List.<ThrowingCallable>of(
                () -> deleteToken(asked, "script"),
                () -> createToken(asked, "job"),
                () -> changePassword(asked, "ann"))) {
            assertRejected(change, "FAILED_PRECONDITION", file(0).toString(), "on every member");
        }

        assertThat(file(0)).hasContent(before);
        assertThat(members).allMatch(member -> accepts(member, leaked));
    }

    private UsersText users() {
        return new UsersText().user("ann", "read *").token(operator, "operator", "operate *");
    }

    private Path file(int member) {
        return folder.resolve("users-" + member + ".json");
    }

    private Path data(int member) {
        return folder.resolve("member-" + ports.get(member));
    }

    private String name(int member) {
        return "127.0.0.1:" + ports.get(member);
    }

    private Map<Setting, Object> settings(int member) {
        Map<Setting, Object> own = new HashMap<>(settings);
        own.put(Setting.USERS, file(member));
        return own;
    }

    private List<Site> start(int... members) {
        return IntStream.of(members)
                .mapToObj(member -> CompletableFuture.supplyAsync(
                        () -> member(ports.get(member), ports, settings(member)), Threads.oneEach("start")))
                .toList()
                .stream()
                .map(started -> opened(started.join()).as(operator))
                .toList();
    }

    /** Returns when each member votes, and knows that all can store a revoked token. */
    private List<Site> startAll() {
        List<Site> members = start(0, 1, 2);
        members.forEach(member -> member.awaitMembers(ports.size()));
        members.forEach(Site::awaitLog);
        Site.eventually(() -> assertThat(members).allSatisfy(member -> {
            assertThat(member.parts().durableLog().voters()).hasSameSizeAs(ports);
            assertThat(member.parts().durableLog().clusterVersion()).isGreaterThan(8);
        }));
        awaitQuorum(members);
        return members;
    }

    private List<Site> startBesideALostMember() throws IOException {
        startAll().forEach(Site::close);
        // This port neither responds nor refuses connections.
        opened(new ServerSocket(ports.get(2), 1_000, InetAddress.getLoopbackAddress()));
        List<Site> members = start(0, 1);
        awaitQuorum(members);
        awaitState(members.get(0), MemberView.State.LOST);
        return members;
    }

    /** Waits until the third member has this state. */
    private void awaitState(Site observer, MemberView.State state) {
        Site.eventually(() -> assertThat(observer.parts().members().all())
                .anyMatch(each -> each.name().equals(name(2)) && each.state() == state));
    }

    private void useCertificateOf(TestCertificates authority, String name) {
        TestCertificates.Issued issued = authority.issue("CN=member");
        settings.put(Setting.TLS_CERT, issued.certificateIn(folder.resolve(name + ".pem")));
        settings.put(Setting.TLS_KEY, issued.keyIn(folder.resolve(name + ".key")));
    }

    private static void awaitQuorum(List<Site> members) {
        Site.eventually(() -> assertThat(members).allSatisfy(member -> {
            assertThat(member.parts().members().readIndex().mayBeStale()).isFalse();
            assertThat(member.parts().members().all())
                    .filteredOn(MemberView::isKnown)
                    .hasSameSizeAs(members);
        }));
    }

    private int follower(List<Site> members) {
        return members.get(0).parts().durableLog().leader().equals(name(2)) ? 1 : 2;
    }

    private static List<String> deleteToken(Site site, String name) {
        return site
                .operator()
                .deleteToken(DeleteTokenRequest.newBuilder().setName(name).build())
                .getWarningsList()
                .stream()
                .map(CredentialWarning::getText)
                .toList();
    }

    private static ApiToken createToken(Site site, String name) {
        return new ApiToken(site.operator()
                .createToken(CreateTokenRequest.newBuilder()
                        .setName(name)
                        .addGrants(READ)
                        .build())
                .getToken());
    }

    private static void setUser(Site site, String name) {
        site.operator()
                .setUser(SetUserRequest.newBuilder()
                        .setName(name)
                        .setPassword("secret")
                        .addGrants(READ)
                        .build());
    }

    private static void changePassword(Site site, String user) {
        AuthGrpc.newBlockingStub(site.configs().getChannel())
                .changePassword(ChangePasswordRequest.newBuilder()
                        .setUser(user)
                        .setOldPassword("secret")
                        .setNewPassword("other")
                        .build());
    }

    private static List<String> names(Site site) {
        return site.operator().listPrincipals(ListPrincipalsRequest.getDefaultInstance()).getPrincipalsList().stream()
                .map(Principal::getName)
                .toList();
    }

    private static boolean accepts(Site site, ApiToken token) {
        return isAccepted(PEER.http(
                site.port(), "GET /nacos/v1/ns/instance/list?serviceName=orders&accessToken=" + token.secret()));
    }

    private static boolean logsIn(Site site, String user, String password) {
        return isAccepted(
                PEER.http(site.port(), "POST /nacos/v1/auth/login?username=" + user + "&password=" + password));
    }

    private static boolean isAccepted(String response) {
        assertThat(response).containsPattern("^HTTP/1.1 (200|403)");
        return response.startsWith("HTTP/1.1 200");
    }

    private static void assertRejected(ThrowingCallable call, String... parts) {
        assertThatThrownBy(call).hasMessageContainingAll(parts);
    }

    private ReceivedStream<ServerMessage> watch(Site site, ApiToken token) {
        ReceivedStream<ServerMessage> lists = new ReceivedStream<>();
        Peer.Grpc connection =
                opened(PEER.sending("authorization", "Bearer " + token.secret()).grpc(site.port()));
        RegistryGrpc.newStub(connection.channel())
                .watch(
                        WatchRequest.newBuilder()
                                .setService(Site.service("orders"))
                                .build(),
                        lists);
        return lists;
    }
}
