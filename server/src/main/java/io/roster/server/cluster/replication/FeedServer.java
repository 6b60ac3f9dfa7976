// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.proto.cluster.v1.ClientReport;
import io.roster.proto.cluster.v1.FeedMessage;
import io.roster.proto.cluster.v1.FeedStart;
import io.roster.proto.cluster.v1.FollowRequest;
import io.roster.proto.cluster.v1.FollowerMessage;
import io.roster.server.cluster.member.Member;
import io.roster.server.cluster.member.MemberList;
import io.roster.server.cluster.member.OldRelease;
import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.EventLoop;
import io.roster.server.storage.format.StoredMapper;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the calls of other members, whatever carries them. Thread: any. */
public final class FeedServer {

    private static final Logger log = LoggerFactory.getLogger(FeedServer.class);

    private final Supplier<MemberList> members;
    private final Registry registry;
    private final List<Feed> feeds;
    private final Supplier<FeedStart> start;
    private final UnaryOperator<@Nullable String> nameOwner;
    private final ObjLongConsumer<String> onFollower;
    private final JoinListener joins;
    private final Function<Member, MemberTransport> transports;
    private volatile String lastRefusal = "";

    /** Learns who joins the cluster. Any thread. */
    @FunctionalInterface
    public interface JoinListener {

        /**
         * Another server has connected, or was refused.
         *
         * @param member the name that it has given
         * @param from where it has called from, for people
         * @param refusal why it was refused, or null
         */
        void onJoin(String member, String from, @Nullable String refusal);
    }

    /**
     * @param members the present members
     * @param feeds one for each part
     * @param start the name, epoch and version of this server
     * @param nameOwner returns the connected member that has a {@code node-name}, or null
     * @param onFollower receives the name and epoch of each member that has opened a call
     * @param transports opens calls to a member, to relay those of others
     */
    FeedServer(
            Supplier<MemberList> members,
            Registry registry,
            List<Feed> feeds,
            Supplier<FeedStart> start,
            UnaryOperator<@Nullable String> nameOwner,
            ObjLongConsumer<String> onFollower,
            JoinListener joins,
            Function<Member, MemberTransport> transports) {
        this.transports = transports;
        this.members = members;
        this.registry = registry;
        this.feeds = feeds;
        this.start = start;
        this.nameOwner = nameOwner;
        this.onFollower = onFollower;
        this.joins = joins;
    }

    /**
     * A member has opened a call.
     *
     * @param from the caller, for people
     */
    public Call open(Follower.Stream stream, String from) {
        return new Call(stream, from);
    }

    /** The call of one member. The transport calls its methods one at a time. */
    public final class Call {

        private final Follower.Stream stream;
        private final String from;
        private volatile @Nullable Feed feed;
        private volatile @Nullable Relay relay;
        private volatile String member = "";

        /** Confined to the loop of the feed. */
        private @Nullable Follower follower;

        private Call(Follower.Stream stream, String from) {
            this.stream = stream;
            this.from = from;
        }

        public void onMessage(FollowerMessage message) {
            Feed present = feed;
            Relay relayed = relay;
            if (relayed != null) {
                relayed.send(message);
                return;
            } else if (present != null && message.hasApplied()) {
                withFollower((own, open) -> own.onApplied(open, message.getApplied()));
                return;
            } else if (present != null && message.hasCatchUp()) {
                withFollower((own, open) -> own.catchUp(open, message.getCatchUp()));
                return;
            } else if (present != null && message.hasUnconfirmed()) {
                withFollower((own, open) -> open.onAnswer(message.getUnconfirmed()));
                return;
            } else if (present != null) {
                message.getReports().getReportsList().forEach(this::apply);
                return;
            }
            if (message.getFollow().getPing()) {
                stream.end("this server can be reached");
                return;
            }
            member = message.getFollow().getMember();
            String problem = problem(message);
            if (problem != null) {
                refuse(problem);
                return;
            }
            if (message.getFollow().getRouteCount() > 0) {
                passOn(message.getFollow());
                return;
            }
            Feed chosen = feeds.get(message.getFollow().getPart());
            feed = chosen;
            loop(chosen).execute(() -> {
                stream.send(FeedMessage.newBuilder().setStart(start.get()).build());
                Follower created =
                        new Follower(chosen.shard(), stream, message.getFollow().getEpoch(), feeds.size());
                if (chosen.add(member, created)) {
                    follower = created;
                    onFollower.accept(member, message.getFollow().getEpoch());
                    if (message.getFollow().getPart() == 0) {
                        joins.onJoin(member, from, null);
                    }
                } else {
                    refuse("another server is connected as " + member
                            + ". Each server needs its own address in --cluster-members");
                }
            });
        }

        private void passOn(FollowRequest request) {
            MemberList all = members.get();
            List<String> route = request.getRouteList();
            Optional<Member> next = all.others().stream()
                    .filter(other -> other.name().equals(route.get(0)))
                    .findAny();
            if (next.isEmpty() || route.size() >= all.size()) {
                stream.end("route (expected: other members of the cluster of " + all.self() + ", each once)");
                return;
            }
            Relay opened = new Relay(stream, loop(feeds.get(0)));
            relay = opened;
            opened.open(transports.apply(next.get()));
            opened.send(FollowerMessage.newBuilder()
                    .setFollow(request.toBuilder().clearRoute().addAllRoute(route.subList(1, route.size())))
                    .build());
        }

        /** A refused server tries again every second, so each reason is logged only once. */
        private void refuse(String problem) {
            if (!problem.equals(lastRefusal)) {
                lastRefusal = problem;
                log.warn("the server at {} was rejected on the cluster port: {}", from, problem);
                joins.onJoin(member, from, problem);
            }
            stream.end(problem);
        }

        /** Why the first message of a call cannot be accepted, or null. */
        private @Nullable String problem(FollowerMessage message) {
            FollowRequest request = message.getFollow();
            if (message.hasFollow() && request.getProtocolVersion() < ProtocolVersion.OLDEST) {
                return OldRelease.rejection(request.getMember());
            }
            String version = ProtocolVersion.problem(request.getProtocolVersion(), request.getOldestVersion());
            if (version != null) {
                return "software version " + request.getSoftwareVersion() + " with " + version;
            }
            if (!members.get().hasOther(request.getMember())) {
                return request.getMember() + " is not another member of the cluster of "
                        + members.get().self()
                        + ". Add it with roster members add, or correct its --cluster-members";
            }
            String owner = request.getNodeName().isEmpty() ? null : nameOwner.apply(request.getNodeName());
            if (owner != null && !owner.equals(request.getMember())) {
                return request.getMember() + " has the --node-name " + request.getNodeName() + ", which " + owner
                        + " already uses. Give each server its own name";
            }
            if (request.getRouteCount() == 0 && (request.getPart() < 0 || request.getPart() >= feeds.size())) {
                return "part " + request.getPart() + " (expected: 0 to " + (feeds.size() - 1) + ")";
            }
            return null;
        }

        private static EventLoop loop(Feed feed) {
            return feed.shard().loop();
        }

        private void apply(ClientReport report) {
            registry.applyReport(
                    StoredMapper.name(report.getService()),
                    new ClaimKey(report.getClientId(), StoredMapper.key(report.getKey())));
        }

        /** The member reads again. */
        public void onReady() {
            Optional.ofNullable(relay).ifPresent(Relay::onReady);
            withFollower((own, open) -> open.flush());
        }

        /** The call is over. */
        public void onEnd() {
            Optional.ofNullable(relay).ifPresent(Relay::close);
            withFollower((own, open) -> {
                own.remove(member, open);
                follower = null;
            });
        }

        /** Runs a task on the loop of the feed, if the call follows one by then. */
        private void withFollower(BiConsumer<Feed, Follower> task) {
            Feed present = feed;
            if (present != null) {
                loop(present).execute(() -> {
                    if (follower != null) {
                        task.accept(present, follower);
                    }
                });
            }
        }
    }
}
