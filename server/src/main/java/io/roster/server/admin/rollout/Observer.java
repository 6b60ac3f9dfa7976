// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.roster.proto.cluster.v1.ObserveInstancesRequest;
import io.roster.proto.cluster.v1.ObservedInstances;
import io.roster.proto.cluster.v1.ObservedListeners;
import io.roster.proto.storage.v1.StoredConfigKey;
import io.roster.server.admin.api.AdminContext;
import io.roster.server.admin.configs.ConfigOperations;
import io.roster.server.cluster.ask.ListenerMapper;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.config.ConfigKey;
import io.roster.server.storage.ConfigMapper;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Collects an {@link Observation} from all members, and answers their questions. It asks for the listeners first and
 * then for their instances, which may be registered with other members. Thread: any.
 */
public final class Observer {

    private static final String LISTENERS = "ObserveListeners";
    private static final String INSTANCES = "ObserveInstances";

    /** Keeps the scans for one rollout to a few percent of a core. */
    private static final int SCANNED_PER_MS = 100;

    private final AdminContext context;
    private final ConfigOperations configs;
    private final OtherServers others;
    private final LocalEvidence own;

    public Observer(AdminContext context, ConfigOperations configs) {
        this.context = context;
        this.configs = configs;
        this.others = context.members().others();
        this.own = new LocalEvidence(context, configs);
        others.answer(
                LISTENERS,
                sent -> own.listeners(ConfigMapper.key(ListenerMapper.parse(StoredConfigKey.parser(), sent)))
                        .thenApply(Message::toByteArray));
        others.answer(
                INSTANCES,
                sent -> own.instances(ListenerMapper.parse(ObserveInstancesRequest.parser(), sent))
                        .thenApply(Message::toByteArray));
    }

    /** Members that do not answer within a few seconds are named as silent. */
    public CompletableFuture<Observation> observe(ConfigKey key) {
        return askAll(LISTENERS, ConfigMapper.stored(key), ObservedListeners.parser(), own.listeners(key))
                .thenCompose(listeners -> {
                    ObservationBuilder builder = new ObservationBuilder(
                            configs.all(),
                            key,
                            listeners,
                            context.registry().clock().rising().nowMs());
                    ObserveInstancesRequest request = builder.request();
                    return askAll(INSTANCES, request, ObservedInstances.parser(), own.instances(request))
                            .thenApply(instances -> builder.build(instances, goneMembers()));
                });
    }

    /** The least time between two observations of a configuration: each one scans the registry. */
    public long pauseMs() {
        return context.registry().stats().claims() / SCANNED_PER_MS;
    }

    private Set<String> goneMembers() {
        return context.members().all().stream()
                .filter(member -> member.state() == MemberView.State.ENDED || member.countsAsLost())
                .map(MemberView::name)
                .collect(Collectors.toSet());
    }

    private <A> CompletableFuture<Answers<A>> askAll(
            String method, Message request, Parser<A> parser, CompletableFuture<A> local) {
        return others.call(method, request.toByteArray())
                .thenCombineAsync(
                        local,
                        (answers, here) -> answers.map((member, sent) -> ListenerMapper.parse(parser, sent))
                                .withOwn(here),
                        configs.searches());
    }
}
