// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.MINUTES;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Predicate;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.TimeDuration;

/**
 * A group of two Ratis servers without any code of Roster. It adds only what Ratis leaves to its users: a transport,
 * which calls the other server directly, and a state machine. No election starts by itself.
 */
final class PlainRatis implements Closeable {
    static final RaftPeerId LEADER = RaftPeerId.valueOf("leader");
    static final RaftPeerId FOLLOWER = RaftPeerId.valueOf("follower");

    private static final TimeDuration NEVER = TimeDuration.valueOf(10, MINUTES);
    private static final String TRANSPORT = "transport";

    private final Path folder;
    private final RaftGroup group = RaftGroup.valueOf(
            RaftGroupId.randomId(),
            RaftPeer.newBuilder().setId(LEADER).build(),
            RaftPeer.newBuilder().setId(FOLLOWER).build());
    private final Map<RaftPeerId, RaftServer> servers = new ConcurrentHashMap<>();
    private final CompletableFuture<LogAppender> appender = new CompletableFuture<>();
    private final BlockingQueue<Append> appends = new LinkedBlockingQueue<>();

    private record Append(AppendEntriesRequestProto request, long repliedNs) {}

    PlainRatis(Path folder) {
        this.folder = folder;
    }

    /** Settings that a test may change before it starts a server. */
    static RaftProperties settings() {
        RaftProperties settings = new RaftProperties();
        RaftConfigKeys.Rpc.setType(settings, new Type());
        RaftServerConfigKeys.Rpc.setTimeoutMin(settings, NEVER);
        RaftServerConfigKeys.Rpc.setTimeoutMax(settings, NEVER);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(settings, NEVER);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(settings, NEVER);
        return settings;
    }

    /** Starts a server, with the files of its last run if it had one. */
    RaftServer.Division start(RaftPeerId id, RaftProperties settings) throws IOException {
        RaftServerConfigKeys.setStorageDir(
                settings, List.of(folder.resolve(id.toString()).toFile()));
        Parameters parameters = new Parameters();
        parameters.put(TRANSPORT, new Transport(), Transport.class);
        RaftServer server = RaftServer.newBuilder()
                .setServerId(id)
                .setGroup(group)
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStateMachine(new Machine())
                .setProperties(settings)
                .setParameters(parameters)
                .build();
        servers.put(id, server);
        server.start();
        return division(id);
    }

    RaftServer.Division division(RaftPeerId id) throws IOException {
        return requireNonNull(servers.get(id)).getDivision(group.getGroupId());
    }

    /** Starts both servers and lets the leader win an election. Returns its appender for the follower. */
    LogAppender startBoth(RaftProperties ofLeader) throws Exception {
        start(FOLLOWER, settings());
        start(LEADER, ofLeader)
                .getRaftServer()
                .startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                        .setServerRequest(header(FOLLOWER, LEADER))
                        .setLeaderLastEntry(TermIndexProto.getDefaultInstance())
                        .build());
        return appender.get(1, MINUTES);
    }

    /** Waits for the leader's next append of some kind, and returns the time of the follower's reply. */
    long awaitAppendNs(Predicate<AppendEntriesRequestProto> isWanted) throws InterruptedException {
        while (true) {
            Append append = requireNonNull(appends.poll(1, MINUTES), "the leader sends nothing");
            if (isWanted.test(append.request())) {
                return append.repliedNs();
            }
        }
    }

    RaftRpcRequestProto header(RaftPeerId from, RaftPeerId to) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(from.toByteString())
                .setReplyId(to.toByteString())
                .setRaftGroupId(
                        RaftGroupIdProto.newBuilder().setId(group.getGroupId().toByteString()))
                .build();
    }

    /** Stops the servers. They can be started again. */
    @Override
    public void close() throws IOException {
        for (RaftPeerId id : List.of(LEADER, FOLLOWER)) {
            RaftServer server = servers.remove(id);
            if (server != null) {
                server.close();
            }
        }
    }

    /** Ratis creates this class by its name. */
    public static final class Type implements RpcType {
        @Override
        public String name() {
            return Type.class.getName();
        }

        @Override
        public RpcFactory newFactory(Parameters parameters) {
            return parameters.get(TRANSPORT, Transport.class);
        }
    }

    private final class Transport implements ServerFactory, RaftServerRpc {
        @Override
        public LogAppender newLogAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
            LogAppender ofRatis = ServerFactory.super.newLogAppender(server, state, follower);
            appender.complete(ofRatis);
            return ofRatis;
        }

        @Override
        public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
            return target(request.getServerRequest()).requestVote(request);
        }

        @Override
        public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
            AppendEntriesReplyProto reply = target(request.getServerRequest()).appendEntries(request);
            appends.add(new Append(request, System.nanoTime()));
            return reply;
        }

        @Override
        public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
            return target(request.getServerRequest()).installSnapshot(request);
        }

        @Override
        public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
                throws IOException {
            return target(request.getServerRequest()).startLeaderElection(request);
        }

        private RaftServer target(RaftRpcRequestProto header) throws IOException {
            RaftServer server = servers.get(RaftPeerId.valueOf(header.getReplyId()));
            if (server == null) {
                throw new IOException("the server has stopped");
            }
            return server;
        }

        @Override
        public RaftServerRpc newRaftServerRpc(RaftServer server) {
            return this;
        }

        @Override
        public RpcType getRpcType() {
            return new Type();
        }

        @Override
        public InetSocketAddress getInetSocketAddress() {
            return InetSocketAddress.createUnresolved("localhost", 0);
        }

        @Override
        public void addRaftPeers(Collection<RaftPeer> peers) {}

        @Override
        public void handleException(RaftPeerId peer, Exception failure, boolean reconnect) {}

        @Override
        public void start() {}

        @Override
        public void close() {}
    }

    /** Has no state, but takes the steps that Ratis requires when it installs a snapshot. */
    private static final class Machine extends BaseStateMachine {
        private final SimpleStateMachineStorage snapshots = new SimpleStateMachineStorage();

        @Override
        public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
            super.initialize(server, group, storage);
            getLifeCycle().startAndTransition(() -> snapshots.init(storage));
        }

        @Override
        public StateMachineStorage getStateMachineStorage() {
            return snapshots;
        }

        @Override
        public void pause() {
            getLifeCycle().transition(LifeCycle.State.PAUSING);
            getLifeCycle().transition(LifeCycle.State.PAUSED);
        }

        @Override
        public void reinitialize() {
            setLastAppliedTermIndex(snapshots.loadLatestSnapshot().getTermIndex());
            getLifeCycle().transition(LifeCycle.State.STARTING);
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        }
    }
}
