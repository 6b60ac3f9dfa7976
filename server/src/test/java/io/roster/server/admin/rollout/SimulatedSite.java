// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.cluster.v1.ObservedInstance;
import io.roster.server.admin.rollout.Observation.Ending;
import io.roster.server.admin.rollout.SimulatedClient.Reaction;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigState;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.ContentStore;
import io.roster.server.config.Delivery;
import io.roster.server.config.HistoryLimits;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.ListenerSession;
import io.roster.server.config.ListenerSession.End;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Exclusion;
import io.roster.server.config.Rollout.Progress;
import io.roster.server.config.Steps;
import io.roster.server.core.model.Budget;
import io.roster.server.storage.format.ConfigMapper;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Servers and clients on a manual clock. The configuration state, its stored form, the version function, the
 * matching of instances and the judgement are the real ones; connections and what the servers observe of them
 * are simulated.
 */
final class SimulatedSite {

    static final ConfigKey KEY = new ConfigKey("public", "DEFAULT_GROUP", "app.yaml");
    static final long TICK_MS = 1_000;

    private static final long STARTUP_GRACE_MS = 5_000;
    private static final long PARTITION_GRACE_MS = 60_000;

    /** The running processes. */
    final List<SimulatedClient> clients = new ArrayList<>();

    /** The processes that the new content has harmed. */
    final Set<SimulatedClient> victims = new HashSet<>();

    /** The processes that have ever had the new content. */
    final Set<SimulatedClient> exposed = new HashSet<>();

    /** How many of a hundred processes show their reaction. */
    int affectedPercent = 100;

    /** Whether a chosen process has ended without a connection, which counts as a crash. */
    boolean hasLostGoodbye;

    /** Whether each SDK process of a service shares its host with a Nacos application that does not listen. */
    boolean hasNeighbors;

    boolean areNeighborsHealthy = true;
    boolean hasSealedValues;
    boolean hasUserPerApplication;
    boolean needsRestart;
    long startupMs;
    Rollout.Criteria criteria = Rollout.Criteria.DEFAULT;
    Analysis analysis = Analysis.PASSED;
    long nowMs = 1_000_000;
    long checkIntervalMs = TICK_MS;
    String reason = "";

    private final ContentStore contents;
    private final Random random;
    private final List<Member> members;
    private final Map<Long, List<Runnable>> planned = new HashMap<>();
    private ConfigState state;
    private long proxyUpAtMs;
    private int ids;

    private static final class Member {
        final List<Ending> endings = new ArrayList<>();
        Verdict.Timers timers = Verdict.Timers.NONE;
        long upAtMs;
        long partitionedAtMs;
        long healedAtMs;
        boolean mayExpose;
        Set<ListenerIdentity> seen = Set.of();
    }

    SimulatedSite(ContentStore contents, int servers, Random random) {
        this.contents = contents;
        this.random = random;
        members = Stream.generate(Member::new).limit(servers).toList();
        state = new ConfigState(contents, Budget.unlimited());
        execute(new ConfigCommand.Publish(
                KEY, "", null, bytes("old"), ConfigAttributes.Patch.NONE, ConfigCommand.Condition.NONE, change()));
    }

    void launch(SimulatedClient.Kind kind, int count) {
        for (int each = 0; each < count; each++) {
            launch(kind, newAddress());
        }
    }

    SimulatedClient launch(SimulatedClient.Kind kind, String address) {
        SimulatedClient client =
                new SimulatedClient(kind, address, ++ids, hasUserPerApplication ? kind.name() : "deployer");
        client.isImmune = random.nextInt(100) >= affectedPercent;
        client.readyAtMs = nowMs + startupMs;
        clients.add(client);
        connect(client);
        becomeReady(client);
        return client;
    }

    /** Runs a job now, and again after each period. */
    void schedule(SimulatedClient.Kind job, long runMs, long periodMs) {
        SimulatedClient run = launch(job, newAddress());
        after(runMs, () -> stop(run, End.ORDERLY));
        after(periodMs, () -> schedule(job, runMs, periodMs));
    }

    String newAddress() {
        ids++;
        return "127.1." + ids / 256 + "." + ids % 256;
    }

    /** Ends a process; false if it has ended before. */
    boolean stop(SimulatedClient client, End how) {
        Rollout rollout = entry().runningRollout();
        hasLostGoodbye |= rollout != null
                && rollout.progress().reaches(client.identity())
                && client.session == null
                && clients.contains(client);
        disconnect(client, how, 0);
        return clients.remove(client);
    }

    void disconnect(SimulatedClient client, End how, long forMs) {
        if (client.session != null) {
            members.get(client.member)
                    .endings
                    .add(new Ending(client.identity(), client.session, client.delivery(), how, nowMs));
            client.session = null;
            client.connectAtMs = nowMs + forMs;
        }
    }

    void restartProxy(long downMs) {
        proxyUpAtMs = Math.max(proxyUpAtMs, nowMs + downMs);
        clients.forEach(client -> disconnect(client, End.BROKEN, downMs + random.nextInt(3_000)));
    }

    /** Kills a server. Only the stored state survives, and some clients return after the startup grace. */
    void restartServer(long downMs) {
        int index = random.nextInt(members.size());
        clients.stream()
                .filter(client -> client.member == index)
                .forEach(client ->
                        disconnect(client, End.BY_SERVER, (members.size() == 1 ? downMs : 0) + random.nextInt(9_000)));
        Member member = members.get(index);
        member.upAtMs = Math.max(member.upAtMs, nowMs + downMs);
        member.mayExpose = false;
        member.endings.clear();
        member.timers = Verdict.Timers.NONE;
        ConfigState restored = new ConfigState(contents, Budget.unlimited());
        restored.restore(ConfigMapper.entry(ConfigMapper.stored(entry())));
        restored.restoreRevision(state.revision());
        state = restored;
    }

    /** The member keeps its clients, but the others do not see them. */
    void partition(int index, long forMs) {
        Member member = members.get(index);
        member.partitionedAtMs = nowMs;
        member.healedAtMs = nowMs + forMs;
        member.mayExpose = false;
    }

    int servers() {
        return members.size();
    }

    void start(String text) {
        Steps steps = Steps.of(text);
        execute(new ConfigCommand.StartRollout(
                KEY,
                bytes("new content"),
                ConfigAttributes.Patch.NONE,
                steps,
                criteria,
                CanarySelection.first(steps, List.of(), observe(), now()),
                ConfigCommand.Condition.NONE,
                change()));
    }

    void update(UnaryOperator<Progress> update) {
        execute(new ConfigCommand.UpdateRollout(
                KEY, rollout(), update.apply(rollout().progress()), null));
    }

    void exclude(ListenerIdentity client) {
        exclude(new Exclusion(Exclusion.Kind.CLIENT, client.id()));
    }

    void exclude(Exclusion exclusion) {
        List<Exclusion> exclusions = new ArrayList<>(rollout().progress().exclusions());
        exclusions.add(exclusion);
        update(progress -> progress.withExclusions(exclusions));
    }

    Rollout rollout() {
        return Objects.requireNonNull(entry().rollout());
    }

    /** The processes that have the new content, connected or not. */
    List<SimulatedClient> reached() {
        return clients.stream().filter(client -> client.hasNewContent).toList();
    }

    void after(long delayMs, Runnable event) {
        planned.computeIfAbsent(nowMs / TICK_MS + Math.max(1, delayMs / TICK_MS), first -> new ArrayList<>())
                .add(event);
    }

    void advance(long forMs) {
        for (long endMs = nowMs + forMs; nowMs < endMs; ) {
            nowMs += TICK_MS;
            planned.getOrDefault(nowMs / TICK_MS, List.of()).forEach(Runnable::run);
            for (SimulatedClient client : List.copyOf(clients)) {
                connect(client);
                receive(client);
                becomeReady(client);
            }
            List<SimulatedClient> harmed =
                    clients.stream().filter(this::isHarmedNow).toList();
            for (SimulatedClient client : harmed) {
                harm(client);
            }
            if (entry().isRollingOut() && nowMs % checkIntervalMs == 0) {
                check();
            }
        }
    }

    /** Runs the rollout to the expected end, and returns its reason. */
    String end(Rollout.Outcome.Kind expected) {
        advance(600_000);
        Rollout.Outcome outcome = Objects.requireNonNull(rollout().outcome(), reason);
        assertThat(outcome.kind()).as(outcome.text().text()).isEqualTo(expected);
        return outcome.text().text();
    }

    ConfigChange change() {
        return new ConfigChange("operator", "", "", nowMs);
    }

    private void connect(SimulatedClient client) {
        if (client.session != null || nowMs < client.connectAtMs || nowMs < proxyUpAtMs) {
            return;
        }
        int first = random.nextInt(members.size());
        for (int tried = 0; tried < members.size() && client.session == null; tried++) {
            client.member = (first + tried) % members.size();
            if (nowMs >= members.get(client.member).upAtMs) {
                boolean isFirstRead = client.revision == 0;
                client.session = new ListenerSession(
                        client.isSdk() ? client.client.process() : "connection-" + ++ids, nowMs, !isFirstRead);
                if (isFirstRead) {
                    read(client);
                }
            }
        }
    }

    private void read(SimulatedClient client) {
        Member member = members.get(client.member);
        if (entry().isRollingOut() && member.mayExpose && !member.seen.contains(client.identity())) {
            Optional.ofNullable(StartingClients.command(KEY, rollout(), client.identity(), nowMs))
                    .ifPresent(this::execute);
        }
        deliver(client);
        client.hasStartedWithIt = client.hasNewContent;
    }

    private void receive(SimulatedClient client) {
        if (client.state == Delivery.State.PENDING && client.reaction() != Reaction.REJECTS) {
            client.state = client.hasNewContent && needsRestart && !client.hasStartedWithIt
                    ? Delivery.State.NEEDS_RESTART
                    : Delivery.State.APPLIED;
        }
        if (client.isListening() && isReachable(members.get(client.member))) {
            deliver(client);
        }
    }

    private void deliver(SimulatedClient client) {
        ConfigVersion version =
                Objects.requireNonNull(state.resolve(KEY, client.client).version());
        if (version.revision() != client.revision) {
            client.revision = version.revision();
            client.receivedMs = nowMs;
            client.hasNewContent = version.digest().length() != "old".length();
            client.hasStartedWithIt = false;
            client.state = client.isSdk() ? Delivery.State.PENDING : Delivery.State.DELIVERED;
            if (client.hasNewContent) {
                exposed.add(client);
            }
        }
    }

    private void becomeReady(SimulatedClient client) {
        if (!client.isReady
                && client.revision != 0
                && nowMs >= client.readyAtMs
                && !client.reaction().needsStart()) {
            client.isReady = true;
            client.isRegistered = client.kind.registers();
        }
    }

    private boolean isHarmedNow(SimulatedClient client) {
        if (client.reaction() == Reaction.CRASHES_TOGETHER) {
            List<SimulatedClient> all = clients.stream()
                    .filter(each -> each.kind.equals(client.kind))
                    .toList();
            return 2 * all.stream().filter(each -> each.hasNewContent).count() > all.size();
        }
        return client.reaction() != Reaction.WORKS && nowMs >= client.receivedMs + client.kind.delayMs();
    }

    private void harm(SimulatedClient client) {
        SimulatedClient.Kind kind = client.kind;
        victims.add(client);
        switch (kind.reaction()) {
            case REJECTS -> client.state = Delivery.State.REJECTED;
            case TURNS_UNHEALTHY -> client.isHealthy = false;
            case DEREGISTERS, HANGS_AT_START -> client.isRegistered = false;
            default -> {
                stop(client, kind.reaction().isOrderly() ? End.ORDERLY : End.BROKEN);
                if (kind.supervisor() != SimulatedClient.Supervisor.NONE) {
                    String address = kind.supervisor() == SimulatedClient.Supervisor.SAME_ADDRESS
                            ? client.address
                            : newAddress();
                    after(random.nextInt(8_000), () -> launch(kind, address));
                }
            }
        }
    }

    private boolean isReachable(Member member) {
        return nowMs >= member.upAtMs && nowMs >= member.healedAtMs;
    }

    /** All members judge the same state, and race to update it. */
    private void check() {
        Rollout rollout = rollout();
        Observation seen = observe();
        boolean hasQuorum = 2 * members.stream().filter(this::isReachable).count() > members.size();
        int first = random.nextInt(members.size());
        for (int turn = 0; turn < members.size(); turn++) {
            Member member = members.get((first + turn) % members.size());
            if (!hasQuorum || !isReachable(member)) {
                member.mayExpose = false;
                member.timers = Verdict.Timers.NONE;
                continue;
            }
            Verdict verdict = Judge.check(rollout, seen, analysis, member.timers, checkIntervalMs, now());
            member.timers = verdict.timers();
            member.mayExpose = verdict.mayExpose();
            member.seen =
                    seen.listeners().stream().map(Observation.Listener::client).collect(Collectors.toSet());
            reason = verdict.reason().text();
            if (verdict.changes(rollout) && rollout().serial() == rollout.serial()) {
                execute(new ConfigCommand.UpdateRollout(KEY, rollout, verdict.progress(), verdict.outcome()));
            }
        }
    }

    private Observation observe() {
        InstanceOwners.Matches matches = new InstanceOwners(
                        clients.stream().map(SimulatedClient::identity).collect(Collectors.toSet()))
                .match(instances(), List.of());
        return new Observation(
                Set.of(KEY.namespace()),
                clients.stream()
                        .filter(client -> client.isListening() && isReachable(members.get(client.member)))
                        .map(client -> client.listener(matches))
                        .toList(),
                members.stream()
                        .filter(this::isReachable)
                        .flatMap(member -> member.endings.stream())
                        .filter(ending -> nowMs - ending.atMs() < 600_000)
                        .sorted(Comparator.comparingLong(Ending::atMs))
                        .toList(),
                names(member -> !isReachable(member)),
                names(this::isUnsettled));
    }

    private List<ObservedInstance> instances() {
        List<ObservedInstance> instances = new ArrayList<>();
        for (SimulatedClient client : clients) {
            if (hasNeighbors && client.isSdk() && client.kind.registers()) {
                instances.add(client.instance("neighbor", 70)
                        .setHealthy(areNeighborsHealthy)
                        .build());
            }
            if (client.isRegistered) {
                instances.add(client.instance());
            }
        }
        return instances;
    }

    private boolean isUnsettled(Member member) {
        boolean isInGrace = nowMs < Math.min(member.healedAtMs, member.partitionedAtMs + PARTITION_GRACE_MS);
        return nowMs >= member.upAtMs && (nowMs < member.upAtMs + STARTUP_GRACE_MS || isInGrace);
    }

    private List<String> names(Predicate<Member> wanted) {
        return members.stream()
                .filter(wanted)
                .map(member -> "server-" + members.indexOf(member))
                .toList();
    }

    private void execute(ConfigCommand command) {
        var stored = ConfigMapper.stored(command, HistoryLimits.DEFAULT);
        state.apply(ConfigMapper.command(stored), HistoryLimits.DEFAULT);
    }

    private Circumstances now() {
        return new Circumstances(hasSealedValues, nowMs);
    }

    private ConfigEntry entry() {
        return Objects.requireNonNull(state.find(KEY));
    }

    private static byte[] bytes(String content) {
        return content.getBytes(StandardCharsets.UTF_8);
    }
}
