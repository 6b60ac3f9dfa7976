// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.nacos;

import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.TestServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The unmodified client with which operators manage namespaces, services and instances of Nacos 3. */
@Tag("clients")
@Execution(ExecutionMode.CONCURRENT)
class MaintainerClientIT {

    @Test
    void anOperatorManagesPersistentData() {
        try (TestServer server = TestServer.start().openLog();
                ExternalProgram program = ExternalProgram.java(
                        "maintainer-program/classes",
                        "maintainer-program/libs",
                        "io.roster.it.maintainer.MaintainerProgram",
                        "127.0.0.1:" + server.port())) {
            await().atMost(Timeouts.PROCESS).until(() -> program.hasPrinted("PASSED"));
        }
    }
}
