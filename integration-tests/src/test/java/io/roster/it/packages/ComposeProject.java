// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.nacos.OtherClient;
import io.roster.it.fixture.server.ServerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the services of a Compose project without a container engine. Docker Compose reads the files. Each service is a
 * process with the image's entry point, in which volumes are directories and port 8848 is a free port of loopback.
 */
final class ComposeProject {

    private final Path folder;
    private final int port;
    private final JsonNode services;

    ComposeProject(Path folder, int port) throws Exception {
        this.folder = folder;
        this.port = port;
        String model = Packages.run(
                        folder,
                        "env -i HOME=$PWD " + OtherClient.program("docker-compose") + " -p guide config --format json")
                .succeeded();
        this.services = new JsonMapper().readTree(model).required("services");
        Path launcher = Files.createDirectories(folder.resolve("bin")).resolve("roster");
        Files.writeString(launcher, "#!/bin/sh\nexec " + quoted(ServerProgram.with().command().stream()) + " \"$@\"\n");
        assertThat(launcher.toFile().setExecutable(true)).isTrue();
    }

    JsonNode service(String name) {
        return services.required(name);
    }

    /** Starts a server, and waits until its health check passes. */
    ExternalProgram start(String name) throws IOException {
        List<String> check = service(name)
                .at("/healthcheck/test")
                .valueStream()
                .map(each -> withPort(each.asText()))
                .toList();
        assertThat(check).startsWith("CMD");
        ExternalProgram server = ExternalProgram.start(Packages.shell(folder, script(name)));
        try {
            await().atMost(Timeouts.PROCESS)
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> Packages.run(
                                            folder,
                                            "no_proxy=127.0.0.1 "
                                                    + quoted(check.stream().skip(1)))
                                    .exitCode()
                            == 0);
            return server;
        } catch (RuntimeException failure) {
            server.close();
            throw new AssertionError(server.output().toString(), failure);
        }
    }

    /** Runs a service to its end, with its own command or with the given one. */
    Packages.Result run(String name, String... command) throws Exception {
        return Packages.run(folder, script(name, command));
    }

    private String script(String name, String... command) throws IOException {
        JsonNode service = service(name);
        assertThat(service.path("image").asText()).isEqualTo("roster:" + Packages.VERSION);
        // As in a new container, whatever is outside the volumes is gone at the next start.
        Path root = Files.createTempDirectory(folder, name);
        for (JsonNode volume : service.path("volumes")) {
            Path source = folder.resolve(volume.path("source").asText());
            Path target = Path.of(root + volume.path("target").asText());
            Files.createDirectories(target.getParent());
            Files.createSymbolicLink(target, Files.exists(source) ? source : Files.createDirectory(source));
        }
        UnaryOperator<String> local = value -> value.startsWith("/") ? root + value : withPort(value);

        List<String> words = new ArrayList<>(List.of("ROSTER_PORT=" + port, "ROSTER_DATA_DIR=" + root.resolve("data")));
        service.path("environment").forEachEntry((key, value) -> words.add(key + '=' + local.apply(value.asText())));
        words.addAll(List.of(
                "sh", Document.ROOT.resolve("server/release/image/entrypoint").toString()));
        words.addAll(
                command.length > 0
                        ? List.of(command)
                        : service.path("command")
                                .valueStream()
                                .map(JsonNode::asText)
                                .map(local)
                                .toList());
        return "exec env HOME=/nonexistent \"PATH=$PWD/bin:$PATH\" " + quoted(words.stream());
    }

    private String withPort(String value) {
        String host = value.replace(":8848", "");
        return !host.equals(value) && services.has(host) ? "127.0.0.1:" + port : value.replace(":8848", ":" + port);
    }

    private static String quoted(Stream<String> words) {
        return words.map(word -> "'" + word.replace("'", "'\\''") + "'").collect(Collectors.joining(" "));
    }
}
