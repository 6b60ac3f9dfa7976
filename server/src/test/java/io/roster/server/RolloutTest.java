// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import static io.roster.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.DrainAllRequest;
import io.roster.proto.v1.EndRolloutRequest;
import io.roster.proto.v1.GetRolloutRequest;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.InstanceSelector;
import io.roster.proto.v1.Rollout;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.proto.v1.UndrainRequest;
import io.roster.server.fixture.Ports;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rollouts of a configuration on real servers, with programs that listen. */
@Tag("long")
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
    void programsThatEndAtOnceWithdrawItAndTheOthersNeverGetIt() throws Exception {
        Site site = site("one");
        List<Program> programs = programs(site, 20);

        start(site, DEADLY, "5%:1h");

        assertThat(awaitEnd(site, Rollout.State.STATE_WITHDRAWN)).contains("programs failed at", "of orders has ended");
        assertThat(countWith(programs, DEADLY)).isBetween(1L, 3L);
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

        assertThat(awaitEnd(site, Rollout.State.STATE_WITHDRAWN)).contains("127.0.1.1:80 of orders is unhealthy");
        program.awaitContent("old");
    }

    @Test
    void itWaitsForAProgramAndGoesOnAfterARestart() throws Exception {
        Site first = site("one");
        start(first, "new", "5%:100ms");
        eventually(() -> assertThat(status(first).getReason()).isEqualTo("no program has it yet"));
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
    void aClusterTakesEachStepOnceAndWithoutTheServerThatBegan() {
        List<Site> cluster = cluster(List.of(Ports.free(), Ports.free(), Ports.free()), Map.of());
        eventually(() -> cluster.get(0).publish("first", "the log has a leader"));
        List<Program> programs = programs(cluster.get(1), 10);
        eventually(() -> assertThat(cluster.get(2).content("a")).isEqualTo("old"));

        start(cluster.get(0), "new", "5%:2s,50%:500ms");
        cluster.get(0).close();

        programs.forEach(each -> each.awaitContent("new"));
        awaitEnd(cluster.get(2), Rollout.State.STATE_FINISHED);
        assertThat(cluster.get(2).history("a").getVersionsList()).hasSize(5);
    }
}
