// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.drain;

import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.Propagation;
import io.roster.proto.v1.SubscriberProgress;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.cluster.member.Members;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.RegistryException;
import io.roster.server.push.PollingDelay;
import io.roster.server.push.SubscriberReport;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.text.ErrorText;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The calls of the Operator service about the way of a change to the subscribers. Thread: any. */
public final class PropagationCalls {

    /** The longest time that a call may wait. HTTP connections without traffic are closed later. */
    static final long MAX_TIMEOUT_MS = 30_000;

    private static final long DEFAULT_TIMEOUT_MS = 10_000;

    /** How long clients have to confirm a list if the caller does not want to wait. */
    private static final long CONFIRMATION_MS = 300;

    private static final int MAX_WAITS = 100;

    private final AccessControl access;
    private final Registry registry;
    private final NativeDecoder decoder;
    private final Members members;
    private final io.roster.server.push.Propagation propagation;
    private final Budget waits;

    public PropagationCalls(
            AccessControl access,
            Registry registry,
            NativeDecoder decoder,
            Members members,
            io.roster.server.push.Propagation propagation) {
        this.access = access;
        this.registry = registry;
        this.decoder = decoder;
        this.members = members;
        this.propagation = propagation;
        this.waits = new Budget(
                "waits for subscribers", MAX_WAITS, registry.limits().memory().share(), "try again later");
    }

    public void addTo(UnaryMethods methods) {
        long epoch = registry.epoch();
        methods.later(OperatorGrpc.getGetPropagationMethod(), (request, caller) -> {
            ServiceName service = decoder.service(request.getService());
            access.authorize(caller, Role.OPERATE, service, "GetPropagation");
            waits.reserve(caller.budgetName(), 1);
            return awaitInPlace(caller, service, 0, CONFIRMATION_MS);
        });
        methods.later(OperatorGrpc.getWaitForPropagationMethod(), (request, caller) -> {
            ServiceName service = decoder.service(request.getService());
            if (request.getEpoch() != 0 && request.getEpoch() != epoch) {
                throw RegistryException.precondition("epoch: " + Long.toUnsignedString(request.getEpoch())
                        + " (expected: " + epoch + "; the server has restarted since)");
            }
            if (request.getRevision() < 0) {
                throw RegistryException.invalid(
                        "revision", Long.toUnsignedString(request.getRevision()), "a revision of the service");
            }
            long timeoutMs = timeoutMs(request.getTimeoutMs(), DEFAULT_TIMEOUT_MS);
            PollingWait polls = new PollingWait(registry, registry.nowMs() + timeoutMs);
            access.authorize(caller, Role.OPERATE, service, "WaitForPropagation");
            waits.reserve(caller.budgetName(), 1);
            return awaitInPlace(caller, service, request.getRevision(), timeoutMs)
                    .thenCompose(polls::finish);
        });
    }

    /** Checks the time that a request asks to wait; 0 stands for the default. */
    static long timeoutMs(long requested, long defaultMs) {
        if (requested < 0 || requested > MAX_TIMEOUT_MS) {
            throw RegistryException.invalid("timeout_ms", requested, ErrorText.RANGE.of(1, MAX_TIMEOUT_MS));
        }
        return requested == 0 ? defaultMs : requested;
    }

    /** Waits for a drain that is stored. If its caller has too many waits, the report is incomplete and says so. */
    CompletableFuture<Propagation> awaitDrain(Caller caller, ServiceName service, long timeoutMs) {
        try {
            waits.reserve(caller.budgetName(), 1);
        } catch (RegistryException full) {
            SubscriberReport unknown =
                    SubscriberReport.unknown("too many calls wait for subscribers, so this one did not wait");
            return CompletableFuture.completedFuture(message(registry.snapshot(service), unknown, PollingDelay.NONE));
        }
        return awaitInPlace(caller, service, 0, timeoutMs);
    }

    /** The same for a drain whose lane limits the number of waits. */
    CompletableFuture<Propagation> awaitDrainInLane(ServiceName service, long timeoutMs) {
        return await(service, registry.snapshot(service).revision(), timeoutMs);
    }

    /**
     * Waits until every subscriber has a revision, or a later one. Then it frees the caller's place.
     *
     * @param revision a revision of this server; 0 for the present one
     * @param timeoutMs when the report is made at the latest
     */
    private CompletableFuture<Propagation> awaitInPlace(
            Caller caller, ServiceName service, long revision, long timeoutMs) {
        return CompletableFuture.completedFuture(
                        revision == 0 ? registry.snapshot(service).revision() : revision)
                .thenCompose(wanted -> await(service, wanted, timeoutMs))
                .whenComplete((report, failure) -> waits.count(caller.budgetName(), -1));
    }

    private CompletableFuture<Propagation> await(ServiceName service, long revision, long timeoutMs) {
        // Another member may serve the old list during the wait, so that time does not count for clients that poll.
        PollingDelay atStart = propagation.pollingDelay(service);
        return propagation
                .await(service, revision, timeoutMs)
                .thenCombine(
                        members.subscribers().await(service, timeoutMs, /* isDeregistration= */ false),
                        (own, others) -> {
                            long published = registry.snapshot(service).revision();
                            SubscriberReport missing = published >= revision
                                    ? SubscriberReport.EMPTY
                                    : SubscriberReport.unknown("revision " + revision
                                            + " has not been published; the latest is " + published);
                            return message(
                                    registry.snapshot(service),
                                    SubscriberReport.sum(List.of(missing, own, others)),
                                    pollingDelay(service, atStart, others));
                        });
    }

    /** The longest delay on any member. */
    private PollingDelay pollingDelay(ServiceName service, PollingDelay atStart, SubscriberReport others) {
        PollingDelay cached =
                propagation.cacheExpiry(service).max(others.cached()).delayAt(registry.nowMs());
        return propagation.mayBePolled() || others.mayBePolled()
                ? cached.max(atStart).max(propagation.pollingDelay(service))
                : cached;
    }

    private static Propagation message(ServiceSnapshot current, SubscriberReport pushed, PollingDelay polling) {
        SubscriberReport report = SubscriberReport.sum(List.of(pushed, SubscriberReport.unknown(polling.problem())));
        Propagation.Builder message = Propagation.newBuilder()
                .setService(NativeEncoder.ref(current.service()))
                .setEpoch(current.epoch())
                .setRevision(current.revision())
                .setPublishedAtMs(current.publishedAtMs())
                .setComplete(report.isComplete())
                .setProblem(report.problem())
                .setPollingMs(pushed.isComplete() ? polling.leftMs() : 0)
                .setPollingClients(pushed.isComplete() ? polling.clients() : "")
                .addAllLostMembers(report.lostMembers())
                .setSubscribers(report.subscribers())
                .setBehind(report.behind());
        report.progress().forEach(each -> message.addProgress(progress(each)));
        return message.build();
    }

    private static SubscriberProgress progress(io.roster.server.push.SubscriberProgress progress) {
        return SubscriberProgress.newBuilder()
                .setState(SubscriberProgress.State.valueOf("STATE_" + progress.state()))
                .setClientId(progress.clientId())
                .setAddress(progress.address())
                .setApp(progress.app())
                .setView(NativeEncoder.view(progress.view()))
                .setSentRevision(progress.sentRevision())
                .setBehindMs(progress.behindMs())
                .setServer(progress.server())
                .build();
    }
}
