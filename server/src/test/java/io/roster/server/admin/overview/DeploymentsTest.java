// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.overview;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.roster.proto.v1.TimelineEvent;
import io.roster.proto.v1.TimelineEvent.Deployment;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ChangeReason;
import io.roster.server.core.state.ListChange;
import io.roster.server.core.state.ServiceHistory;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DeploymentsTest {

    private static final Instance INSTANCE = new NativeDecoder(Limits.DEFAULT)
            .instance(io.roster.proto.v1.Instance.newBuilder()
                    .setIp("127.0.0.1")
                    .setPort(1)
                    .build());

    @Test
    void aPauseOfMoreThanTwoMinutesBeginsAnotherDeploymentAndDrainsAreNone() {
        assertThat(deployments(
                                removed(500, ChangeReason.OVERRIDDEN),
                                removed(341, ChangeReason.CRASHED),
                                added(220),
                                removed(100, ChangeReason.DEREGISTERED),
                                added(1))
                        .map(TimelineEvent::getDeployment))
                .extracting(Deployment::getSinceMs, Deployment::getAdded, Deployment::getRemoved, Deployment::getLost)
                .containsExactly(tuple(341_000L, 0, 1, 1), tuple(1_000L, 2, 1, 0));
    }

    @Test
    void theMemberThatSawMostOfADeploymentDescribesIt() {
        Stream<TimelineEvent> restarted = deployments(added(900), added(31));
        Stream<TimelineEvent> running = deployments(added(30), added(20), added(10));

        assertThat(Deployments.distinct(Stream.concat(restarted, running)))
                .extracting(TimelineEvent::getAtMs)
                .containsExactlyInAnyOrder(900_000L, 30_000L);
    }

    private static Stream<TimelineEvent> deployments(ListChange... newestFirst) {
        return Deployments.of(new ServiceHistory(new ServiceName("public", "shop", "orders"), List.of(newestFirst), 0));
    }

    private static ListChange added(long atS) {
        return new ListChange(atS * 1_000, atS, INSTANCE.key(), null, INSTANCE, ChangeReason.REGISTERED, "", null, 0);
    }

    private static ListChange removed(long atS, ChangeReason reason) {
        return new ListChange(atS * 1_000, atS, INSTANCE.key(), INSTANCE, null, reason, "", null, 0);
    }
}
