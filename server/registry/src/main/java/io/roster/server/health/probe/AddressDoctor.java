// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.client.Client;
import io.roster.server.client.ClientNetwork;
import io.roster.server.client.Reachability.Address;
import io.roster.server.core.model.CheckedNetworks;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.TableSize;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.ScannedService;
import io.roster.server.outcome.Futures;
import io.roster.server.text.Host;
import io.roster.server.text.Text;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Finds registered addresses that are probably wrong, from the results of {@link FirstConnections}: those that accept no connection,
 * and those that differ from the address of their client. An unusable address needs no such result. Thread: any.
 */
public final class AddressDoctor {

    private static final Logger log = LoggerFactory.getLogger(AddressDoctor.class);

    /** The most clients with each kind of problem. */
    private static final int MAX_CLIENTS = TableSize.scaled(1_000);

    /** A client with more instances registers them for other programs. */
    private static final int MAX_OWN = 100;

    /** Each new client removes the ended ones from a table. While it is full, only one of so many does. */
    private static final int REFUSALS_PER_CLEANING = 100;

    private static final Comparator<AddressProblem> ORDER = Comparator.comparing(
                    (AddressProblem each) -> !each.isUnreachable())
            .thenComparing(AddressProblem::service)
            .thenComparing(AddressProblem::instance);

    private final Registry registry;
    private final CheckedNetworks networks;

    /** For each client its unreachable addresses, and whether their ports answer at the address of the client. */
    private final Map<Client, Map<Address, Boolean>> unreachable = new ConcurrentHashMap<>();

    /** For each client the first of its addresses that differ from that of its connection. */
    private final Map<Client, AddressProblem> different = new ConcurrentHashMap<>();

    private final AtomicInteger refusals = new AtomicInteger();
    private volatile @Nullable CheckContext context;

    AddressDoctor(Registry registry) {
        this.registry = registry;
        this.networks = registry.limits().checked();
    }

    void start(CheckContext shared) {
        context = shared;
    }

    /** Compares the addresses of a new client. */
    void compare(Client client) {
        List<AddressProblem> found = of(client);
        if (!found.isEmpty()
                && hasRoom(different)
                && different.put(client, found.get(0)) == null
                && !isShared(found.get(0))) {
            log(client, found.get(0), Level.INFO);
        }
    }

    /**
     * The server has connected to the instances of a client.
     *
     * @param isLogged false for the first attempt: a program may listen later than it registers
     */
    CompletableFuture<?> onResults(Client client, Set<Address> unanswered, boolean isLogged) {
        if (unanswered.isEmpty() || !(unreachable.containsKey(client) || hasRoom(unreachable))) {
            unreachable.remove(client);
            return CompletableFuture.completedFuture(true);
        }
        String host = Text.host(client.info().address());
        Map<Address, Boolean> answers = new ConcurrentHashMap<>();
        return Futures.all(unanswered.stream()
                        .map(address -> (isOther(address.host(), host)
                                        ? probe(new Address(host, address.port()))
                                                .thenApply(ProbeResult::isAnswered)
                                        : CompletableFuture.completedFuture(false))
                                .thenAccept(isAnswered -> answers.put(address, isAnswered)))
                        .toList())
                .thenRun(() -> {
                    unreachable.put(client, answers);
                    of(client).stream()
                            .filter(each -> isLogged && each.isUnreachable())
                            .limit(1)
                            .forEach(each -> log(client, each, Level.WARN));
                });
    }

    private static void log(Client client, AddressProblem problem, Level level) {
        log.atLevel(level)
                .addMarker(ClientNetwork.logMarker(client.info().address()))
                .log("address of {} in {}: {}", problem.instance(), problem.service(), problem.text());
    }

    private CompletableFuture<ProbeResult> probe(Address address) {
        CheckContext shared = context;
        CompletableFuture<ProbeResult> result = new CompletableFuture<>();
        if (shared == null || !networks.allows(address.host())) {
            result.complete(ProbeResult.notRun("not allowed"));
        } else {
            shared.probeOnce(address.host(), address.port(), HealthCheck.TCP, result::complete);
        }
        return result;
    }

    private boolean hasRoom(Map<Client, ?> table) {
        if (table.size() < MAX_CLIENTS || refusals.getAndIncrement() % REFUSALS_PER_CLEANING == 0) {
            table.keySet().removeIf(client -> client.registrationCount() == 0);
        }
        return table.size() < MAX_CLIENTS;
    }

    /** Connects to the unreachable addresses again; then returns all unusable addresses and the {@link #problems}. */
    public CompletableFuture<List<AddressProblem>> checkAgain() {
        List<CompletableFuture<Boolean>> all = new ArrayList<>();
        unreachable.keySet().removeIf(client -> client.registrationCount() == 0);
        unreachable.forEach((client, addresses) -> {
            Set<Address> unanswered = ConcurrentHashMap.newKeySet();
            all.add(Futures.all(addresses.keySet().stream()
                            .map(address ->
                                    probe(address).thenApply(result -> !result.isAnswered() && unanswered.add(address)))
                            .toList())
                    .thenCompose(done -> onResults(client, unanswered, false))
                    .thenApply(done -> true));
        });
        CompletableFuture<List<AddressProblem>> unusable = ScannedService.scan(
                registry,
                (service, found) -> service.claims().stream()
                        .filter(claim -> !claim.isRemote())
                        .map(AddressDoctor::unusable)
                        .filter(Objects::nonNull)
                        .forEach(found));
        return Futures.all(all)
                .thenCombine(
                        unusable,
                        (done, found) -> Stream.concat(found.stream().sorted(ORDER), problems().stream())
                                .distinct()
                                .toList());
    }

    /** The known problems, the unreachable addresses first. */
    public List<AddressProblem> problems() {
        return Stream.concat(unreachable.keySet().stream(), different.keySet().stream())
                .distinct()
                .flatMap(client -> of(client).stream())
                .sorted(ORDER)
                .toList();
    }

    private List<AddressProblem> of(Client client) {
        return client.registrationCount() > MAX_OWN
                ? List.of()
                : client.registrations().stream()
                        .map(each -> find((Registration) each))
                        .filter(Objects::nonNull)
                        .toList();
    }

    /** The problem of a registration, or null. Of another server's, only an unusable address is known. */
    public @Nullable AddressProblem of(Registration claim) {
        AddressProblem problem = find(claim);
        if (problem == null || !isShared(problem)) {
            return problem;
        }
        return problem.isUnreachable()
                ? new AddressProblem(problem.service(), problem.instance(), true, problem.connectedFrom(), "")
                : null;
    }

    /** Whether the client of another working address connects from the same one, as behind a proxy. */
    private boolean isShared(AddressProblem problem) {
        return different.entrySet().stream()
                .anyMatch(other -> other.getValue().connectedFrom().equals(problem.connectedFrom())
                        && !Host.same(
                                other.getValue().instance().ip(),
                                problem.instance().ip())
                        && other.getKey().registrationCount() > 0
                        && !unreachable.containsKey(other.getKey()));
    }

    /** See {@link Host#isUnusable}. An address rule is suggested only for wildcards in the ephemeral instances of this server's own clients. */
    private static @Nullable AddressProblem unusable(Registration claim) {
        InstanceKey key = claim.instance().key();
        if (key.port() == 0 || !Host.isUnusable(key.ip())) {
            return null;
        }
        String host = Host.isWildcard(key.ip()) && claim.isOwn() && !MigrationMarks.isCopy(claim.instance())
                ? claim.client().info().host()
                : "";
        return new AddressProblem(claim.service(), key, true, host, host);
    }

    private @Nullable AddressProblem find(Registration claim) {
        AddressProblem unusable = unusable(claim);
        if (unusable != null) {
            return unusable;
        }
        InstanceKey key = claim.instance().key();
        // Consumers of Dubbo register the port 0.
        if (!claim.isOwn() || key.port() == 0 || MigrationMarks.isCopy(claim.instance())) {
            return null;
        }
        String host = Text.host(claim.client().info().address());
        Boolean answersAtClient =
                unreachable.getOrDefault(claim.client(), Map.of()).get(new Address(key.ip(), key.port()));
        if (answersAtClient != null) {
            return new AddressProblem(claim.service(), key, true, host, answersAtClient ? host : "");
        }
        boolean isCorrected = claim.instance().sentIp() != null;
        return !isCorrected && isOther(key.ip(), host)
                ? new AddressProblem(claim.service(), key, false, host, host)
                : null;
    }

    /** Whether a client connects from another IP address. A program on the server's own machine often connects over loopback. */
    private static boolean isOther(String ip, String host) {
        InetAddress registered = ip.equals(host) ? null : Host.address(ip);
        InetAddress connected = registered == null ? null : Host.address(host);
        return registered != null
                && connected != null
                && !registered.equals(connected)
                && (registered.isLoopbackAddress() || !connected.isLoopbackAddress());
    }
}
