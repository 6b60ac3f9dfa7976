// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.faults;

import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.channelz.v1.ChannelzGrpc;
import io.grpc.channelz.v1.GetServerSocketsRequest;
import io.grpc.channelz.v1.GetServersRequest;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.security.Access;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.history.Event;
import io.roster.it.history.History;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.GetServerRequest;
import io.roster.proto.v1.ListClientsRequest;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.ServerSummary;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The server under test over all its runs, each of them a process. Thread: one at a time; any for the ports. */
final class ServerUnderTest implements AutoCloseable {

    /** The limit of some systems for each process. */
    private static final int MAX_OPEN_FILES = 256;

    private final History history;
    private final int port;
    private final Access access;
    private final List<String> options;
    private boolean wasUp;
    private final ManagedChannel channel;
    private final List<String> earlierOutput = new ArrayList<>();
    private RosterProcess process;
    private StartupGraceWatch startupGrace;

    ServerUnderTest(History history, Access access, List<String> options) {
        this.history = history;
        this.options = options;
        this.port = RosterProcess.freePorts();
        this.access = access;
        this.channel = access.channel(grpcPort()).build();
        this.process = launch();
        this.startupGrace = new StartupGraceWatch(history, this::summary);
    }

    Access access() {
        return access;
    }

    int port() {
        return port;
    }

    int grpcPort() {
        return port + 1_000;
    }

    /** A channel for queries, without faults. */
    ManagedChannel channel() {
        return channel;
    }

    /** Kills the server and starts it again on the same ports. */
    void kill(long downMs) throws InterruptedException {
        startupGrace.stop();
        history.add(at -> new Event.ServerDown(at));
        process.kill();
        earlierOutput.addAll(process.output());
        TimeUnit.MILLISECONDS.sleep(downMs);
        process = launch();
        startupGrace = new StartupGraceWatch(history, this::summary);
    }

    /** Waits until the history has the end of this run's startup grace. */
    void awaitEndOfStartupGrace() {
        await("the end of startup grace").atMost(Timeouts.EVENT).until(startupGrace::isOver);
    }

    private RosterProcess launch() {
        long launchedNs = history.nowNs();
        RosterProcess launched = RosterProcess.startWithFiles(MAX_OPEN_FILES, port, options.toArray(String[]::new));
        channel.resetConnectBackoff();
        long epoch = summary().getEpoch();
        boolean isWarm = wasUp && options.contains("--warm-start=true");
        wasUp = true;
        history.add(at -> new Event.ServerUp(at, launchedNs, epoch, isWarm));
        return launched;
    }

    /** Stops the process with SIGSTOP for this time. */
    void pause(long ms) throws IOException, InterruptedException {
        history.add(at -> new Event.ServerPaused(at));
        signal("STOP");
        try {
            TimeUnit.MILLISECONDS.sleep(ms);
        } finally {
            signal("CONT");
            history.add(at -> new Event.ServerResumed(at));
        }
    }

    private void signal(String name) throws IOException, InterruptedException {
        int exit = new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                .inheritIO()
                .start()
                .waitFor();
        if (exit != 0) {
            throw new IOException("kill -" + name + ": exit code " + exit);
        }
    }

    /** The server's summary of itself. */
    ServerSummary summary() throws StatusRuntimeException {
        return OperatorGrpc.newBlockingStub(channel)
                .withWaitForReady()
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .getServer(GetServerRequest.getDefaultInstance());
    }

    /** How many clients have a stream or are within their grace period. */
    long connectedClients() {
        return OperatorGrpc.newBlockingStub(channel)
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .listClients(ListClientsRequest.newBuilder()
                        .setKind(ClientKind.CLIENT_KIND_CONNECTION)
                        .build())
                .getClientsCount();
    }

    /** How many connections gRPC counts besides the one of this query. More than are open means a leak. */
    int otherConnections() {
        ChannelzGrpc.ChannelzBlockingStub channelz =
                ChannelzGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
        return channelz.getServers(GetServersRequest.getDefaultInstance()).getServerList().stream()
                        .mapToInt(each -> channelz.getServerSockets(GetServerSocketsRequest.newBuilder()
                                        .setServerId(each.getRef().getServerId())
                                        .build())
                                .getSocketRefCount())
                        .sum()
                - 1;
    }

    /** What the server has printed in all its runs. */
    List<String> output() {
        List<String> output = new ArrayList<>(earlierOutput);
        output.addAll(process.output());
        return output;
    }

    @Override
    public void close() {
        startupGrace.stop();
        channel.shutdownNow();
        process.close();
    }
}
