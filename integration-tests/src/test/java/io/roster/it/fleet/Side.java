// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import java.io.IOException;
import java.util.List;

/** One of the two registries of a migration, as its operator sees it. Used by one thread. */
interface Side extends AutoCloseable {

    /** The main ports of its servers, as HOST:PORT. */
    List<String> addresses();

    /** Stops a server gracefully. */
    void stop(int server) throws Exception;

    /** Returns when the server is ready. */
    void start(int server) throws Exception;

    void publish(long content) throws Exception;

    void setEnabled(Provider provider, boolean isEnabled) throws Exception;

    void override(Provider provider, MigrationOracle.Values values) throws Exception;

    @Override
    void close() throws IOException;
}
