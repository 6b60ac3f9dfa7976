// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.roster.proto.cluster.v1.ObserveInstancesRequest;
import io.roster.proto.cluster.v1.ObservedInstance;
import io.roster.proto.cluster.v1.ObservedInstances;
import io.roster.proto.cluster.v1.ObservedListeners;
import io.roster.server.admin.rollout.Observation.Ending;
import io.roster.server.admin.rollout.Observation.Listener;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.rpc.ListenerMapper;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigState;
import io.roster.server.config.Delivery;
import io.roster.server.config.ListenerEndings;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.ListenerSession;
import io.roster.server.config.ListeningClient;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Joins the answers of the members to one {@link Observation}. Used by one thread at a time. */
final class ObservationBuilder {

    private static final long ENDINGS_MS = 600_000;

    /** An application may close its connections before it deregisters, and the clocks of members differ. */
    private static final long TOLERANCE_MS = 2_000;

    private final ConfigState state;
    private final ConfigKey key;
    private final PollSessions sessions = new PollSessions();
    private final Map<SessionKey, Listener> listeners = new LinkedHashMap<>();
    private final List<Ending> endings = new ArrayList<>();
    private final Set<String> silent = new TreeSet<>();
    private final Set<String> unsettled = new TreeSet<>();
    private final Set<ListenerIdentity> clients = new HashSet<>();
    private final InstanceOwners owners;

    private record SessionKey(ListenerIdentity client, String id) {}

    ObservationBuilder(ConfigState state, ConfigKey key, Answers<ObservedListeners> answers, long nowMs) {
        this.state = state;
        this.key = key;
        addSilent(answers);
        ListMultimap<String, ListeningClient> byNamespace = ArrayListMultimap.create();
        List<ListenerEndings.Ending> ended = new ArrayList<>();
        answers.byServer().forEach((member, answer) -> {
            if (!answer.getComplete()) {
                unsettled.add(member.isEmpty() ? "this server" : member);
            }
            answer.getListenersList()
                    .forEach(each -> byNamespace.put(each.getNamespace(), ListenerMapper.listener(each.getClient())));
            answer.getEndingsList().forEach(each -> ended.add(ListenerMapper.ending(each)));
        });
        ended.sort(Comparator.comparingLong(ListenerEndings.Ending::atMs));
        ended.forEach(each -> addEnding(each, nowMs));
        byNamespace
                .asMap()
                .forEach((namespace, all) -> all.stream()
                        .filter(ListeningClient.notReplacedIn(all.stream()))
                        .forEach(each -> addListener(namespace, each)));
        owners = new InstanceOwners(clients);
    }

    /** Asks for the instances that may belong to the listeners. */
    ObserveInstancesRequest request() {
        ObserveInstancesRequest.Builder request = ObserveInstancesRequest.newBuilder()
                .addAllNamespaces(clients.stream()
                        .map(ListenerIdentity::namespace)
                        .distinct()
                        .toList())
                .addAllAddresses(owners.addresses())
                .addAllProcesses(owners.processes());
        endings.stream()
                .filter(each -> each.kind() == ListenerSession.End.BROKEN)
                .findFirst()
                .ifPresent(oldest -> request.setDeregisteredSinceMs(oldest.atMs() - Rules.RESTART_MS));
        return request.build();
    }

    /** @param gone the members whose clients have had to move: they do not run, or count as lost */
    Observation build(Answers<ObservedInstances> answers, Set<String> gone) {
        addSilent(answers);
        unsettled.addAll(Sets.difference(silent, gone));
        List<ObservedInstance> present = InstanceFinder.sorted(answers);
        List<ObservedInstance> past = answers.values().stream()
                .flatMap(each -> each.getDeregisteredList().stream())
                .toList();
        InstanceOwners.Matches registered = owners.match(present, past);
        var deregistered = owners.match(past, present).owned();
        // Clients with one identity share their list: there may be thousands behind a proxy.
        Map<ListenerIdentity, Registrations> registrations =
                Maps.toMap(clients, client -> Registrations.of(client, registered));
        return new Observation(
                Stream.concat(Stream.of(key), state.heirs(key))
                        .map(ConfigKey::namespace)
                        .collect(Collectors.toSet()),
                listeners.values().stream()
                        .map(each -> new Listener(
                                each.client(),
                                each.session(),
                                each.isEligible(),
                                each.isWithoutSecrets(),
                                each.delivery(),
                                registrations.getOrDefault(each.client(), Registrations.NONE)))
                        .toList(),
                endings.stream()
                        .map(each -> orderlyIfAnnounced(
                                each, registered.owned().get(each.client()), deregistered.get(each.client())))
                        .toList(),
                List.copyOf(silent),
                List.copyOf(unsettled));
    }

    private void addSilent(Answers<?> answers) {
        silent.addAll(answers.failed());
        silent.addAll(answers.disconnected());
    }

    private void addEnding(ListenerEndings.Ending ending, long nowMs) {
        ListenerSession session = sessions.of(ending);
        if (nowMs - ending.atMs() <= ENDINGS_MS) {
            endings.add(new Ending(ending.client(), session, ending.delivery(), ending.kind(), ending.atMs()));
            clients.add(ending.client());
        }
    }

    private void addListener(String namespace, ListeningClient listener) {
        ListenerIdentity client = listener.client().identity(namespace);
        ListenerSession session = sessions.of(client, listener.session());
        boolean isEligible = state.isOutranked(state.resolve(key.in(namespace), listener.client()), key);
        listeners.merge(
                new SessionKey(client, session.id()),
                new Listener(
                        client,
                        session,
                        isEligible,
                        listener.isWithoutSecrets(),
                        listener.delivery().withoutInheritedRestart(),
                        Registrations.NONE),
                ObservationBuilder::decisive);
        clients.add(client);
    }

    /** A process may have two watches, of which the older one may be dead. A rejection on either counts. */
    private static Listener decisive(Listener one, Listener other) {
        Listener newer = one.session().sinceMs() > other.session().sinceMs() ? one : other;
        return Stream.of(one, other)
                .filter(each -> each.delivery().state() == Delivery.State.REJECTED
                        && each.delivery().revision() == newer.delivery().revision())
                .findFirst()
                .orElse(newer);
    }

    /** Most applications deregister or are drained when they shut down, but do not close their Nacos configuration client. */
    private static Ending orderlyIfAnnounced(
            Ending ending, List<ObservedInstance> registered, List<ObservedInstance> deregistered) {
        long fromMs = Math.max(ending.session().sinceMs(), ending.atMs() - Rules.RESTART_MS);
        boolean isDeregistered = deregistered.stream()
                .mapToLong(ObservedInstance::getDeregisteredAtMs)
                .anyMatch(atMs -> atMs >= fromMs && atMs <= ending.atMs() + TOLERANCE_MS);
        boolean isDrained = !registered.isEmpty() && registered.stream().allMatch(ObservedInstance::getDrained);
        return ending.kind() == ListenerSession.End.BROKEN && (isDeregistered || isDrained)
                ? new Ending(
                        ending.client(),
                        ending.session(),
                        ending.delivery(),
                        ListenerSession.End.ORDERLY,
                        ending.atMs())
                : ending;
    }
}
