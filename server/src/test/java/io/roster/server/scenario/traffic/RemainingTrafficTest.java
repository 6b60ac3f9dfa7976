// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.traffic;

import static io.roster.server.scenario.traffic.DrainTest.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a drain says when its address may still get calls. */
class RemainingTrafficTest extends Sites {

    private static final String STOP = "then stop the application";

    @Test
    void eachKindOfDrainNamesTheOtherServicesAndTheCommandThatDrainsThem() throws IOException {
        Site site = site("one");
        register(site, "shop", "a", "b", "c", "d");
        String warning = "127.0.0.9:1 stays in traffic in a, b, c and 1 more. Before you stop the application, run: "
                + "roster drain --ip 127.0.0.9:1 -n public";
        site.register("shop", Site.instance(1).putMetadata("zone", "east"));

        for (String drain : List.of("drain shop 127.0.0.9:1", "drain --zone east")) {
            assertThat(run(site, 0, drain + " --dry-run")).contains(warning);
            assertThat(run(site, 0, drain)).contains(warning, "Drained.").doesNotContain(STOP);
            assertThat(run(site, 0, drain + " --json"))
                    .contains("\"stillInTraffic\":[{\"address\":\"127.0.0.9:1\"", "\"total\":4");
        }

        assertThat(run(site, 0, commandIn(warning))).doesNotContain("stays in traffic");
        assertThat(site.ports("d")).containsExactly(2);
        assertThat(run(site, 0, "drain shop 127.0.0.9:1")).contains(STOP).doesNotContain("stays in traffic");
    }

    @Test
    void theCommandSpansNamespacesAndKeepsTheHold() throws IOException {
        Site site = site("one");
        register(site, "shop", "a", "test/b");

        assertThat(run(site, 0, "drain --ip 127.0.0.9:1 -n public --dry-run"))
                .contains("stays in traffic in b (namespace test).", "--ip 127.0.0.9:1 -n test");
        String command = commandIn(run(site, 0, "drain shop 127.0.0.9:1 --hold"));

        assertThat(command).isEqualTo("drain --ip 127.0.0.9:1 --hold");
        run(site, 0, command);
        assertThat(site.ports("test/b")).containsExactly(2);
    }

    @Test
    void onlyInstancesThatTakeCallsAtTheSameAddressCountInAnySpelling() throws IOException {
        Site site = site("one");
        site.register("shop", Site.instance(1).setIp("::1"));
        site.register("other-port", Site.instance(2).setIp("::1"));
        site.register("other-host", Site.instance(1));
        site.register("disabled", Site.instance(1).setIp("::1").setEnabled(false));
        site.register("unhealthy", Site.instance(1).setIp("::1").setHealthy(false));
        assertThat(run(site, 0, "drain shop [::1]:1")).contains(STOP).doesNotContain("stays in traffic");

        site.register("spelled", Site.instance(1).setIp("0:0:0:0:0:0:0:1"));

        assertThat(run(site, 0, "drain shop [::1]:1")).contains("stays in traffic in spelled.", "--ip '[::1]:1'");
    }

    @Test
    void servicesThatTheUserMayNotReadAreNeitherNamedNorCounted() throws IOException {
        ApiToken admin = ApiToken.random();
        ApiToken team = ApiToken.random();
        Path users = new UsersText()
                .token(admin, "admin", "operate *")
                .token(team, "team", "operate public")
                .in(folder.resolve("users.json"));
        Site site = site("one", Map.of(Setting.USERS, users)).as(admin);
        register(site, "shop", "a", "test/payroll");
        String login = " --token-file " + Files.writeString(folder.resolve("token"), team.secret());

        String printed = run(site, 0, "drain shop 127.0.0.9:1" + login);

        assertThat(printed).contains("stays in traffic in a. Before");
        assertThat(run(site, 0, commandIn(printed) + login)).doesNotContain("stays in traffic");
    }

    @Test
    void anInstanceThatStaysListedIsNotSaidToBeReadyToStop() throws IOException {
        Site site = site("one");
        register(site, "shop");

        for (String options : List.of("--keep-listed --dry-run", "--keep-listed")) {
            assertThat(run(site, 0, "drain shop 127.0.0.9:1 " + options))
                    .contains("consumers that ignore weights")
                    .doesNotContain(STOP);
        }
        assertThat(site.ports("shop")).containsExactly(1, 2);

        assertThat(run(site, 0, "drain shop 127.0.0.9:1")).contains(STOP).doesNotContain("ignore weights");
        assertThat(site.ports("shop")).containsExactly(2);
    }

    private static void register(Site site, String... services) {
        for (String service : services) {
            site.register(service, 1);
            site.register(service, 2);
        }
    }

    private static String commandIn(String printed) {
        return printed.replaceAll("(?s).*run: roster (drain \\V*).*", "$1");
    }
}
