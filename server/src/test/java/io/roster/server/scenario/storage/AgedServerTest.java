// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.AuthGrpc;
import io.roster.proto.v1.LoginRequest;
import io.roster.server.config.ConfigState;
import io.roster.server.fixture.server.SecretSites;
import io.roster.server.fixture.server.ShiftedClocks;
import io.roster.server.fixture.server.Site;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.ratis.RatisLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server with the default limits runs for 400 days on a shifted clock. An operator uses it with the commands. */
@Tag("server")
@Tag("gate")
class AgedServerTest extends SecretSites {

    private static final List<Integer> QUIET_DAYS = List.of(31, 45, 120, 35, 169);

    /** Each is stable during the quiet periods, and gets its bad change in another way. */
    private static final List<String> CONFIGS = List.of("published", "repeated", "imported", "rolled-out", "deleted");

    private static final String GOOD = "pool=20";
    private static final String BAD = "pool=0";

    private final ShiftedClocks clocks = new ShiftedClocks();
    private int day;

    @BeforeEach
    void startWithShiftedClocks() throws IOException {
        replace(
                "users.json",
                new UsersText()
                        .token(operator, "operator", "operate *")
                        .token(application, "application", "read public +secrets")
                        .user("ann", "read public")
                        .toString());
        restart();
    }

    @Test
    void anOperatorCanHandleAnIncidentAfterEachQuietPeriod() throws IOException {
        site.publish("staging/imported", BAD);
        roster("config", "export", file("bad.zip"), "--namespace=staging");
        CONFIGS.forEach(name -> site.publish(name, GOOD));
        site.register("db", Site.persistent(1));
        site.register("db", Site.persistent(2));
        roster("override", "db", "127.0.0.9:2", "--weight=0.5");
        String storedToken = roster("token", "create", "job", "--grant=read:public", "--json")
                .replaceAll("(?s).*\"token\":\"([^\"]+)\".*", "$1");
        Path firstBackup = backUp();
        Instant firstDayEnd = Instant.now().plus(Duration.ofDays(1));

        for (int i = 0; i < QUIET_DAYS.size(); i++) {
            String login = logIn();
            roster("drain", "db", "127.0.0.9:1");
            passQuietly(QUIET_DAYS.get(i));
            if (i % 2 == 0) {
                restart();
            }

            if (i > 0) {
                // Its content has left the history.
                assertThat(roster("rollout", "status", "rolled-out")).contains("Published for all listeners");
            }
            rollBackBadChanges();

            assertThat(site.ports("db")).containsExactly(2);
            roster("undrain", "db", "127.0.0.9:1");
            assertThat(site.list("db")).extracting(each -> each.getWeight()).containsExactly(1.0, 0.5);

            assertThat(read(application, NAME)).isEqualTo(PLAIN);
            assertThat(rosterWith(storedToken, "config", "get", "published")).contains(GOOD);
            assertThat(rosterWith(logIn(), "config", "get", "published")).contains(GOOD);
            assertThatThrownBy(() -> rosterWith(login, "config", "get", "published"))
                    .hasMessageContaining("expired");

            assertThat(roster("audit", "job", "--until=" + firstDayEnd)).contains("CreateToken");
            assertThat(roster("audit", "deleted", "--since=" + today())).containsOnlyOnce("Config.Delete");

            site.publish("published", BAD);
            assertThatARestoredServerRollsBack(backUp());
            roster("config", "rollback", "published");
        }

        assertThat(day).isEqualTo(400);
        try (Site restored = restore(firstBackup)) {
            restored.publish("published", BAD);
            assertThat(restored.contents("published")).containsExactly(GOOD, BAD);
        }
    }

    @Test
    void aBadChangeCanBeRolledBackForThirtyDaysOfRunningTime() throws IOException {
        List.of("noticed", "overlooked").forEach(name -> site.publish(name, GOOD));
        passQuietly(200);
        List.of("noticed", "overlooked").forEach(name -> site.publish(name, BAD));

        site.close();
        clocks.skip(Duration.ofDays(60));
        restart();
        passQuietly(29);
        roster("config", "rollback", "noticed");
        assertThat(site.content("noticed")).isEqualTo(GOOD);

        passQuietly(2);
        assertThat(site.contents("overlooked")).containsExactly(BAD);
        assertThat(roster("config", "diff", "overlooked")).contains("no earlier version");
    }

    @Test
    void theHistoryStopsGrowingUnderSteadyUse() {
        List<Long> heldBytes = new ArrayList<>();
        for (int i = 1_000; i < 1_100; i++) {
            clocks.skip(Duration.ofDays(4));
            site.publish("flags", "build=" + i);
            site.publish("preview-" + i, "build=" + i);
            site.delete("preview-" + i);
            ConfigState configs = site.parts().configs().store.configs();
            heldBytes.add(configs.heldBytes());
        }

        assertThat(heldBytes.subList(10, 100)).containsOnly(heldBytes.get(10));
    }

    private void rollBackBadChanges() throws IOException {
        Files.writeString(folder.resolve("bad"), BAD);
        roster("config", "put", "published", file("bad"));
        for (int i = 0; i < 110; i++) {
            site.publish("repeated", BAD);
        }
        roster("config", "import", file("bad.zip"), "--existing=replace");
        roster("rollout", "start", "rolled-out", file("bad"), "--steps=10%:1h,100%:1h", "--detach");
        roster("rollout", "promote", "rolled-out");
        roster("config", "delete", "deleted");

        for (String name : List.of("published", "imported", "rolled-out")) {
            assertThat(roster("config", "diff", name)).as(name).contains("-" + GOOD, "+" + BAD);
            roster("config", "rollback", name);
        }
        roster("config", "rollback", "repeated");
        roster("config", "undelete", "deleted");
        for (String name : CONFIGS) {
            assertThat(site.content(name)).as("%s on day %d", name, day).isEqualTo(GOOD);
        }
    }

    private void assertThatARestoredServerRollsBack(Path backup) throws IOException {
        try (Site restored = restore(backup)) {
            restored.roster("config", "rollback", "published", "--token-file=" + tokenFile(operator.secret()));
            CONFIGS.forEach(name -> assertThat(restored.content(name)).as(name).isEqualTo(GOOD));
            assertThat(restored.ports("db")).containsExactly(1, 2);
        }
    }

    /** One other configuration changes every week, and each such change lets the history expire. */
    private void passQuietly(int days) {
        for (int left = days; left > 0; left -= 7) {
            clocks.skip(Duration.ofDays(Math.min(left, 7)));
            day += Math.min(left, 7);
            site.publish("flags", "day=" + day);
        }
    }

    private void restart() throws IOException {
        site.close();
        start(settings("keys"), clocks::of);
    }

    private Instant today() {
        return Instant.now().plus(Duration.ofDays(day - 1));
    }

    private String logIn() {
        return AuthGrpc.newBlockingStub(site.configs().getChannel())
                .login(LoginRequest.newBuilder()
                        .setUser("ann")
                        .setPassword("secret")
                        .build())
                .getAccessToken();
    }

    private Path backUp() throws IOException {
        Path backup = folder.resolve(day + ".backup");
        roster("download-backup", backup.toString());
        return backup;
    }

    private Site restore(Path backup) throws IOException {
        Path data = folder.resolve(backup.getFileName() + "-restored");
        new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock).restore(backup, data);
        return new Site(data, settings("keys"), clocks::of).as(operator);
    }

    private String roster(String... words) throws IOException {
        return rosterWith(operator.secret(), words);
    }

    private String rosterWith(String token, String... words) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.add("--token-file=" + tokenFile(token));
        return site.roster(arguments.toArray(String[]::new));
    }

    private Path tokenFile(String token) throws IOException {
        return Files.writeString(folder.resolve("token"), token);
    }

    private String file(String name) {
        return folder.resolve(name).toString();
    }
}
