// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.library;

import java.util.Map;

/** What an application does with a client library. Thread: any. */
interface Library {

    void register(String service, String ip, int port) throws Exception;

    /** Runs a task for the first list, and for each change. */
    void subscribe(String service, Runnable onList) throws Exception;

    /** Returns the port of one healthy instance. */
    int choose(String service) throws Exception;

    /** Subscribes to the instances with some metadata, and returns the choice of one of them. */
    Choice subscribe(String service, Map<String, String> metadata, Runnable onList) throws Exception;

    /** Chooses an instance, and returns its port. */
    @FunctionalInterface
    interface Choice {
        int next() throws Exception;
    }
}
