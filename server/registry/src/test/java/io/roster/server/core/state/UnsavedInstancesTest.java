// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.TestRegistry;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UnsavedInstancesTest {
    private final TestRegistry node = TestRegistry.withOneLoop();

    @ParameterizedTest
    @CsvSource({"10,true", "500,false"})
    void changesWithLongNamesAreDroppedSooner(int nameLength, boolean isKept) {
        assertThat(collect()).isTrue();
        StreamClient provider = node.provider("a");
        for (int i = 1; i <= UnsavedInstances.MAX_CHANGES / 2; i++) {
            provider.registers("s".repeat(nameLength), "10.0.0.1:" + i);
        }
        node.settle();

        assertThat(collect()).isEqualTo(isKept);
    }

    private boolean collect() {
        CompletableFuture<Boolean> isWhole =
                UnsavedInstances.collect(node.registry(), UnsavedInstances.Kind.OWN, changes -> {});
        node.advance(1_000);
        return isWhole.join();
    }
}
