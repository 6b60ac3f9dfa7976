// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.cluster.member.MemberInfo;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.loop.ManualLoops;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberDeparturesTest {

    private final ManualLoops loops = new ManualLoops(1);
    private List<MemberView> members = List.of();
    private final AtomicInteger departed = new AtomicInteger();
    private final MemberDepartures departures =
            new MemberDepartures(() -> members, loops.get(0), departed::incrementAndGet);

    @ParameterizedTest
    @CsvSource({
        "SELF,LEAVING,0,1,true",
        "CONNECTED,LEAVING,60000,1,true",
        "CONNECTED,JOINING,0,1,false",
        "ENDED,UNKNOWN,4999,1,true",
        "ENDED,UNKNOWN,5000,1,false",
        "LOST,UNKNOWN,4999,1,true",
        "LOST,UNKNOWN,5000,1,false",
        "LOST,UNKNOWN,0,0,false"
    })
    void subscribersMoveWhileTheirMemberStopsAndShortlyAfterwards(
            MemberView.State state, MemberInfo.Phase phase, long stateMs, long epoch, boolean areMoving) {
        see(state, phase, stateMs, epoch);

        assertThat(departures.doubt().reason().contains("a:1")).isEqualTo(areMoving);
    }

    @Test
    void aQuickRestartDoesNotShortenThatTime() {
        see(MemberView.State.CONNECTED, MemberInfo.Phase.SERVING, 0, 1);
        loops.advance(1_000);
        assertThat(departures.doubt().reason()).isEmpty();

        see(MemberView.State.CONNECTED, MemberInfo.Phase.SERVING, 0, 2);
        loops.advance(5_000);
        assertThat(departures.doubt().reason()).contains("a:1");

        loops.advance(500);
        assertThat(departures.doubt().reason()).isEmpty();
    }

    @Test
    void aRemovedMemberIsReportedOnceAlthoughItIsNoLongerListed() {
        see(MemberView.State.CONNECTED, MemberInfo.Phase.SERVING, 0, 1);
        loops.advance(10_000);
        assertThat(departed).hasValue(0);

        members = List.of();
        loops.advance(500);
        assertThat(departed).hasValue(1);

        loops.advance(10_000);
        assertThat(departed).hasValue(1);
    }

    private void see(MemberView.State state, MemberInfo.Phase phase, long stateMs, long epoch) {
        MemberInfo info = new MemberInfo("a", "a", 1, 1, epoch, "", phase, 0);
        members = List.of(
                new MemberView("a:1", state, stateMs, false, info, 0, 0, MemberView.Replication.NONE, List.of()));
    }
}
