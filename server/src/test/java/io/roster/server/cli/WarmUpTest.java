// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.cluster.member.MemberInfo;
import io.roster.server.cluster.member.MemberInfo.Phase;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.MemberView.State;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WarmUpTest {
    @ParameterizedTest
    @CsvSource({
        "CONNECTED,SERVING,250,true",
        "CONNECTED,SERVING,249,false",
        "CONNECTED,JOINING,900,false",
        "CONNECTED,LEAVING,900,false",
        "LOST,SERVING,900,false",
        "ENDED,UNKNOWN,900,false"
    })
    void aMemberWarmsUpOnlyWhileAllOthersServeManyClients(State state, Phase phase, int streams, boolean warmsUp) {
        List<MemberView> members = List.of(
                member(State.SELF, Phase.JOINING, 0),
                member(State.CONNECTED, Phase.SERVING, streams),
                member(state, phase, streams));

        assertThat(WarmUp.isWorthwhile(members)).isEqualTo(warmsUp);
    }

    @Test
    void aStandaloneServerNeverWarmsUp() {
        assertThat(WarmUp.isWorthwhile(List.of())).isFalse();
        assertThat(WarmUp.isWorthwhile(List.of(member(State.SELF, Phase.JOINING, 900))))
                .isFalse();
    }

    private static MemberView member(State state, Phase phase, int streams) {
        MemberInfo info = new MemberInfo("a", "127.0.0.1", 1, 2, 1, "", phase, streams);
        return new MemberView("a", state, 0, false, info, 0, 0, MemberView.Replication.NONE, List.of());
    }
}
