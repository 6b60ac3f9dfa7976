// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.demo;

import com.google.common.io.Closer;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.grpc.StatusRuntimeException;
import io.roster.server.RosterServer;
import io.roster.server.admin.console.Console;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A server on loopback with a temporary data directory and the sample shop. It reads no settings of the user.
 * Thread: any; the object's lock guards its fields, so a close during the start waits, and leaves nothing behind.
 */
public final class Demo implements AutoCloseable {

    /** The only loopback address that every system has. */
    public static final String HOST = "127.0.0.1";

    private final Closer resources = Closer.create();
    private boolean isClosed;

    /**
     * Starts the server and the shop. It may be called again if the port was in use.
     *
     * @param port the main port; 0: any free one
     * @return the main port that was bound
     */
    public synchronized int start(int port) throws IOException {
        if (isClosed) {
            throw new IOException("the demo was stopped");
        }
        Path data = Files.createTempDirectory("roster-demo-");
        resources.register(() -> MoreFiles.deleteRecursively(data, RecursiveDeleteOption.ALLOW_INSECURE));
        RosterServer server = RosterServer.builder()
                .set(Setting.BIND, HOST)
                .port(port)
                .set(Setting.NODE_NAME, Console.DEMO_NODE_NAME)
                .set(Setting.DATA_DIR, data)
                .set(Setting.DURABLE, true)
                .set(Setting.STARTUP_GRACE, 0)
                .start();
        resources.register(server::close);
        SampleShop shop = new SampleShop(server.grpcPort());
        resources.register(shop::close);
        try {
            shop.open();
        } catch (StatusRuntimeException failure) {
            throw new IOException("the sample shop did not start: " + failure.getMessage(), failure);
        }
        return server.port();
    }

    /** Stops everything and deletes the data. */
    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        resources.close();
    }
}
