// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.nacos.Payload;
import io.roster.server.client.Situation;
import io.roster.server.cluster.member.MemberInfo;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.Members;
import io.roster.server.fixture.TestNode;
import io.roster.server.security.AccessControl;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a member of a cluster sends its Nacos clients to the other members. */
class RedirectTest {

    private static final String JAVA = "Nacos-Java-Client:v3.2.1";
    private static final String GO = "Nacos-Go-Client:v2.3.5";

    private MemberView.State otherMember = MemberView.State.CONNECTED;

    @AutoClose
    private final NacosWireServer server = new NacosWireServer(
            TestNode.withOneLoop().withMembers(new Members() {
                @Override
                public List<MemberView> all() {
                    return List.of(member("127.0.0.1", MemberView.State.SELF), member("127.0.0.2", otherMember));
                }
            }),
            AccessControl.off());

    @ParameterizedTest
    @ValueSource(strings = {JAVA, GO, "Nacos-Python-Client:v3.2.0", "Nacos-Rust-Client:0.8.0", ""})
    void anIsolatedMemberAsksAClientTwiceAndServesItIfItReturnsAgain(String version) {
        isolate(true);
        NacosWireServer.Client client = provider(version);
        pass(9, client);
        assertThat(client.received()).isEmpty();

        pass(2, client);

        assertAskedWithoutAnAddress(client);
        // A load balancer may send it back before it has noticed the fault.
        NacosWireServer.Client sentBack = reconnect(client, version);
        pass(8, sentBack);
        assertAskedWithoutAnAddress(sentBack);
        NacosWireServer.Client returned = reconnect(sentBack, version);
        long revision = server.node.revision("orders");
        pass(300, returned);
        assertThat(returned.received()).isEmpty();
        assertThat(returned.stream.status()).isNull();
        assertThat(server.node.list("orders")).hasSize(1);
        assertThat(server.node.revision("orders")).isEqualTo(revision);
    }

    @Test
    void aMemberThatCannotApplyTheLogAsksItsClientsToMove() {
        NacosWireServer.Client client = provider(JAVA);
        pass(30, client);

        server.clients.changeSituation(former -> former.behindLog(true));
        pass(2, client);

        assertAskedWithoutAnAddress(client);
    }

    @Test
    void aClientThatHasStayedIsAskedAgainInTheNextFault() {
        isolate(true);
        NacosWireServer.Client sentBack = reconnect(askedProvider(), JAVA);
        pass(8, sentBack);
        NacosWireServer.Client returned = reconnect(sentBack, JAVA);
        pass(30, returned);
        isolate(false);
        pass(2, returned);
        assertThat(returned.received()).isEmpty();

        isolate(true);
        pass(2, returned);

        assertAskedWithoutAnAddress(returned);
    }

    /** It may also be a new process on the same host. */
    @Test
    void aClientThatAnotherMemberSendsBackIsAskedOnlyOnceMore() {
        isolate(true);
        for (int round = 0; round < 2; round++) {
            askedProvider().stream.halfCloses();
            server.loops.advance(11_000);
        }

        NacosWireServer.Client returned = provider(JAVA);
        pass(300, returned);

        assertThat(returned.received()).isEmpty();
    }

    @Test
    void aNewClientIsAskedAlthoughItConnectsWhileSimilarOnesLeave() {
        isolate(true);
        List<NacosWireServer.Client> leaving = List.of(server.client(JAVA), server.client(JAVA));
        server.loops.advance(11_000);
        leaving.forEach(RedirectTest::assertAskedWithoutAnAddress);

        NacosWireServer.Client newcomer = server.client(JAVA);
        leaving.forEach(each -> each.stream.halfCloses());
        pass(11, newcomer);

        assertAskedWithoutAnAddress(newcomer);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void clientsChooseTheirNextMemberAtOnce(boolean isStopping) {
        NacosWireServer.Client java = server.client(JAVA);
        NacosWireServer.Client go = server.client(GO);
        go.register("orders", "127.0.0.9");

        if (isStopping) {
            server.reset();
        } else {
            server.moveTo(null);
        }
        server.loops.advance(300);

        assertAskedWithoutAnAddress(java);
        assertThat(java.stream.status()).isNull();
        assertThat(go.received()).isEmpty();
        assertThat(go.stream.status()).isNotNull();
        assertThat(server.node.list("orders")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {JAVA, GO})
    void theAddressOfAnOperatorIsPassedOn(String version) {
        NacosWireServer.Client client = server.client(version);

        server.moveTo("127.0.0.3:8848");
        server.loops.advance(300);

        assertThat(client.received()).singleElement().asString().contains("\"serverIp\":\"127.0.0.3\"");
    }

    /** A proxy has chosen this member again. */
    @Test
    void aStoppingMemberRejectsNewConnectionsAfterAMoment() {
        server.reset();

        Future<Payload> check = server.connect().start(NacosPayloads.of("ServerCheckRequest", "{}"));

        server.loops.advance(99);
        assertThat(check).isNotDone();
        server.loops.advance(1);
        assertThat(check).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("UNAVAILABLE");
    }

    @Test
    void aClientWhoseCheckCameJustBeforeTheStopIsAskedToMoveToo() {
        server.reset();

        NacosWireServer.Client late = server.client(JAVA);
        server.loops.advance(300);

        assertAskedWithoutAnAddress(late);
    }

    @Test
    void theLastUsableMemberServesNewClientsUntilItsPortCloses() {
        server.reset();
        otherMember = MemberView.State.ENDED;

        assertThat(server.connect().ask("ServerCheckRequest", "{}")).startsWith("ServerCheckResponse");
        NacosWireServer.Client client = server.client(JAVA);
        assertThat(client.register("orders", "127.0.0.9")).contains("\"resultCode\":200");
        server.drain();
        assertThat(client.stream.status()).isNotNull();
    }

    /** The port would wait for an open call. */
    @Test
    void aClientThatHasNotMovedWhenThePortClosesIsAskedAtOnceAndKeepsNoCallOpen() {
        NacosWireServer.Client client = server.client(JAVA);
        server.reset();
        Future<Payload> open = client.start(
                NacosPayloads.of("SubscribeServiceRequest", "{\"serviceName\":\"orders\",\"subscribe\":true}"));
        assertThat(open).isNotDone();

        server.drain();

        assertAskedWithoutAnAddress(client);
        assertThat(open).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("UNAVAILABLE");
    }

    private void isolate(boolean isIsolated) {
        otherMember = isIsolated ? MemberView.State.ENDED : MemberView.State.CONNECTED;
        server.clients.changeSituation(former -> new Situation(false, false, isIsolated, isIsolated, 0, false, false));
    }

    private NacosWireServer.Client provider(String version) {
        NacosWireServer.Client client = server.client(version);
        client.register("orders", "127.0.0.9");
        return client;
    }

    private NacosWireServer.Client askedProvider() {
        NacosWireServer.Client client = provider(JAVA);
        pass(11, client);
        assertAskedWithoutAnAddress(client);
        return client;
    }

    /** A Java client opens its next connection first. Others may wait for the end of their stream. */
    private NacosWireServer.Client reconnect(NacosWireServer.Client former, String version) {
        if (!version.equals(JAVA)) {
            server.loops.advance(5_000);
            assertThat(former.stream.status()).isNotNull();
        }
        NacosWireServer.Client next = server.client(version);
        if (version.equals(JAVA)) {
            former.stream.halfCloses();
        }
        server.loops.advance(3_000);
        assertThat(server.node.list("orders")).hasSize(1);
        next.register("orders", "127.0.0.9");
        return next;
    }

    private void pass(int seconds, NacosWireServer.Client alive) {
        for (int second = 0; second < seconds; second++) {
            alive.ask("HealthCheckRequest", "{}");
            server.loops.advance(1_000);
        }
    }

    private static void assertAskedWithoutAnAddress(NacosWireServer.Client client) {
        assertThat(client.received())
                .singleElement()
                .asString()
                .startsWith("ConnectResetRequest")
                .doesNotContain("serverIp");
    }

    private static MemberView member(String host, MemberView.State state) {
        var info = new MemberInfo(host, host, 8848, 9848, 1, "", MemberInfo.Phase.SERVING, 0);
        return new MemberView(host + ":7848", state, 0, false, info, 0, 0, MemberView.Replication.NONE, List.of());
    }
}
