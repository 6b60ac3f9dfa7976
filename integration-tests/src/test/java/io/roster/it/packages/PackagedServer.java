// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.client.RosterClient;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Runbook;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A standalone server with the user admin, which a script starts as its package does. Used by one thread. */
final class PackagedServer implements Runbook.Servers, AutoCloseable {

    static final String PASSWORD = "the-first-password";

    private final Path folder;
    private final Path data;
    private final int port;
    private final Supplier<String> script;
    private @Nullable ExternalProgram running;

    PackagedServer(Path folder, Path data, int port, Supplier<String> script) {
        this.folder = folder;
        this.data = data;
        this.port = port;
        this.script = script;
    }

    @Override
    public List<Integer> ports() {
        return List.of(port);
    }

    @Override
    public Path data(int server) {
        return data;
    }

    @Override
    public void start(List<Integer> some) {
        if (!some.isEmpty()) {
            running = Packages.serve(folder, script.get());
        }
    }

    @Override
    public void stop(List<Integer> some) throws InterruptedException {
        ExternalProgram server = running;
        if (server != null && !some.isEmpty()) {
            server.stop();
            assertThat(server.awaitEnd(Timeouts.PROCESS)).isTrue();
            close();
        }
    }

    void restart() throws InterruptedException {
        stop(List.of(0));
        start(List.of(0));
    }

    long pid() {
        return Objects.requireNonNull(running).pid();
    }

    void publish(String content) {
        try (RosterClient client = client()) {
            client.configs().publish("app.txt", content);
        }
    }

    void assertServes(String content) throws IOException {
        try (RosterClient client = client()) {
            assertThat(client.configs().get("app.txt").orElseThrow().content()).isEqualTo(content);
        }
        assertThat(Packages.get(port, "/health/ready")).doesNotContain("data-lost", "snapshot");
    }

    private RosterClient client() {
        return RosterClient.builder()
                .servers("127.0.0.1:" + port)
                .credentials("admin", PASSWORD)
                .timeout(Timeouts.EVENT)
                .build();
    }

    @Override
    public void close() {
        if (running != null) {
            running.close();
            running = null;
        }
    }
}
