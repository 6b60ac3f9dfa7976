// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import com.google.common.collect.Sets;
import io.roster.proto.cluster.v1.AwaitSubscribersRequest;
import io.roster.proto.cluster.v1.ClusterGrpc;
import io.roster.proto.cluster.v1.ConfirmChangesRequest;
import io.roster.proto.cluster.v1.ConfirmChangesResult;
import io.roster.proto.cluster.v1.SubscriberState;
import io.roster.proto.cluster.v1.UnconfirmedServices;
import io.roster.proto.storage.v1.StoredServiceName;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.OtherSubscribers;
import io.roster.server.cluster.replication.Membership;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.Futures;
import io.roster.server.push.CacheExpiry;
import io.roster.server.push.PollingDelay;
import io.roster.server.push.Propagation;
import io.roster.server.push.ReturningSubscribers;
import io.roster.server.push.SubscriberProgress;
import io.roster.server.push.SubscriberReport;
import io.roster.server.push.SubscriptionView;
import io.roster.server.storage.format.StoredMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds out whether the subscribers of all members have a change. A member may learn of a change from this server, from a
 * third one or from the durable log, so this happens in two steps:
 *
 * <pre>
 *   1. each member waits until all others list what its own clients have registered
 *   2. each member waits until it has applied the log as far as this server, and its subscribers have its list
 * </pre>
 *
 * <p>Thread: any.
 */
public final class SubscriberReports implements OtherSubscribers {

    /** What a call may take longer than the wait that it asks for. */
    private static final long CALL_MS = 500;

    /** The state of a member shows a broken connection within this time. */
    private static final long NOTICE_MS = 1_000;

    /** Subscribers that work confirm a list within this time. The others must not hold other services back. */
    private static final long BRIEF_MS = 20;

    private final Membership membership;
    private final MemberCalls calls;
    private final Registry registry;
    private final Propagation propagation;
    private final EventLoop loop;
    private final LogProgress log;

    public SubscriberReports(
            Membership membership,
            MemberCalls calls,
            Registry registry,
            Propagation propagation,
            ReturningSubscribers returning,
            EventLoop loop,
            LogProgress log) {
        this.log = log;
        this.membership = membership;
        this.calls = calls;
        this.registry = registry;
        this.propagation = propagation;
        this.loop = loop;
        membership.questions().answerWith(this::behindHere);
        returning.onJoin(new MemberDepartures(() -> membership.view().members(), loop, () -> {
            propagation.expectPolls();
            returning.onMemberLost();
        }));
    }

    @Override
    public CompletableFuture<Set<ServiceName>> behind(List<ServiceName> services) {
        List<String> connected = new ArrayList<>();
        for (MemberView member : membership.view().members()) {
            if (member.state() == MemberView.State.CONNECTED) {
                connected.add(member.name());
            } else if (!member.isKnown() && member.state() != MemberView.State.ENDED && !member.countsAsLost()) {
                return CompletableFuture.completedFuture(Set.copyOf(services));
            }
        }
        Set<ServiceName> inDoubt =
                services.stream().filter(propagation::isInDoubt).collect(Collectors.toSet());
        List<ServiceName> others =
                services.stream().filter(service -> !inDoubt.contains(service)).toList();
        return membership
                .questions()
                .ask(connected, others, log.committed())
                .thenApply(behind -> Sets.union(inDoubt, behind));
    }

    /** Answers {@link #behind} for the subscribers of this server. */
    private CompletableFuture<List<StoredServiceName>> behindHere(UnconfirmedServices asked) {
        return log.whenApplied(asked.getLogIndex(), BRIEF_MS)
                .thenCompose(isApplied -> isApplied
                        ? registry.whenPublished().thenCompose(published -> unconfirmed(asked.getServicesList()))
                        : CompletableFuture.completedFuture(asked.getServicesList()));
    }

    private CompletableFuture<List<StoredServiceName>> unconfirmed(List<StoredServiceName> services) {
        return EventLoop.concatenate(services.stream()
                .map(service -> propagation
                        .awaitConfirmations(StoredMapper.name(service), BRIEF_MS)
                        .thenApply(isConfirmed -> isConfirmed ? List.<StoredServiceName>of() : List.of(service)))
                .toList());
    }

    @Override
    public CompletableFuture<SubscriberReport> await(ServiceName service, long timeoutMs, boolean isDeregistration) {
        return propagation.includingReturning(
                service, timeoutMs, leftMs -> askMembers(service, leftMs, isDeregistration));
    }

    private CompletableFuture<SubscriberReport> askMembers(
            ServiceName service, long timeoutMs, boolean isDeregistration) {
        long startMs = loop.nowMs();
        long index = log.committed();
        List<String> connected = new ArrayList<>();
        List<CompletableFuture<SubscriberReport>> reports = new ArrayList<>();
        for (MemberView member : membership.view().members()) {
            switch (member.state()) {
                case CONNECTED -> connected.add(member.name());
                case COPYING, LOST -> reports.add(CompletableFuture.completedFuture(ofSilent(member)));
                case ENDED -> reports.add(CompletableFuture.completedFuture(SubscriberReport.GONE));
                case SELF -> {}
            }
        }
        ConfirmChangesRequest confirm = ConfirmChangesRequest.newBuilder()
                .setService(StoredMapper.name(service))
                .build();
        List<String> senders = isDeregistration ? List.of() : connected;
        CompletableFuture<String> confirmed = membership
                .feeds()
                .confirmed(service)
                .completeOnTimeout(
                        "not all servers have confirmed the changes in time", timeoutMs, TimeUnit.MILLISECONDS)
                .thenCombine(
                        calls.ask(senders, ClusterGrpc.getConfirmChangesMethod(), confirm, timeoutMs + CALL_MS),
                        SubscriberReports::problem);
        for (String name : connected) {
            reports.add(confirmed
                    .thenCompose(problem -> {
                        if (!problem.isEmpty()) {
                            return CompletableFuture.completedFuture(SubscriberReport.unknown(problem));
                        }
                        long leftMs = Math.max(1, timeoutMs - (loop.nowMs() - startMs));
                        return calls.ask(
                                        name,
                                        ClusterGrpc.getAwaitSubscribersMethod(),
                                        AwaitSubscribersRequest.newBuilder()
                                                .setService(StoredMapper.name(service))
                                                .setLogIndex(index)
                                                .setTimeoutMs(leftMs)
                                                .setSkipSilent(isDeregistration)
                                                .build(),
                                        leftMs + CALL_MS)
                                .thenApply(report -> report(name, report));
                    })
                    .exceptionallyCompose(failure -> afterFailedCall(name, startMs + timeoutMs)));
        }
        return Futures.all(reports).thenApply(SubscriberReport::sum);
    }

    private static SubscriberReport ofSilent(MemberView member) {
        return member.countsAsLost()
                ? SubscriberReport.lost(member.name())
                : SubscriberReport.unknown(
                        "server " + member.name() + " is not connected, so its subscribers are unknown."
                                + " Ask a member that can reach it, or try again when it has been unreachable"
                                + " for --partition-grace. If it is down permanently, call"
                                + " Operator/ForgetMember");
    }

    /** The first reason why not all members list all changes; empty if they do. */
    private static String problem(String here, Answers<ConfirmChangesResult> others) {
        if (!others.failed().isEmpty()) {
            return "server " + String.join(", ", others.failed()) + " did not respond in time";
        }
        return Stream.concat(Stream.of(here), others.values().stream().map(ConfirmChangesResult::getProblem))
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** A call can fail before the member's state shows that it has ended, and that its subscribers must be waited for. */
    private CompletableFuture<SubscriberReport> afterFailedCall(String member, long deadlineMs) {
        CompletableFuture<SubscriberReport> report = new CompletableFuture<>();
        loop.after(
                Math.max(0, Math.min(NOTICE_MS, deadlineMs - loop.nowMs())),
                () -> report.complete(SubscriberReport.unknown("server " + member + " did not respond in time")));
        return report;
    }

    /** Completes with an empty text when the other members list what this server's clients have registered, or with a problem. */
    CompletableFuture<String> confirmed(ConfirmChangesRequest request) {
        return membership.feeds().confirmed(StoredMapper.name(request.getService()));
    }

    CompletableFuture<List<SubscriptionView>> own(ServiceName service) {
        return propagation.subscriptionsTo(service);
    }

    /** Waits for the subscribers of this server on behalf of another member. */
    CompletableFuture<io.roster.proto.cluster.v1.SubscriberReport> ofThisServer(AwaitSubscribersRequest request) {
        ServiceName service = StoredMapper.name(request.getService());
        long deadlineMs = loop.nowMs() + request.getTimeoutMs();
        return log.whenApplied(request.getLogIndex(), request.getTimeoutMs())
                .thenCompose(isApplied -> {
                    if (!isApplied) {
                        return CompletableFuture.completedFuture(
                                SubscriberReport.unknown(
                                        "server "
                                                + membership
                                                        .view()
                                                        .members()
                                                        .get(0)
                                                        .name()
                                                + " has not applied the latest durable changes. If this lasts, check its connection to the leader, or stop it"));
                    }
                    // The commands of the log are on their way to the loop of the service.
                    return registry.whenPublished(service)
                            .thenCompose(published -> propagation.await(
                                    service,
                                    registry.snapshot(service).revision(),
                                    Math.max(1, deadlineMs - loop.nowMs()),
                                    request.getSkipSilent()));
                })
                .thenApply(report -> stored(report, propagation.cacheExpiry(service)));
    }

    private io.roster.proto.cluster.v1.SubscriberReport stored(SubscriberReport report, CacheExpiry cached) {
        PollingDelay delay = cached.delayAt(loop.nowMs());
        io.roster.proto.cluster.v1.SubscriberReport.Builder message =
                io.roster.proto.cluster.v1.SubscriberReport.newBuilder()
                        .setSubscribers(report.subscribers())
                        .setBehind(report.behind())
                        .setUnpolled(!propagation.mayBePolled())
                        .setCachedMs(delay.leftMs())
                        .setCachedBy(delay.clients())
                        .setProblem(report.problem());
        report.progress()
                .forEach(each -> message.addStates(SubscriberState.newBuilder()
                        .setState(each.state().name())
                        .setClientId(each.clientId())
                        .setAddress(each.address())
                        .setApp(each.app())
                        .addAllClusters(each.view().clusters())
                        .setHealthyOnly(each.view().healthyOnly())
                        .putAllMetadata(each.view().metadata())
                        .setPreferMetadata(each.view().prefersMetadata())
                        .setSentRevision(each.sentRevision())
                        .setBehindMs(each.behindMs())));
        return message.build();
    }

    private SubscriberReport report(String member, io.roster.proto.cluster.v1.SubscriberReport message) {
        return new SubscriberReport(
                message.getSubscribers(),
                message.getBehind(),
                message.getStatesList().stream()
                        .map(each -> new SubscriberProgress(
                                SubscriberProgress.State.valueOf(each.getState()),
                                member,
                                each.getClientId(),
                                each.getAddress(),
                                each.getApp(),
                                View.of(each.getClustersList(), each.getHealthyOnly())
                                        .withMetadata(each.getMetadataMap(), each.getPreferMetadata()),
                                each.getSentRevision(),
                                each.getBehindMs()))
                        .toList(),
                message.getProblem(),
                List.of(),
                !message.getUnpolled(),
                new CacheExpiry(loop.nowMs() + message.getCachedMs(), message.getCachedBy()));
    }
}
