// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.migration;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.CheckSourceRequest;
import io.roster.proto.v1.FinishMoveRequest;
import io.roster.proto.v1.GrayRule;
import io.roster.proto.v1.HeldChange;
import io.roster.proto.v1.ListConfigListenersRequest;
import io.roster.proto.v1.ListHeldChangesRequest;
import io.roster.proto.v1.ListNamespacesRequest;
import io.roster.proto.v1.ListSourceWritesRequest;
import io.roster.proto.v1.Namespace;
import io.roster.proto.v1.ReportPairingRequest;
import io.roster.proto.v1.ResolveHeldChangesRequest;
import io.roster.proto.v1.ResolveHeldChangesRequest.Decision;
import io.roster.proto.v1.StartMoveRequest;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.config.secret.SecretScope;
import io.roster.server.fixture.TcpProxy;
import io.roster.server.fixture.server.Directories;
import io.roster.server.fixture.server.ShiftedClocks;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.outcome.Problem;
import io.roster.server.outcome.Problem.Kind;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Two paired sites. A has started the pairing, and reaches B through a link that a test can cut. */
@Tag("migration")
@Execution(ExecutionMode.CONCURRENT)
class StandbyTest extends Sites {
    private static final Duration MINUTE = Duration.ofSeconds(61);

    private final ShiftedClocks clocks = new ShiftedClocks();
    private final ApiToken token = ApiToken.random();
    private final String key = SecretKeys.newKey();

    @SuppressWarnings("NullAway.Init") // Each test starts them.
    private Site a;

    @SuppressWarnings("NullAway.Init")
    private Site b;

    @SuppressWarnings("NullAway.Init")
    private TcpProxy link;

    @Test
    void aSilentSiteIsAProblemAtBothAndItsInstancesAllowNoDrain() throws IOException {
        startBoth();
        a.register("web", 1);
        b.register("web", 2);
        pair();
        eventually(() -> {
            assertThat(roster(a, "drain", "web", "127.0.0.9:1", "--dry-run")).startsWith("0 ");
            assertThat(roster(b, "drain", "web", "127.0.0.9:2", "--dry-run")).startsWith("0 ");
        });

        link.lead(0);
        awaitProblem(Kind.STANDBY_SILENT, "over a minute");

        assertThat(roster(a, "drain", "web", "127.0.0.9:1", "--dry-run")).startsWith("3 ");
        assertThat(roster(b, "drain", "--ip", "127.0.0.9:2")).contains("no healthy instance would be left");
        for (String explained :
                List.of(roster(a, "explain", "web", "127.0.0.9:2"), roster(b, "explain", "web", "127.0.0.9:1"))) {
            assertThat(explained)
                    .contains("its site is silent")
                    .containsIgnoringCase("unknown")
                    .doesNotContain("Healthy", "is connected");
        }
        assertThat(roster(b, "status", "--check")).startsWith("3 ").contains("lost contact with the other site");
        assertThat(roster(b, "migrate", "held")).contains("run the command there");
        assertThat(roster(b, "drain", "web", "127.0.0.9:2")).contains("only instances of a silent site left");
        assertThat(roster(b, "undrain", "web", "127.0.0.9:2")).startsWith("0 ");
        assertThat(roster(a, "deregister", "web", "127.0.0.9:1")).contains("only instances of a silent site left");
        a.awaitPorts("web", 2);

        link.lead(b.port());
        awaitNoProblem();
    }

    @Test
    void aLostSiteIsMissedAfterARestartUntilAnOperatorGivesItUp() throws IOException {
        startBoth();
        pair();
        assertThat(roster(b, "migrate", "finish", "--force")).contains("run roster migrate finish there");
        a.close();
        b.close();

        b = start("b", "");
        assertThat(roster(b, "migrate", "status")).contains("has not reported since this server started");
        clocks.skip(MINUTE);
        assertThat(b.problems()).extracting(Problem::kind).containsExactly(Kind.STANDBY_SILENT);
        assertThat(roster(b, "migrate", "finish")).contains("finish with --force");

        assertThat(roster(b, "migrate", "finish", "--force")).startsWith("0 ");
        b.close();
        b = start("b", "");
        clocks.skip(MINUTE);
        assertThat(b.problems()).isEmpty();
    }

    @Test
    void aSiteThatWasGivenUpChangesNothingWhenItReturns() throws IOException {
        startBoth();
        b.publish("limits", "7");
        pair();
        link.lead(0);
        awaitProblem(Kind.STANDBY_SILENT, "over a minute");
        assertThat(roster(b, "migrate", "finish", "--force")).startsWith("0 ");
        a.delete("limits");

        link.lead(b.port());

        eventually(() ->
                assertThat(a.problems()).singleElement().asString().contains("the other site has ended the pairing"));
        assertThat(b.content("limits")).isEqualTo("7");
        assertThat(b.problems()).isEmpty();
    }

    @Test
    void theLinkIsNoListener() throws IOException {
        startBoth();
        b.publish("limits", "7");
        pair();
        b.publish("limits", "8");
        a.awaitContent("limits", "8");

        Path canary = Files.writeString(folder.resolve("canary"), "9");
        assertThat(roster(b, "rollout", "start", "limits", canary.toString(), "--steps", "100%:1s", "--detach"))
                .startsWith("0 ");

        assertThat(b.configs()
                        .listListeners(ListConfigListenersRequest.newBuilder()
                                .setKey(Site.config("limits"))
                                .build())
                        .getListenersList())
                .isEmpty();
        eventually(() -> assertThat(roster(b, "rollout", "status", "limits")).contains("no client that can take part"));
        assertThat(contents("limits")).containsOnly("8");
    }

    @Test
    void aDeletionAgainstAGrayVersionIsHeldAndItsProblemOutlastsAConnection() throws IOException {
        startBoth();
        List.of("deletedAtA", "deletedAtB").forEach(name -> a.publish(name, "old"));
        pair();
        link.lead(0);
        eventually(() -> assertThat(a.status().getProblem()).isNotEmpty());
        a.delete("deletedAtA");
        b.delete("deletedAtB");
        Map.of("deletedAtB", a, "deletedAtA", b)
                .forEach((name, site) -> site.configs()
                        .publish(Site.publication(name, "gray")
                                .setGray("beta")
                                .setRule(GrayRule.newBuilder().setTag("beta"))
                                .build()));
        link.lead(b.port());
        awaitHeld("deletedAtA", "deletedAtB");
        awaitProblem(Kind.STANDBY_DIFFERS, "each side has a value of its own");

        link.lead(0);
        eventually(() -> assertThat(a.status().getProblem()).isNotEmpty());
        link.lead(b.port());
        eventually(() -> assertThat(a.move()
                        .listHeldChanges(ListHeldChangesRequest.getDefaultInstance())
                        .getProblem())
                .isEmpty());
        assertThat(List.of(a, b))
                .allSatisfy(site ->
                        assertThat(site.problems()).extracting(Problem::kind).containsExactly(Kind.STANDBY_DIFFERS));

        resolve(Decision.DECISION_KEEP, "deletedAtA");
        resolve(Decision.DECISION_KEEP, "deletedAtB");
        a.awaitEqual();
        assertThat(contents("deletedAtA")).containsOnly("");
        assertThat(contents("deletedAtB")).containsOnly("old");
        assertThat(b.history("deletedAtB").getGraysList()).hasSize(1);
    }

    @Test
    void aNewSiteLeavesTheLostOneAProblemUntilItIsGivenUp() throws IOException {
        startBoth();
        a.register("web", 1);
        a.register("old", 3);
        b.register("web", 2);
        pair();
        a.close();
        clocks.skip(MINUTE);
        assertThat(b.problems()).extracting(Problem::kind).containsExactly(Kind.STANDBY_SILENT);

        a = start("new", "");
        a.register("web", 1);
        pair(2);

        assertThat(b.problems()).extracting(Problem::kind).containsExactly(Kind.STANDBY_SILENT);
        assertThat(roster(b, "migrate", "finish", "--force")).startsWith("0 ");
        awaitNoProblem();
        assertThat(b.status().getNotesList()).hasSize(1);
        assertThat(roster(b, "drain", "web", "127.0.0.9:2", "--dry-run")).startsWith("0 ");
        assertThat(roster(b, "explain", "old", "127.0.0.9:3")).contains("its site is silent");
    }

    @Test
    void givingUpASilentSiteLeavesThePairingWithAThirdOne() throws IOException {
        startBoth();
        pair();
        Site c = start("c", "");
        b.check(CheckSourceRequest.newBuilder()
                .setSource(Site.Api.ROSTER.at(c.port()))
                .setPassword(token.secret()));
        b.start(StartMoveRequest.newBuilder().setReserve(true));
        a.close();
        clocks.skip(MINUTE);

        assertThat(roster(b, "migrate", "finish", "--force"))
                .startsWith("1 ")
                .contains("only the pairing with the silent site");

        b.publish("limits", "7");
        c.awaitContent("limits", "7");
        eventually(() -> assertThat(b.problems()).isEmpty());
    }

    @Test
    void aRestoredSourceRevivesNoConfiguration() throws IOException {
        startBoth();
        List.of("stale", "wanted").forEach(name -> b.publish(name, "old"));
        pair();
        b.close();
        Directories.copy(folder.resolve("b"), folder.resolve("restored"));
        b = start("b", "");
        link.lead(b.port());
        a.delete("stale");
        b.delete("wanted");
        b.awaitContent("stale", "");
        a.awaitContent("wanted", "");
        a.awaitEqual();

        b.close();
        b = start("restored", "");
        link.lead(b.port());

        awaitHeld("stale", "wanted");
        assertThat(contents("stale")).containsExactly("", "old");
        resolve(Decision.DECISION_KEEP, "stale");
        resolve(Decision.DECISION_ACCEPT, "wanted");
        a.awaitEqual();
        assertThat(contents("stale")).containsOnly("");
        assertThat(contents("wanted")).containsOnly("old");

        b.publish("stale", "old");
        a.awaitContent("stale", "old");
    }

    @Test
    void aRestoredSiteThatIsPairedAgainRevivesNoConfiguration() throws IOException {
        startBoth();
        List.of(a, b).forEach(site -> site.publish("stale", "old"));
        b.publish("recreated", "old");
        List.of("stale", "recreated").forEach(b::delete);
        a.publish("recreated", "old");
        check();

        a.move().startMove(StartMoveRequest.newBuilder().setReserve(true).build());

        awaitHeld("stale");
        b.awaitContent("recreated", "old");
        assertThat(contents("stale")).containsExactly("old", "");
        resolve(Decision.DECISION_ACCEPT, "stale");
        a.awaitContent("stale", "");
    }

    @Test
    void aPlannedEndLeavesNoProblem() throws IOException {
        startBoth();
        pair();

        a.move().finishMove(FinishMoveRequest.newBuilder().setForce(true).build());
        clocks.skip(MINUTE);

        assertThat(a.problems()).isEmpty();
        assertThat(b.problems()).isEmpty();
    }

    @Test
    void aCutThatOutlastsTheReplicasLosesNoChange() throws IOException {
        startBoth();
        List.of("ofA", "ofB", "both", "deletedAtA", "deletedAtB", "gone").forEach(name -> a.publish(name, "old"));
        a.register("web", 1);
        pair();
        b.awaitPorts("web", 1);

        link.lead(0);
        eventually(() -> assertThat(a.status().getProblem()).isNotEmpty());
        List.of("ofA", "both", "deletedAtB", "created").forEach(name -> a.publish(name, "a"));
        List.of("ofB", "both", "deletedAtA", "created").forEach(name -> b.publish(name, "b"));
        a.delete("deletedAtA");
        b.delete("deletedAtB");
        b.delete("gone");
        // A server takes a skipped time for a pause, which no lease counts. So the lease is shortened instead.
        b.register(
                "web",
                b.list("web").get(0).toBuilder()
                        .putMetadata("preserved.heart.beat.interval", "1000")
                        .putMetadata("preserved.heart.beat.timeout", "2000")
                        .putMetadata("preserved.ip.delete.timeout", "2000"));
        b.awaitPorts("web");
        link.lead(b.port());

        b.awaitPorts("web", 1);
        b.awaitContent("ofA", "a");
        a.awaitContent("ofB", "b");
        a.awaitContent("gone", "");
        awaitHeld("both", "created", "deletedAtA", "deletedAtB");
        awaitProblem(Kind.STANDBY_DIFFERS, "/both: its content: each side has a value of its own");
        assertThat(contents("both")).containsExactly("a", "b");
        assertThat(contents("deletedAtA")).containsExactly("", "b");

        resolve(Decision.DECISION_KEEP, "both");
        resolve(Decision.DECISION_ACCEPT, "created");
        resolve(Decision.DECISION_KEEP, "deletedAtA");
        resolve(Decision.DECISION_KEEP, "deletedAtB");
        awaitNoProblem();
        assertThat(contents("both")).containsOnly("a");
        assertThat(contents("created")).containsOnly("b");
        assertThat(contents("deletedAtA")).containsOnly("");
        assertThat(contents("deletedAtB")).containsOnly("a");
    }

    @Test
    void anEmptySiteDeletesNothing() throws IOException {
        startBoth();
        b.publish("limits", "7");
        b.inherit("feature", "public");
        pair();
        assertThat(parent(a, "feature")).isEqualTo("public");

        b.close();
        b = start("empty", "");
        link.lead(b.port());

        awaitHeld("limits");
        awaitProblem(Kind.STANDBY_DIFFERS, "missing in the source");
        assertThat(a.content("limits")).isEqualTo("7");
        resolve(Decision.DECISION_KEEP, "limits");
        b.awaitContent("limits", "7");
        assertThat(parent(a, "feature")).isEqualTo("public");
    }

    @Test
    void sealedValuesAreCopiedBothWaysAndThePlainTextStaysOutOfTheWriteLog() throws IOException {
        startBoth();
        b.publish("db", "password=hunter2");
        pair();

        String first = sealed(key, "one");
        a.publish("db", first);
        a.publish("new", first);
        b.awaitContent("db", first);
        b.awaitContent("new", first);
        String second = sealed(key, "two") + "\nother-" + first;
        b.publish("db", second);
        a.awaitContent("db", second);

        assertThat(a.move()
                        .listSourceWrites(ListSourceWritesRequest.getDefaultInstance())
                        .getWritesList())
                .singleElement()
                .asString()
                .contains("new");
    }

    @Test
    void aKeyIsRotatedWithAProblemThatNamesItWhileOneSiteLacksIt() throws IOException {
        String next = SecretKeys.newKey();
        startBoth();
        a.publish("db", sealed(key, "one"));
        pair();

        useKeys("a", a, next + '\n' + key);
        assertThat(roster(a, "secret", "reseal")).startsWith("0 ");
        awaitProblem(
                Kind.STANDBY_DIFFERS, SecretKeys.parse(next).ids().iterator().next());

        useKeys("b", b, next + '\n' + key);
        awaitNoProblem();
        assertThat(contents("db")).containsOnly(a.content("db"));
    }

    @Test
    void sealedValuesAndParentsThatDifferAtTheStartAreHeldUntilTheyAreEachSitesOwn() throws IOException {
        startBoth();
        List<String> own = List.of(sealed(key, "of a"), sealed(key, "of b"));
        a.publish("db", own.get(0));
        b.publish("db", own.get(1));
        a.inherit("feature", "public");
        b.inherit("feature", "");
        check();
        a.move()
                .startMove(StartMoveRequest.newBuilder()
                        .setReserve(true)
                        .setConflicts(StartMoveRequest.Conflicts.CONFLICTS_OURS)
                        .build());
        awaitHeld("db", "the parent of namespace feature");
        awaitProblem(Kind.STANDBY_DIFFERS, "each side has a value of its own");

        assertThat(roster(a, "migrate", "held", "--own", "all")).startsWith("0 ");
        awaitNoProblem();
        a.close();
        a = start("a", "");
        a.publish("db", own.get(0) + "\npool=2");
        a.publish("later", "1");
        b.awaitContent("later", "1");
        a.awaitEqual();

        assertThat(b.content("db")).isEqualTo(own.get(1));
        assertThat(parent(b, "feature")).isEmpty();
        assertThat(roster(a, "migrate", "status")).contains("is each side's own");
    }

    @Test
    void parentsAreCopiedBothWays() throws IOException {
        startBoth();
        a.inherit("test", "public");
        a.inherit("pr", "test");
        pair();
        assertThat(List.of(parent(b, "test"), parent(b, "pr"))).containsExactly("public", "test");

        b.inherit("pr", "public");
        a.inherit("test", "");
        b.inherit("later", "test");
        eventually(() -> {
            clocks.skip(Duration.ofSeconds(1));
            assertThat(List.of(parent(a, "pr"), parent(b, "test"), parent(a, "later")))
                    .containsExactly("public", "", "test");
        });
        a.awaitEqual();

        b.inherit("pr", "");
        eventually(() -> {
            clocks.skip(Duration.ofSeconds(1));
            assertThat(parent(a, "pr")).isEmpty();
        });
    }

    @Test
    void anAccountThatOneSiteLacksIsAProblemButADrainIsNone() throws IOException {
        String account =
                ", {\"name\": \"%s\", \"sha256\": \"%s\", \"grants\": [{\"role\": \"%s\", \"namespace\": \"*\"}]}";
        String same = account.formatted("shop", ApiToken.random().sha256(), "write");
        a = start(
                "a",
                same
                        + account.formatted("orders", ApiToken.random().sha256(), "write")
                        + account.formatted("ann", ApiToken.random().sha256(), "operate"));
        b = start("b", same);
        link = opened(new TcpProxy(b.port()));
        a.register("web", 1);
        b.register("web", 2);
        check();
        a.move().startMove(StartMoveRequest.newBuilder().setReserve(true).build());
        awaitHeld("account orders");
        awaitProblem(Kind.STANDBY_DIFFERS, "account orders");
        assertThat(roster(a, "migrate", "held", "--keep", "all")).contains("accounts are not copied");
        assertThat(roster(a, "drain", "web", "127.0.0.9:2", "--timeout", "1s")).startsWith("0 ");

        assertThat(roster(b, "token", "create", "orders", "--grant", "write:*")).startsWith("0 ");

        awaitHeld();
        eventually(() -> assertThat(a.status().getDifferencesList())
                .isNotEmpty()
                .allMatch(each -> each.getSubject().endsWith("/web")));
        clocks.skip(MINUTE);
        awaitNoProblem();
    }

    @Test
    void anInvalidReportIsRejected() throws IOException {
        b = start("b", "");

        assertThatThrownBy(() -> b.move().reportPairing(ReportPairingRequest.getDefaultInstance()))
                .hasMessageContaining("mark");
        clocks.skip(MINUTE);
        assertThat(b.problems()).isEmpty();
    }

    private void startBoth() throws IOException {
        a = start("a", "");
        b = start("b", "");
        link = opened(new TcpProxy(b.port()));
    }

    private Site start(String name, String moreTokens) throws IOException {
        Path users = Files.writeString(folder.resolve(name + ".json"), """
                {"tokens": [{"name": "operator", "sha256": "%s", "grants": [{"role": "operate", "namespace": "*"}]}%s]}
                """.formatted(token.sha256(), moreTokens));
        Files.writeString(folder.resolve("token"), token.secret());
        Path file = Files.writeString(folder.resolve(name + ".keys"), key);
        return opened(new Site(
                        folder.resolve(name), Map.of(Setting.USERS, users, Setting.SECRET_KEYS, file), clocks::of))
                .as(token);
    }

    private void useKeys(String name, Site site, String keys) throws IOException {
        Files.move(
                Files.writeString(folder.resolve("draft"), keys),
                folder.resolve(name + ".keys"),
                StandardCopyOption.ATOMIC_MOVE);
        eventually(() -> assertThat(roster(site, "secret", "status"))
                .contains(SecretKeys.parse(keys).ids()));
    }

    private void check() {
        a.check(CheckSourceRequest.newBuilder()
                .setSource(Site.Api.ROSTER.at(link.port()))
                .setPassword(token.secret()));
    }

    private void pair() {
        pair(1);
    }

    /** @param count how many pairings B then has */
    private void pair(int count) {
        check();
        a.start(StartMoveRequest.newBuilder().setReserve(true));
        eventually(() -> assertThat(b.status().getNotesList()).hasSize(count));
    }

    /** Lets time pass until both sites have the problem. */
    private void awaitProblem(Kind kind, String reason) {
        eventually(() -> {
            clocks.skip(Duration.ofSeconds(2));
            for (Site site : List.of(a, b)) {
                assertThat(site.problems())
                        .singleElement()
                        .matches(each -> each.kind() == kind && each.reason().contains(reason));
            }
        });
    }

    private void awaitNoProblem() {
        eventually(() -> {
            clocks.skip(Duration.ofMillis(500));
            assertThat(a.problems()).isEmpty();
            assertThat(b.problems()).isEmpty();
        });
    }

    private List<HeldChange> held() {
        return a.move()
                .listHeldChanges(ListHeldChangesRequest.getDefaultInstance())
                .getChangesList();
    }

    /** The data ID of a configuration, or else the part. */
    private static String name(HeldChange change) {
        return change.getSubject().startsWith("configuration")
                ? change.getSubject().replaceAll(".*/", "")
                : change.getPart();
    }

    private void awaitHeld(String... names) {
        eventually(() -> {
            clocks.skip(Duration.ofMillis(500));
            assertThat(held()).extracting(StandbyTest::name).containsExactlyInAnyOrder(names);
        });
    }

    private void resolve(Decision decision, String name) {
        HeldChange change = held().stream()
                .filter(each -> name(each).equals(name))
                .findFirst()
                .orElseThrow();
        assertThat(a.move()
                        .resolveHeldChanges(ResolveHeldChangesRequest.newBuilder()
                                .setDecision(decision)
                                .addIds(change.getId())
                                .build())
                        .getResolvedList())
                .hasSize(1);
    }

    private List<String> contents(String name) {
        return List.of(a.content(name), b.content(name));
    }

    private static String parent(Site site, String namespace) {
        return site.operator().listNamespaces(ListNamespacesRequest.getDefaultInstance()).getNamespacesList().stream()
                .filter(each -> each.getId().equals(namespace))
                .map(Namespace::getParent)
                .findFirst()
                .orElse("no such namespace");
    }

    private static String sealed(String key, String password) {
        return "password="
                + SecretKeys.parse(key)
                        .seal(password, new SecretScope("public", "", true))
                        .text();
    }

    /** The exit code, a space and the output. */
    private String roster(Site site, String... words) {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.addAll(List.of("--server=127.0.0.1:" + site.port(), "--token-file=" + folder.resolve("token")));
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed);
        int exitCode =
                ClientCommands.run(Objects.requireNonNull(ClientCommands.nameIn(arguments)), arguments, out, out);
        return exitCode + " " + printed;
    }
}
