// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.linearizability;

import java.io.IOException;
import java.util.Collection;
import java.util.Map;

/** The requests with which a Nacos client follows configurations at one server. Used by one thread. */
interface NacosConnection extends AutoCloseable {

    /**
     * Waits a moment for changes, and returns the configurations that the server wants the client to read.
     *
     * @param md5s of what the client has, by configuration; empty if it has no content
     */
    Collection<String> listen(Map<String, String> md5s) throws IOException, InterruptedException;

    /** Returns {@link Effect#ABSENT} if the server says that the configuration does not exist. */
    String read(String key) throws IOException, InterruptedException;

    @Override
    void close();
}
