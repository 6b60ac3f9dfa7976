// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.client.Instance;
import io.roster.client.InstanceList;
import io.roster.client.ServiceName;
import io.roster.client.View;
import java.util.Collections;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class RecentListsTest {
    private final RecentLists lists = new RecentLists();

    @Test
    void dropsTheLeastRecentlyUsedService() {
        for (int service = 0; service <= RecentLists.MAX_SERVICES; service++) {
            put(service, 1);
            assertThat(lists.get(key(0))).isNotNull();
        }

        assertThat(lists.get(key(1))).isNull();
        assertThat(lists.get(key(2))).isNotNull();
    }

    @Test
    void limitsTheInstancesOfAllLists() {
        put(0, 1);
        put(1, RecentLists.MAX_INSTANCES);
        put(1, RecentLists.MAX_INSTANCES);
        put(2, RecentLists.MAX_INSTANCES + 1);

        assertThat(lists.get(key(0))).isNull();
        assertThat(lists.get(key(1))).isNotNull();
        assertThat(lists.get(key(2))).isNull();
    }

    private void put(int service, int size) {
        lists.put(key(service), 1, 1, new InstanceList(Collections.nCopies(size, Instance.of("a", 80)), Set.of()));
    }

    private static CacheKey<?> key(int service) {
        return CacheKey.instances(ServiceName.of("s" + service), View.ALL);
    }
}
