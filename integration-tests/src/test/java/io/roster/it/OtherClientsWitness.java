// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The Nacos clients for Go, Python, Rust and Node.js, all in one list. The first restart must be a stop. */
final class OtherClientsWitness implements RestartWitness {

    private final List<ClientProgram> programs = new ArrayList<>();
    private final Supplier<RosterProcess> server;

    /** @param server the process that runs at the moment */
    OtherClientsWitness(TestNetwork network, Supplier<RosterProcess> server) {
        this.server = server;
        // A missing program skips the test before any other one has started.
        List.of(OtherClient.values()).forEach(OtherClient::command);
        for (OtherClient client : OtherClient.values()) {
            programs.add(new ClientProgram(
                    client, network, "127.0.0.1:" + server.get().port()));
        }
    }

    @Override
    public void prepare(End end) {
        if (end == End.STOP) {
            programs.forEach(ClientProgram::awaitConnected);
            OtherClientSteps.join(programs);
        }
    }

    @Override
    public void check(End end) {
        if (end == End.STOP) {
            // Until then the server also lists clients that have not returned.
            await("the end of the startup grace")
                    .atMost(Timeouts.PROCESS)
                    .until(() -> server.get().output().stream().anyMatch(line -> line.contains("startup grace ended")));
            OtherClientSteps.awaitPython(programs);
            OtherClientSteps.change(programs, 2);
        } else {
            OtherClientSteps.change(programs, 3);
            programs.stream().filter(each -> each.client == OtherClient.RUST).forEach(rust -> {
                // It compares its contents once a minute.
                rust.awaitReceived("limits", "3");
                assertThat(rust.ask("get limits")).as("%s", rust.client).isEqualTo("3");
            });
        }
        OtherClientSteps.assertNoneWasLost(programs);
    }

    /** Checks that the clients can use a server that has lost its data. */
    void checkEmptyServer() {
        for (ClientProgram each : programs) {
            each.awaitConnected();
            each.register("later", 1);
        }
        for (ClientProgram each : programs) {
            each.awaitListed("later", OtherClientSteps.list(programs, 1));
        }
    }

    @Override
    public void close() {
        programs.forEach(ClientProgram::close);
    }

    @Override
    public String toString() {
        return "the clients of other languages";
    }
}
