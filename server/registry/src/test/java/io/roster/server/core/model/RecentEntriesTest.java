// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecentEntriesTest {

    private final RecentEntries<String, Integer> entries =
            new RecentEntries<>(new TableSize(4, 0), key -> key.substring(0, 1));

    @Test
    void theLargestNamespaceLosesItsOldestEntry() {
        entries.put("a1", 1, 10, 0);
        for (int i = 1; i <= 9; i++) {
            entries.put("b" + i, i, 10, 0);
        }
        entries.put("a2", 2, 10, 0);

        assertThat(entries.keys()).containsExactly("a1", "b8", "b9", "a2");
    }

    @Test
    void anEntryWithLongStringsTakesTheRoomOfSeveral() {
        entries.put("a1", 1, 10, 0);
        entries.put("b1", 1, 400, 0);
        entries.put("b2", 2, 400, 0);

        assertThat(entries.keys()).containsExactly("a1", "b2");
    }

    @Test
    void onlyANewEntryGetsANewAge() {
        entries.put("a1", 1, 10, 1);
        entries.put("b1", 1, 10, 2);
        entries.put("a1", 2, 10, 3);
        entries.replace("b1", 2);
        entries.removeBefore(3);

        assertThat(entries.keys()).containsExactly("a1");
        assertThat(entries.get("a1")).isEqualTo(2);
    }

    @Test
    void onlySmallHeapsHaveSmallerTables() {
        assertThat(TableSize.scaled(12_000, 128 << 20)).isBetween(900, 1_100);
        assertThat(TableSize.scaled(12_000, 456 << 20)).isEqualTo(12_000);
        assertThat(TableSize.scaled(12_000, Long.MAX_VALUE)).isEqualTo(12_000);
    }
}
