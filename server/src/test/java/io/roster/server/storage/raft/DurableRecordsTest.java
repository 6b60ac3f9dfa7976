// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.OverrideOrigins;
import io.roster.server.core.model.ServiceName;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DurableRecordsTest {

    @Test
    void manyLargeOverridesAreDividedSoThatABackupCanBeRestored() {
        int count = CommandLog.MAX_CHANGE_BYTES / 16_000 + 1;
        InstanceOverride values = new InstanceOverride(null, null, Map.of("methods", "m".repeat(16_000)));
        ServiceData data = new ServiceData();
        for (int port = 1; port <= count; port++) {
            data.putOverride(
                    new InstanceKey("127.0.0.9", port, "DEFAULT"),
                    new KeptOverride(values, 1, false, OverrideOrigins.OPERATOR));
        }

        assertThat(DurableRecords.of(new ServiceName("public", "DEFAULT_GROUP", "orders"), data))
                .allMatch(each -> each.getSerializedSize() < CommandLog.MAX_CHANGE_BYTES)
                .flatExtracting(each -> each.getService().getOverridesList())
                .hasSize(count);
    }
}
