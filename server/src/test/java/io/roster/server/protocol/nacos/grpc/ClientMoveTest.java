// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.nacos.Payload;
import io.roster.server.core.model.TrafficSettings;
import io.roster.server.fixture.TestNode;
import io.roster.server.security.AccessControl;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A Java client gets no response that it could take for one of its next connection. */
class ClientMoveTest {

    private static final String INSTANCE = "{'ip':'127.0.0.9','port':80}";
    private static final String CONFIG = "'dataId':'orders.yaml','group':'DEFAULT_GROUP'";

    /** Of the content that {@link #publish} writes. */
    private static final String MD5 = "0cc175b9c0f1b6a831c399e269772661";

    private static final String NO_CHANGE = "\"changedConfigs\":[]";

    /** The requests that a client repeats on each connection. */
    private enum Repeated {
        REGISTRATION("InstanceRequest", "'serviceName':'orders','type':'registerInstance','instance':" + INSTANCE),
        BATCH(
                "BatchInstanceRequest",
                "'serviceName':'orders','type':'batchRegisterInstance','instances':[" + INSTANCE + "]"),
        SUBSCRIPTION("SubscribeServiceRequest", "'serviceName':'orders','subscribe':true"),
        LISTENER("ConfigBatchListenRequest", "'listen':true,'configListenContexts':[{" + CONFIG + ",'md5':''}]"),
        SERVICE_WATCH("NamingFuzzyWatchRequest", "'groupKeyPattern':'public>>DEFAULT_GROUP>>*','watchType':'WATCH'"),
        CONFIG_WATCH("ConfigFuzzyWatchRequest", "'groupKeyPattern':'public>>DEFAULT_GROUP>>*','watchType':'WATCH'");

        private final String type;
        private final String fields;

        Repeated(String type, String fields) {
            this.type = type;
            this.fields = fields;
        }

        Payload request() {
            return payload(type, fields);
        }
    }

    @AutoClose
    private final NacosWireServer server = new NacosWireServer(
            new TestNode(2, new TrafficSettings(2_500, TrafficSettings.NONE.zones(), TrafficSettings.NONE.addresses())),
            AccessControl.off());

    private final NacosWireServer.Client client = server.client();

    @BeforeEach
    void letTheHandshakePass() {
        server.loops.advance(1_000);
    }

    @Test
    void aQuietClientIsAskedAtOnceAndOnlyOnce() {
        server.moveTo(null);
        assertThat(requestsToMove(client)).isOne();

        server.moveTo(null);
        server.loops.advance(9_000);
        assertThat(requestsToMove(client)).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void theClientGetsTimeForItsLastConfirmationAndNoFurtherOne(Repeated kind) {
        assertThat(client.ask(kind.request())).contains("\"success\":true");
        server.loops.advance(100);
        server.moveTo(null);

        Future<Payload> late = client.start(kind.request());
        server.loops.advance(199);
        assertThat(requestsToMove(client)).isZero();
        server.loops.advance(1);
        assertThat(requestsToMove(client)).isOne();

        server.loops.advance(9_000);
        assertThat(late).isNotDone();
    }

    @Test
    void aNewClientGetsTimeToBeginUsingItsConnection() {
        NacosWireServer.Client connecting = server.client();
        server.moveTo(null);

        server.loops.advance(299);
        assertThat(requestsToMove(connecting)).isZero();
        server.loops.advance(1);
        assertThat(requestsToMove(connecting)).isOne();
    }

    @Test
    void aRequestThatIsUnderWayWhenTheMoveBeginsIsNotConfirmed() {
        NacosWireServer.Client subscriber = server.client();
        client.ask(Repeated.BATCH.request());
        subscriber.subscribe("orders", "");
        subscriber.receivedAfterDelay();
        // This response waits until the subscriber has the shorter list.
        Future<Payload> smallerBatch = client.start(payload(
                "BatchInstanceRequest", "'serviceName':'orders','type':'batchRegisterInstance','instances':[]"));
        assertThat(smallerBatch).isNotDone();

        server.moveTo(null);
        server.loops.advance(5_000);

        assertThat(smallerBatch).isNotDone();
    }

    @Test
    void requestsStillTakeEffectAndTheOtherOnesAreAnswered() {
        server.moveTo(null);

        assertThat(client.start(Repeated.REGISTRATION.request())).isNotDone();
        assertThat(client.ask(payload("ServiceQueryRequest", "'serviceName':'orders'")))
                .contains("127.0.0.9");
        assertThat(client.ask(payload("SubscribeServiceRequest", "'serviceName':'orders','subscribe':false")))
                .contains("\"success\":true");
        assertThat(client.ask(payload("InstanceRequest", "'serviceName':'orders','type':'deregisterInstance'")))
                .contains("\"success\":true");
        assertThat(server.node.list("orders")).isEmpty();
    }

    @Test
    void afterAResponseWithChangesTheMoveWaitsForTheNextListenRequest() {
        publish();
        assertThat(client.ask(Repeated.LISTENER.request())).contains("orders.yaml");

        assertTheMoveWaitsForAListenRequest();
    }

    /** If the notification overtakes the response, the client runs its callbacks before it has handled that. */
    @Test
    void afterANotificationTheMoveWaitsForTheNextListenRequest() {
        assertThat(client.ask(Repeated.LISTENER.request())).doesNotContain("orders.yaml");
        publish();

        assertTheMoveWaitsForAListenRequest();
    }

    /** No wait covers a crash, or a callback that outlasts a stop. */
    @Test
    void aResponseWithAChangeConfirmsNoOtherListener() {
        publish();
        Payload both = listenBesideOthers("", 1);

        assertThat(client.ask(both)).containsSubsequence("orders.yaml", "other-0");
        assertThat(client.ask(listenBesideOthers(MD5, 1))).contains(NO_CHANGE);
        assertThat(server.client("Nacos-Go-Client:v2.3.5").ask(both))
                .contains("orders.yaml")
                .doesNotContain("other-0");
    }

    @Test
    void aClientNeverReadsMoreThanAHundredUnchangedConfigurations() {
        publish();

        assertThat(client.ask(listenBesideOthers("", 100))).contains("orders.yaml", "other-99");
        assertThat(client.ask(listenBesideOthers("", 101)))
                .contains("orders.yaml")
                .doesNotContain("other-");
    }

    @Test
    void aCallbackThatNeverReturnsDelaysTheMoveByTenSeconds() {
        publish();
        client.ask(Repeated.LISTENER.request());
        server.moveTo(null);

        server.loops.advance(9_999);
        assertThat(requestsToMove(client)).isZero();
        server.loops.advance(1);
        assertThat(requestsToMove(client)).isOne();
    }

    @Test
    void aRequestBetweenTheEndsOfStreamAndConnectionCausesNoSecondReconnect() {
        server.moveTo(null);
        client.stream.halfCloses();

        assertThat(client.start(payload("ServiceQueryRequest", "'serviceName':'orders'")))
                .isNotDone();
        assertThat(client.ask("HealthCheckRequest", "{}")).contains("\"errorCode\":301");
    }

    @Test
    void theCallsOfAClientThatNeverMovesEndWithItsStream() {
        server.moveTo(null);
        Future<Payload> open = client.start(Repeated.REGISTRATION.request());

        server.loops.advance(10_000);

        assertThat(client.stream.status()).isNotNull();
        assertThat(open).failsWithin(Duration.ZERO).withThrowableOfType(ExecutionException.class);
        assertThat(client.ask(Repeated.REGISTRATION.request())).contains("\"errorCode\":301");
    }

    @Test
    void otherClientsGetTheirConfirmations() {
        NacosWireServer.Client python = server.client("Nacos-Python-Client:v3.2.0");

        server.moveTo(null);

        assertThat(requestsToMove(python)).isOne();
        assertThat(python.ask(Repeated.REGISTRATION.request())).contains("\"success\":true");
    }

    private void assertTheMoveWaitsForAListenRequest() {
        server.moveTo(null);
        server.loops.advance(2_000);
        assertThat(client.ask(payload("ConfigQueryRequest", CONFIG))).contains("\"content\":\"a\"");
        assertThat(requestsToMove(client)).isZero();

        assertThat(client.start(Repeated.LISTENER.request())).isNotDone();

        assertThat(requestsToMove(client)).isOne();
    }

    private void publish() {
        assertThat(client.ask(payload("ConfigPublishRequest", CONFIG + ",'content':'a'")))
                .contains("\"success\":true");
    }

    /** The other configurations do not exist, and the client knows that. */
    private static Payload listenBesideOthers(String md5, int others) {
        String contexts = IntStream.range(0, others)
                .mapToObj(i -> "{'dataId':'other-" + i + "','group':'G','md5':''},")
                .collect(Collectors.joining());
        return payload(
                "ConfigBatchListenRequest",
                "'listen':true,'configListenContexts':[" + contexts + '{' + CONFIG + ",'md5':'" + md5 + "'}]");
    }

    private static long requestsToMove(NacosWireServer.Client of) {
        return of.received().stream()
                .filter(message -> message.startsWith("ConnectResetRequest"))
                .count();
    }

    private static Payload payload(String type, String fields) {
        return NacosPayloads.of(type, ('{' + fields + '}').replace('\'', '"'));
    }
}
