// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import io.roster.client.Config;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.ServiceName;
import java.io.IOException;
import java.time.Duration;

/** A {@link CanaryProgram} with Roster's SDK. */
final class SdkCanaryProgram extends CanaryProgram {

    private final RosterClient client;
    private final Instance own;

    private SdkCanaryProgram(String[] arguments) throws IOException {
        super(arguments);
        client = RosterClient.builder()
                .servers(arguments[0])
                .app(application)
                .timeout(Duration.ofMillis(TIMEOUT_MS))
                .build();
        own = Instance.builder(ip, port()).build();
        var unused = client.configs().get("connects");
    }

    public static void main(String[] arguments) {
        run(() -> new SdkCanaryProgram(arguments));
    }

    @Override
    String read() {
        return client.configs().get(application).orElseThrow().content();
    }

    @Override
    void listen() {
        client.configs()
                .subscribe(
                        application,
                        config -> onReload(config.map(Config::content).orElseThrow()));
    }

    @Override
    void register() {
        client.registerInstance(ServiceName.of(application), own);
    }

    @Override
    void deregister() {
        client.deregisterInstance(ServiceName.of(application), own);
    }

    @Override
    void closeClient() {
        client.close();
    }
}
