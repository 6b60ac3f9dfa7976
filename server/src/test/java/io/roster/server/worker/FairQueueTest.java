// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.worker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The order of a queue whose senders take turns. */
class FairQueueTest {

    private final FairQueue<String> queue = new FairQueue<>(5, item -> 1);

    @Test
    void sendersTakeTurns() {
        queue.add("a", "a1");
        queue.add("a", "a2");
        queue.add("a", "a3");
        queue.add("b", "b1");
        assertThat(queue.poll()).isEqualTo("a1");
        assertThat(queue.poll()).isEqualTo("b1");
        assertThat(queue.poll()).isEqualTo("a2");
        assertThat(queue.poll()).isEqualTo("a3");
        assertThat(queue.poll()).isNull();
    }

    @Test
    void aFullQueueDropsAnItemOfTheSenderWithTheMost() {
        for (int i = 1; i <= 5; i++) {
            assertThat(queue.add("a", "a" + i)).isEmpty();
        }
        assertThat(queue.add("a", "a6")).containsExactly("a6");
        assertThat(queue.add("b", "b1")).containsExactly("a5");
        assertThat(queue.add("b", "b2")).containsExactly("a4");
        assertThat(queue.add("c", "c1")).containsExactly("a3");
        assertThat(queue.add("d", "d1")).containsExactly("a2");
        queue.poll();
        queue.add("e", "e1");
        assertThat(queue.add("f", "f1")).as("one item of b is next to go").containsExactly("b2");
    }
}
