// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.linearizability;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.roster.it.fixture.server.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One server of the cluster, through all its restarts. Thread: any. It starts and stops in the background, in the order
 * of the calls, because a start may last as long as a partition.
 */
final class Member {

    private final String label;
    private final int port = TestServer.freePorts();
    private final int clusterPort = TestServer.freePorts();
    private final Path directory;
    private final ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", grpcPort())
            .usePlaintext()
            .directExecutor()
            .build();

    /** Null while it does not serve. */
    private volatile @Nullable TestServer server;

    /** The thread that is starting it. */
    private final AtomicReference<@Nullable Thread> starting = new AtomicReference<>();

    private volatile @Nullable SmallDisk disk;

    private final Tasks changes = Tasks.inTurn();

    Member(String label, Path parent, Network network) throws IOException {
        this.label = label;
        directory = Files.createDirectories(parent.resolve(label));
        network.addClusterPort(name(), clusterPort);
        network.addClientPort(name(), port);
        network.addClientPort(name(), grpcPort());
    }

    /** Its address in the list of members. */
    String name() {
        return Network.HOST + ':' + clusterPort;
    }

    int port() {
        return port;
    }

    int grpcPort() {
        return port + 1_000;
    }

    /** Leads past the {@link Network}, so it also reaches a partitioned member. */
    ManagedChannel channel() {
        return channel;
    }

    Path data() {
        return directory.resolve("data");
    }

    /** Gives it a file system that a test can fill, before its first start. */
    void useSmallDisk() throws IOException {
        disk = SmallDisk.mount(data());
    }

    SmallDisk disk() {
        return Objects.requireNonNull(disk);
    }

    boolean isServing() {
        return server != null;
    }

    /** Writes its member file, before its first start. */
    void introduce(List<Member> all) throws IOException {
        Files.write(directory.resolve("members"), all.stream().map(Member::name).toList());
    }

    /** @param onServing runs when it serves */
    void start(Runnable onServing) {
        changes.start(() -> {
            if (server == null && startNow()) {
                onServing.run();
            }
        });
    }

    /** Returns false if the start was aborted. */
    private boolean startNow() {
        starting.set(Thread.currentThread());
        try {
            TestServer started = TestServer.startOn(
                    port,
                    "--cluster-members=file:" + directory.resolve("members"),
                    "--cluster-port=" + clusterPort,
                    "--data-dir=" + data(),
                    "--startup-grace=0");
            channel.resetConnectBackoff();
            server = started;
            return true;
        } catch (RuntimeException failure) {
            if (starting.get() != null) {
                throw failure;
            }
            return false;
        } finally {
            starting.set(null);
        }
    }

    /** Ends a start that is under way, because that may wait for its data forever. */
    void abortStart() {
        Thread thread = starting.getAndSet(null);
        if (thread != null) {
            thread.interrupt();
        }
    }

    void stop() {
        changes.start(this::stopNow);
    }

    /** Waits until it has started or stopped as it was told. */
    void awaitChanges() throws Exception {
        changes.awaitAll();
    }

    /** Also ends a start, as that of a removed server, which the others do not accept. */
    void close() throws IOException {
        changes.close();
        stopNow();
        channel.shutdownNow();
        if (disk != null) {
            disk.close();
        }
    }

    private void stopNow() {
        TestServer running = server;
        server = null;
        if (running != null) {
            running.close();
        }
    }

    @Override
    public String toString() {
        return label;
    }
}
