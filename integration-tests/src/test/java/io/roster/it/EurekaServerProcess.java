// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.awaitility.Awaitility.await;

import java.io.IOException;

/** A real Eureka server, with intervals so short that its lists show a change at once. */
final class EurekaServerProcess implements AutoCloseable {

    final int port = TestServer.freePorts();

    private final ExternalProgram program;

    EurekaServerProcess() {
        TestTools.assumeFile(ProgramHome.PROGRAMS.resolve("eureka-server"));
        program = ExternalProgram.java(
                "eureka-server",
                "eureka-server",
                "io.roster.bench.eureka.EurekaServer",
                "--server.port=" + port,
                "--server.address=127.0.0.1",
                "--eureka.instance.hostname=127.0.0.1",
                "--eureka.client.register-with-eureka=false",
                "--eureka.client.fetch-registry=false",
                // By default, it replicates to localhost:8761.
                "--eureka.client.service-url.defaultZone=" + EurekaProgram.url(port),
                "--eureka.server.use-read-only-response-cache=false",
                "--eureka.server.response-cache-auto-expiration-in-seconds=1",
                "--eureka.server.enable-self-preservation=false",
                "--eureka.server.eviction-interval-timer-in-ms=500");
    }

    void awaitStart() {
        await().atMost(Timeouts.PROCESS)
                .until(() -> program.hasPrinted(line -> line.contains("Started Eureka Server")));
        await().atMost(Timeouts.PROCESS)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> Packages.get(port, "/eureka/apps").contains("applications"));
    }

    @Override
    public void close() {
        program.close();
    }
}
