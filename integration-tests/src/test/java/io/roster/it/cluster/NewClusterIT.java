// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.it.fixture.nacos.NacosConfigProgram;
import io.roster.it.fixture.nacos.NacosVersion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** A Nacos client waits 3 s for the answer to a change. The servers of other tests must not use this time. */
@Tag("cluster")
@Isolated
class NewClusterIT {

    @Test
    void theFirstPublicationOfANacosClientSucceeds() {
        try (ClusterProcesses cluster = new ClusterProcesses(3);
                ExternalProgram client = ExternalProgram.java(
                        "test-classes",
                        NacosVersion.V2_5_1.jars(),
                        NacosConfigProgram.class.getName(),
                        "127.0.0.1:" + cluster.server(1).port())) {
            assertThat(client.ask("get app.yaml", "got app.yaml=")).isEqualTo("null");
            assertThat(client.ask("publish app.yaml first", "published app.yaml="))
                    .isEqualTo("first");
        }
    }
}
