// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static io.roster.proto.v1.ListState.LIST_STATE_INCOMPLETE;
import static io.roster.proto.v1.ListState.LIST_STATE_STALE;
import static io.roster.proto.v1.ListState.LIST_STATE_UNSPECIFIED;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.client.internal.session.Connector;
import io.roster.proto.v1.ClientMessage.BodyCase;
import io.roster.proto.v1.ListState;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.Snapshot;
import io.roster.proto.v1.Subscribe;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The lists that a subscriber receives after broken connections and server restarts. */
final class StaleListTest {
    private static final Instance A = Instance.of("10.0.0.1", 80);
    private static final Instance B = Instance.of("10.0.0.2", 80);

    private final TestNetwork network = new TestNetwork();
    private final FakeServer server = network.server("a:1");
    private final RosterClient client = network.client("a:1");
    private final List<ServiceEvent> events = new ArrayList<>();

    @AfterEach
    void end() {
        network.close();
    }

    @Test
    void withoutAConnectionTheLastListIsKeptAndMarkedStale() {
        server.list("orders", 1, A);
        subscribe();

        network.stop("a:1");

        assertThat(last().isStale()).isTrue();
        assertThat(last().removed()).isEmpty();
        InstanceList list = network.answer(client.getAllInstancesAsync("orders"));
        assertThat(list).containsExactly(A);
        assertThat(list.isStale()).isTrue();
    }

    @Test
    void aReconnectedClientSendsItsRevisionAndKeepsItsList() {
        server.list("orders", 7, A);
        subscribe();

        server.stream().drop();
        network.advanceToReconnect();

        Subscribe again = server.stream().received(BodyCase.SUBSCRIBE).get(0).getSubscribe();
        assertThat(again.getHave().getEpoch()).isEqualTo(1);
        assertThat(again.getHave().getRevision()).isEqualTo(7);
        assertThat(events).extracting(ServiceEvent::isStale).containsExactly(false, true, false);
        assertThat(last().added()).isEmpty();
    }

    @Test
    void aReconnectedClientReceivesTheChangesThatItMissed() {
        server.list("orders", 7, A);
        subscribe();
        server.list("orders", 8, B);

        server.stream().drop();
        network.advanceToReconnect();

        assertThat(last().instances()).containsExactly(B);
        assertThat(last().isStale()).isFalse();
    }

    @Test
    void aServerInStartupGraceDoesNotShrinkTheList() {
        server.list("orders", 7, A, B);
        subscribe();

        restart(true);
        assertThat(last().instances()).containsExactly(A, B);
        assertThat(last().isStale()).isTrue();

        server.change("orders", List.of(A), List.of());
        network.run();
        assertThat(last().instances()).containsExactly(A, B);

        network.advance(60_000);
        assertThat(last().instances())
                .as("until the server ends its startup grace")
                .containsExactly(A, B);
        server.stream().snapshot("orders", View.ALL);
        network.run();
        assertThat(last().removed()).containsExactly(B);
        assertThat(last().instances()).containsExactly(A);
        assertThat(last().isStale()).isFalse();
        assertThat(events).noneMatch(event -> event.instances().isEmpty());
    }

    @Test
    void anInstanceDeregisteredDuringStartupGraceIsRemovedAtOnce() {
        server.list("orders", 7, A, B);
        subscribe();
        restart(true);
        server.change("orders", List.of(A), List.of());

        server.change("orders", List.of(), List.of(A));
        network.run();

        assertThat(last().instances()).containsExactly(B);
    }

    @Test
    void aReconnectAfterTheStartupGraceRemovesMissingInstances() {
        server.list("orders", 7, A, B);
        subscribe();
        restart(true);
        server.change("orders", List.of(A), List.of());
        network.run();

        server.stream().drop();
        network.advanceToReconnect();
        assertThat(last().instances()).as("during the startup grace").containsExactly(A, B);
        server.inStartupGrace = false;
        server.stream().drop();
        network.advance(2 * Connector.RECONNECT_MAX_MS);

        assertThat(last().instances()).containsExactly(A);
        assertThat(last().isStale()).isFalse();
    }

    @Test
    void theListOfAServerWithoutStartupGraceReplacesTheLastOne() {
        server.list("orders", 7, A, B);
        subscribe();

        restart(false);

        assertThat(last().instances()).isEmpty();
        assertThat(last().isStale()).isFalse();
    }

    @Test
    void aKeptInstanceIsDroppedWhenTheServerNamesItAsRemoved() {
        server.list("orders", 7, A, B);
        subscribe();
        restart(true);

        server.stream()
                .send(ServerMessage.newBuilder().setSnapshot(listWithRemoved(A).setStartupGrace(true)));
        network.run();
        assertThat(last().instances()).containsExactly(B);

        server.change("orders", List.of(), List.of(B));
        network.run();
        assertThat(last().instances()).isEmpty();
    }

    @Test
    void aLookupKeepsTheInstancesThatAnIncompleteListHasNeitherListedNorRemoved() {
        Instance late = Instance.of("10.0.0.3", 80);
        server.list("orders", 7, A, B, late);
        lookUp(LIST_STATE_UNSPECIFIED);
        restart(true);

        assertThat(lookUp(LIST_STATE_INCOMPLETE).isStale()).isTrue();
        server.list("orders", 1, A);
        assertThat(lookUp(LIST_STATE_INCOMPLETE)).containsExactly(A, B, late);
        assertThat(lookUp(LIST_STATE_INCOMPLETE, B)).containsExactly(A, late);
        server.list("orders", 2);
        assertThat(lookUp(LIST_STATE_INCOMPLETE, B)).as("A is drained").containsExactly(late);
        assertThat(lookUp(LIST_STATE_UNSPECIFIED)).isEmpty();
    }

    @Test
    void aLookupPrefersItsLastListToAStaleOne() {
        server.list("orders", 7, A);
        lookUp(LIST_STATE_UNSPECIFIED);
        server.list("orders", 8, B);

        InstanceList list = lookUp(LIST_STATE_STALE);
        assertThat(list).containsExactly(A);
        assertThat(list.isStale()).isTrue();
    }

    private InstanceList lookUp(ListState state, Instance... removed) {
        server.answers = message -> message.hasQuery()
                ? FakeServer.ok().setSnapshot(listWithRemoved(removed).setState(state))
                : FakeServer.ok();
        return network.answer(client.getAllInstancesAsync("orders"));
    }

    private Snapshot.Builder listWithRemoved(Instance... removed) {
        Snapshot.Builder list = server.snapshotOf("orders", View.ALL).toBuilder();
        for (Instance each : removed) {
            list.addRemovedBuilder().setIp(each.ip()).setPort(each.port());
        }
        return list;
    }

    private void subscribe() {
        network.answer(client.subscribeAsync("orders", events::add));
    }

    /** Restarts the server with a new epoch and without registrations. */
    private void restart(boolean inStartupGrace) {
        network.stop("a:1");
        server.welcome = server.welcome.toBuilder().setEpoch(2).build();
        server.inStartupGrace = inStartupGrace;
        server.list("orders", 0);
        network.start("a:1", server);
        network.advance(200);
        assertThat(client.serverStatus().state()).isEqualTo(ServerStatus.State.CONNECTED);
    }

    private ServiceEvent last() {
        return events.get(events.size() - 1);
    }
}
