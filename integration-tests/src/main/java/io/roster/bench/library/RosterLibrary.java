// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.library;

import io.roster.client.RosterClient;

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
    public int choose(String service) {
        return client.selectOneHealthyInstance(service).orElseThrow().port();
    }
}
