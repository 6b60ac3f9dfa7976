// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.server.RosterProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** HAProxy with HTTP/1.1 in front of the main ports, for operators. Each request goes to the next ready server. */
final class HttpProxy implements AutoCloseable {

    private final Api api;
    private final ExternalProgram haproxy;

    HttpProxy(Path folder, List<Integer> servers) throws IOException {
        int port = RosterProcess.freePorts();
        String backends = servers.stream()
                .map("  server roster-%1$d 127.0.0.1:%1$d"::formatted)
                .collect(Collectors.joining("\n"));
        Path configuration = Files.writeString(folder.resolve("haproxy.cfg"), """
                global
                  maxconn 200
                listen roster
                  bind 127.0.0.1:%d
                  mode http
                  balance roundrobin
                  option forwardfor
                  option http-server-close
                  option redispatch 1
                  option httpchk
                  http-check send meth GET uri /health/ready ver HTTP/1.1 hdr Host 127.0.0.1
                  timeout connect 30s
                  timeout check 30s
                  timeout client 10m
                  timeout server 10m
                  default-server check inter 500ms fall 1 rise 1
                %s
                """.formatted(port, backends));
        api = new Api(port);
        haproxy = ExternalProgram.start(List.of(program(), "-db", "-f", configuration.toString()));
    }

    /** The path of HAProxy. The test is skipped without it. */
    static String program() {
        return DebianProgram.find("haproxy");
    }

    Api api() {
        return api;
    }

    void awaitReady() {
        Wait.untilAsserted(
                "HAProxy", () -> assertThat(api.isReady()).as("%s", haproxy).isTrue());
    }

    @Override
    public void close() {
        haproxy.close();
    }
}
