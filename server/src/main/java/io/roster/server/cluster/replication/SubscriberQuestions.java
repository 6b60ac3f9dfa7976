// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.proto.cluster.v1.UnconfirmedServices;
import io.roster.proto.storage.v1.StoredServiceName;
import io.roster.server.core.model.ServiceName;
import io.roster.server.loop.EventLoop;
import io.roster.server.storage.format.StoredMapper;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Asks other members in which services their subscribers are behind. Question and answer travel in the feeds, behind the changes that
 * they are about, which costs far less than calls of their own. Thread: any.
 */
public final class SubscriberQuestions {

    private final Feeds feeds;

    /** Until {@link #answerWith} is called, all subscribers count as behind. */
    private volatile Function<UnconfirmedServices, CompletableFuture<List<StoredServiceName>>> own =
            question -> CompletableFuture.completedFuture(question.getServicesList());

    SubscriberQuestions(Feeds feeds) {
        this.feeds = feeds;
    }

    /** Sets how this server finds the services of a question in which its subscribers are behind. */
    public void answerWith(Function<UnconfirmedServices, CompletableFuture<List<StoredServiceName>>> behind) {
        own = behind;
    }

    CompletableFuture<UnconfirmedServices> answer(UnconfirmedServices question) {
        return own.apply(question)
                .thenApply(behind -> UnconfirmedServices.newBuilder()
                        .setNumber(question.getNumber())
                        .addAllServices(behind)
                        .build());
    }

    /** The services in which a subscriber of these members is behind; all of them if a member does not answer soon. */
    public CompletableFuture<Set<ServiceName>> ask(List<String> members, List<ServiceName> services, long logIndex) {
        return EventLoop.concatenate(services.stream().collect(Collectors.groupingBy(feeds::of)).entrySet().stream()
                        .map(part -> ask(part.getKey(), members, part.getValue(), logIndex))
                        .toList())
                .thenApply(behind -> behind.stream().map(StoredMapper::name).collect(Collectors.toSet()));
    }

    private static CompletableFuture<List<StoredServiceName>> ask(
            Feed feed, List<String> members, List<ServiceName> services, long logIndex) {
        UnconfirmedServices.Builder question = UnconfirmedServices.newBuilder().setLogIndex(logIndex);
        services.forEach(service -> question.addServices(StoredMapper.name(service)));
        return CompletableFuture.completedFuture(question)
                .thenComposeAsync(
                        built -> feed.ask(members, built), feed.shard().loop()::execute);
    }
}
