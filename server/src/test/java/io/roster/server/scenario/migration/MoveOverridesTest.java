// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.migration;

import static io.roster.server.fixture.server.Site.eventually;
import static io.roster.server.fixture.server.Site.persistent;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.roster.proto.v1.DrainAllRequest;
import io.roster.proto.v1.DrainRequest;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.InstanceSelector;
import io.roster.proto.v1.ListClaimsRequest;
import io.roster.proto.v1.ServiceEffect;
import io.roster.proto.v1.SetOverrideRequest;
import io.roster.proto.v1.StartMoveRequest;
import io.roster.proto.v1.UndrainRequest;
import io.roster.server.fixture.TcpProxy;
import io.roster.server.fixture.migration.SourceProxy;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Site.Api;
import io.roster.server.fixture.server.Sites;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.ratis.RatisLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** What happens to overrides and drains when a migration copies their instances from the source. */
@Tag("migration")
@Execution(ExecutionMode.CONCURRENT)
class MoveOverridesTest extends Sites {
    @Test
    void anOverrideWaitsForAnInstanceOfTheSource() throws IOException {
        Site there = site("there");
        Site here = site("here");
        here.operator().setOverride(override(1).setWeight(2).build());
        there.register("db", persistent(1));
        here.mirror(Api.NACOS_2.at(there.port()));

        here.operator().setOverride(override(2).setEnabled(false).build());
        here.operator()
                .setOverride(override(3).setWeight(3).putMetadata("rack", "a").build());
        here.operator().setOverride(override(4).setWeight(4).build());
        there.register("db", persistent(2));
        there.register("db", persistent(3));
        there.register("db", 4);

        awaitWeights(here, 2.0, 3.0, 4.0);
        awaitWeights(there, 2.0, 3.0, 4.0);
        assertThat(there.list("db").get(1).getMetadataMap()).containsEntry("rack", "a");
    }

    @Test
    void anOverrideOutlivesARegistrationInTheSourceAndEndsWithItsInstance() throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.register("db", persistent(1));
        here.register("db", persistent(1));
        here.operator().setOverride(override(1).setWeight(2).build());
        here.check(Api.ROSTER.at(there.port()));
        here.start(StartMoveRequest.newBuilder().setConflicts(StartMoveRequest.Conflicts.CONFLICTS_THEIRS));
        awaitWeights(there, 2.0);

        there.register("db", persistent(1).putMetadata("version", "2"));
        eventually(() -> assertThat(here.list("db").get(0).getMetadataMap()).containsKey("version"));
        awaitWeights(there, 2.0);
        awaitWeights(here, 2.0);

        // Its copy shows that the mirror has read the source again.
        there.register("db", persistent(2));
        here.awaitPorts("db", 1, 2);
        there.deregister("db", 1, false);
        here.awaitPorts("db", 2);
        there.register("db", persistent(1));
        awaitWeights(here, 1.0, 1.0);
    }

    @Test
    void afterARestoreOnlyNewOverridesReachTheSource() throws IOException {
        Site there = site("there");
        TcpProxy way = opened(new TcpProxy(there.port()));
        DurableFiles files = new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock);
        Path data = folder.resolve("here");
        try (Site first = site("here")) {
            first.operator().setOverride(override(1).setEnabled(false).build());
            first.operator().setOverride(override(2).setEnabled(false).build());
            first.operator().setOverride(override(3).setWeight(3).build());
        }
        files.backUp(data, folder.resolve("backup"));
        try (Site second = site("here")) {
            second.publish("lost", "content");
            second.mirror(Api.NACOS_2.at(way.port()));
        }
        way.lead(0);
        List.of(1, 2, 3, 4)
                .forEach(port -> there.register("db", persistent(port).setWeight(9)));
        MoreFiles.deleteRecursively(data.resolve("durable"), RecursiveDeleteOption.ALLOW_INSECURE);
        files.restore(folder.resolve("backup"), data);

        try (Site restored = site("here")) {
            for (int port : List.of(2, 3, 4)) {
                restored.operator().setOverride(override(port).setWeight(port).build());
            }
        }
        way.lead(there.port());
        awaitWeights(site("here"), 9.0, 2.0, 3.0, 4.0);
        awaitWeights(there, 9.0, 2.0, 3.0, 4.0);
    }

    @Test
    void undrainReportsAnInstanceThatTheSourceHasDisabled() throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.register("db", persistent(1));
        there.register("web", persistent(1));
        here.mirror(Api.NACOS_2.at(there.port()));
        InstanceSelector host =
                InstanceSelector.newBuilder().setIp(Site.key(1).getIp()).build();
        here.drains()
                .drain(DrainAllRequest.newBuilder()
                        .setSelector(host)
                        .setForce(true)
                        .build());
        there.awaitPorts("db");
        there.operator().setOverride(override(1).setEnabled(false).setWeight(3).build());
        // Its copy shows that the mirror has read the source again.
        there.register("db", persistent(2));
        here.awaitPorts("db", 2);

        assertThat(here.drains()
                        .undrain(UndrainRequest.newBuilder().setSelector(host).build())
                        .getServicesList())
                .extracting(ServiceEffect::getProblem)
                .containsExactly("still disabled (registered with enabled=false): 1 of 1", "");
        assertThat(here.ports("db")).containsExactly(2);
        there.awaitPorts("web", 1);
    }

    @Test
    void anEarlierOverrideDoesNotEnableWhatTheSourceDisables() throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.register("db", persistent(1));
        here.mirror(Api.NACOS_2.at(there.port()));
        here.operator().setOverride(override(1).setEnabled(true).build());

        there.operator().setOverride(override(1).setEnabled(false).build());

        here.awaitPorts("db");
        assertThat(there.ports("db")).isEmpty();
    }

    @Test
    void aDrainOutlivesARegistrationInTheSourceDuringARestart() throws IOException {
        Site there = site("there");
        there.register("db", persistent(1));
        try (Site first = site("here")) {
            first.mirror(Api.NACOS_2.at(there.port()));
            first.roster("drain", "db", "127.0.0.9:1");
            there.awaitPorts("db");
            // Its copy shows that the migration has read the source again.
            there.register("db", persistent(2));
            first.awaitPorts("db", 2);
        }
        there.register("db", persistent(1).putMetadata("version", "2"));

        Site here = site("here");

        there.awaitPorts("db", 2);
        assertThat(here.ports("db")).containsExactly(2);
    }

    @Test
    void anOverrideOfTheSourceThatOutlivesADeploymentIsNotHeld() throws IOException {
        Site there = site("there");
        Site here = site("here");
        here.mirror(Api.NACOS_2.at(there.port()));
        here.register("db", persistent(1).setWeight(3));
        awaitWeights(there, 3.0);
        here.deregister("db", 1, false);
        there.awaitPorts("db");
        // Nacos keeps an override for a minute after its instance.
        there.operator().setOverride(override(1).setWeight(3).build());

        here.register("db", persistent(1));

        awaitWeights(here, 3.0);
    }

    @Test
    void anInstanceThatIsDisabledAgainDuringARestartIsNotHeld() throws IOException {
        Site there = site("there");
        there.register("db", persistent(1).setEnabled(false));
        try (Site first = site("here")) {
            first.mirror(Api.NACOS_2.at(there.port()));
            there.register("db", persistent(1));
            first.awaitPorts("db", 1);
        }
        there.register("db", persistent(1).setEnabled(false));

        Site here = site("here");
        here.awaitEqual();

        assertThat(here.ports("db")).isEmpty();
    }

    @Test
    void aDrainDoesNotBringBackAnInstanceThatIsDeregisteredJustAfterIt() throws IOException {
        Site there = site("there");
        Site here = site("here");
        SourceProxy way = opened(new SourceProxy(there.port()));
        there.register("db", persistent(1));
        there.register("db", persistent(2));
        here.mirror(way.address());
        AtomicBoolean isPresent = new AtomicBoolean(true);
        way.rewrite(request -> {
            if (request.contains("/catalog/service?") && !there.ports("db").contains(1) && isPresent.getAndSet(false)) {
                there.deregister("db", 1, false);
            }
            return request;
        });

        here.roster("drain", "db", "127.0.0.9:1");

        ListClaimsRequest all =
                ListClaimsRequest.newBuilder().setService(Site.service("db")).build();
        eventually(() ->
                assertThat(here.operator().listClaims(all).getClaimsCount()).isEqualTo(1));
        assertThat(there.operator().listClaims(all).getClaimsCount()).isEqualTo(1);
    }

    @Test
    void aDrainSaysThatItDoesNotWaitForTheSource() throws IOException {
        Site there = site("there");
        Site here = site("here");
        here.register("db", persistent(1));
        DrainAllRequest host = DrainAllRequest.newBuilder()
                .setSelector(InstanceSelector.newBuilder().setIp(Site.key(1).getIp()))
                .setForce(true)
                .build();
        DrainRequest one = DrainRequest.newBuilder()
                .setService(Site.service("db"))
                .setInstance(Site.key(1))
                .build();
        assertThat(here.drains().drain(host).getMigrating()).isFalse();
        assertThat(here.operator().drain(one).getMigrating()).isFalse();

        here.mirror(Api.NACOS_2.at(there.port()));

        assertThat(here.drains().drain(host).getMigrating()).isTrue();
        assertThat(here.operator().drain(one).getMigrating()).isTrue();
    }

    private static SetOverrideRequest.Builder override(int port) {
        return SetOverrideRequest.newBuilder().setService(Site.service("db")).setInstance(Site.key(port));
    }

    private static void awaitWeights(Site site, Double... weights) {
        eventually(() ->
                assertThat(site.list("db")).extracting(Instance::getWeight).containsExactly(weights));
    }
}
