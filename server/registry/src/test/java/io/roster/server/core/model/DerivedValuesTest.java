// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class DerivedValuesTest {

    private final DerivedValues derived = new DerivedValues();
    private final AtomicInteger computed = new AtomicInteger();

    @Test
    void aValueIsComputedOnce() {
        assertThat(get("a")).isEqualTo("a");
        assertThat(get("b")).isEqualTo("b");
        assertThat(get("a")).isEqualTo("a");
        assertThat(computed).hasValue(2);
    }

    @Test
    void aFailedComputationIsNotCached() {
        try {
            derived.get("a", () -> {
                throw new IllegalStateException("failure");
            });
        } catch (IllegalStateException expected) {
            assertThat(expected).hasMessage("failure");
        }
        assertThat(get("a")).isEqualTo("a");
    }

    @Test
    void valuesOverTheLimitAreComputedButNotCached() {
        for (int i = 0; i < 2 * DerivedValues.MAX_ENTRIES; i++) {
            assertThat(get("key " + i)).isEqualTo("key " + i);
        }
        computed.set(0);
        get("key 0");
        get("key " + (DerivedValues.MAX_ENTRIES - 1));
        assertThat(computed).hasValue(0);
        get("key " + DerivedValues.MAX_ENTRIES);
        get("key " + DerivedValues.MAX_ENTRIES);
        assertThat(computed).hasValue(2);
    }

    private String get(String key) {
        return derived.get(key, () -> {
            computed.incrementAndGet();
            return key;
        });
    }
}
