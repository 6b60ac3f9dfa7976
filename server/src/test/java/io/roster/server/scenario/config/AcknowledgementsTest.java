// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.cluster.v1.DeliveryState;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigListener;
import io.roster.proto.v1.ConfigListener.State;
import io.roster.proto.v1.ListConfigListenersRequest;
import io.roster.server.cluster.rpc.ListenerMapper;
import io.roster.server.config.Delivery;
import io.roster.server.config.ListeningClient;
import io.roster.server.fixture.client.ReportingWatch;
import io.roster.server.fixture.server.SecuredServer;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Clients report what they have applied, and operators see it. */
class AcknowledgementsTest extends Sites {

    private static ConfigListener listener(ConfigGrpc.ConfigBlockingStub operator) {
        return operator.listListeners(ListConfigListenersRequest.newBuilder()
                        .setKey(Site.config("a"))
                        .build())
                .getListeners(0);
    }

    @Test
    void aReportCountsForItsRevisionAndOnlyFromTheUserOfTheWatch() throws Exception {
        SecuredServer server = opened(new SecuredServer(folder, Map.of(Setting.DURABLE, true)));
        var operator = ConfigGrpc.newBlockingStub(server.as(server.operator));
        var reader = ConfigGrpc.newBlockingStub(server.as(server.reader));
        operator.publish(Site.publication("a", "10").build());
        ReportingWatch watch = new ReportingWatch(server.as(server.reader), "a", 1, 0);
        long good = watch.await("10");
        assertThat(listener(operator).getState()).isEqualTo(State.STATE_DELIVERED);
        reader.acknowledge(watch.report(good, ""));
        assertThat(listener(operator).getState()).isEqualTo(State.STATE_APPLIED);

        operator.publish(Site.publication("a", "1O").build());
        long bad = watch.await("1O");
        assertThatThrownBy(() -> operator.acknowledge(watch.report(bad, ""))).hasMessageStartingWith("NOT_FOUND");
        assertThatThrownBy(() -> reader.acknowledge(watch.report(bad, "").toBuilder()
                        .setKey(Site.config("b"))
                        .build()))
                .hasMessageStartingWith("NOT_FOUND");
        assertThat(listener(operator).getState()).isEqualTo(State.STATE_DELIVERED);

        reader.acknowledge(watch.report(bad, "no number:\n" + "x".repeat(10_000)));
        ConfigListener shown = listener(operator);
        assertThat(shown.getState()).isEqualTo(State.STATE_REJECTED);
        assertThat(shown.getCurrent()).as("it is not behind").isTrue();
        assertThat(shown.getError()).startsWith("no number: x").hasSize(300);
        assertThat(shown.getUser()).contains("reader");
    }

    @Test
    void aNeedForARestartIsNeitherAppliedNorRejected() throws Exception {
        SecuredServer server = opened(new SecuredServer(folder, Map.of(Setting.DURABLE, true)));
        var operator = ConfigGrpc.newBlockingStub(server.as(server.operator));
        var reader = ConfigGrpc.newBlockingStub(server.as(server.reader));
        operator.publish(Site.publication("a", "10").build());
        ReportingWatch watch = new ReportingWatch(server.as(server.reader), "a", 1, 0);
        long revision = watch.await("10");
        var report = watch.report(revision, "").toBuilder()
                .addAllRestartProperties(List.of("limits.max", "a\nb"))
                .addAllRestartProperties(Collections.nCopies(50, "😀".repeat(500)));

        reader.acknowledge(report.build());
        ConfigListener shown = listener(operator);
        assertThat(shown.getState()).isEqualTo(State.STATE_NEEDS_RESTART);
        assertThat(shown.getCurrent()).isTrue();
        assertThat(shown.getRestartPropertiesList()).hasSize(10).startsWith("limits.max", "a?b", "😀".repeat(100));

        reader.acknowledge(report.setError("no number").build());
        assertThat(listener(operator).getState()).isEqualTo(State.STATE_REJECTED);
        assertThat(listener(operator).getRestartPropertiesList()).isEmpty();

        reader.acknowledge(watch.report(revision, ""));
        assertThat(listener(operator).getState()).isEqualTo(State.STATE_APPLIED);
    }

    @Test
    void overriddenPropertiesAreBoundedAndLeaveTheVersionApplied() throws Exception {
        SecuredServer server = opened(new SecuredServer(folder, Map.of(Setting.DURABLE, true)));
        var operator = ConfigGrpc.newBlockingStub(server.as(server.operator));
        operator.publish(Site.publication("a", "10").build());
        ReportingWatch watch = new ReportingWatch(server.as(server.operator), "a", 1, 0);
        var report = watch.report(watch.await("10"), "").toBuilder();
        IntStream.range(0, 50).forEach(i -> report.putOverriddenProperties("p" + i, "file"));
        report.putOverriddenProperties("a\nb", "😀".repeat(500))
                .putOverriddenProperties("b".repeat(200), "first")
                .putOverriddenProperties("b".repeat(201), "second");

        operator.acknowledge(report.build());
        assertThat(listener(operator).getState()).isEqualTo(State.STATE_APPLIED);
        assertThat(listener(operator).getOverriddenPropertiesMap())
                .hasSize(9)
                .containsEntry("a?b", "😀".repeat(100))
                .containsEntry("b".repeat(100), "first");

        operator.acknowledge(report.setError("no number").build());
        assertThat(listener(operator).getOverriddenPropertiesMap()).isEmpty();
    }

    @Test
    void aMemberOfTheLastReleaseReadsANeedForARestartAsApplied() {
        var sent = io.roster.proto.cluster.v1.ListeningClient.newBuilder()
                .setRevision(7)
                .setState(DeliveryState.DELIVERY_STATE_APPLIED)
                .addRestartProperties("limits.max")
                .build();
        ListeningClient listener = ListenerMapper.listener(sent);

        assertThat(listener.delivery().state()).isEqualTo(Delivery.State.NEEDS_RESTART);
        assertThat(ListenerMapper.message(listener).getState()).isEqualTo(DeliveryState.DELIVERY_STATE_APPLIED);
        assertThat(ListenerMapper.message(listener).getRestartPropertiesList()).containsExactly("limits.max");
    }
}
