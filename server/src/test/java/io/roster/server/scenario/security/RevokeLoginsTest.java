// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.Status;
import io.roster.proto.v1.AuthGrpc;
import io.roster.proto.v1.ChangePasswordRequest;
import io.roster.proto.v1.DeleteUserRequest;
import io.roster.proto.v1.LoginRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.RevokeLoginsRequest;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.SetUserRequest;
import io.roster.proto.v1.WatchRequest;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.client.ReceivedStream;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.Accounts;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.ratis.RatisLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A revocation is durable data. */
@Tag("security")
class RevokeLoginsTest extends Sites {

    private static final DurableFiles FILES = new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock);
    private static final RevokeLoginsRequest ANN =
            RevokeLoginsRequest.newBuilder().setUser("ann").build();

    private final ApiToken operator = ApiToken.random();
    private final ApiToken writer = ApiToken.random();
    private Map<Setting, Object> settings;

    @BeforeEach
    void writeFiles() throws IOException {
        Path users = writeUsers(new UsersText().user("ann", "read *"));
        Path key = Files.writeString(folder.resolve("token.key"), SecretKeys.newKey());
        settings = Map.of(Setting.USERS, users, Setting.TOKEN_KEY, key, Setting.LEAVE_GRACE, 0);
    }

    @Test
    void itEndsTheStreamsOnEveryMember() throws Exception {
        List<Site> members = cluster(List.of(Ports.free(), Ports.free(), Ports.free()), settings);
        String token = logIn(members.get(0));
        List<ReceivedStream<ServerMessage>> watches = new ArrayList<>();
        for (Site member : members) {
            watches.add(watch(member, token));
            watches.get(watches.size() - 1).next();
        }

        Site.eventually(() -> members.get(1).as(operator).operator().revokeLogins(ANN));

        for (int i = 0; i < members.size(); i++) {
            assertThat(watches.get(i).end().getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
            assertThat(watch(members.get(i), token).end().getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
        }
        watch(members.get(2), logIn(members.get(0))).next();
    }

    @Test
    void itSurvivesARestartAndARestore() throws Exception {
        Site first = site("data", settings);
        String before = logIn(first);
        assertThatThrownBy(() -> first.as(writer).operator().revokeLogins(ANN))
                .hasMessageStartingWith("PERMISSION_DENIED");
        first.as(operator).operator().revokeLogins(ANN);
        String after = logIn(first);
        first.close();
        FILES.backUp(folder.resolve("data"), folder.resolve("backup"));
        FILES.restore(folder.resolve("backup"), folder.resolve("restored"));

        for (String name : List.of("data", "restored")) {
            Site site = site(name, settings);
            assertThat(watch(site, before).end().getDescription()).as(name).contains("was revoked");
            watch(site, after).next();
        }
    }

    @Test
    void aUserWhoIsPutBackInTheFileHasNoEarlierLoginsOnAnyMember() throws Exception {
        List<Site> members = cluster(List.of(Ports.free(), Ports.free()), settings);
        String before = logIn(members.get(0));

        writeUsers(new UsersText());
        members.forEach(member -> awaitUser(member, false));
        writeUsers(new UsersText().user("ann", "read *"));
        members.forEach(member -> awaitUser(member, true));

        for (Site member : members) {
            assertRevoked(member, before);
        }
    }

    @Test
    void aRemovalFromTheFileIsARevocationAfterARestart() throws Exception {
        Site first = site("data", settings);
        String before = logIn(first);

        writeUsers(new UsersText());
        awaitUser(first, false);
        Site.eventually(() -> assertThat(accounts(first).revocations().all()).isNotEmpty());
        first.close();
        writeUsers(new UsersText().user("ann", "read *"));

        Site site = site("data", settings);
        assertRevoked(site, before);
        watch(site, logIn(site)).next();
    }

    @Test
    void aDeletionIsARevocationAfterARestart() throws Exception {
        writeUsers(new UsersText());
        Site first = site("data", settings).as(operator);
        first.operator()
                .setUser(SetUserRequest.newBuilder()
                        .setName("ann")
                        .setPassword("secret")
                        .build());
        String hash = Objects.requireNonNull(accounts(first).find("ann")).secret();
        String before = logIn(first);

        first.operator()
                .deleteUser(DeleteUserRequest.newBuilder().setName("ann").build());
        first.close();
        writeUsers(new UsersText().user("ann", hash, List.of("read *")));

        Site site = site("data", settings);
        assertRevoked(site, before);
        watch(site, logIn(site)).next();
    }

    @Test
    void aUserWhoHasMovedToTheFileKeepsItsLogins() throws Exception {
        writeUsers(new UsersText());
        Site first = site("data", settings).as(operator);
        first.operator()
                .setUser(SetUserRequest.newBuilder()
                        .setName("ann")
                        .setPassword("secret")
                        .build());
        first.close();
        writeUsers(new UsersText().user("ann", "read *"));
        Site site = site("data", settings).as(operator);
        String token = logIn(site);

        site.operator().deleteUser(DeleteUserRequest.newBuilder().setName("ann").build());

        watch(site, token).next();
    }

    @Test
    void aUserWhoWasRemovedWhileNoServerRanCanBeRevoked() throws Exception {
        Site first = site("data", settings);
        String before = logIn(first);
        first.close();
        writeUsers(new UsersText());
        Site site = site("data", settings);

        assertThat(site.roster(
                        "user",
                        "revoke",
                        "ann",
                        "--token-file=" + Files.writeString(folder.resolve("token"), operator.secret())))
                .contains("There is no user ann at present");
        writeUsers(new UsersText().user("ann", "read *"));
        awaitUser(site, true);

        assertRevoked(site, before);
    }

    @Test
    void aNewPasswordSaysHowToEndTheStreams() throws IOException {
        Site site = site("data", settings).as(operator);
        SetUserRequest.Builder bob = SetUserRequest.newBuilder().setName("bob");

        assertThat(site.operator().setUser(bob.setPassword("first").build()).getNotice())
                .isEmpty();
        assertThat(site.operator().setUser(bob.setPassword("second").build()).getNotice())
                .contains("Eureka clients", "lose their instances")
                .endsWith("roster user revoke bob");
        assertThat(site.operator().setUser(bob.clearPassword().build()).getNotice())
                .isEmpty();
        assertThat(AuthGrpc.newBlockingStub(site.configs().getChannel())
                        .changePassword(ChangePasswordRequest.newBuilder()
                                .setUser("ann")
                                .setOldPassword("secret")
                                .setNewPassword("other")
                                .build())
                        .getNotice())
                .endsWith("roster user revoke ann");
    }

    private Path writeUsers(UsersText users) throws IOException {
        Path next = users.token(operator, "operator", "operate *")
                .token(writer, "writer", "write *", "operate public")
                .in(folder.resolve("next.json"));
        return Files.move(next, folder.resolve("users.json"), StandardCopyOption.ATOMIC_MOVE);
    }

    private static Accounts accounts(Site site) {
        return site.parts().access().editor().accounts();
    }

    private static void awaitUser(Site site, boolean isPresent) {
        Site.eventually(() -> assertThat(site.parts().access().principals().stream()
                        .anyMatch(each -> each.name().equals("ann")))
                .isEqualTo(isPresent));
    }

    private static void assertRevoked(Site site, String token) {
        assertThat(Peer.at("127.0.0.1")
                        .http(site.port(), "GET /nacos/v1/ns/instance/list?serviceName=orders&accessToken=" + token))
                .startsWith("HTTP/1.1 403")
                .contains("was revoked");
    }

    private static String logIn(Site site) {
        return AuthGrpc.newBlockingStub(site.configs().getChannel())
                .login(LoginRequest.newBuilder()
                        .setUser("ann")
                        .setPassword("secret")
                        .build())
                .getAccessToken();
    }

    private ReceivedStream<ServerMessage> watch(Site site, String token) {
        ReceivedStream<ServerMessage> lists = new ReceivedStream<>();
        Channel channel = opened(Peer.at("127.0.0.1")
                        .sending("authorization", "Bearer " + token)
                        .grpc(site.port()))
                .channel();
        RegistryGrpc.newStub(channel)
                .watch(
                        WatchRequest.newBuilder()
                                .setService(Site.service("orders"))
                                .build(),
                        lists);
        return lists;
    }
}
