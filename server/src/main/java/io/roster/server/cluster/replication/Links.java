// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.proto.cluster.v1.Beacon;
import io.roster.proto.cluster.v1.FormerClaims;
import io.roster.server.cluster.member.Member;
import io.roster.server.cluster.member.MemberList;
import io.roster.server.loop.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The incoming replication streams: one {@link Link} for each other member. Confined to its loop, except where a method
 * says otherwise.
 */
public final class Links {

    private final EventLoop loop;
    private final Function<Member, MemberTransport> transports;
    private final LinkContext context;
    private final List<Link> links = new ArrayList<>();

    /** The links to servers that have left the cluster, until their clients have ended. */
    private final List<Link> former = new ArrayList<>();

    private final CatchUp catchUp;
    private final HeldCopies held;

    Links(List<Member> others, Function<Member, MemberTransport> transports, LinkContext context) {
        this.loop = context.loop();
        this.transports = transports;
        this.context = context;
        this.catchUp = new CatchUp(loop, () -> links);
        this.held = new HeldCopies(context, links);
        others.forEach(this::addLink);
    }

    /** Connects. Completes when each member's registrations are applied: from it, its peers or the disk. Any thread. */
    CompletableFuture<?> start(Map<String, List<FormerClaims>> saved) {
        SecondHandCopies secondHand = new SecondHandCopies(loop, links, saved);
        var applied = CompletableFuture.allOf(
                        links.stream().map(Link::firstCopy).toArray(CompletableFuture<?>[]::new))
                .thenComposeAsync(tried -> secondHand.ask(), loop::execute);
        links.forEach(Link::start);
        loop.every(HeldCopies.ASK_MS, held::ask);
        return applied;
    }

    List<Link> present() {
        return links;
    }

    Stream<Link> withFormer() {
        return Stream.concat(links.stream(), former.stream());
    }

    void update(MemberList next) {
        for (Link link : List.copyOf(links)) {
            if (!next.hasOther(link.member().name())) {
                links.remove(link);
                former.add(link);
                link.leaving(true);
            }
        }
        for (Member member : next.others()) {
            if (links.stream().noneMatch(link -> link.member().equals(member))) {
                addAgain(member);
            }
        }
    }

    private void addAgain(Member member) {
        for (Link link : former) {
            if (link.member().equals(member)) {
                former.remove(link);
                links.add(link);
                link.leaving(false);
                return;
            }
        }
        addLink(member).start();
    }

    private Link addLink(Member other) {
        Link link = new Link(other, transports.apply(other), context);
        links.add(link);
        return link;
    }

    void closeUnneeded() {
        former.stream().filter(link -> !link.isNeeded()).forEach(Link::close);
        former.removeIf(link -> !link.isNeeded());
    }

    /** A member has connected to this server, so this one can connect to it. Any thread. */
    void onFollower(String member, long epoch) {
        loop.execute(() -> links.stream()
                .filter(link -> link.member().name().equals(member))
                .forEach(link -> link.onCalled(epoch)));
    }

    /**
     * A member will not return: see {@link Link#forget}. Any thread.
     *
     * @return completes with false if it is connected or unknown
     */
    public CompletableFuture<Boolean> forget(String member) {
        return CompletableFuture.supplyAsync(
                () -> links.stream()
                        .filter(link -> link.member().name().equals(member))
                        .anyMatch(Link::forget),
                loop::execute);
    }

    /** Learns which members have ended, and which ones an operator has had another server forget. */
    void learnFromOthers() {
        for (Link link : links) {
            if (isConnectedElsewhere(link.member())) {
                continue;
            }
            if (isReported(link, Beacon::getForgottenList)) {
                link.forget();
            }
            if (isReported(link, Beacon::getEndedList)) {
                link.runs().lost().onEndedElsewhere();
            }
        }
    }

    private boolean isReported(Link link, Function<Beacon, List<String>> names) {
        return links.stream()
                .anyMatch(other ->
                        names.apply(other.beacon()).contains(link.member().name()));
    }

    /** Answers the questions of other members. Any thread. */
    public MemberAnswers answers() {
        return new MemberAnswers(loop, this::withFormer, held);
    }

    /** See {@link CatchUp#await}. Any thread. */
    public CompletableFuture<Boolean> catchUp() {
        return CompletableFuture.completedFuture(catchUp).thenComposeAsync(CatchUp::await, loop::run);
    }

    /** See {@link CatchUp#awaitConnected}. Any thread. */
    public CompletableFuture<Boolean> catchUpWithConnected() {
        return CompletableFuture.completedFuture(catchUp).thenComposeAsync(CatchUp::awaitConnected, loop::run);
    }

    List<String> names(Predicate<Link> wanted) {
        return links.stream().filter(wanted).map(link -> link.member().name()).toList();
    }

    /** Whether another member still receives registrations from this one: then only the connection to it is broken. */
    boolean isConnectedElsewhere(Member member) {
        return links.stream().anyMatch(link -> link.connectedMembers().contains(member.name()));
    }
}
