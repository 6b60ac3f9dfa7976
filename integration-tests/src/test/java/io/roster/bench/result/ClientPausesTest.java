// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.result;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("bench")
class ClientPausesTest {
    @Test
    void aCollectionIsRecorded() {
        try (ClientPauses pauses = new ClientPauses()) {
            System.gc();

            await().untilAsserted(() ->
                    assertThat(pauses.figures().values()).hasSize(2).allMatch(each -> each > 0));
        }
    }
}
