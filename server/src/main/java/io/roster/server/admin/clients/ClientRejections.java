// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.clients;

import com.google.common.collect.Iterables;
import com.google.protobuf.Empty;
import io.roster.proto.v1.RejectedClient;
import io.roster.proto.v1.RejectedClientList;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.Encoding;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.Question;
import io.roster.server.core.model.ServiceName;
import io.roster.server.security.AccessControl;
import io.roster.server.security.RejectedClients;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.text.Host;
import io.roster.server.text.ListingText;
import io.roster.server.text.Sentence;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects the {@link RejectedClients} of all members, as far as a caller may see them. Thread: any. */
public final class ClientRejections {

    private static final int MAX_LISTED = 100;
    private static final int MAX_EXPLAINED = 3;

    /** The calls that use this have other results, which a silent member must not delay for long. */
    private static final long TIMEOUT_MS = 2_000;

    private static final Comparator<RejectedClient> ORDER = Comparator.comparing(
                    (RejectedClient each) -> each.getUser().isEmpty())
            .thenComparing(RejectedClient::getHost)
            .thenComparing(each -> each.getService().getName());

    private final AccessControl access;
    private final Question<Empty, RejectedClientList> question;

    public ClientRejections(AccessControl access, OtherServers others) {
        this.access = access;
        this.question = new Question<>(
                others,
                "RejectedClients",
                Encoding.of(Empty.parser()),
                Encoding.of(RejectedClientList.parser()),
                any -> CompletableFuture.completedFuture(own()));
    }

    /**
     * The clients that are rejected repeatedly; empty if there are none.
     *
     * @param namespace empty for all. A client without a service may belong to any.
     */
    public CompletableFuture<Optional<RejectedClientList>> repeated(
            Caller caller, String namespace, boolean isWholeCluster) {
        return visible(caller, isWholeCluster).thenApply(all -> {
            List<RejectedClient> found = all.filter(each -> each.getCount() >= RejectedClients.REPEATED)
                    .filter(each -> namespace.isEmpty()
                            || !each.hasService()
                            || each.getService().getNamespace().equals(namespace))
                    .toList();
            return found.isEmpty()
                    ? Optional.empty()
                    : Optional.of(RejectedClientList.newBuilder()
                            .addAllClients(Iterables.limit(found, MAX_LISTED))
                            .setTotal(found.size())
                            .build());
        });
    }

    /** The rejections that may concern an instance: first those from its address, then others of its service. */
    public CompletableFuture<List<Sentence>> about(Caller caller, ServiceName service, String ip) {
        return visible(caller, true)
                .thenApply(all -> all.filter(each ->
                                each.hasService() ? service(each).equals(service) : Host.same(each.getHost(), ip))
                        .sorted(Comparator.comparing(each -> !Host.same(each.getHost(), ip)))
                        .limit(MAX_EXPLAINED)
                        .map(each -> (each.hasService()
                                        ? ListingText.REGISTRATION_REJECTED
                                        : ListingText.CLIENT_REJECTED)
                                .of(each.getHost(), each.getCount(), each.getReason()))
                        .toList());
    }

    /** Clients try one member after the other, so their counts are added. */
    private CompletableFuture<Stream<RejectedClient>> visible(Caller caller, boolean isWholeCluster) {
        Predicate<ServiceName> operated = access.permitted(caller, Role.OPERATE);
        boolean operatesAll = access.authenticator().current(caller).mayEverywhere(Role.OPERATE);
        CompletableFuture<Answers<RejectedClientList>> asked = isWholeCluster
                ? question.askOthersWithin(Empty.getDefaultInstance(), TIMEOUT_MS)
                : CompletableFuture.completedFuture(Answers.none());
        return asked.thenApply(others -> others.withOwn(own()).values().stream()
                .flatMap(list -> list.getClientsList().stream())
                .filter(each -> each.hasService() ? operated.test(service(each)) : operatesAll)
                .collect(Collectors.toMap(
                        each -> List.of(each.getHost(), each.getUser(), each.getService()),
                        each -> each,
                        (first, second) -> first.toBuilder()
                                .setCount(first.getCount() + second.getCount())
                                .build()))
                .values()
                .stream()
                .sorted(ORDER));
    }

    private RejectedClientList own() {
        RejectedClientList.Builder list = RejectedClientList.newBuilder();
        access.rejected().current().forEach(each -> {
            RejectedClient.Builder client = list.addClientsBuilder()
                    .setHost(each.host())
                    .setUser(each.user())
                    .setCause(each.cause().name().toLowerCase(Locale.ROOT))
                    .setReason(each.reason())
                    .setCount(each.count());
            ServiceName service = each.service();
            if (service != null) {
                client.setService(NativeEncoder.ref(service));
            }
        });
        return list.build();
    }

    private static ServiceName service(RejectedClient client) {
        ServiceRef service = client.getService();
        return new ServiceName(service.getNamespace(), service.getGroup(), service.getName());
    }
}
