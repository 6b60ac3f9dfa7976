// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.RegisterInstanceRequest;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.fixture.server.Site;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands about drains on a server that has the same application in several namespaces and groups. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DrainScopeTest {

    /** Each has one instance in zone x. That of prod/PAY is in the cluster c. */
    private static final List<String> PLACES = List.of("prod", "prod/PAY", "public", "test", "test/PAY");

    private Path folder;
    private Site site;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        ApiToken admin = token("admin");
        Path users = new UsersText()
                .token(admin, "admin", "operate *")
                .token(token("tester"), "tester", "operate test")
                .token(token("team"), "team", "operate test bill")
                .in(folder.resolve("users.json"));
        site = new Site(folder.resolve("data"), Map.of(Setting.USERS, users)).as(admin);
        for (String place : PLACES) {
            site.registry()
                    .registerInstance(RegisterInstanceRequest.newBuilder()
                            .setService(billing(place))
                            .setInstance(Site.instance(1)
                                    .putMetadata("zone", "x")
                                    .setCluster(place.equals("prod/PAY") ? "c" : ""))
                            .build());
        }
        site.inherit("preview", "prod");
    }

    @AfterEach
    void undrain() {
        List.of("--app billing", "--zone x", "--ip 127.0.0.9").forEach(each -> run("admin", "undrain " + each));
    }

    @AfterAll
    void stop() {
        site.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --app billing -n test        | namespace test, all groups            | test test/PAY
        --zone x -n test             | namespace test, all groups            | test test/PAY
        --ip 127.0.0.9 -n test       | namespace test, all groups            | test test/PAY
        --app billing -n public      | namespace public, all groups          | public
        --app billing --namespace=   | namespace public, all groups          | public
        --app billing -g PAY         | all namespaces, group PAY             | prod/PAY test/PAY
        --zone x -g DEFAULT_GROUP    | all namespaces, group DEFAULT_GROUP   | prod public test
        --app billing -n test -g PAY | namespace test, group PAY             | test/PAY
        --app billing --cluster c    | all namespaces, all groups, cluster c | prod/PAY
        --app billing                | all namespaces, all groups            | prod prod/PAY public test test/PAY
        --app billing -n * -g *      | all namespaces, all groups            | prod prod/PAY public test test/PAY
        """)
    void eachCommandStaysInItsScopeAndNamesIt(String options, String scope, String places) {
        List<String> selected = List.of(places.split(" ", -1));
        String line = "Scope: " + scope + '.';

        String dryRun = run("admin", "rehearse stop " + options);
        assertThat(dryRun).contains(line).endsWith("exit 3");
        assertThat(dryRun.lines().filter(each -> each.startsWith("billing"))).hasSameSizeAs(selected);
        assertThat(drained()).isEmpty();

        String drain = run("admin", "drain --force " + options);
        assertThat(drain).contains(line).doesNotContain("Already").endsWith("exit 0");
        assertThat(drain.lines().filter(each -> each.contains("warning") && !each.contains("stays in traffic")))
                .isNotEmpty()
                .allMatch(each -> each.contains("has no healthy instance left"));
        assertThat(drain.contains("127.0.0.9:1 stays in traffic")).isEqualTo(selected.size() < PLACES.size());
        assertThat(drained()).isEqualTo(selected);

        assertThat(run("admin", "drain --force " + options.replaceAll(" -.*", "")))
                .contains("already drained: " + selected.size() + " of 5");
        assertThat(run("admin", drain.replaceAll("(?s).*To undo it: roster (\\V*).*", "$1")))
                .contains(line);
        assertThat(drained())
                .isEqualTo(
                        PLACES.stream().filter(each -> !selected.contains(each)).toList());
    }

    @Test
    void theListSaysWhereADrainIsAndAWideUndrainEndsItEverywhere() {
        assertThat(run("admin", "-n test --json drain --zone x --force"))
                .contains("\"scope\":{\"namespace\":\"test\"}")
                .matches("\\{.*}\\R(roster: warning: .*\\R){3}exit 0");
        run("admin", "drain --zone x -n prod -g PAY --force");

        assertThat(run("admin", "undrain")).containsPattern("--zone x +3 +prod/PAY,test/DEFAULT_GROUP,test/PAY");
        assertThat(run("admin", "undrain -n prod")).containsPattern("--zone x -n prod +1 +prod/PAY +no +admin");
        assertThat(run("admin", "undrain --zone x -n public"))
                .contains("no drain of the zone x in namespace public")
                .endsWith("exit 1");
        assertThat(drained()).hasSize(3);

        run("admin", "undrain --zone x");
        assertThat(drained()).isEmpty();
    }

    @Test
    void anInheritedInstanceIsDrainedOnlyInItsOwnNamespace() {
        assertThat(run("admin", "drain --zone x -n preview --force"))
                .contains("no instance matches the zone x in namespace preview");
        assertThat(site.ports("preview/billing")).containsExactly(1);

        run("admin", "drain --zone x -n prod --force");
        site.awaitPorts("preview/billing");
        assertThat(drained()).containsExactly("prod", "prod/PAY");
    }

    @Test
    void aChildWhoseLastInstanceIsDrainedInheritsAgain() {
        site.register("prod/mail", Site.instance(3).setIp("127.0.0.7"));
        site.register("preview/mail", Site.instance(4).setIp("127.0.0.7"));

        assertThat(run("admin", "drain --app mail -n preview")).contains("use --force");
        run("admin", "drain --app mail -n preview --force");
        site.awaitPorts("preview/mail", 3);

        run("admin", "undrain --app mail -n preview");
        site.awaitPorts("preview/mail", 4);
    }

    @Test
    void theOperatorOfANamespaceWorksOnlyThere() {
        for (String command :
                List.of("rehearse stop --zone x", "drain --zone x --force", "undrain", "undrain --zone x")) {
            for (String scope : List.of("", " -n prod", " -n *", " -g PAY")) {
                assertThat(run("tester", command + scope)).contains("permission denied");
            }
            assertThat(run("team", command + " -n test")).contains("permission denied");
            assertThat(run("tester", command + " -n test")).contains("PAY").doesNotContain("prod", "exit 1");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        drain --app billing -n test                                            | would be left in test/
        drain --force --app billing -n tset                                    | no instance matches
        drain --force --app PAY@@billing -n test                               | no instance matches
        drain PAY@@billing 127.0.0.9:1 -n test                                 | no @@
        drain --force --app billing -n test,prod                               | invalid argument: namespace
        drain --force --app billing -g PAY@@billing                            | invalid argument: group
        call Drains/Drain {"force":true,"selector":{"scoped":{"zone":"x"}}}    | invalid argument: namespace
        call Drains/Drain {"selector":{"scoped":{"scope":{"namespace":"*"}}}}  | invalid argument: selector.scoped
        """)
    void aRejectedDrainChangesNothing(String command, String error) {
        assertThat(run("admin", command)).contains(error).endsWith("exit 1");
        assertThat(drained()).isEmpty();
    }

    @Test
    void theUndoHintKeepsItsScopeInAShell() {
        site.register("test/odd", Site.instance(2).setIp("127.0.0.8").putMetadata("zone", "a;b"));

        assertThat(run("admin", "drain --zone a;b -n test --force")).contains("roster undrain --zone 'a;b' -n test");
        run("admin", "undrain --zone a;b");
    }

    private ApiToken token(String name) throws IOException {
        ApiToken token = ApiToken.random();
        Files.writeString(folder.resolve(name), token.secret());
        return token;
    }

    private static ServiceRef billing(String place) {
        String[] parts = (place + '/').split("/", -1);
        return ServiceRef.newBuilder()
                .setNamespace(parts[0])
                .setGroup(parts[1])
                .setName("billing")
                .build();
    }

    /** Where consumers get no instance. */
    private List<String> drained() {
        return PLACES.stream()
                .filter(place -> site.registry()
                        .listInstances(ListInstancesRequest.newBuilder()
                                .setService(billing(place))
                                .build())
                        .getInstancesList()
                        .isEmpty())
                .toList();
    }

    /** All that a command prints, and then its exit code. */
    private String run(String token, String line) {
        List<String> arguments = new ArrayList<>(ClientCommands.commandFirst(List.of(line.split(" ", -1))));
        arguments.add("--server=127.0.0.1:" + site.port());
        arguments.add("--token-file=" + folder.resolve(token));
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed);
        int exitCode =
                ClientCommands.run(Objects.requireNonNull(ClientCommands.nameIn(arguments)), arguments, out, out);
        return printed + "exit " + exitCode;
    }
}
