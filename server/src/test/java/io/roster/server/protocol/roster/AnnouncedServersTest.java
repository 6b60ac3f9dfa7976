// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ServerMessage;
import io.roster.server.cluster.member.MemberInfo;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.MemberView.Replication;
import io.roster.server.cluster.member.MemberView.State;
import io.roster.server.cluster.member.Members;
import io.roster.server.fixture.TestNode;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client that was given one address can fail over only to the members that its server has named. */
class AnnouncedServersTest {

    private Set<String> lost = Set.of();

    private final NativeWireServer wire =
            new NativeWireServer(TestNode.withOneLoop().withMembers(new Members() {
                @Override
                public List<MemberView> all() {
                    return List.of(member("a", State.SELF), other("b"), other("c"));
                }
            }));

    @BeforeEach
    void startWithAllMembers() {
        wire.balance();
    }

    @AfterEach
    void stop() {
        wire.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aClientLearnsOfMembersThatWereAwayWhenItConnected(boolean isAwayForLong) {
        lost = Set.of("b", "c");
        TestStream stream = connect();
        assertThat(knownTo(stream)).containsExactly("a:9848");
        if (isAwayForLong) {
            wire.balance();
        }

        lost = Set.of();
        wire.balance();

        assertThat(knownTo(stream)).containsExactly("a:9848", "b:9848", "c:9848");
    }

    @Test
    void aMemberThatAnAnnouncementHasLeftOutIsAnnouncedWhenItReturns() {
        TestStream stream = connect();
        lost = Set.of("b");
        connect();
        lost = Set.of("c");
        wire.balance();
        assertThat(knownTo(stream)).containsExactly("a:9848", "b:9848");

        lost = Set.of();
        wire.balance();

        assertThat(knownTo(stream)).containsExactly("a:9848", "b:9848", "c:9848");
    }

    @Test
    void clientsThatKnowAllMembersGetNoAnnouncement() {
        TestStream stream = connect();

        lost = Set.of("b");
        wire.balance();
        lost = Set.of();
        wire.balance();

        assertThat(stream.received()).noneMatch(ServerMessage::hasServers);
    }

    private TestStream connect() {
        TestStream stream = wire.connects();
        stream.hello(ClientKind.CLIENT_KIND_CONNECTION);
        return stream;
    }

    /** Each list replaces the one before. */
    private static List<String> knownTo(TestStream stream) {
        List<String> known = stream.welcome().getServersList();
        for (ServerMessage message : stream.received()) {
            if (message.hasServers()) {
                known = message.getServers().getServersList();
            }
        }
        return known;
    }

    private MemberView other(String host) {
        return member(host, lost.contains(host) ? State.LOST : State.CONNECTED);
    }

    private static MemberView member(String host, State state) {
        MemberInfo info = new MemberInfo(host, host, 8848, 9848, 1, "", MemberInfo.Phase.SERVING, 0);
        return new MemberView(host + ":7848", state, 0, false, info, 0, 0, Replication.NONE, List.of());
    }
}
