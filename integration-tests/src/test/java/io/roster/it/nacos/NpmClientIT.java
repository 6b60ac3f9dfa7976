// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.it.fixture.nacos.NpmProgram;
import io.roster.it.fixture.security.Secured;
import io.roster.it.fixture.server.TestServer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * The unmodified npm package {@code nacos} against a real server, with default settings and with TLS and
 * authentication.
 */
@Tag("clients")
@Execution(ExecutionMode.CONCURRENT)
class NpmClientIT {

    @TempDir
    static Path folder;

    private static TestServer server;
    private static Secured secured;
    private static TestServer securedServer;

    @BeforeAll
    static void start() throws Exception {
        server = TestServer.start();
        secured = new Secured(folder);
        securedServer = TestServer.start(secured.options());
    }

    @AfterAll
    static void stop() {
        server.close();
        securedServer.close();
    }

    private static NpmProgram withPassword() throws Exception {
        return NpmProgram.start(securedServer.port(), secured.authority(), "deployer", Secured.PASSWORD);
    }

    @Test
    void aSubscriberReceivesEveryChange() throws Exception {
        try (NpmProgram provider = NpmProgram.start(server.port());
                NpmProgram subscriber = NpmProgram.start(server.port())) {
            checkSubscriber(provider, subscriber);
        }
    }

    @Test
    void aSubscriberWithAPasswordReceivesEveryChange() throws Exception {
        try (NpmProgram provider = withPassword();
                NpmProgram subscriber = withPassword()) {
            checkSubscriber(provider, subscriber);
        }
    }

    private static void checkSubscriber(NpmProgram provider, NpmProgram subscriber) throws Exception {
        assertThat(provider.send("status", "status").asText()).isEqualTo("UP");
        provider.send("register orders 10.0.0.1 80", "registered");
        subscriber.send("subscribe orders", "subscribed");
        subscriber.awaitList("10.0.0.1:80:true");

        provider.send("register orders 10.0.0.2 80", "registered");
        subscriber.awaitList("10.0.0.1:80:true", "10.0.0.2:80:true");

        provider.send("deregister orders 10.0.0.1 80", "deregistered");
        subscriber.awaitList("10.0.0.2:80:true");
        JsonNode listed = subscriber.send("list orders", "listed");
        assertThat(listed.toString()).isEqualTo("[\"10.0.0.2:80:true\"]");
    }

    @Test
    void aPersistentInstanceOutlivesItsClient() throws Exception {
        try (NpmProgram provider = NpmProgram.start(server.port())) {
            provider.send("register database 10.0.0.1 3306 persistent", "registered");
            provider.send("register database 10.0.0.2 3306 persistent", "registered");
        }
        try (NpmProgram other = NpmProgram.start(server.port())) {
            assertThat(other.send("list database", "listed").toString())
                    .isEqualTo("[\"10.0.0.1:3306:true\",\"10.0.0.2:3306:true\"]");
            other.send("deregister database 10.0.0.1 3306 persistent", "deregistered");
            assertThat(other.send("list database", "listed").toString()).isEqualTo("[\"10.0.0.2:3306:true\"]");
        }
    }

    @Test
    void heartbeatsKeepAnInstanceHealthyBeyondTheTimeout() throws Exception {
        try (NpmProgram lasting = NpmProgram.start(server.port());
                NpmProgram lastingWithPassword = withPassword()) {
            List<NpmProgram> both = List.of(lasting, lastingWithPassword);
            for (NpmProgram each : both) {
                each.send("register lasting 10.0.0.1 80", "registered");
            }
            long registeredAt = System.nanoTime();
            while (System.nanoTime() - registeredAt < TimeUnit.SECONDS.toNanos(42)) {
                for (NpmProgram each : both) {
                    assertThat(each.send("list lasting", "listed").toString()).isEqualTo("[\"10.0.0.1:80:true\"]");
                }
                TimeUnit.MILLISECONDS.sleep(500);
            }
        }
    }
}
