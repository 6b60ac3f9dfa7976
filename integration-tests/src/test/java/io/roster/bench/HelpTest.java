// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.bench.workload.Workload;
import io.roster.bench.workload.Workloads;
import org.junit.jupiter.api.Test;

class HelpTest {

    @Test
    void theHelpDescribesEachWorkload() {
        assertThat(Help.FOOTER.split("[\\s,]+"))
                .containsAll(Workloads.all().stream().map(Workload::name).toList());
    }
}
