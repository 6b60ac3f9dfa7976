// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;

/**
 * A program that runs one consumer and any number of providers with a real Eureka client. Its argument is the URL of the
 * registry. Each line of its input is a command, which it answers with {@code done COMMAND=RESULT} or {@code failed COMMAND}:
 *
 * <pre>
 * start ID NAME KEY=VALUE...   starts a provider: url, ip, host, port, secure, vip, beat, lease; other keys are metadata
 * stop ID                      stops it gracefully
 * silence ID                   stops only its heartbeats
 * override ID STATUS           it overrides its status
 * restore ID                   it removes that override
 *
 * cached NAME                  the instances in the consumer's cache
 * fields NAME ID               one of them as KEY=VALUE, with spaces
 * calls NAME                   the URL that the consumer would call
 * reloaded                     whether it has fetched a whole list since this was last asked
 *
 * application NAME    instance NAME ID    id ID    vip NAME    svip NAME    one request; the status code if it fails
 * </pre>
 *
 * <p>A list is {@code ID=STATUS} for each instance, sorted, with commas. The consumer polls every second.
 */
final class EurekaProgram implements AutoCloseable {

    /** Spring Cloud's client reads JSON, and py-eureka-client reads XML. */
    enum Client {
        SPRING,
        PYTHON
    }

    private final ExternalProgram program;

    EurekaProgram(Client client, String url) {
        program = switch (client) {
            case SPRING ->
                ExternalProgram.java(
                        "eureka-program/classes", "eureka-program/libs", "io.roster.it.eureka.ClientsProgram", url);
            // Without SSL_CERT_DIR, the client would parse all public CA certificates for each request.
            case PYTHON ->
                ExternalProgram.start(List.of(
                        "env",
                        "SSL_CERT_DIR=" + ProgramHome.create(),
                        "PYTHONPATH=" + OtherClient.program("eureka-python"),
                        "python3",
                        "-B",
                        "src/test/python/eureka_clients.py",
                        url));
        };
    }

    /** Skips the test unless the programs were built. */
    static void assumeBuilt() {
        TestTools.assumeJavaPrograms("eureka-program");
        TestTools.assumeFile(ProgramHome.PROGRAMS.resolve("client-programs/eureka-python"));
    }

    /** The value of {@code defaultZone} for one server. */
    static String url(int port) {
        return "http://127.0.0.1:" + port + "/eureka/";
    }

    void awaitStart() {
        await().atMost(Timeouts.PROCESS).until(() -> program.hasPrinted("STARTED"));
    }

    String ask(String command) {
        return program.ask(command, "done " + command + '=');
    }

    void awaitAnswer(String command, String expected) {
        await().atMost(Timeouts.EVENT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200))
                .untilAsserted(() -> assertThat(ask(command)).as(command).isEqualTo(expected));
    }

    List<String> output() {
        return program.output();
    }

    @Override
    public void close() {
        program.close();
    }
}
