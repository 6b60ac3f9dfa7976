// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.rollout;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.DeleteConfigRequest;
import io.roster.proto.v1.DrainAllRequest;
import io.roster.proto.v1.EndRolloutRequest;
import io.roster.proto.v1.GetRolloutRequest;
import io.roster.proto.v1.GrayRule;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.InstanceSelector;
import io.roster.proto.v1.ListMembersRequest;
import io.roster.proto.v1.ListRolloutsRequest;
import io.roster.proto.v1.PauseRolloutRequest;
import io.roster.proto.v1.ResumeRolloutRequest;
import io.roster.proto.v1.Rollout;
import io.roster.proto.v1.RolloutExclusion;
import io.roster.proto.v1.RolloutFailure;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.proto.v1.UndrainRequest;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.Program;
import io.roster.server.fixture.client.ProxiedProgram;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rollouts of a configuration on real servers, with programs that listen. */
@Tag("server")
@Tag("gate")
class RolloutTest extends Sites {

    private static final String DEADLY = "deadly";
    private static final ConfigKey KEY = Site.config("a");

    private List<Program> programs(Site site, int count) {
        site.publish("a", "old");
        return IntStream.range(0, count)
                .mapToObj(each -> opened(new Program(site, "127.0.1." + (1 + each), "orders"))
                        .registers("orders", 80, "a")
                        .watches("a", DEADLY))
                .toList();
    }

    private static Rollout start(Site site, String content, String steps) {
        return site.configs()
                .startRollout(StartRolloutRequest.newBuilder()
                        .setPublish(Site.publication("a", content))
                        .setSteps(steps)
                        .build());
    }

    private static Rollout status(Site site) {
        return site.configs()
                .getRollout(GetRolloutRequest.newBuilder().setKey(KEY).build());
    }

    private static String awaitEnd(Site site, Rollout.State state) {
        eventually(() -> assertThat(status(site).getState()).isNotEqualTo(Rollout.State.STATE_RUNNING));
        assertThat(status(site).getState()).as("%s", status(site)).isEqualTo(state);
        return status(site).getReason();
    }

    private static long countWith(List<Program> programs, String content) {
        return programs.stream()
                .filter(each -> each.contents().contains(content))
                .count();
    }

    @Test
    void aCrashRollsItBackAndTheOtherClientsNeverGetIt() throws Exception {
        Site site = site("one");
        List<Program> programs = programs(site, 20);

        start(site, DEADLY, "5%:5s,100%:1h");
        eventually(() -> assertThat(status(site).getReason()).contains("has lost its connection"));
        Program crashed = programs.stream()
                .filter(each -> each.contents().contains(DEADLY))
                .findAny()
                .orElseThrow();
        opened(new Program(site, crashed.host, "orders")).watches("a", "another content");

        assertThat(awaitEnd(site, Rollout.State.STATE_WITHDRAWN)).contains("orders");
        assertThat(status(site).getOutcome()).isEqualTo(Rollout.Outcome.OUTCOME_ROLLED_BACK);
        assertThat(countWith(programs, DEADLY)).isOne();
        assertThat(site.history("a").getGraysList()).isEmpty();
        assertThat(site.content("a")).isEqualTo("old");

        start(site, "mended", "5%:100ms,50%:100ms");
        assertThat(awaitEnd(site, Rollout.State.STATE_FINISHED)).contains("stayed healthy");
        assertThat(site.contents("a")).containsExactly("old", "mended");
    }

    @Test
    void anUnhealthyInstanceWithdrawsItAndADrainDoesNot() throws Exception {
        Site site = site("one");
        Program program = programs(site, 1).get(0);
        start(site, "new", "1%:1h");
        program.awaitContent("new");
        InstanceSelector host =
                InstanceSelector.newBuilder().setIp(program.host).build();

        site.drains()
                .drain(DrainAllRequest.newBuilder()
                        .setSelector(host)
                        .setForce(true)
                        .build());
        long drainedMs = status(site).getHealthyMs();
        eventually(() -> assertThat(status(site).getHealthyMs()).isGreaterThan(drainedMs + 1_000));
        site.drains().undrain(UndrainRequest.newBuilder().setSelector(host).build());
        program.registers(
                "orders", Instance.newBuilder().setIp(program.host).setPort(80).setHealthy(false));

        assertThat(awaitEnd(site, Rollout.State.STATE_WITHDRAWN)).contains("unhealthy instance 127.0.1.1:80 of orders");
        program.awaitContent("old");
    }

    @Test
    void itWaitsForAProgramAndGoesOnAfterARestart() throws Exception {
        Site first = site("one");
        start(first, "new", "5%:100ms");
        eventually(() -> assertThat(status(first).getReason()).isEqualTo("no client that can take part is listening"));
        assertThatThrownBy(() -> start(first, "other", "")).hasMessageContaining("is running");
        first.close();

        Site second = site("one");
        opened(new Program(second, "127.0.1.1", "orders")).watches("a", DEADLY);

        awaitEnd(second, Rollout.State.STATE_FINISHED);
        assertThat(second.content("a")).isEqualTo("new");
    }

    @Test
    void operatorsEndItAndSoDoesAContentForAll() throws Exception {
        Site site = site("one");
        EndRolloutRequest.Builder end = EndRolloutRequest.newBuilder().setKey(KEY);

        start(site, "stopped", "");
        assertThat(site.configs().endRollout(end.build()).getReason()).isEqualTo("stopped by an operator");
        start(site, "overtaken", "");
        site.publish("a", "urgent");
        assertThat(awaitEnd(site, Rollout.State.STATE_WITHDRAWN)).contains("another content");
        start(site, "finished", "");
        assertThat(site.configs().endRollout(end.setFinish(true).build()).getState())
                .isEqualTo(Rollout.State.STATE_FINISHED);

        assertThat(site.contents("a")).containsExactly("urgent", "finished");
        assertThatThrownBy(() -> site.configs().endRollout(end.build())).hasMessageContaining("NOT_FOUND");
        for (String steps : List.of("5%", "25%:1m,5%:1m", "0%:1m", "101%:1m", "5%:0s", "5%:1y", ",")) {
            assertThatThrownBy(() -> start(site, "new", steps)).hasMessageContaining("INVALID_ARGUMENT: steps");
        }
    }

    @Test
    void aRestartKeepsTheChosenClientsAndThePause() throws Exception {
        Site first = site("one");
        first.publish("a", "old");
        List<ProxiedProgram> watches = watches(first, 20);
        start(first, "new", "10%:1h,100%:1h");
        eventually(() -> assertThat(status(first).getApplied()).isEqualTo(2));
        Rollout before = first.configs()
                .pauseRollout(PauseRolloutRequest.newBuilder().setKey(KEY).build());
        first.close();

        Site second = site("one");
        assertThat(status(second).getPaused()).isTrue();
        second.configs()
                .resumeRollout(ResumeRolloutRequest.newBuilder().setKey(KEY).build());
        // At first the server sees only clients that were not chosen.
        watches.stream().filter(each -> !each.hasReceived("new")).forEach(each -> each.connect(second));
        eventually(() -> assertThat(status(second).getPrograms()).isEqualTo(18));
        watches.stream().filter(each -> each.hasReceived("new")).forEach(each -> each.connect(second));

        eventually(() -> assertThat(status(second).getHealthyMs()).isPositive());
        assertThat(status(second).getChosenList()).isEqualTo(before.getChosenList());
        assertThat(status(second).getFailuresList()).isEmpty();
        assertThat(watches).filteredOn(each -> each.hasReceived("new")).hasSize(2);
    }

    @Test
    void itOutlastsItsLeaderWithTheSameClients() {
        List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
        List<Site> cluster = cluster(ports, Map.of());
        eventually(() -> cluster.get(0).publish("a", "old"));
        cluster.forEach(each -> each.awaitContent("a", "old"));
        String address = cluster.get(0)
                .operator()
                .listMembers(ListMembersRequest.getDefaultInstance())
                .getDurableLog()
                .getLeader();
        int leader = ports.indexOf(Integer.valueOf(address.substring(address.indexOf(':') + 1)));
        Site other = cluster.get((leader + 1) % 3);
        List<ProxiedProgram> watches = watches(other, 10);
        start(cluster.get(leader), "new", "20%:5s,100%:100ms");
        eventually(() -> assertThat(status(other).getApplied()).isEqualTo(2));
        Rollout before = other.configs()
                .pauseRollout(PauseRolloutRequest.newBuilder().setKey(KEY).build());

        cluster.get(leader).close();
        eventually(() -> other.publish("b", "there is a new leader"));
        assertThat(status(other).getChosenList()).isEqualTo(before.getChosenList());
        assertThat(watches).filteredOn(each -> each.hasReceived("new")).hasSize(2);
        other.configs()
                .resumeRollout(ResumeRolloutRequest.newBuilder().setKey(KEY).build());

        awaitEnd(other, Rollout.State.STATE_FINISHED);
        watches.forEach(each -> each.awaitContent("new"));
        assertThat(other.contents("a")).containsSubsequence("old", "new").containsOnlyOnce("new");
    }

    @Test
    void aRejectionNamesItsClientOnlyToOperatorsOfItsNamespaceAndItsUserCanBeExcluded() throws Exception {
        ApiToken admin = ApiToken.random();
        ApiToken parent = ApiToken.random();
        ApiToken child = ApiToken.random();
        Path users = new UsersText()
                .token(admin, "admin", "operate *")
                .token(parent, "parent", "operate public")
                .token(child, "payroll", "operate hidden")
                .in(folder.resolve("users.json"));
        Site site = site("one", Map.of(Setting.USERS, users)).as(admin);
        site.inherit("hidden", "public");
        site.publish("a", "old");
        ProxiedProgram willing = watches(site, 1).get(0);
        new ProxiedProgram("hidden/a", "salaries", "127.0.9.9", "new").connect(site.as(child));

        start(site.as(admin), "new", "100%:1h");

        assertThat(awaitEnd(site, Rollout.State.STATE_WITHDRAWN))
                .contains("salaries", "127.0.9.9", "payroll", "pool is too small");
        RolloutFailure failure = status(site).getFailures(0);
        assertThat(failure.getKind()).isEqualTo(RolloutFailure.Kind.KIND_REJECTED);
        willing.awaitContent("old");
        assertThat(list(site.as(child))).isEmpty();
        assertThat(list(site.as(parent))).hasSize(1);
        assertThat(List.of(status(site), list(site), site.history("a")).toString())
                .doesNotContain("hidden", "salaries", "127.0.9.9", "payroll", "too small");

        site.as(admin)
                .configs()
                .startRollout(StartRolloutRequest.newBuilder()
                        .setPublish(Site.publication("a", "new"))
                        .setSteps("100%:100ms")
                        .addExclusions(RolloutExclusion.newBuilder()
                                .setUser(failure.getClient().getUser()))
                        .build());
        awaitEnd(site, Rollout.State.STATE_FINISHED);
    }

    @Test
    void aChildRollsOutWhatItInheritsWithoutItsParent() throws Exception {
        Site site = site("one");
        site.inherit("pr", "public");
        site.publish("a", "old");
        ProxiedProgram ofParent = watches(site, 1).get(0);
        ProxiedProgram ofChild = new ProxiedProgram("pr/a", "orders", "127.0.2.1", DEADLY).connect(site);

        site.configs()
                .startRollout(StartRolloutRequest.newBuilder()
                        .setPublish(Site.publication("pr/a", "new"))
                        .setSteps("100%:100ms")
                        .build());

        ofChild.awaitContent("new");
        site.awaitContent("pr/a", "new");
        assertThat(ofParent.hasReceived("new")).isFalse();
    }

    @Test
    void aChosenClientThatStopsInheritingIsNotWaitedFor() throws Exception {
        Site site = site("one");
        site.inherit("pr", "public");
        site.publish("a", "old");
        watches(site, 1);
        new ProxiedProgram("pr/a", "orders", "127.0.2.1", DEADLY).connect(site);
        start(site, "new", "100%:1h");
        eventually(() -> assertThat(status(site).getApplied()).isEqualTo(2));

        site.publish("pr/a", "own");

        eventually(() -> assertThat(status(site).getChosenList()).hasSize(1));
        assertThat(status(site).getFailuresList()).isEmpty();
    }

    @Test
    void noGrayNameOrMessageStartsOrEndsOne() throws Exception {
        Site site = site("one");
        site.configs()
                .publish(Site.publication("b", "new")
                        .setGray("rollout_5:1h")
                        .setRule(GrayRule.newBuilder().setPercent(5))
                        .build());
        assertThat(list(site)).isEmpty();

        start(site, "new", "5%:1h");
        assertThatThrownBy(() -> site.configs()
                        .delete(DeleteConfigRequest.newBuilder()
                                .setKey(KEY)
                                .setGray("rollout_5:1h")
                                .setMessage("finished")
                                .build()))
                .hasMessageContaining("FAILED_PRECONDITION");
        assertThat(status(site).getState()).isEqualTo(Rollout.State.STATE_RUNNING);
    }

    @Test
    void aRepeatedStartHasNoSecondEffect() throws Exception {
        Site site = site("one");
        StartRolloutRequest request = StartRolloutRequest.newBuilder()
                .setPublish(Site.publication("a", "new").setRequestKey(7))
                .build();
        long revision = site.configs().startRollout(request).getRevision();
        assertThat(site.configs().startRollout(request).getRevision()).isEqualTo(revision);

        site.configs().endRollout(EndRolloutRequest.newBuilder().setKey(KEY).build());

        assertThat(site.configs().startRollout(request).getOutcome()).isEqualTo(Rollout.Outcome.OUTCOME_ABORTED);
    }

    @Test
    void anOrderlyRestartHoldsTheStepAndTheSuccessorContinuesIt() throws Exception {
        Site site = site("one");
        Program program = programs(site, 1).get(0);
        start(site, "new", "100%:1h");
        program.awaitContent("new");

        program.deregisters("orders").join();
        program.close();
        eventually(() -> assertThat(status(site).getReason()).contains("has stopped"));
        opened(new Program(site, program.host, "orders"))
                .registers("orders", 80, "a")
                .watches("a", DEADLY)
                .awaitContent("new");

        eventually(() -> assertThat(status(site).getReason()).isEmpty());
        assertThat(status(site).getState()).isEqualTo(Rollout.State.STATE_RUNNING);
        assertThat(status(site).getFailuresList())
                .extracting(RolloutFailure::getKind)
                .isSubsetOf(RolloutFailure.Kind.KIND_STOPPED_EARLY);
    }

    private static List<ProxiedProgram> watches(Site site, int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(host -> new ProxiedProgram("a", "orders", "127.0.1." + host, DEADLY).connect(site))
                .toList();
    }

    private static List<Rollout> list(Site site) {
        return site.configs()
                .listRollouts(
                        ListRolloutsRequest.newBuilder().setIncludeEnded(true).build())
                .getRolloutsList();
    }
}
