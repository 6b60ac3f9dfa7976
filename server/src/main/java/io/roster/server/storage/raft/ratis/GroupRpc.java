// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.proto.cluster.v1.LogCall;
import io.roster.server.loop.Threads;
import io.roster.server.storage.raft.LogPeers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Sends the requests of Ratis to the other servers of the group. Each call waits for its answer on the thread of Ratis that
 * makes it. Thread: any.
 */
final class GroupRpc implements RaftServerRpc {

    /** Longer than any election timeout, so that the leader notices a silent server by other means. */
    private static final long TIMEOUT_MS = 3_000;

    /** A snapshot is loaded before the last part of it is answered. */
    private static final long SNAPSHOT_TIMEOUT_MS = 60_000;

    private static final String FACTORY = "roster.factory";

    private final RaftServer server;
    private final LogPeers peers;
    private final VoteGuard vote;

    /** See {@link Withdrawal}. */
    private final AtomicBoolean isWithdrawn;

    /** The names of the servers by the ids of their copies of the log. */
    private final ConcurrentMap<RaftPeerId, String> members = new ConcurrentHashMap<>();

    private GroupRpc(RaftServer server, LogPeers peers, AtomicBoolean isWithdrawn, VoteGuard vote) {
        this.server = server;
        this.vote = vote;
        this.isWithdrawn = isWithdrawn;
        this.peers = peers;
    }

    /** Ratis creates this class by its name. */
    public static final class Type implements RpcType {

        @Override
        public String name() {
            return Type.class.getName();
        }

        @Override
        public RpcFactory newFactory(Parameters parameters) {
            return parameters.get(FACTORY, Factory.class);
        }
    }

    private record Factory(LogPeers peers, AtomicBoolean isWithdrawn, VoteGuard vote, LogMachine machine)
            implements ServerFactory {

        @Override
        public RpcType getRpcType() {
            return new Type();
        }

        @Override
        public RaftServerRpc newRaftServerRpc(RaftServer server) {
            return new GroupRpc(server, peers, isWithdrawn, vote);
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
            return new FollowerAppender(server, state, follower, peers, machine);
        }
    }

    static Parameters parameters(LogPeers peers, AtomicBoolean isWithdrawn, VoteGuard vote, LogMachine machine) {
        Parameters parameters = new Parameters();
        parameters.put(FACTORY, new Factory(peers, isWithdrawn, vote, machine), Factory.class);
        return parameters;
    }

    @Override
    public RpcType getRpcType() {
        return new Type();
    }

    @Override
    public void start() {}

    @Override
    public void close() {}

    @Override
    public InetSocketAddress getInetSocketAddress() {
        String self = peers.self();
        int colon = self.lastIndexOf(':');
        return InetSocketAddress.createUnresolved(
                self.substring(0, colon), Integer.parseInt(self.substring(colon + 1)));
    }

    @Override
    public void addRaftPeers(Collection<RaftPeer> added) {
        added.forEach(peer -> members.put(peer.getId(), peer.getAddress()));
    }

    @Override
    public void handleException(RaftPeerId peer, Exception failure, boolean reconnect) {}

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        if (request.getPreVote()) {
            // Without the others' consent, Ratis does not begin a new term.
            vote.checkRoom();
        }
        return RequestVoteReplyProto.parseFrom(call(
                request.getServerRequest(), LogCall.newBuilder().setVote(bytes(request.toByteString())), TIMEOUT_MS));
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
        return AppendEntriesReplyProto.parseFrom(call(
                request.getServerRequest(),
                LogCall.newBuilder().setAppend(bytes(request.toByteString())),
                TIMEOUT_MS + LogSettings.transferMs(request.getSerializedSize())));
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        return InstallSnapshotReplyProto.parseFrom(call(
                request.getServerRequest(),
                LogCall.newBuilder().setSnapshot(bytes(request.toByteString())),
                SNAPSHOT_TIMEOUT_MS));
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
            throws IOException {
        return StartLeaderElectionReplyProto.parseFrom(call(
                request.getServerRequest(), LogCall.newBuilder().setElect(bytes(request.toByteString())), TIMEOUT_MS));
    }

    /** Ratis has its own copy of protobuf, so its messages cross as bytes. */
    private static com.google.protobuf.ByteString bytes(ByteString message) {
        return com.google.protobuf.UnsafeByteOperations.unsafeWrap(message.asReadOnlyByteBuffer());
    }

    private byte[] call(RaftRpcRequestProto header, LogCall.Builder call, long timeoutMs) throws IOException {
        RaftPeerId id = RaftPeerId.valueOf(header.getReplyId());
        String member = members.get(id);
        String knownAs = members.getOrDefault(RaftPeerId.valueOf(header.getRequestorId()), "");
        // With another member's replica, this server would collect votes in the name of that member.
        if (isWithdrawn.get() || peers.others().contains(knownAs)) {
            throw new IOException("this server cannot lead the Raft log");
        }
        // A former member votes until it has left the group. But a copy of a data directory that runs at another
        // address must not call the cluster that it came from.
        boolean isAtKnownAddress = peers.self().equals(knownAs);
        if (member == null || !(peers.others().contains(member) || (isAtKnownAddress && peers.canGrow()))) {
            throw new IOException("server " + id + " at " + member
                    + " is not a member of the cluster (expected: one of " + peers.others() + ")");
        }
        vote.confirm(server.getDivision(RatisLog.GROUP));
        return Threads.await(peers.call(member, call.build(), timeoutMs), "calling " + member)
                .getRaft()
                .toByteArray();
    }
}
