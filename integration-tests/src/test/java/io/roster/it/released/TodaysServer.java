// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import com.google.protobuf.Descriptors.FileDescriptor;
import io.roster.client.RosterClient;
import io.roster.it.fixture.Timeouts;
import io.roster.server.RosterServer;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;

/** Today's server in this JVM, with a client that knows the messages of a release. Used by one thread. */
final class TodaysServer implements AutoCloseable {

    private final RosterServer server;
    private final TextClient client;

    TodaysServer(Path data, Collection<FileDescriptor> messages) throws IOException {
        this(RosterServer.builder(), data, messages);
    }

    /** @param settings those that a test needs in addition */
    TodaysServer(RosterServer.Builder settings, Path data, Collection<FileDescriptor> messages) throws IOException {
        server = settings.port(0)
                .set(Setting.DATA_DIR, data)
                .set(Setting.DURABLE, true)
                .set(Setting.WARM_START, true)
                // The recorded histories get older every day.
                .set(Setting.CONFIG_HISTORY_DAYS, 3_650)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .start();
        client = new TextClient(server.port(), server.grpcPort(), messages);
    }

    TextClient client() {
        return client;
    }

    /** Its address as the source registry of a migration. */
    String asSource() {
        return "nacos://127.0.0.1:" + server.port() + "?grpc=" + server.grpcPort();
    }

    /** An application with today's SDK. */
    RosterClient connect(String namespace, String zone) {
        return RosterClient.builder()
                .servers("127.0.0.1:" + server.grpcPort())
                .namespace(namespace)
                .label("zone", zone)
                .timeout(Timeouts.EVENT)
                .build();
    }

    @Override
    public void close() {
        client.close();
        server.close();
    }
}
