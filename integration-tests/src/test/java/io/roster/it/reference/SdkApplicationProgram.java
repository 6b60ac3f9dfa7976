// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import io.roster.client.Config;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.ServiceName;
import java.time.Duration;

/** An application with Roster's SDK. */
final class SdkApplicationProgram extends ApplicationProgram {

    /** The content that this application rejects. No scenario would choose it by chance. */
    static final String REJECTED = "pool=unusable";

    private final RosterClient client;
    private final Instance own;

    private SdkApplicationProgram(Arguments arguments) {
        super(arguments);
        client = RosterClient.builder()
                .servers(arguments.registry())
                .namespace(arguments.namespace())
                .credentials(arguments.namespace(), arguments.password())
                .app(arguments.name())
                .timeout(Duration.ofMillis(TIMEOUT_MS))
                .build();
        own = Instance.builder(arguments.ip(), arguments.port())
                .weight(WEIGHT)
                .metadata(arguments.metadata())
                .build();
    }

    public static void main(String[] words) {
        run(() -> new SdkApplicationProgram(Arguments.of(words)));
    }

    @Override
    void registerAndSubscribe() {
        client.registerInstance(ServiceName.of(arguments.service()), own);
        for (String service : SERVICES) {
            client.subscribe(
                    service,
                    event -> printList(
                            service,
                            event.instances().stream()
                                    .filter(Instance::healthy)
                                    .map(each -> address(each) + '*' + each.weight())));
        }
        client.configs()
                .subscribe(
                        CONFIG, config -> onConfig(config.map(Config::content).orElse("")));
    }

    @Override
    String select(String service) {
        return address(client.selectOneHealthyInstance(service).orElseThrow());
    }

    @Override
    void deregister() {
        client.deregisterInstance(ServiceName.of(arguments.service()), own);
    }

    @Override
    void closeClient() {
        client.close();
    }

    private static String address(Instance instance) {
        return instance.ip() + ':' + instance.port();
    }

    private void onConfig(String content) {
        printConfig(content);
        if (content.equals(REJECTED)) {
            throw new IllegalArgumentException("pool must be positive");
        }
    }
}
