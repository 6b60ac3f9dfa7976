// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.Hello;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.ListDrainsRequest;
import io.roster.proto.v1.View;
import io.roster.proto.v1.WatchRequest;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.fixture.client.Program;
import io.roster.server.fixture.server.Site;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.ParameterException;

/** Drains and traffic rules beside the other features, through the commands. Each test has its own services and zones. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("server")
@Tag("gate")
public class DrainTest {

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private Site site;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        site = new Site(folder, Map.of());
    }

    @AfterAll
    void stop() {
        site.close();
    }

    @Test
    void aRuleDoesNotListADeadInstanceAsHealthy() throws Exception {
        site.register("dead", Site.instance(1).setHealthy(false));
        for (String time : List.of("1m", "off")) {
            run(0, "service set dead --slow-start " + time);
            assertThat(run(0, "service set dead")).containsPattern("slow-start +" + time);
            assertThat(nacos("GET", "instance/list?serviceName=dead&healthyOnly=true"))
                    .contains("\"hosts\":[]");
        }
    }

    @Test
    void aNacosUpdateChangesOnlyTheRulesThatItNames() throws Exception {
        site.register("ruled", 1);
        run(0, "service set ruled --slow-start 10m --same-zone 2 --addresses 127.0.0.9=127.0.0.8");
        String update = "service?serviceName=ruled&protectThreshold=0.3";
        nacos("PUT", update);
        nacos("PUT", update + "&metadata=team%3Dpay");
        assertThat(site.list("ruled")).extracting(Instance::getIp).containsExactly("127.0.0.8");
        assertThat(nacos("GET", "service?serviceName=ruled")).contains("\"roster.slow-start\":\"10m\"", "pay");

        nacos("PUT", update + "&metadata=roster.slow-start%3Doff,roster.same-zone%3D3");
        assertThat(run(0, "service set ruled")).containsPattern("slow-start +off\\Rsame-zone +3\\Raddresses +127");
    }

    @Test
    void aRequestWithRulesChangesOnlyThese() throws Exception {
        nacos("POST", "service?serviceName=partly&metadata=team%3Dpay,roster.slow-start%3D1m,roster.same-zone%3D2");
        String request = "call SetService {\"service\":{\"name\":\"partly\"},\"rules\":{\"%s\":\"%s\"}}";

        run(0, request.formatted("roster.slow-start", "off"));
        assertThat(run(1, request.formatted("team", "shop"))).contains("roster.same-zone");
        assertThat(run(1, request.formatted("roster.slow-start", "soon"))).contains("a time such as 60s");

        assertThat(run(0, "service get partly")).contains("{roster.same-zone=2, team=pay}");
    }

    @Test
    void overridesNeitherEndNorHideADrainAndOutliveIt() {
        register("kept", "rest", "k", "k", "k", "k", "k");
        run(0, "drain --zone k");
        run(0, "override kept 127.0.0.9:2 --metadata note=x --weight 3");
        run(0, "override kept 127.0.0.9:3 --enabled false");
        run(0, "drain kept 127.0.0.9:4");
        assertThat(run(0, "override kept 127.0.0.9:5 --enabled true")).contains("stays drained: zone k");
        assertThat(run(1, "override kept 127.0.0.9:6 --remove")).contains("use roster undrain");
        assertThat(site.ports("kept")).containsExactly(1);
        assertThat(run(0, "undrain")).containsPattern("--zone k +5");

        assertThat(run(0, "undrain --zone k")).contains("still drained by another drain: 1 of 5", "an override");

        assertThat(site.ports("kept")).containsExactly(1, 2, 5, 6);
        assertThat(site.list("kept").get(1).getWeight()).isEqualTo(3);
        assertThat(site.list("kept").get(1).getMetadataMap()).containsEntry("note", "x");
    }

    @Test
    void marksThatAreSentBackDoNotTurnAnOverrideIntoADrain() {
        register("echo", "rest", "e");
        run(0, "drain --zone e");
        run(0, "override echo 127.0.0.9:2 --enabled false");
        run(0, "override echo 127.0.0.9:2 --enabled false --metadata roster.drained.zone=e");
        run(0, "undrain --zone e");
        assertThat(site.ports("echo")).containsExactly(1);
    }

    @Test
    void aHeldDrainCoversLaterInstancesAndSaysWhoAndWhy() {
        register("held", "rest", "h");
        run(0, "drain --zone h --hold --reason rewiring");
        run(0, "drain --zone h --hold");
        register("held", "rest", "h", "h");
        register("test/later", "h");
        assertThat(site.ports("held")).containsExactly(1);
        assertThat(run(0, "undrain")).containsPattern("--zone h +3 .* yes +127.0.0.1 .* rewiring");
        assertThat(run(1, "undrain --zone h -n test")).contains("is drained in all namespaces");
        assertThat(site.ports("test/later")).isEmpty();

        run(0, "undrain --zone h");

        assertThat(site.ports("held")).containsExactly(1, 2, 3);
        assertThat(site.ports("test/later")).containsExactly(1);
        assertThat(run(0, "drain --zone nowhere --hold")).contains("no instance matches yet");
        run(0, "undrain --zone nowhere");
        run(1, "drain --zone h --force --reason " + "x".repeat(257));
    }

    @Test
    void aReleasedClientCanReadTheSelectorOfANarrowHeldDrain() {
        run(0, "drain --zone narrow -n test --hold");
        assertThat(site.drains()
                        .listDrains(ListDrainsRequest.getDefaultInstance())
                        .getDrainsList())
                .anyMatch(each -> each.getSelector().getZone().equals("narrow"));
        assertThat(run(0, "undrain")).contains("--zone narrow -n test");
        run(0, "undrain --zone narrow");
    }

    @Test
    void aHeldDrainKeepsAnInstanceThatGetsAnotherZoneOrAddress() {
        register("moving/s", "rest", "m");
        run(0, "drain --zone m --hold");
        run(0, "override s 127.0.0.9:2 -n moving --metadata zone=other");
        assertThat(site.ports("moving/s")).containsExactly(1);
        assertThat(run(0, "undrain -n moving")).containsOnlyOnce("--zone m").containsPattern("--zone m +1 .* yes");
        run(0, "undrain --zone m");

        run(0, "service set s -n moving --addresses 127.0.0.9=127.0.0.71");
        run(0, "drain --ip 127.0.0.71 --hold --force");
        run(0, "service set s -n moving --addresses off");
        assertThat(site.ports("moving/s")).isEmpty();
        run(0, "undrain --ip 127.0.0.71");
        assertThat(site.ports("moving/s")).containsExactly(1, 2);
    }

    @Test
    void aNacosUpdateDoesNotEndTheHeldDrainOfOneInstance() throws Exception {
        register("updated", "rest", "rest");
        run(0, "drain updated 127.0.0.9:2 --hold");
        nacos("PUT", "instance?serviceName=updated&ip=127.0.0.9&port=2&weight=2");
        assertThat(site.ports("updated")).containsExactly(1);
        run(0, "undrain updated 127.0.0.9:2");
    }

    @Test
    void commandsSayWhenTheParentsInstancesApply() {
        register("above/s", "rest");
        site.inherit("below", "above");
        assertThat(run(0, "service set s -n below --same-zone 1")).contains("the rules of namespace above apply");
        register("below/s", "kid");
        assertThat(run(3, "drain --zone kid -n below --dry-run"))
                .contains("consumers get the instances of namespace above");
    }

    @Test
    void oneInstanceHasADryRunAndAnUndrain() {
        register("one", "rest");
        run(0, "override one 127.0.0.9:1 --weight 7");
        assertThatThrownBy(() -> run(0, "drain one 127.0.0.9"))
                .as("a usage error")
                .isInstanceOf(ParameterException.class);
        assertThat(run(3, "drain one 127.0.0.9:1 --dry-run")).containsPattern("one +1 +1 +0");
        run(1, "undrain one 127.0.0.9:1");

        assertThat(run(0, "drain one 127.0.0.9:1 --reason leak")).contains("roster undrain one 127.0.0.9:1");
        assertThat(site.ports("one")).isEmpty();
        assertThat(run(0, "undrain")).containsPattern("one 127.0.0.9:1 .* leak");
        run(0, "undrain one 127.0.0.9:1");
        assertThat(site.list("one")).extracting(Instance::getWeight).containsExactly(7.0);
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.9, 127.0.0.7", "127.0.0.7, 127.0.0.9"})
    void aCorrectedInstanceIsDrainedAndReturnedByEitherAddress(String one, String other) {
        register("moved", "rest");
        run(0, "service set moved --addresses 127.0.0.9=127.0.0.7");
        for (String end : List.of("undrain moved %s:1", "override moved %s:1 --enabled true")) {
            run(0, "drain moved " + one + ":1");
            assertThat(site.ports("moved")).isEmpty();
            run(0, end.formatted(other));
            assertThat(site.ports("moved")).as(end).containsExactly(1);
        }
        run(0, "drain moved " + one + ":1");
        run(0, "service set moved --addresses off");
        assertThat(site.ports("moved")).isEmpty();
        run(0, "undrain moved 127.0.0.9:1");
        assertThat(site.ports("moved")).containsExactly(1);
    }

    @Test
    void aDrainThatReachesTheProtectionThresholdNeedsForce() throws Exception {
        register("guarded", "rest", "rest", "g");
        site.register("guarded", Site.instance(4).setHealthy(false));
        nacos("PUT", "service?serviceName=guarded&protectThreshold=0.7");
        assertThat(run(3, "drain --zone g --dry-run")).contains("consumers get 1 unhealthy");
        assertThat(run(1, "drain --zone g")).contains("protection threshold", "use --force");
        assertThat(site.ports("guarded")).hasSize(4);
    }

    @Test
    void aDrainThatEmptiesTheClusterOfASubscriberNeedsForce() {

        site.register("parent/split", Site.instance(1).setCluster("bj"));
        site.register("parent/split", Site.instance(2).setCluster("sh"));
        site.inherit("child", "parent");
        assertThat(run(0, "drain --zone sh --dry-run"))
                .contains("no healthy instance left in cluster sh", "inherited by child");

        site.registry()
                .watch(WatchRequest.newBuilder()
                        .setService(Site.service("child/split"))
                        .setView(View.newBuilder().addClusters("sh"))
                        .build())
                .next();

        run(3, "drain --zone sh --dry-run");
        assertThat(run(1, "drain --zone sh")).contains("subscribers of cluster sh", "use --force");
        run(0, "drain --zone bj");
    }

    @ParameterizedTest
    @CsvSource({"strict, false, 3", "lenient, true, 0"})
    void aDrainOfTheLastCanaryNeedsForceUnlessItsSubscribersOnlyPreferIt(String name, boolean isPreferred, int dryRun) {
        site.register(name, Site.instance(1).putMetadata("version", "v1"));
        site.register(name, Site.instance(2).putMetadata("version", "v2").putMetadata("zone", name));
        run(0, "drain --zone " + name + " --dry-run");

        site.registry()
                .watch(WatchRequest.newBuilder()
                        .setService(Site.service(name))
                        .setView(View.newBuilder().putMetadata("version", "v2").setPreferMetadata(isPreferred))
                        .build())
                .next();

        assertThat(run(dryRun, "drain --zone " + name + " --dry-run").contains("metadata version=v2"))
                .isEqualTo(!isPreferred);
        assertThat(run(isPreferred ? 0 : 1, "drain --zone " + name).contains("subscribers of the metadata version=v2"))
                .isEqualTo(!isPreferred);
    }

    @Test
    void explainNamesTheMetadataOfAView() {
        site.register("versions", Site.instance(1).putMetadata("version", "v1"));
        String explain = "explain versions " + Site.key(1).getIp() + ":1 --metadata version=v2";
        assertThat(run(0, explain)).contains("asks only for instances with this metadata: version=v2");
        assertThat(run(0, explain + " --prefer")).contains("none of them takes calls: version=v2");

        site.register("versions", Site.instance(2).putMetadata("version", "v2"));

        assertThat(run(0, explain + " --prefer")).contains("one of them takes calls: version=v2");
        assertThat(run(1, explain + "x".repeat(1_024))).contains("view.metadata", "at most 1024");
    }

    @Test
    void aForcedDrainNamesTheSubscribersThatIgnoreAnEmptyList() {
        register("last", "l");
        try (Program go = new Program(
                        site, "127.0.0.31", Hello.newBuilder().setApp("cart").setSdkName("Nacos-Go-Client:v2.3.5"));
                Program java = new Program(site, "127.0.0.32", "shop")) {
            go.subscribes("last");
            java.subscribes("last");
            assertThat(run(0, "drain --zone l --force")).containsPattern("keep calling: cart\\R");
            assertThat(run(0, "drain last 127.0.0.9:1")).containsPattern("keep calling: cart\\R");
        }
    }

    @Test
    void zonesThatDifferOnlyInCaseOrBlanksAreNamed() {
        register("spelled", "hz", "HZ", "hz ");
        assertThat(run(0, "drain --zone hz")).contains("not selected: \"HZ\"", "not selected: \"hz \"");
        assertThat(run(1, "drain --zone Hz")).contains("no instance matches the zone Hz", "\"HZ\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        fewer   | drain fewer 127.0.0.9:2
        emptied | drain --zone emptied-rest
        more    | override more 127.0.0.9:4 --metadata zone=more
        other   | register another 127.0.0.9:1 --metadata zone=other
        """)
    void aDrainThatIsWorseThanConfirmedChangesNothing(String name, String colleague) {
        register(name, name, name + "-rest", name + "-rest");
        site.register(name, Site.instance(4).setEnabled(false));
        register(name + "-unused", name);
        String stale = confirmedDrain(name);
        run(0, colleague);

        assertThat(run(1, stale)).contains(name + " is now worse than in the dry run");
        assertThat(site.list(name + "-unused")).hasSize(1);

        String current = confirmedDrain(name);
        site.register(name, 5);
        run(0, current);
        assertThat(site.list(name + "-unused")).isEmpty();
        // Repeating it waits again.
        run(0, current);
    }

    @Test
    void aServiceThatTheDryRunOnlyCountedIsNotForced() {
        register("counted", "counted");
        String drain = """
            call Drains/Drain {"selector":{"zone":"counted"},"force":true,"confirmed":{"instances":1}}""";
        assertThat(run(1, drain)).contains("no healthy instance would be left");
        site.register("counted", 2);
        run(0, drain);
    }

    @Test
    void theLargestDryRunCanBeConfirmedOverHttp() throws Exception {
        for (int i = 0; i < 1_000; i++) {
            register("com.example.orders.Interface" + i, "large");
        }
        register("unlisted", "large", "small");
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + site.port() + "/roster.v1.Drains/Drain"))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(
                                confirmedDrain("large").replace("call Drains/Drain ", "")))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        assertThat(site.list("unlisted")).hasSize(1);
        run(0, "undrain --zone large");
    }

    /** The command that confirms the present dry run of a zone. */
    private String confirmedDrain(String zone) {
        String selector = "\"selector\":{\"zone\":\"" + zone + "\"}";
        String effect = run(0, "call Drains/Rehearse {" + selector + "}").replaceAll("\\s", "");
        return "call Drains/Drain {" + selector + ",\"force\":true,\"confirmed\":" + effect + "}";
    }

    /** Registers an instance in each zone, with ports from 1 on. */
    private void register(String service, String... zones) {
        for (int i = 0; i < zones.length; i++) {
            site.register(service, Site.instance(i + 1).putMetadata("zone", zones[i]));
        }
    }

    private String nacos(String method, String path) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + site.port() + "/nacos/v1/ns/" + path))
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private String run(int exitCode, String line) {
        return run(site, exitCode, line);
    }

    /** All that a command prints. */
    public static String run(Site site, int exitCode, String line) {
        List<String> arguments = List.of((line + " --server=127.0.0.1:" + site.port()).split(" +", -1));
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed);
        assertThat(ClientCommands.run(Objects.requireNonNull(ClientCommands.nameIn(arguments)), arguments, out, out))
                .as("%s: %s", line, printed)
                .isEqualTo(exitCode);
        return printed.toString();
    }
}
