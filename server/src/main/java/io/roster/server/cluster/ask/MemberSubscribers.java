// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.ask;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import io.roster.proto.cluster.v1.Answer;
import io.roster.proto.cluster.v1.Question;
import io.roster.proto.cluster.v1.Subscriber;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.RemoteClients;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import io.roster.server.loop.EventLoop;
import io.roster.server.push.SubscriptionView;
import io.roster.server.storage.StoredMapper;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The subscribers that other members have. Stateless; thread: any. */
public final class MemberSubscribers {
    private static final long TIMEOUT_MS = 3_000;

    private MemberSubscribers() {}

    /** Asks members. One that does not answer in time, or is too old for the question, is left out. */
    public static CompletableFuture<List<SubscriptionView>> ask(
            MemberCalls calls, List<String> members, ServiceName service) {
        Question question = Question.newBuilder()
                .setSubscribersOf(StoredMapper.name(service))
                .build();
        List<CompletableFuture<List<SubscriptionView>>> lists = new ArrayList<>();
        calls.all().forEach((member, transport) -> {
            if (members.contains(member)) {
                RemoteClients home = new RemoteClients(member, heartbeat -> {});
                lists.add(transport
                        .ask(question, TIMEOUT_MS)
                        .thenApply(all ->
                                List.copyOf(Lists.transform(all, each -> view(home, service, each.getSubscriber()))))
                        .exceptionally(failure -> List.of()));
            }
        });
        return EventLoop.concatenate(lists);
    }

    private static SubscriptionView view(RemoteClients home, ServiceName service, Subscriber sent) {
        ClientInfo info =
                new ClientInfo(sent.getProtocol(), sent.getAddress(), sent.getApp(), sent.getSdk(), Map.of(), 0);
        return new SubscriptionView(
                home.describe(sent.getClientId(), info),
                service,
                View.of(sent.getClustersList(), sent.getHealthyOnly()),
                sent.getSentRevision(),
                sent.getPending());
    }

    static Iterator<Answer> answers(List<SubscriptionView> own) {
        return Iterators.transform(
                own.iterator(),
                each -> Answer.newBuilder()
                        .setSubscriber(Subscriber.newBuilder()
                                .setClientId(each.client().id())
                                .setProtocol(each.client().info().protocol())
                                .setAddress(each.client().info().address())
                                .setApp(each.client().info().app())
                                .setSdk(each.client().info().sdk())
                                .addAllClusters(each.view().clusters())
                                .setHealthyOnly(each.view().healthyOnly())
                                .setSentRevision(each.sentRevision())
                                .setPending(each.isPending()))
                        .build());
    }
}
