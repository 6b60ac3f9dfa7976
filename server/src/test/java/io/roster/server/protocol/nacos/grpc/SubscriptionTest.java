// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.nacos.Payload;
import io.roster.server.core.command.DurableCommand.ConfigureService;
import io.roster.server.core.command.DurableCommand.DeclareService;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.TrafficSettings;
import io.roster.server.fixture.TestNode;
import io.roster.server.outcome.Ack;
import io.roster.server.push.Deliveries;
import io.roster.server.push.SubscriberProgress;
import io.roster.server.push.SubscriberReport;
import io.roster.server.security.AccessControl;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The format and the times of the lists for Nacos clients. When they are sent is in {@code transcripts/nacos-push}. */
class SubscriptionTest {

    private static final ServiceName ORDERS = new ServiceName("public", "DEFAULT_GROUP", "orders");

    @AutoClose
    private final NacosWireServer server = new NacosWireServer(
            new TestNode(2, new TrafficSettings(2_500, TrafficSettings.NONE.zones(), TrafficSettings.NONE.addresses())),
            AccessControl.off());

    private final NacosWireServer.Client provider = server.client();
    private final NacosWireServer.Client consumer = server.client();

    @Test
    void theResponseHasTheFormatOfNacos() {
        provider.ask(
                "InstanceRequest",
                "{\"serviceName\":\"orders\",\"type\":\"registerInstance\",\"instance\":{\"ip\":\"10.0.0.1\",\"port\":80,"
                        + "\"metadata\":{\"preserved.heart.beat.timeout\":\"9000\"}}}");
        assertThat(consumer.subscribe("orders", "").replaceAll("\"lastRefTime\":\\d+", "\"lastRefTime\":0"))
                .isEqualTo("SubscribeServiceResponse {\"resultCode\":200,\"errorCode\":0,\"message\":\"success\","
                        + "\"success\":true,\"serviceInfo\":{\"clusters\":\"\",\"lastRefTime\":0,\"name\":\"orders\","
                        + "\"groupName\":\"DEFAULT_GROUP\",\"cacheMillis\":10000,\"hosts\":[{"
                        + "\"instanceId\":\"10.0.0.1#80#DEFAULT#DEFAULT_GROUP@@orders\",\"ip\":\"10.0.0.1\",\"port\":80,"
                        + "\"weight\":1.0,\"healthy\":true,\"enabled\":true,\"ephemeral\":true,\"clusterName\":\"DEFAULT\","
                        + "\"serviceName\":\"DEFAULT_GROUP@@orders\","
                        + "\"metadata\":{\"preserved.heart.beat.timeout\":\"9000\"},\"instanceHeartBeatInterval\":5000,"
                        + "\"instanceHeartBeatTimeOut\":9000,\"ipDeleteTimeout\":30000}],\"checksum\":\"\","
                        + "\"allIPs\":false,\"reachProtectionThreshold\":false,\"valid\":true}}");
    }

    @Test
    void allSubscribersReceiveTheSameRequestId() {
        NacosWireServer.Client another = server.client();
        consumer.subscribe("orders", "");
        another.subscribe("orders", "");
        consumer.receivedAfterDelay();
        another.received();
        provider.register("orders", "10.0.0.1");
        assertThat(requestId(consumer.received().get(0)))
                .isEqualTo(requestId(another.received().get(0)));
    }

    @Test
    void afterUnsubscribingAClientReceivesNothingAndMayUnsubscribeAgain() {
        consumer.subscribe("orders", "");
        for (int i = 0; i < 2; i++) {
            assertThat(consumer.ask("SubscribeServiceRequest", "{\"serviceName\":\"orders\",\"subscribe\":false}"))
                    .contains("\"resultCode\":200", "\"hosts\":[]");
        }
        consumer.received();
        provider.register("orders", "10.0.0.1");
        server.loops.advance(10_000);
        assertThat(pushes(consumer)).isEmpty();
    }

    @Test
    void lastRefTimeAlwaysIncreasesEvenIfTheServiceWasRemoved() {
        consumer.subscribe("orders", "");
        long last = lastRefTime(consumer.receivedAfterDelay().get(0));
        for (int i = 0; i < 50; i++) {
            provider.register("orders", "10.0.0." + i);
            long pushed = lastRefTime(consumer.received().get(0));
            assertThat(pushed).isGreaterThan(last);
            last = pushed;
        }
        consumer.ask("SubscribeServiceRequest", "{\"serviceName\":\"orders\",\"subscribe\":false}");
        provider.ask("InstanceRequest", "{\"serviceName\":\"orders\",\"type\":\"deregisterInstance\"}");
        provider.register("orders", "10.0.0.1");
        assertThat(lastRefTime(consumer.subscribe("orders", ""))).isGreaterThan(last);
    }

    /** Go, Python and Rust clients drop a list that does not look newer than theirs, which may be that of another registry. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnchangedListHasTheTimeOfEachAnswer(boolean hasInstance) {
        if (hasInstance) {
            provider.register("orders", "10.0.0.1");
        }
        long first = lastRefTime(query(false));
        server.loops.advance(10);

        long subscribed = lastRefTime(consumer.subscribe("orders", ""));

        assertThat(subscribed)
                .isGreaterThan(first)
                .isLessThanOrEqualTo(server.loops.get(0).wallClockMs());
        assertThat(lastRefTime(consumer.receivedAfterDelay().get(0))).isGreaterThan(subscribed);
    }

    @ParameterizedTest
    @ValueSource(longs = {3_600_000, -3_600_000})
    void lastRefTimeRisesThroughAJumpOfTheClockAndItsCorrection(long jumpMs) {
        long last = lastRefTime(consumer.subscribe("orders", ""));
        for (long stepMs : List.of(jumpMs, -jumpMs)) {
            server.loops.setWallClock(stepMs);
            server.loops.advance(2_000);
            provider.register("orders", stepMs > 0 ? "10.0.0.1" : "10.0.0.2");

            List<String> pushes = pushes(consumer);
            long pushed = lastRefTime(pushes.get(pushes.size() - 1));
            assertThat(pushed).isBetween(last + 2_000, last + 2_100);
            last = pushed;
        }

        // The service is dropped from memory and created again.
        consumer.ask("SubscribeServiceRequest", "{\"serviceName\":\"orders\",\"subscribe\":false}");
        provider.ask("InstanceRequest", "{\"serviceName\":\"orders\",\"type\":\"deregisterInstance\"}");
        server.loops.advance(10);
        assertThat(lastRefTime(query(false))).isGreaterThan(last);
    }

    @Test
    void noListLooksNewerThanALaterOne() {
        provider.register("orders", "10.0.0.1");
        ServiceSnapshot earlier = server.registry.snapshot(ORDERS);
        long answered = earlier.validAtMs(server.loops.get(0).wallClockMs() + 60_000);

        provider.register("orders", "10.0.0.2");

        assertThat(earlier.validAtMs(answered + 60_000)).isEqualTo(answered);
        assertThat(lastRefTime(query(false))).isGreaterThan(answered);
    }

    @Test
    void aServiceOfAnOperatorIsProtectedIfNoInstanceIsHealthy() {
        provider.ask(
                "InstanceRequest",
                "{\"serviceName\":\"orders\",\"type\":\"registerInstance\",\"instance\":{\"ip\":\"a\",\"healthy\":false}}");

        server.node
                .commands()
                .write(
                        new DeclareService(ORDERS, Map.of(), Map.of(), 0, DeclareService.Condition.ALWAYS, null),
                        Ack.ignored());
        server.loops.settle();

        assertThat(query(false)).contains("\"healthy\":true", "\"reachProtectionThreshold\":true");
    }

    @Test
    void unhealthyInstancesAreSentAsHealthyOnlyBelowAProtectionThreshold() {
        provider.ask(
                "InstanceRequest",
                "{\"serviceName\":\"orders\",\"type\":\"registerInstance\",\"instance\":{\"ip\":\"a\",\"healthy\":false}}");
        assertThat(query(false)).contains("\"healthy\":false", "\"reachProtectionThreshold\":false");
        assertThat(query(true)).contains("\"hosts\":[]");
        server.node.commands().write(new ConfigureService(ORDERS, 0.5, null), Ack.ignored());
        server.loops.settle();
        assertThat(query(false)).contains("\"healthy\":true", "\"reachProtectionThreshold\":true");
    }

    @Test
    void aListIsReceivedWhenTheClientHasAcknowledgedIt() {
        consumer.subscribe("orders", "");
        consumer.receivedAfterDelay();
        provider.register("orders", "10.0.0.1");
        provider.register("orders", "10.0.0.2");
        CompletableFuture<SubscriberReport> report =
                server.node.node().propagation().await(ORDERS, 2, 1_000);
        server.loops.advance(100);
        assertThat(report).isNotDone();
        acknowledge(pushes(consumer).stream().reduce((first, last) -> last).orElseThrow());
        server.loops.advance(100);
        assertThat(report).isDone();
        assertThat(report.join().isComplete()).isTrue();
        assertThat(report.join().progress().get(0).state()).isEqualTo(SubscriberProgress.State.CONFIRMED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeregistrationWaitsForAPushThatIsHeldBack(boolean isRepeated) {
        provider.register("orders", "10.0.0.1");
        if (isRepeated) {
            consumer.subscribe("orders", "");
            acknowledge(consumer.receivedAfterDelay().get(0));
        }
        consumer.subscribe("orders", "");

        Future<Payload> deregistration = provider.start(
                NacosPayloads.of("InstanceRequest", "{\"serviceName\":\"orders\",\"type\":\"deregisterInstance\"}"));
        CompletableFuture<SubscriberReport> early =
                server.node.node().propagation().await(ORDERS, 2, 100);
        server.loops.advance(499);
        assertThat(consumer.received()).isEmpty();
        assertThat(early.join().progress().get(0).state()).isEqualTo(SubscriberProgress.State.UNCONFIRMED);
        server.loops.advance(200);
        assertThat(deregistration).isNotDone();

        String push = consumer.received().get(0);
        assertThat(push).contains("\"hosts\":[]");
        acknowledge(push);
        server.loops.advance(100);
        assertThat(deregistration).isDone();
    }

    /** The Go client does not cache an empty list, so it subscribes again with each lookup. */
    @Test
    void aClientThatKeepsSubscribingGetsItsPushAfterOneSecond() {
        for (int i = 0; i < 10; i++) {
            assertThat(consumer.received()).isEmpty();
            consumer.subscribe("orders", "");
            server.loops.advance(100);
        }
        assertThat(pushes(consumer)).hasSize(1);
    }

    /** The diagnosis of a call needs the time at which a subscriber was told that an instance has left. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFirstPushIsRecordedOnlyIfAnInstanceHasLeftSinceTheResponse(boolean hasLeft) {
        provider.register("orders", "10.0.0.1");
        consumer.subscribe("orders", "");
        if (hasLeft) {
            provider.register("orders", "10.0.0.2");
        }
        assertThat(consumer.receivedAfterDelay()).hasSize(1);

        var deliveries = server.node.node().fanouts().deliveries(Set.of(ORDERS));
        server.loops.settle();

        assertThat(deliveries.join()).flatMap(Deliveries.OfService::sent).hasSize(hasLeft ? 1 : 0);
    }

    private void acknowledge(String push) {
        consumer.send(
                "NotifySubscriberResponse",
                "{\"resultCode\":200,\"errorCode\":0,\"success\":true,\"requestId\":\"" + requestId(push) + "\"}");
    }

    private String query(boolean healthyOnly) {
        return consumer.ask("ServiceQueryRequest", "{\"serviceName\":\"orders\",\"healthyOnly\":" + healthyOnly + "}");
    }

    private static List<String> pushes(NacosWireServer.Client client) {
        return client.received().stream()
                .filter(message -> message.startsWith("NotifySubscriberRequest"))
                .toList();
    }

    private static long lastRefTime(String push) {
        Matcher time = Pattern.compile("\"lastRefTime\":(\\d+)").matcher(push);
        assertThat(time.find()).isTrue();
        return Long.parseLong(time.group(1));
    }

    private static String requestId(String push) {
        Matcher id = Pattern.compile("\"requestId\":\"([^\"]+)\"").matcher(push);
        assertThat(id.find()).isTrue();
        return id.group(1);
    }
}
