// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import com.google.common.base.Stopwatch;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.server.ServerProgram;
import io.roster.it.fleet.DyingProviders.Fate;
import io.roster.it.fleet.DyingProviders.Limit;
import io.roster.it.fleet.DyingProviders.Victim;
import io.roster.it.fleet.SecuredFleet.Application;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Providers stop or die, alone and together with members. */
@Tag("secured-pods")
class SecuredPodsIT extends SecuredEvents {

    private static final Duration CRASH_DETECTION = Duration.ofSeconds(10);

    /** From then on, a member counts as having been away for long. */
    private static final Duration LONG_ABSENCE = Duration.ofSeconds(60);

    /** Rows of the table in failures.md. */
    private static final Limit VANISHED = new Limit(Fate.VANISHES, 20);

    private static final Limit TAKEN = new Limit(Fate.TAKEN, 20, 30, 30);
    private static final Limit FROZEN = new Limit(Fate.FREEZES, 20, 30, 30);

    @Test
    void providersDie() throws Exception {
        fleet.begin();
        try (DyingProviders pods = fleet.dyingProviders(Members.ALL)) {
            List<Victim> victims = pods.start(1, VANISHED, FROZEN, new Limit(Fate.MOST_TAKEN, 20, 30, 30));
            pods.strike(victims);
            pods.expectGone("all members run", victims);
        }
    }

    /** A node takes a member and providers with it. Those of the fleet's service have the manual's preStop hook. */
    @Test
    void nodeDrain() throws Exception {
        int member = 0;
        Application graceful = fleet.begin().get(member);
        try (DyingProviders pods = fleet.dyingProviders(Members.without(member))) {
            List<PodProvider> hooked = pods.startAt(member, kind -> Provider.SERVICE);
            List<Victim> victims = pods.start(member, new Limit(Fate.VANISHES, 25));
            // A Nacos client that has reconnected takes seconds to subscribe again.
            fleet.calls.allowFailures(access -> access.kind != ClientKind.SDK);
            fleet.firewall.dropNewConnections(cluster.ip(member), 7848);
            pods.strike(victims);
            Stopwatch drain = Stopwatch.createStarted();
            CompletableFuture<Process> exit = cluster.stop(member);
            try (ExternalProgram first = preStop(hooked.get(0));
                    ExternalProgram second = preStop(hooked.get(1))) {
                fleet.stop(List.of(graceful));
                exit.join();
                cluster.removePod(member);
                stopAfter(first, hooked.get(0));
                stopAfter(second, hooked.get(1));
            }
            try (ExternalProgram late = preStop(hooked.get(2))) {
                stopAfter(late, hooked.get(2));
            }
            pods.expectGone("its member has stopped", victims);

            victims = pods.start(1, VANISHED, TAKEN, FROZEN);
            outlast(drain, LONG_ABSENCE);
            pods.strike(victims);
            pods.expectGone("another member has stopped", victims);
        } finally {
            cluster.restartIfEnded(member);
        }
    }

    @Test
    void nodeLoss() throws Exception {
        int member = 1;
        fleet.begin();
        try (DyingProviders pods = fleet.dyingProviders(Members.without(member))) {
            List<Victim> victims = pods.start(member, new Limit(Fate.VANISHES, 70), new Limit(Fate.FREEZES, 70));
            pods.strike(victims);
            cluster.removePod(member);
            cluster.kill(member);
            Stopwatch loss = Stopwatch.createStarted();
            outlast(loss, PAST_NODE_LOSS_GRACE);
            // For leases, the partition grace comes on top.
            List<Victim> later = pods.start(
                    2,
                    new Limit(Fate.VANISHES, 20, 20, 80),
                    new Limit(Fate.TAKEN, 20, 30, 90),
                    new Limit(Fate.FREEZES, 20, 30, 90));
            pods.expectGone("its member's node is lost", victims);
            outlast(loss, LONG_ABSENCE);
            pods.strike(later);
            pods.expectGone("another member is unreachable", later);
        } finally {
            cluster.restartIfEnded(member);
        }
    }

    @Test
    void crashOfAMemberWhoseAddressVanishes() throws Exception {
        int member = 2;
        fleet.begin();
        try (DyingProviders pods = fleet.dyingProviders(Members.without(member))) {
            List<Victim> victims = pods.start(member, new Limit(Fate.VANISHES, 70));
            fleet.firewall.dropNewConnections(cluster.ip(member), 7848);
            pods.strike(victims);
            cluster.kill(member);
            cluster.removePod(member);
            pods.expectGone("its member is killed", victims);
        } finally {
            cluster.restartIfEnded(member);
        }
    }

    /** The member's address stays and refuses connections, which the C library of the others says in Chinese. */
    @Test
    void crashWithAChineseLocale() throws Exception {
        int member = 2;
        restart(Members.without(member), fleet.chineseLocale());
        fleet.begin();
        try (DyingProviders pods = fleet.dyingProviders(Members.without(member))) {
            List<Victim> victims = pods.start(member, new Limit(Fate.VANISHES, 20));
            pods.strike(victims);
            cluster.kill(member);
            pods.expectGone("its member has crashed", victims);
        } finally {
            cluster.restartIfEnded(member);
            restart(Members.without(member), Map.of());
        }
    }

    /**
     * Providers stop together with their member, while it is down, and as soon as it is back. Its consumers move to the
     * member that has just restarted.
     */
    @Test
    void deploymentDuringARollingRestart() throws Exception {
        fleet.begin();
        List<Application> starters = new ArrayList<>();
        for (int member : Members.ALL) {
            starters.addAll(fleet.startAt(member, Access.STARTER));
        }
        fleet.expectNews();
        // A Nacos client that has reconnected takes seconds to subscribe again.
        fleet.calls.allowFailures(access -> access.kind != ClientKind.SDK);
        for (int member : Members.ALL) {
            Application sdk = fleet.startAt(member, Access.SDK_WITH_TOKEN).get(0);
            fleet.firewall.steerTo(cluster.ip(Math.floorMod(member - 1, Members.SIZE)));
            CompletableFuture<Process> exit = cluster.stop(member);
            fleet.stop(List.of(sdk, starters.get(member)));
            exit.join();
            fleet.firewall.endSteering();
            List<Application> next = fleet.start(fleet.proxy, Access.SDK_WITH_TOKEN, Access.SDK_WITH_PASSWORD);
            fleet.stop(next.subList(0, 1));
            cluster.start(List.of(member));
            fleet.stop(next.subList(1, 2));
            fleet.startAt(member, member == 0 ? Access.NACOS_GO : Access.SDK_WITH_TOKEN);
        }
    }

    /** Providers die with their member. It restarts at once, and must not bring their instances back. */
    @Test
    void deploymentDuringACrash() throws Exception {
        int member = 1;
        Application stopping = fleet.begin().get(member);
        List<Application> dying = fleet.startAt(member, Access.STARTER, Access.NACOS_GO, Access.NACOS_PYTHON);
        awaitFirstProbes();
        List<Application> majority = fleet.applicationsAt(Members.without(member));

        fleet.calls.allowFailures(access -> true);
        cluster.kill(member);
        fleet.kill(dying);
        Instant missingSince = Instant.now();
        fleet.stop(List.of(stopping));
        cluster.start(List.of(member));
        fleet.startAt(member, Access.SDK_WITH_TOKEN, Access.NACOS_GO);
        fleet.expectNews();
        dying.forEach(each -> fleet.expectDropped(each.provider(), majority, missingSince, CRASH_DETECTION));

        fleet.calls.forbidFailures();
        outlast(Stopwatch.createStarted(), PAST_GRACE_PERIOD);
    }

    private void restart(List<Integer> members, Map<String, String> variables) throws IOException {
        for (int member : members) {
            cluster.stop(member).join();
            cluster.start(List.of(member), variables);
        }
    }

    /** Starts the hook of kubernetes.md. */
    private ExternalProgram preStop(PodProvider provider) {
        String hook = Document.read(Document.MANUAL.resolve("kubernetes.md")).blocks().stream()
                .flatMap(block -> block.text().lines())
                .filter(line -> line.contains("- roster drain "))
                .map(line -> line.strip().substring("- ".length()).replace("orders", provider.service))
                .findFirst()
                .orElseThrow();
        String roster = "roster() { %s \"$@\" %s; }; "
                .formatted(quoted(ServerProgram.with().command()), quoted(connectionOptions(fleet.proxy)));
        return ExternalProgram.start(List.of("env", "POD_IP=" + provider.ip, "sh", "-c", roster + hook));
    }

    private static String quoted(List<String> words) {
        return words.stream().map(word -> "'" + word + "'").collect(Collectors.joining(" "));
    }

    /** Kubernetes stops a pod after its hook, whatever the result. */
    private void stopAfter(ExternalProgram hook, PodProvider provider) throws Exception {
        if (!hook.awaitEnd(Timeouts.PROCESS) || hook.exitCode() != 0) {
            fleet.report("the preStop hook of " + provider.ip + " has failed: " + hook);
        }
        TimeUnit.MILLISECONDS.sleep(SecuredFleet.CALLS_IN_FLIGHT.toMillis());
        provider.close();
    }
}
