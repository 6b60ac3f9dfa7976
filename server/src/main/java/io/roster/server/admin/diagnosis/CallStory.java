// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.roster.proto.v1.WhyResponse;
import io.roster.proto.v1.WhyResponse.Verdict;
import io.roster.server.admin.api.AdminContext;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.client.ClientInfo;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.IpNetwork;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Applications;
import io.roster.server.core.state.ChangeReason;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.ListChange;
import io.roster.server.core.state.ServiceHistory;
import io.roster.server.health.probe.AddressProblem;
import io.roster.server.push.Deliveries;
import io.roster.server.push.SubscriptionView;
import io.roster.server.text.Text;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What one server knows about one call from a program to an instance of a service. Used once, by one thread. */
final class CallStory {

    /** The most programs of the caller whose deliveries are named: the slowest ones. */
    private static final int MAX_PROGRAMS = 5;

    /** The audit log has an operator's change within this time. */
    private static final long AUDIT_MS = 2_000;

    private final AdminContext context;
    private final HealthOperations health;
    private final InstanceKey address;
    private final String caller;
    private final long atMs;
    private final WhyResponse.Builder story;

    /** How the change has reached one program. The times are 0 for what has not happened. */
    private record Way(String address, long sentMs, long confirmedMs, boolean isAwaited) {}

    CallStory(AdminContext context, HealthOperations health, InstanceKey address, String caller, long atMs) {
        InetAddress ip = IpNetwork.literal(caller);
        this.context = context;
        this.health = health;
        this.address = address;
        this.caller = ip == null ? caller : ip.getHostAddress();
        this.atMs = atMs;
        this.story = WhyResponse.newBuilder().setAtMs(atMs);
    }

    static boolean isAt(InstanceKey address, InstanceKey key) {
        return key.port() == address.port() && key.ip().equals(address.ip());
    }

    private static boolean takesCalls(@Nullable Instance listed) {
        return listed != null && listed.takesCalls();
    }

    /** The story has no changes if this server knows nothing of the instance. */
    WhyResponse write(
            ServiceHistory history,
            List<ClaimView> claims,
            List<Deliveries.OfService> deliveries,
            List<SubscriptionView> subscriptions) {
        story.setService(NativeEncoder.ref(history.service()));
        List<ListChange> turns = history.changes().stream()
                .filter(each -> isAt(address, each.key()) && takesCalls(each.before()) != takesCalls(each.after()))
                .toList();
        ListChange last = Iterables.find(turns, each -> each.atMs() <= atMs, null);
        ListChange next = Iterables.find(Lists.reverse(turns), each -> each.atMs() > atMs, null);
        List<ListChange> around = Stream.of(last, next).filter(Objects::nonNull).toList();
        around.forEach(each -> story.addChangesBuilder().setAtMs(each.atMs()).setText(text(history.service(), each)));
        story.setFirstHand(
                around.isEmpty()
                        ? claims.stream()
                                .anyMatch(claim -> !claim.registration().isRemote())
                        : around.stream().allMatch(each -> each.reason() != ChangeReason.REMOVED_ELSEWHERE));
        boolean wasListed = last != null
                ? takesCalls(last.after())
                : next != null
                        ? takesCalls(next.before())
                        : claims.stream().anyMatch(claim -> claim.effective().takesCalls());
        if (around.isEmpty() && !claims.isEmpty()) {
            story.addChangesBuilder()
                    .setAtMs(history.knownSinceMs())
                    .setText("the instance has been " + (wasListed ? "in" : "out of")
                            + " traffic since at least this time");
        }
        List<SubscriptionView> own = subscriptions.stream()
                .filter(each -> caller.equals(Text.host(each.client().info().address()))
                        || caller.equals(Applications.of(each.client())))
                .toList();
        if (last == null && atMs < history.knownSinceMs()) {
            verdict(Verdict.VERDICT_UNSPECIFIED, "The server does not know the list of that time any more.");
        } else if (wasListed) {
            subscribed(own);
            verdict(Verdict.VERDICT_LISTED, "The instance was in the list. " + whileListed(next, claims));
        } else if (last == null) {
            subscribed(own);
            verdict(
                    own.isEmpty() ? Verdict.VERDICT_NOT_SUBSCRIBED : Verdict.VERDICT_OWN_CACHE,
                    "No list of that time offered the instance. The caller had the address from a cache of its own.");
        } else {
            afterLoss(last, deliveries, own);
        }
        return story.build();
    }

    private void verdict(Verdict verdict, String text) {
        story.setVerdict(verdict).setText(text);
    }

    private void subscribed(List<SubscriptionView> own) {
        own.stream()
                .map(each -> each.client().info())
                .distinct()
                .limit(MAX_PROGRAMS)
                .forEach(client -> story.addDeliveriesBuilder()
                        .setAtMs(client.connectedAtMs())
                        .setText(client.address() + " connected; it subscribes to the service"));
    }

    private String whileListed(@Nullable ListChange next, List<ClaimView> claims) {
        for (ClaimView claim : claims) {
            AddressProblem problem = health.doctor().of(claim.registration());
            if (problem != null && problem.isUnreachable()) {
                return "The connection was probably refused: " + problem.text() + '.';
            }
        }
        ChangeReason reason = next == null ? ChangeReason.REGISTERED : next.reason();
        return switch (reason) {
            case CRASHED, LOST, EXPIRED, HEARTBEATS_MISSING, CHECK_FAILED ->
                "It may have failed already and refused the connection: the server noticed a failure later.";
            case DEREGISTERED -> "If it refused the connection, its program stopped listening before it deregistered.";
            default -> "The registry knows of no fault. Look at the instance, and at the network between both.";
        };
    }

    private void afterLoss(ListChange loss, List<Deliveries.OfService> deliveries, List<SubscriptionView> own) {
        Set<String> addresses =
                own.stream().map(each -> each.client().info().address()).collect(Collectors.toSet());
        Map<String, Way> ways = new TreeMap<>();
        for (Deliveries.OfService part : deliveries) {
            // An heir has revisions of its own.
            boolean isOwn = part.service().namespace().equals(story.getService().getNamespace());
            for (Deliveries.Sent sent : part.sent()) {
                if ((isOwn ? sent.revision() >= loss.revision() : sent.sentMs() >= loss.atMs())
                        && (addresses.contains(sent.address())
                                || caller.equals(sent.app())
                                || caller.equals(Text.host(sent.address())))) {
                    // A client that confirms a later list has this change, too.
                    ways.merge(
                            sent.address(),
                            new Way(
                                    sent.address(),
                                    Math.max(loss.atMs(), sent.sentMs()),
                                    sent.confirmedMs(),
                                    sent.isAwaited()),
                            (first, later) -> first.confirmedMs() != 0
                                    ? first
                                    : new Way(first.address(), first.sentMs(), later.confirmedMs(), first.isAwaited()));
                }
            }
        }
        own.stream()
                .filter(SubscriptionView::isPending)
                .map(each -> each.client().info().address())
                .forEach(each -> ways.putIfAbsent(each, new Way(each, 0, 0, true)));
        if (deliveries.stream().anyMatch(part -> part.knownSinceMs() >= loss.atMs())) {
            verdict(
                    Verdict.VERDICT_UNSPECIFIED,
                    "The instance was out of traffic. The server has forgotten when the caller got that list.");
        } else if (!ways.isEmpty()) {
            List<Way> slowest = ways.values().stream()
                    .sorted(Comparator.comparing(this::verdictOf).reversed())
                    .limit(MAX_PROGRAMS)
                    .toList();
            slowest.forEach(this::describe);
            Verdict verdict = verdictOf(slowest.get(0));
            verdict(
                    verdict,
                    switch (verdict) {
                        case VERDICT_OWN_CACHE ->
                            "The caller had confirmed the new list before the call. It has used a cache of its own.";
                        case VERDICT_UNCONFIRMED ->
                            "The new list was sent before the call, and the caller was not asked to confirm it. Unless it stood still, it has used a cache of its own.";
                        default -> "The new list was still on its way to the caller.";
                    });
        } else if (own.isEmpty()) {
            verdict(
                    Verdict.VERDICT_NOT_SUBSCRIBED,
                    "The instance was out of traffic, but the caller had no subscription that could bring the change. It polls, or it was disconnected.");
        } else {
            subscribed(own);
            boolean wasAway = own.stream().anyMatch(each -> each.client().info().connectedAtMs() > atMs);
            verdict(
                    wasAway ? Verdict.VERDICT_NOT_SUBSCRIBED : Verdict.VERDICT_OWN_CACHE,
                    wasAway
                            ? "The instance was out of traffic, but the caller connected only after the call. Until then it had its last list."
                            : "The caller subscribed when the instance was out of traffic already. It has used a cache of its own.");
        }
    }

    private Verdict verdictOf(Way way) {
        if (way.confirmedMs() != 0) {
            return way.confirmedMs() <= atMs ? Verdict.VERDICT_OWN_CACHE : Verdict.VERDICT_LIST_ON_ITS_WAY;
        }
        return way.isAwaited() || way.sentMs() > atMs ? Verdict.VERDICT_LIST_ON_ITS_WAY : Verdict.VERDICT_UNCONFIRMED;
    }

    private void describe(Way way) {
        if (way.sentMs() == 0) {
            story.addDeliveriesBuilder()
                    .setAtMs(System.currentTimeMillis())
                    .setText(way.address() + " does not read; the new list still waits");
            return;
        }
        story.addDeliveriesBuilder()
                .setAtMs(way.sentMs())
                .setText(way.address() + " was sent the new list"
                        + (way.isAwaited() && way.confirmedMs() == 0 ? ", and has not confirmed it" : ""));
        if (way.confirmedMs() != 0) {
            story.addDeliveriesBuilder()
                    .setAtMs(Math.max(way.sentMs(), way.confirmedMs()))
                    .setText(way.address() + " confirmed it");
        }
    }

    private String text(ServiceName service, ListChange change) {
        ClientInfo client = change.client();
        String who = "client " + change.clientId()
                + (client != null && Applications.isName(client.app()) ? " (" + client.app() + ')' : "");
        return (takesCalls(change.after()) ? "the instance came into traffic: " : "the instance left traffic: ")
                + switch (change.reason()) {
                    case REGISTERED, SLOW_START ->
                        (takesCalls(change.after()) ? "registered by " : "changed by ") + who;
                    case DEREGISTERED -> "deregistered by " + who;
                    case LOST -> who + " was lost";
                    case EXPIRED, HEARTBEATS_MISSING -> "its heartbeats were missing";
                    case CRASHED -> "its program has crashed";
                    case REPLACED -> "another client serves the address";
                    case REMOVED_ELSEWHERE -> "removed by another server";
                    case HEARTBEATS_RETURNED -> "its heartbeats have returned";
                    case CHECK_FAILED -> "its health check fails";
                    case CHECK_PASSED -> "its health check passes";
                    case OVERRIDDEN -> "changed by an operator" + operator(service, change.atMs());
                };
    }

    private String operator(ServiceName service, long changedMs) {
        return context.access().recentEvents().stream()
                .filter(event -> !event.isRefused()
                        && event.on().equals(service.toString())
                        && Math.abs(event.atMs() - changedMs) < AUDIT_MS)
                .min(Comparator.comparingLong(event -> Math.abs(event.atMs() - changedMs)))
                .map(event -> " (" + event.caller() + " from " + Text.host(event.from()) + ')')
                .orElse("");
    }
}
