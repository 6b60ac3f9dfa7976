// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.RosterServer;
import io.roster.server.cli.CommandProcess;
import io.roster.server.cli.CommandProcess.Result;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Commands in a shell with ROSTER_NAMESPACE=dev, while the data is in other namespaces. */
@Tag("commands")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NamespacesTest {

    private static final String IN_BOTH =
            " was not found in namespace dev. It exists in prod and staging; choose one with -n.";

    private RosterServer server;
    private CommandProcess shell;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        ApiToken admin = ApiToken.random();
        ApiToken reader = ApiToken.random();
        Files.writeString(folder.resolve("reader"), reader.secret());
        server = RosterServer.builder()
                .port(0)
                .set(Setting.GRPC_PORT, 0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.DURABLE, true)
                .set(Setting.DATA_DIR, folder.resolve("data"))
                .set(
                        Setting.USERS,
                        new UsersText()
                                .token(admin, "admin", "operate *")
                                .token(reader, "reader", "read dev", "read staging")
                                .in(folder.resolve("users.json")))
                .start();
        shell = new CommandProcess(
                folder,
                Map.of(
                        "ROSTER_SERVER",
                        "127.0.0.1:" + server.port(),
                        "ROSTER_TOKEN",
                        admin.secret(),
                        "ROSTER_NAMESPACE",
                        "dev"));
        for (String namespace : List.of("prod", "staging")) {
            works("register orders 127.0.0.9:1 --metadata roster.check=none -n " + namespace);
            works("config put orders.yaml -n " + namespace);
        }
        works("register pay 127.0.0.9:2 --metadata roster.check=none -n prod -g PAY");
    }

    @AfterAll
    void stop() {
        shell.close();
        server.close();
    }

    @Test
    void eachLookupSaysWhereTheThingExists() {
        for (String command : List.of(
                "service get", "service set", "service delete", "instances", "subscribers", "callers", "changes")) {
            assertThat(fails(1, command + " orders")).isEqualTo("roster: Service orders" + IN_BOTH);
        }
        for (String command : List.of(
                "config get",
                "config history",
                "config diff",
                "config listeners",
                "config delete",
                "config rollback",
                "rollout status",
                "rollout abort")) {
            assertThat(fails(1, command + " orders.yaml"))
                    .as(command)
                    .isEqualTo("roster: Configuration orders.yaml" + IN_BOTH);
        }
        for (String command : List.of("explain", "drain", "undrain", "deregister", "override --remove")) {
            assertThat(fails(1, command + " orders 127.0.0.9:1"))
                    .as(command)
                    .isEqualTo("roster: Instance 127.0.0.9:1 of service orders" + IN_BOTH);
        }
    }

    @Test
    void aHintNamesOnlyWhatTheUserMayRead() {
        for (String line : List.of("service get orders", "config get orders.yaml")) {
            assertThat(fails(1, line + " --token-file reader"))
                    .endsWith("namespace dev. It exists in staging; choose it with -n.");
        }
        assertThat(fails(1, "service get pay --token-file reader")).endsWith("was not found in namespace dev.");
    }

    @Test
    void aHintNamesAnotherGroupClusterOrSpelling() {
        assertThat(fails(1, "service get pay -n prod")).endsWith("It exists in group PAY; choose it with -g.");
        assertThat(fails(1, "service get pay")).endsWith("It exists in prod (group PAY); choose it with -n and -g.");
        assertThat(fails(1, "service get ordres -n prod")).endsWith("namespace prod. Did you mean orders?");
        assertThat(fails(1, "deregister orders 127.0.0.9:1 -n prod --cluster x"))
                .endsWith("It exists in cluster DEFAULT; choose it with --cluster.");
    }

    @Test
    void aDrainThatWouldLeaveTheNamespaceOfTheVariableIsRejected() {
        String choice = "Add -n dev for that namespace only, or -A for all namespaces.";
        for (String line : List.of("drain --ip 127.0.0.9 --force", "drain --app orders --dry-run")) {
            assertThat(fails(1, line))
                    .contains("would also reach prod, staging")
                    .endsWith(choice);
        }
        assertThat(fails(1, "drain --zone later --hold")).endsWith(choice);
        assertThat(works("undrain -A")).doesNotContain("--");

        assertThat(works("drain --ip 127.0.0.9 --force -A")).contains("roster undrain --ip 127.0.0.9 -A");
        works("drain --zone later --hold -A");
        for (String drain : List.of("--ip 127.0.0.9", "--zone later")) {
            assertThat(fails(1, "undrain --ignore-not-found " + drain))
                    .endsWith(drain.startsWith("--zone") ? "held in all namespaces. Add -A to end it." : choice);
            works("undrain -A " + drain);
        }
    }

    @Test
    void aDrainWithinTheNamespaceOfTheVariableNeedsNoOption() {
        works("register local 127.0.0.8:1 --metadata roster.check=none");
        works("drain --zone other --hold -A");

        assertThat(works("drain --ip 127.0.0.8 --force")).contains("Scope: namespace dev");
        assertThat(works("undrain --ip 127.0.0.8")).containsPattern("local.* +1 +0 +1");

        works("undrain --zone other -A");
        works("deregister local 127.0.0.8:1");
    }

    @Test
    void aMissingRevisionIsNoMissingConfiguration() {
        assertThat(fails(1, "config get orders.yaml -n prod --revision 999"))
                .doesNotContain("It exists", "was not found in");
    }

    @Test
    void aDeletedConfigurationIsCalledDeleted() {
        works("config put old.yaml");
        works("config delete old.yaml");

        assertThat(fails(1, "config get old.yaml")).contains("It was deleted there; roster config undelete");
    }

    @Test
    void allNamespacesOverridesTheVariable() {
        for (String command : List.of("service list", "search orders", "config list")) {
            assertThat(works(command)).doesNotContain("prod");
            assertThat(works(command + " -A")).contains("prod", "staging");
            assertThat(works("--all-namespaces " + command)).contains("prod", "staging");
        }
        for (String command : List.of("undrain", "held", "rollout list", "clients")) {
            assertThat(shell.run(command + " -A"))
                    .extracting(Result::exitCode, Result::err)
                    .containsExactly(0, "");
        }
    }

    @Test
    void allNamespacesIsRejectedWhereItMakesNoSense() {
        assertThat(fails(2, "service list -A -n prod")).startsWith("-A and -n cannot be combined.");
        assertThat(fails(2, "config get orders.yaml -A")).endsWith("Choose the namespace with -n.");
        assertThat(fails(2, "drain orders 127.0.0.9:1 -A")).startsWith("-A cannot be combined with SERVICE.");
        assertThat(fails(2, "why shop 127.0.0.9:1 --service orders -A")).contains("combined with --service");
        assertThat(fails(2, "status -A")).endsWith("Leave it out.");
    }

    @Test
    void aValueMayBeginLikeAllNamespaces() {
        assertThat(shell.run("drain --zone none --dry-run --reason -Added").exitCode())
                .isNotEqualTo(2);
    }

    @Test
    void yamlHasTheDataOfJson() {
        Load reader = new Load(LoadSettings.builder().build());
        for (String line : List.of("service list -A", "config get orders.yaml -n prod", "call ListNamespaces")) {
            String yaml = works(line + " -o yaml");

            assertThat(yaml).doesNotStartWith("{");
            assertThat(reader.loadFromString(yaml)).isEqualTo(reader.loadFromString(works(line + " -o json")));
        }
    }

    @Test
    void shellsCompleteBothOptions() {
        assertThat(works("__complete -A service list -o y").lines()).containsExactly("yaml");
        assertThat(works("__complete service list --al").lines()).containsExactly("--all-namespaces");
        assertThat(works("__complete service get --al")).isEmpty();
    }

    @Test
    void theProtectionThresholdAndTheOtherSettingsKeepEachOther() {
        works("""
            call SetService {"service":{"namespace":"other","name":"mail"},"declaration":{"metadata":{"team":"a"}}}""");
        works("service set mail -n other --slow-start 1m");

        assertThat(works("service set mail -n other --protection-threshold 0.3"))
                .containsPattern("slow-start +(1m|60s)")
                .containsPattern("protection-threshold +0.3");
        assertThat(works("service set mail -n other --same-zone 2")).containsPattern("protection-threshold +0.3");
        assertThat(works("service get mail -n other")).contains("team=a");
        assertThat(works("service set mail -n other --protection-threshold off --same-zone off"))
                .containsPattern("same-zone +off")
                .containsPattern("protection-threshold +off");
        assertThat(fails(2, "service set mail -n other --protection-threshold 30"))
                .contains("a number from 0 to 1");
    }

    @Test
    void settingRulesInTheWrongNamespaceWarnsThatItCreatesAService() {
        works("service set rules -n other --slow-start 60s");

        assertThat(shell.run("service set rules -n mistyped --slow-start 60s").toString())
                .contains("a service without instances was created", "not found in namespace mistyped", "in other");
        assertThat(shell.run("service set rules -n other --slow-start 30s").toString())
                .doesNotContain("created");
    }

    private String works(String line) {
        Result result = shell.run(line);
        assertThat(result.exitCode()).as("%s: %s", line, result).isZero();
        return result.out();
    }

    private String fails(int exitCode, String line) {
        Result result = shell.run(line);
        assertThat(result.exitCode()).as("%s: %s", line, result).isEqualTo(exitCode);
        return result.err().strip();
    }
}
