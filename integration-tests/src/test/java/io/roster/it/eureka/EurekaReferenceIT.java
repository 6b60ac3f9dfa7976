// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.eureka;

import io.roster.it.fixture.eureka.EurekaProgram;
import io.roster.it.fixture.eureka.EurekaServerProcess;
import java.net.URI;
import java.net.http.HttpRequest;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** Shows that {@link EurekaContract} describes a real Eureka server. */
@Tag("eureka")
class EurekaReferenceIT extends EurekaContract {

    private @Nullable EurekaServerProcess server;

    @BeforeAll
    void start() {
        EurekaProgram.assumeBuilt();
        server = new EurekaServerProcess();
        server.awaitStart();
        startClients(EurekaProgram.url(server.port));
    }

    @AfterAll
    void killServer() {
        if (server != null) {
            server.close();
        }
    }

    @Override
    <T> T expected(T ofEureka, T ofRoster) {
        return ofEureka;
    }

    @Override
    HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(EurekaProgram.url(Objects.requireNonNull(server).port) + path));
    }
}
