// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.library;

import io.roster.client.RosterClient;
import io.roster.client.ServiceName;
import io.roster.client.View;
import java.util.Map;

/** Roster's SDK with its default settings. Thread: any. */
record RosterLibrary(RosterClient client) implements Library {

    static Library connect(String server) {
        return new RosterLibrary(RosterClient.connect(server));
    }

    @Override
    public void register(String service, String ip, int port) {
        client.registerInstance(service, ip, port);
    }

    @Override
    public void subscribe(String service, Runnable onList) {
        client.subscribe(service, event -> onList.run());
    }

    @Override
    public Choice subscribe(String service, Map<String, String> metadata, Runnable onList) {
        View view = View.metadata(metadata);
        client.subscribe(ServiceName.of(service), view, event -> onList.run());
        return () ->
                client.selectOneHealthyInstance(service, view).orElseThrow().port();
    }

    @Override
    public int choose(String service) {
        return client.selectOneHealthyInstance(service).orElseThrow().port();
    }
}
