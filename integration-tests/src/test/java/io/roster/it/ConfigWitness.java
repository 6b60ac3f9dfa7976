// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;

/** Clients of all kinds that listen to one configuration. */
record ConfigWitness(ConfigClients clients) implements RestartWitness {

    @Override
    public void prepare(End end) {
        clients.publish("limit=before-" + end);
        clients.awaitContent("limit=before-" + end);
    }

    @Override
    public void check(End end) {
        String content = "limit=after-" + end;
        clients.awaitWritable();
        clients.publish(content);
        clients.awaitContent(content);
        clients.clients()
                .forEach((name, client) ->
                        assertThat(client.get(ConfigClients.SHARED)).as(name).isEqualTo(content));
    }

    @Override
    public void close() {
        clients.close();
    }

    @Override
    public String toString() {
        return "the configuration clients";
    }
}
