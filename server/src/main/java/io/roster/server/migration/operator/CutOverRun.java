// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.operator;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import io.roster.proto.cluster.v1.MovableClient;
import io.roster.proto.cluster.v1.MoveAnswer;
import io.roster.proto.cluster.v1.MovePlan;
import io.roster.proto.cluster.v1.MoveQuestion;
import io.roster.proto.v1.ClientSending;
import io.roster.proto.v1.SendClientsRequest;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.admin.api.Sentences;
import io.roster.server.cluster.member.Members;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.Threads;
import io.roster.server.migration.local.LocalServices;
import io.roster.server.migration.operator.SelectedClients.Selected;
import io.roster.server.migration.plan.ClientSelection;
import io.roster.server.migration.plan.SharedPlan;
import io.roster.server.migration.source.ClientReader.Place;
import io.roster.server.migration.source.ClientReader.Remote;
import io.roster.server.migration.source.Source;
import io.roster.server.migration.source.SourceReader;
import io.roster.server.migration.sync.SourceReplicas;
import io.roster.server.migration.sync.WantedReplicas;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.MigrationText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks clients to change over, a few at a time. For each batch it builds the bridges, asks, and waits until every instance is
 * registered again. It stops if one is not, or if calls are refused. Used once, by one thread.
 */
final class CutOverRun {
    private static final Logger log = LoggerFactory.getLogger(CutOverRun.class);

    private static final long POLL_MS = 500;

    /** Before this time, an instance on the former side may be that of the former connection. */
    private static final long STAYED_MS = 8_000;

    /** Then the bridges still hold for some seconds. */
    private static final long ARRIVAL_MS = WantedReplicas.RETURN_MS - 6_000;

    /** If this server ends, its bridges end after this time. */
    private static final long BRIDGE_MS = 120_000;

    /** How long refusals are counted before the first batch, and at least for each batch. */
    private static final long REFUSALS_MS = 1_000;

    private final SelectedClients selected;
    private final Registry registry;
    private final LocalServices localServices;
    private final Members members;

    private final SharedPlan shared;
    private final Source source;
    private final SendClientsRequest request;
    private final long id;
    private final ClientSending.Builder progress;
    private long reportedMs;

    /** One client that can be sent. */
    private record Movable(Remote client, List<Place> places) {}

    CutOverRun(
            SelectedClients selected,
            Registry registry,
            LocalServices localServices,
            Members members,
            SharedPlan shared,
            Source source,
            SendClientsRequest request,
            MovePlan started) {
        this.selected = selected;
        this.reportedMs = registry.nowMs();
        this.registry = registry;
        this.localServices = localServices;
        this.members = members;

        this.shared = shared;
        this.source = source;
        this.request = request;
        this.id = started.getSendingId();
        this.progress = started.getSending().toBuilder();
    }

    /** @param ownServers the addresses at which clients reach this side */
    void run(List<String> ownServers) {
        try {
            Iterator<String> target = Iterators.cycle(targets(ownServers));
            List<Movable> all = request.getBack() ? findHere() : findThere();
            progress.setClients(all.size());
            long before = refusals();
            pause(REFUSALS_MS);
            long usual = refusals() - before;
            int size = 1;
            for (int from = 0; from < all.size(); from += size, size = Math.min(2 * size, request.getBatch())) {
                send(all.subList(from, Math.min(all.size(), from + size)), target, usual);
            }
        } catch (IOException | RuntimeException failure) {
            log.warn("the cut-over has stopped: {}", failure.getMessage());
            Sentences.set(Sentences.of(failure).shown(), progress::setProblem, progress::setCodedProblem);
        }
        shared.change(plan -> {
            if (plan.getSendingId() == id) {
                plan.setSending(progress.setRunning(false));
            }
        });
    }

    private List<String> targets(List<String> ownServers) throws IOException {
        if (!request.getTo().isEmpty()) {
            return List.of(request.getTo());
        }
        return request.getBack() ? source.reader().clients().servers() : ownServers;
    }

    /** Shows the progress. Throws if an operator has stopped it. */
    private MovePlan report(Consumer<MovePlan.Builder> more) {
        return shared.change(plan -> {
            if (plan.getSendingId() != id || !plan.getSending().getRunning()) {
                throw RegistryException.aborted(MigrationText.SENDING_STOPPED.of());
            }
            more.accept(plan.setSending(progress));
        });
    }

    private List<Movable> findThere() throws IOException {
        selected.forgetIdle();
        List<Selected> clients = selected.there(source, this::showSignOfLife);
        if (clients == null) {
            throw RegistryException.precondition(source.reader().product()
                    + " cannot redirect its clients. Run roster migrate clients --expect MINUTES, and then"
                    + " change their DNS name or address server");
        }
        List<Movable> all = new ArrayList<>();
        for (Selected each : clients) {
            add(
                    all,
                    each,
                    each.obstacle().isEmpty() || request.hasService()
                            ? source.reader().clients().registrations(each.client())
                            : List.of());
            showSignOfLife();
        }
        return all;
    }

    private void showSignOfLife() {
        if (registry.nowMs() - reportedMs > STAYED_MS) {
            reportedMs = registry.nowMs();
            report(plan -> {});
        }
    }

    private List<Movable> findHere() {
        List<Movable> all = new ArrayList<>();
        selected.here().forEach(each -> add(all, each, each.places()));
        return all;
    }

    static List<MovableClient> clientsHere(SharedPlan shared) {
        return shared.ask(MoveQuestion.newBuilder().setWantsClients(true)).stream()
                .flatMap(answer -> answer.getClientsList().stream())
                .toList();
    }

    static List<Place> places(MovableClient client) {
        return client.getInstancesList().stream()
                .map(each -> new Place(
                        name(each.getService()),
                        new InstanceKey(
                                each.getInstance().getIp(),
                                each.getInstance().getPort(),
                                each.getInstance().getCluster())))
                .toList();
    }

    static ServiceName name(ServiceRef service) {
        return new ServiceName(service.getNamespace(), service.getGroup(), service.getName());
    }

    private void add(List<Movable> all, Selected each, List<Place> places) {
        if (request.hasService()
                && places.stream().noneMatch(place -> place.service().equals(name(request.getService())))) {
            return;
        }
        if (each.obstacle().isEmpty()) {
            all.add(new Movable(each.client(), places));
        } else {
            progress.setUnable(progress.getUnable() + 1);
        }
    }

    private void send(List<Movable> batch, Iterator<String> target, long usualRefusals) throws IOException {
        Map<Place, Instance> before =
                find(batch.stream().flatMap(each -> each.places().stream()).toList(), request.getBack());
        before.forEach((place, instance) -> {
            if (!request.getBack()
                    && instance.isEnabled()
                    && registry.snapshot(place.service()).find(place.key()) == null) {
                throw RegistryException.precondition(
                        "instance " + place.address() + " of " + place.service() + " has not been replicated yet");
            }
        });
        long untilMs = members.wallClockMs() + BRIDGE_MS;
        awaitBridges(
                registry,
                shared,
                report(plan -> before.keySet().stream()
                        .map(Place::address)
                        .distinct()
                        .forEach(address -> plan.putBridges(
                                address, Math.max(untilMs, plan.getBridgesOrDefault(address, 0) + 1)))));
        if (!request.getBack()
                && !before.isEmpty()
                && source.reader().clients().servers().size() > 1) {
            pause(SourceReplicas.SPREAD_MS);
        }

        long refusals = refusals();
        long askedMs = registry.nowMs();
        Set<String> earlier =
                Set.copyOf(Lists.transform(request.getBack() ? List.of() : clientsHere(shared), MovableClient::getId));
        ask(batch, target);
        progress.setAsked(progress.getAsked() + batch.size());
        Map<Place, Instance> arrived;
        try {
            arrived = awaitArrival(before.keySet(), askedMs, refusals, usualRefusals);
        } catch (RegistryException failure) {
            if (!request.getBack()) {
                undo(earlier);
            }
            throw failure;
        }

        Set<Place> stayed = Sets.difference(before.keySet(), arrived.keySet());
        progress.setStayed(progress.getStayed()
                + (int) batch.stream()
                        .filter(each -> each.places().stream().anyMatch(stayed::contains))
                        .count());
        report(plan -> {
            // Longer ones are those of expected clients.
            before.keySet().stream()
                    .map(Place::address)
                    .filter(address -> plan.getBridgesOrDefault(address, 0) == untilMs)
                    .forEach(plan::removeBridges);
            // A slow client may still be on its way.
            stayed.stream()
                    .map(Place::address)
                    .filter(address -> !plan.containsBridges(address))
                    .forEach(address -> plan.putBridges(address, members.wallClockMs() + ARRIVAL_MS));
        });
    }

    static void awaitBridges(Registry registry, SharedPlan shared, MovePlan plan) throws IOException {
        long startMs = registry.nowMs();
        while (!shared.ask(MoveQuestion.newBuilder()).stream()
                .allMatch(answer -> !answer.getIsWorking() || answer.getBridgedVersion() >= plan.getVersion())) {
            if (registry.nowMs() - startMs > ARRIVAL_MS) {
                throw RegistryException.unavailable("synchronization with the source registry is interrupted");
            }
            pause(POLL_MS / 10);
        }
    }

    private void ask(List<Movable> batch, Iterator<String> target) throws IOException {
        if (request.getBack()) {
            MoveQuestion.Builder question = MoveQuestion.newBuilder();
            batch.forEach(each -> question.putSend(each.client().id(), target.next()));
            shared.ask(question);
        } else {
            for (Movable each : batch) {
                source.writer().redirect(each.client(), target.next());
            }
        }
    }

    /** Returns those that are on the other side now. The others are on their former side again. */
    private Map<Place, Instance> awaitArrival(Set<Place> places, long askedMs, long refusalsBefore, long usualRefusals)
            throws IOException {
        Map<Place, Instance> arrived = new HashMap<>();
        Set<Place> open = new HashSet<>(places);
        pause(REFUSALS_MS);
        while (true) {
            long waitedMs = registry.nowMs() - askedMs;
            arrived.putAll(findArrived(open));
            open.removeAll(arrived.keySet());
            if (waitedMs >= STAYED_MS) {
                open.removeAll(find(open, request.getBack()).keySet());
            }
            long refused = refusals() - refusalsBefore;
            if (refused > 2 * usualRefusals * (1 + waitedMs / REFUSALS_MS)) {
                throw RegistryException.aborted("Roster has rejected calls since the last clients were redirected ("
                        + refused + " in all); see the audit log");
            } else if (open.isEmpty()) {
                return arrived;
            } else if (waitedMs >= ARRIVAL_MS) {
                Place first = open.iterator().next();
                throw RegistryException.aborted(
                        "consumers would lose instances that are registered in neither registry (" + open.size()
                                + " in all), such as " + first.address() + " of " + first.service());
            }
            pause(POLL_MS);
        }
    }

    /** Sends back the clients that have come since, and have no instance here. */
    private void undo(Set<String> earlier) throws IOException {
        Iterator<String> home = Iterators.cycle(source.reader().clients().servers());
        MoveQuestion.Builder question = MoveQuestion.newBuilder();
        clientsHere(shared).stream()
                .filter(client -> client.getCanBeSent()
                        && client.getInstancesCount() == 0
                        && ClientSelection.of(shared.plan())
                                .obstacle(true, client.getNamespacesList())
                                .isEmpty()
                        && !earlier.contains(client.getId()))
                .forEach(client -> question.putSend(client.getId(), home.next()));
        shared.ask(question);
    }

    /** Those that programs have registered on one side, disabled or not. */
    private Map<Place, Instance> find(Collection<Place> places, boolean isHere) throws IOException {
        Map<Place, Instance> found = new HashMap<>();
        for (ServiceName service :
                places.stream().map(Place::service).distinct().toList()) {
            SourceReader.Details there = isHere ? null : source.reader().details(service);
            List<Instance> theirs = there == null ? List.of() : there.instances();
            Collection<Instance> all = isHere
                    ? LocalServices.originals(localServices.claims(service)).values()
                    : theirs;
            all.stream()
                    .filter(each -> !MigrationMarks.isCopy(each))
                    .forEach(each -> found.put(new Place(service, each.key()), each));
        }
        found.keySet().retainAll(Set.copyOf(places));
        return found;
    }

    private Map<Place, Instance> findArrived(Set<Place> awaited) throws IOException {
        Map<Place, Instance> found = find(awaited, !request.getBack());
        if (!request.getBack() && !found.isEmpty()) {
            // A registration may be left from a broken stream, which only its own member knows.
            Set<Place> connected = new HashSet<>();
            clientsHere(shared).forEach(client -> connected.addAll(places(client)));
            found.keySet().retainAll(connected);
        }
        return found;
    }

    private long refusals() {
        return shared.ask(MoveQuestion.newBuilder()).stream()
                .mapToLong(MoveAnswer::getRefusals)
                .sum();
    }

    private static void pause(long ms) throws IOException {
        Threads.sleep(ms, "redirecting clients");
    }
}
