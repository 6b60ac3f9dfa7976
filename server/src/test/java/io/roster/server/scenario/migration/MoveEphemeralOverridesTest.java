// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.migration;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.roster.proto.v1.Instance;
import io.roster.proto.v1.ListClaimsRequest;
import io.roster.proto.v1.SetOverrideRequest;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Site.Api;
import io.roster.server.fixture.server.Sites;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Overrides and drains of ephemeral instances hold in both registries, wherever their clients are. */
@Tag("migration")
@Execution(ExecutionMode.CONCURRENT)
class MoveEphemeralOverridesTest extends Sites {

    @ParameterizedTest
    @EnumSource(names = {"NACOS_1", "NACOS_2", "NACOS_3"})
    void aDrainReachesAnInstanceOfTheSourceAndLeavesNothingThere(Api api) throws IOException {
        Site there = site("there");
        there.register("db", Site.instance(1).setWeight(3).putMetadata("version", "1"));
        List<Instance> before = there.list("db");
        try (Site first = site("here")) {
            first.mirror(api.at(there.port()));
            first.roster("drain", "db", "127.0.0.9:1");
            there.awaitPorts("db");
        }

        Site here = site("here");
        here.awaitEqual();
        assertThat(there.ports("db")).isEmpty();
        here.roster("undrain", "db", "127.0.0.9:1");

        eventually(() -> assertThat(there.list("db")).isEqualTo(before));
        here.awaitPorts("db", 1);
    }

    @Test
    void aDrainHoldsInTheSourceWhileRosterIsDown() throws IOException {
        Site there = site("there");
        try (Site here = site("here")) {
            here.register("db", 1);
            here.register("db", 2);
            here.mirror(Api.NACOS_2.at(there.port()));
            here.roster("drain", "db", "127.0.0.9:1");
            here.operator()
                    .setOverride(
                            override(2).setWeight(5).putMetadata("lane", "gray").build());
            eventually(() -> assertThat(there.list("db"))
                    .singleElement()
                    .matches(each -> each.containsMetadata("roster.override")));
        }

        there.register("db", 1);
        there.register("db", 2);

        assertOnlyTheGrayInstance(there);
    }

    @Test
    void valuesOfTheSourceHoldInRosterWhileTheSourceIsDown() throws IOException {
        Site here = site("here");
        try (Site there = site("there")) {
            there.register("db", 1);
            there.register("db", 2);
            there.operator().setOverride(override(1).setEnabled(false).build());
            there.operator()
                    .setOverride(
                            override(2).setWeight(5).putMetadata("lane", "gray").build());
            here.mirror(Api.NACOS_3.at(there.port()));
        }
        List<Set<Integer>> lists = here.watch("db");

        here.register("db", 1);
        here.register("db", 2);

        eventually(() -> assertOnlyTheGrayInstance(here));
        assertThat(lists).isNotEmpty().noneMatch(ports -> ports.contains(1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whatTheSourceDisablesCanBeEnabledOnEitherSide(boolean isRegisteredHere) throws IOException {
        Site there = site("there");
        Site here = site("here");
        (isRegisteredHere ? here : there).register("db", 1);
        here.mirror(Api.NACOS_2.at(there.port()));
        List<Runnable> ways = List.of(
                () -> there.operator().setOverride(override(1).setEnabled(true).build()),
                () -> here.operator().setOverride(override(1).setEnabled(true).build()),
                () -> here.roster("override", "db", "127.0.0.9:1", "--remove"));

        for (Runnable enable : ways) {
            there.operator().setOverride(override(1).setEnabled(false).build());
            eventually(() -> assertThat(here.operator()
                            .listClaims(ListClaimsRequest.newBuilder()
                                    .setService(Site.service("db"))
                                    .build())
                            .getClaimsList())
                    .anyMatch(claim -> claim.getOverride().hasEnabled()
                            && !claim.getOverride().getEnabled()));
            here.awaitPorts("db");
            enable.run();
            there.awaitPorts("db", 1);
            // Its replica shows that the migration has read the source again.
            there.register("db", 2);
            here.awaitPorts("db", 1, 2);
            there.deregister("db", 2, true);
            here.awaitPorts("db", 1);
        }
    }

    @Test
    void aCopyEndsIfTheSourceEnabledTheInstanceWhileRosterWasDown() throws IOException {
        Site there = site("there");
        there.register("db", 1);
        there.operator().setOverride(override(1).setEnabled(false).build());
        try (Site first = site("here")) {
            first.mirror(Api.NACOS_2.at(there.port()));
        }
        there.operator().setOverride(override(1).setEnabled(true).build());

        site("here").awaitPorts("db", 1);

        assertThat(there.ports("db")).containsExactly(1);
    }

    private static void assertOnlyTheGrayInstance(Site site) {
        assertThat(site.list("db"))
                .extracting(Instance::getPort, Instance::getWeight, each -> each.getMetadataOrDefault("lane", ""))
                .containsExactly(tuple(2, 5.0, "gray"));
    }

    private static SetOverrideRequest.Builder override(int port) {
        return SetOverrideRequest.newBuilder().setService(Site.service("db")).setInstance(Site.key(port));
    }
}
