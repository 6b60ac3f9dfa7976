// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.nacos.Payload;
import io.roster.server.protocol.nacos.grpc.NacosWireServer.Client;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A Java client closes a replaced stream just as in a shutdown, but has opened its next connection by then. All connections
 * come from one address, as behind a proxy.
 */
class ReplacedConnectionTest {
    private static final String HOST = "10.1.0.1";
    private static final String ADDRESS = "10.0.0.1:80";

    private final NacosWireServer server = new NacosWireServer();
    private final Client first = connect();

    @BeforeEach
    void register() {
        first.register("orders", "10.0.0.1");
        first.register("billing", "10.0.0.1");
        server.node.advance(1);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void aClientThatReconnectsTwiceCausesNoPush() {
        Client subscriber = connect("10.1.0.2", "shop");
        subscriber.subscribe("orders", "");
        long revision = revision();

        Client second = connect();
        close(first);
        server.node.advance(2_900);
        Client third = connect();
        second.register("orders", "10.0.0.1");
        close(second);
        server.node.advance(3_000);
        third.register("orders", "10.0.0.1");
        server.node.advance(10_000);

        assertThat(revision()).isEqualTo(revision);
        assertThat(server.node.list("orders")).containsExactly(ADDRESS);
        close(third);
        assertThat(server.node.list("orders")).isEmpty();
    }

    @Test
    void instancesThatAreNotRegisteredAgainEndAfterFiveSeconds() {
        connect();

        close(first);

        server.node.advance(4_900);
        assertThat(server.node.list("orders")).containsExactly(ADDRESS);
        server.node.advance(200);
        assertThat(server.node.list("orders")).isEmpty();
    }

    @Test
    void theServerMaySeeOnlyTheEndOfTheFormerConnection() {
        connect();

        first.disconnect();

        assertThat(server.node.list("orders")).containsExactly(ADDRESS);
    }

    @Test
    void theNextConnectionMayHaveBegunToRegister() {
        connect().register("orders", "10.0.0.1");

        close(first);

        assertThat(server.node.list("billing")).containsExactly(ADDRESS);
    }

    @Test
    void theNextConnectionMayHaveBegunToSubscribe() {
        first.subscribe("stock", "");
        connect().subscribe("stock", "");

        close(first);

        assertThat(server.node.list("orders")).containsExactly(ADDRESS);
    }

    /** Clients before 2.3 close their former stream 100 ms after they have sent their handshake. */
    @Test
    void theHandshakeOfTheNextConnectionMayBeLate() {
        server.connect().ask(from(HOST, "ServerCheckRequest", "{}"));

        close(first);

        assertThat(server.node.list("orders")).containsExactly(ADDRESS);
    }

    @Test
    void aShutdownRemovesAtOnce() {
        assertThatClosingRemovesAtOnce();
    }

    @ParameterizedTest
    @CsvSource({"10.1.0.2, orders", "10.1.0.1, shop"})
    void anotherHostOrApplicationDoesNotDelayAShutdown(String host, String application) {
        connect(host, application);

        assertThatClosingRemovesAtOnce();
    }

    @Test
    void anotherProviderInTheProcessDoesNotDelayAShutdown() {
        first.subscribe("stock", "");
        Client other = connect();
        other.subscribe("stock", "");
        other.register("stock", "10.0.0.2");

        assertThatClosingRemovesAtOnce();
    }

    @Test
    void aConsumerInTheProcessDoesNotDelayTheShutdownOfAProvider() {
        connect().subscribe("orders", "");

        assertThatClosingRemovesAtOnce();
    }

    @Test
    void aConsumerThatHasWorkedForASecondDoesNotDelayAShutdown() {
        first.subscribe("stock", "");
        connect().subscribe("stock", "");
        server.node.advance(1_000);

        assertThatClosingRemovesAtOnce();
    }

    @Test
    void aConnectionThatIsIdleForLongDoesNotDelayAShutdown() {
        connect();
        server.node.advance(5_000);

        assertThatClosingRemovesAtOnce();
    }

    @Test
    void aConnectionThatHasEndedDoesNotDelayAShutdown() {
        close(connect());
        Client checked = server.connect();
        checked.ask(from(HOST, "ServerCheckRequest", "{}"));
        checked.disconnect();

        assertThatClosingRemovesAtOnce();
    }

    @Test
    void anOlderConnectionDoesNotDelayAShutdown() {
        connect();
        server.node.advance(1);
        Client later = connect();
        later.register("stock", "10.0.0.2");

        close(later);

        assertThat(server.node.list("stock")).isEmpty();
    }

    private void assertThatClosingRemovesAtOnce() {
        close(first);
        assertThat(List.of("orders", "billing"))
                .allMatch(service -> server.node.list(service).isEmpty());
    }

    private long revision() {
        return server.node.snapshot("orders").revision();
    }

    private Client connect() {
        return connect(HOST, "orders");
    }

    private Client connect(String host, String application) {
        Client client = server.connect();
        client.ask(from(host, "ServerCheckRequest", "{}"));
        String setup = "{'clientVersion':'Nacos-Java-Client:v2.5.1','labels':{'module':'naming','AppName':'%s'}}";
        client.stream.send(from(
                host, "ConnectionSetupRequest", setup.formatted(application).replace('\'', '"')));
        server.loops.settle();
        return client;
    }

    private static Payload from(String host, String type, String json) {
        Payload.Builder payload = NacosPayloads.of(type, json).toBuilder();
        payload.getMetadataBuilder().setClientIp(host);
        return payload.build();
    }

    private void close(Client client) {
        client.stream.halfCloses();
        server.loops.settle();
        client.disconnect();
    }
}
