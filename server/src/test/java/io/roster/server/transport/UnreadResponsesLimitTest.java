// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.Budget;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class UnreadResponsesLimitTest {

    private static final int MIB = 1 << 20;

    private long nowNanos = 1;
    private UnreadResponses unread = new UnreadResponses(1_000, 1, () -> nowNanos);
    private final List<String> closed = new ArrayList<>();

    private UnreadResponses.Connection connection(String name) {
        return unread.connection(name, name, () -> closed.add(name));
    }

    private void pass(long seconds) {
        nowNanos += TimeUnit.SECONDS.toNanos(seconds);
    }

    @Test
    void oneConnectionMayUseAQuarterButAlwaysOneResponse() {
        UnreadResponses.Connection a = connection("a");
        assertThat(a.hasRoom(600)).isTrue();
        a.add(249);
        assertThat(a.hasRoom(600)).isTrue();
        a.add(500);
        assertThat(a.hasRoom(600)).isFalse();
        assertThat(connection("b").hasRoom(600)).isTrue();
        a.remove(749);
        assertThat(a.hasRoom(600)).isTrue();
        assertThat(unread.usedBytes()).isZero();
    }

    @Test
    void ifTheMemoryIsUsedUpConnectionsThatReadNothingAreClosedFirst() {
        UnreadResponses.Connection slow = connection("slow");
        UnreadResponses.Connection reading = connection("reading");
        slow.add(600);
        reading.add(600);
        pass(9);
        assertThat(connection("c").hasRoom(600)).isFalse();
        assertThat(closed).isEmpty();
        reading.remove(100);
        pass(2);
        assertThat(connection("c").hasRoom(600)).isFalse();
        assertThat(closed).containsExactly("slow");
    }

    @Test
    void waitingTasksRunWhenMemoryIsReleased() {
        UnreadResponses.Connection a = connection("a");
        a.add(1_000);
        connection("overdraft").add(2_000);
        List<String> woken = new ArrayList<>();
        connection("b").whenRoom(600, () -> woken.add("b"));
        connection("c").whenRoom(600, () -> woken.add("c"));
        assertThat(woken).isEmpty();
        a.remove(1_000);
        assertThat(woken).containsExactlyInAnyOrder("b", "c");
    }

    /** Opens connections that read nothing until one is rejected, and returns the others. */
    private List<UnreadResponses.Connection> fill(String account, int size) {
        List<UnreadResponses.Connection> accepted = new ArrayList<>();
        for (var next = connection(account); next.hasRoom(size); next = connection(account)) {
            next.add(size);
            accepted.add(next);
        }
        return accepted;
    }

    @Test
    void unreadResponsesOfOneAccountLeaveRoomForOthers() {
        unread = new UnreadResponses(11 * MIB, Budget.MOST, () -> nowNanos);
        assertThat(fill("slow", 4 * MIB)).hasSize(3);
        assertThat(fill("slow", 10_000)).as("its own smaller responses").isNotEmpty();

        assertThat(connection("shop").hasRoom(100_000)).isTrue();
        assertThat(connection("shop").hasRoom(MIB)).isTrue();
        assertThat(connection("shop").tryGrow(100_000)).isTrue();
    }

    @Test
    void oneGrowingResponseCanExceedTheLimitAndTakesNothingFromOthers() {
        UnreadResponses.Connection large = connection("a");
        for (int i = 0; i < 10; i++) {
            assertThat(large.tryGrow(600)).isTrue();
        }
        UnreadResponses.Connection next = connection("b");
        assertThat(next.tryGrow(600)).isTrue();
        assertThat(next.tryGrow(600)).isFalse();
        assertThat(unread.usedBytes()).isEqualTo(6_600);

        large.remove(6_000);
        assertThat(next.tryGrow(600)).isTrue();
        next.remove(1_200);
        assertThat(unread.usedBytes()).isZero();
        assertThat(unread.budget().byCaller()).isEmpty();
    }

    @Test
    void aTaskIsWokenOnlyIfItsResponseHasRoom() {
        unread = new UnreadResponses(11 * MIB, Budget.MOST, () -> nowNanos);
        UnreadResponses.Connection overdraft = fill("slow", 4 * MIB).get(2);
        UnreadResponses.Connection small = fill("slow", 10_000).get(0);
        List<String> woken = new ArrayList<>();
        connection("slow").whenRoom(4 * MIB, () -> woken.add("large"));
        connection("slow").whenRoom(10_000, () -> woken.add("small"));
        assertThat(woken).isEmpty();

        small.remove(10_000);
        assertThat(woken).containsExactly("small");
        overdraft.remove(4 * MIB);
        assertThat(woken).containsExactly("small", "large");
    }

    @Test
    void aSlowConsumerIsDisconnectedAfterItsTimeout() {
        connection("a").add(10);
        pass(299);
        unread.closeSlowConsumers(300_000);
        assertThat(closed).isEmpty();
        pass(1);
        unread.closeSlowConsumers(300_000);
        assertThat(closed).containsExactly("a");
        assertThat(unread.disconnectedCount()).isEqualTo(1);
    }
}
