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
    void anIsolatedMemberSendsAClientAwayAndKeepsItsInstanceIfItReturns(String version) {
        otherMember = MemberView.State.LOST;
        server.clients.changeSituation(
                former -> new Situation(former.isStarting(), false, false, /* isIsolated= */ true, 0, false));
        NacosWireServer.Client client = server.client(version);
        client.register("orders", "127.0.0.9");
        server.loops.advance(19_000);
        client.ask("HealthCheckRequest", "{}");
        assertThat(client.received()).isEmpty();

        server.loops.advance(version.equals(JAVA) ? 12_000 : 4_000);

        assertAskedWithoutAnAddress(client);
        assertThat(client.stream.status()).isNotNull();
        assertThat(server.node.list("orders")).hasSize(1);
        NacosWireServer.Client returned = server.client(version);
        returned.register("orders", "127.0.0.9");
        server.loops.advance(19_000);
        assertThat(returned.received()).isEmpty();
        assertThat(server.node.list("orders")).hasSize(1);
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
