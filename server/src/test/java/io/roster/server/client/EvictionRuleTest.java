// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.collect.Sets;
import io.roster.server.client.EvictionRule.Cause;
import io.roster.server.client.EvictionRule.Kind;
import io.roster.server.client.EvictionRule.Missing;
import io.roster.server.client.EvictionRule.Ports;
import io.roster.server.client.EvictionRule.Reason;
import io.roster.server.client.EvictionRule.Verdict;
import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.settings.ServerConfig;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The five steps of the manual, with its times. */
class EvictionRuleTest {

    private static final long STEP_MS = 500;

    private enum Fact {
        STARTING,
        FAILING_OVER,
        MINORITY,
        SILENT,
        LATE,
        RECONNECTED,
        MASS,
        UNREACHABLE,
        LASTING,
        PAUSED,
        REPLACED
    }

    private record Case(Kind kind, Cause cause, Ports ports, Set<Fact> facts) {

        boolean is(Fact fact) {
            return facts.contains(fact);
        }

        long graceMs() {
            if (cause == Cause.MEMBER_LOST) {
                return is(Fact.UNREACHABLE) ? 60_000 : 15_000;
            }
            return switch (kind) {
                case SESSION -> EvictionRule.DEFAULT_GRACE_MS;
                case NACOS, QUICK_NACOS -> 0;
                case LEASE -> HeartbeatLimits.DEFAULT.timeoutMs();
            };
        }

        Verdict decide(EvictionRule rule, long forMs, @Nullable Verdict previous) {
            Situation member = new Situation(
                    is(Fact.STARTING),
                    is(Fact.FAILING_OVER),
                    is(Fact.MINORITY),
                    false,
                    is(Fact.SILENT) ? 60_000 : 0,
                    is(Fact.LATE),
                    false);
            long limitMs = kind == Kind.LEASE ? HeartbeatLimits.DEFAULT.deleteMs() : Long.MAX_VALUE;
            Missing client = new Missing(
                    kind,
                    cause,
                    forMs,
                    graceMs(),
                    limitMs,
                    previous,
                    is(Fact.PAUSED),
                    is(Fact.RECONNECTED),
                    is(Fact.REPLACED));
            return rule.decide(member, client, is(Fact.MASS), ports, is(Fact.LASTING) ? 3_500 : 3_499);
        }

        /** Asks the rule at intervals, as the server does. */
        long leavesAtMs(EvictionRule rule, long fromMs, @Nullable Verdict previous) {
            Verdict verdict = previous;
            for (long forMs = fromMs; forMs < 1_000_000; forMs += STEP_MS) {
                verdict = decide(rule, forMs, verdict);
                if (verdict.reason().removes()) {
                    return forMs;
                }
            }
            return Long.MAX_VALUE;
        }
    }

    private static Set<Fact> facts(String names) {
        return Splitter.on(' ')
                .omitEmptyStrings()
                .splitToStream(names)
                .map(Fact::valueOf)
                .collect(Collectors.toSet());
    }

    @ParameterizedTest
    @CsvSource({
        "SESSION, STREAM_BROKE, REFUSE, STARTING MINORITY PAUSED MASS, 0, CRASHED",
        "LEASE, RESTORED, REFUSE, STARTING SILENT, 0, CRASHED",
        "SESSION, MEMBER_LOST, REFUSE, LASTING, 4000, CRASHED",
        "SESSION, MEMBER_LOST, REFUSE, '', 4000, GRACE_PERIOD",
        "SESSION, MEMBER_LOST, REFUSE, LASTING MINORITY, 90000, MINORITY",
        "SESSION, RESTORED, UNKNOWN, STARTING REPLACED, 0, STARTUP_GRACE",
        "SESSION, STREAM_BROKE, UNKNOWN, STARTING, 5000, EXPIRED",
        "NACOS, STREAM_BROKE, UNKNOWN, PAUSED REPLACED, 90000, PAUSE",
        "NACOS, MEMBER_LOST, UNKNOWN, PAUSED, 90000, EXPIRED",
        "SESSION, STREAM_BROKE, UNKNOWN, MINORITY, 4999, GRACE_PERIOD",
        "SESSION, STREAM_BROKE, UNKNOWN, MINORITY, 5000, MINORITY",
        "NACOS, MEMBER_LOST, ACCEPT, MINORITY MASS, 9223372036854775807, EXPIRED",
        "NACOS, STREAM_BROKE, UNKNOWN, RECONNECTED FAILING_OVER, 90000, RECONNECTING",
        "NACOS, STREAM_BROKE, UNKNOWN, RECONNECTED STARTING, 90000, RECONNECTING",
        "NACOS, STREAM_BROKE, UNKNOWN, RECONNECTED, 0, EXPIRED",
        "NACOS, STREAM_BROKE, UNKNOWN, FAILING_OVER, 0, EXPIRED",
        "SESSION, STREAM_BROKE, UNKNOWN, LATE, 19999, REPLICATION_LATE",
        "SESSION, STREAM_BROKE, UNKNOWN, LATE, 20000, EXPIRED",
        "NACOS, STREAM_BROKE, ACCEPT, REPLACED MINORITY MASS, 0, EXPIRED",
        "SESSION, STREAM_BROKE, ACCEPT, REPLACED, 4999, GRACE_PERIOD",
        "LEASE, NO_HEARTBEAT, ACCEPT, SILENT, 59999, MEMBER_SILENT",
        "LEASE, NO_HEARTBEAT, UNKNOWN, SILENT, 15000, EXPIRED",
        "SESSION, STREAM_BROKE, ACCEPT, SILENT, 5000, EXPIRED",
        "LEASE, NO_HEARTBEAT, ACCEPT, '', 15000, LEASE_RUNNING",
        "NACOS, STREAM_BROKE, ACCEPT, '', 0, NACOS_GRACE",
        "NACOS, STREAM_BROKE, ACCEPT, MASS, 0, MASS_DISCONNECT"
    })
    void theFirstStepThatAppliesGivesTheReason(
            Kind kind, Cause cause, Ports ports, String facts, long forMs, Reason expected) {
        Verdict verdict = new Case(kind, cause, ports, facts(facts)).decide(ruleOf(Map.of()), forMs, null);

        assertThat(verdict.reason()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"SESSION, SDK", "QUICK_NACOS, Nacos gRPC: Java", "NACOS, Other Nacos", "LEASE, Lease"})
    void aClientLeavesAfterTheLongerOfTheTwoTimesInTheManual(Kind kind, String row) throws IOException {
        String line = Files.readAllLines(Path.of("docs/failures.md")).stream()
                .filter(each -> each.startsWith("| " + row))
                .findFirst()
                .orElseThrow();
        List<Long> timesMs = Pattern.compile("(\\d+) s")
                .matcher(line)
                .results()
                .map(time -> 1_000 * Long.parseLong(time.group(1)))
                .toList();
        Cause own = kind == Kind.LEASE ? Cause.NO_HEARTBEAT : Cause.STREAM_BROKE;
        EvictionRule rule = ruleOf(Map.of());
        for (Cause cause : List.of(own, Cause.RESTORED, Cause.MEMBER_LOST)) {
            for (Set<Fact> facts : Sets.powerSet(Set.of(Fact.MASS, Fact.UNREACHABLE))) {
                Case accepting = new Case(kind, cause, Ports.ACCEPT, facts);
                long graceMs = cause == Cause.MEMBER_LOST ? accepting.graceMs() : timesMs.get(0);
                // A row can have a second return time, for the loss of a member.
                long usualMs = timesMs.get(cause == Cause.MEMBER_LOST ? timesMs.size() - 2 : 1);
                long returnMs = facts.contains(Fact.MASS) ? timesMs.get(timesMs.size() - 1) : usualMs;

                assertThat(accepting.leavesAtMs(rule, 0, null))
                        .as("%s", accepting)
                        .isEqualTo(Math.max(graceMs, returnMs));
                assertThat(new Case(kind, cause, Ports.UNKNOWN, facts).leavesAtMs(rule, 0, null))
                        .isEqualTo(graceMs);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "QUICK_NACOS, RESTORED, STARTING, 90000, '', 110000",
        "NACOS, STREAM_BROKE, MINORITY, 90000, '', 130000",
        "LEASE, NO_HEARTBEAT, MINORITY, 90000, '', 120000",
        "SESSION, STREAM_BROKE, MINORITY, 90000, '', 90000",
        "SESSION, STREAM_BROKE, MINORITY, 90000, MASS, 150000",
        "QUICK_NACOS, MEMBER_LOST, MINORITY, 10000, '', 45000",
        "SESSION, RESTORED, STARTING, 590000, MASS, 600000"
    })
    void theReturnTimeBeginsWhenAHoldEnds(
            Kind kind, Cause cause, Fact hold, long heldMs, String later, long leavesAtMs) {
        EvictionRule rule = ruleOf(Map.of());
        Verdict held = new Case(kind, cause, Ports.ACCEPT, Set.of(hold)).decide(rule, heldMs, null);

        assertThat(new Case(kind, cause, Ports.ACCEPT, facts(later)).leavesAtMs(rule, heldMs, held))
                .isEqualTo(leavesAtMs);
    }

    @ParameterizedTest
    @CsvSource({
        "MAX_GRACE_PERIOD, 20s, SESSION, STREAM_BROKE, EXPIRED",
        "NACOS_GRACE_PERIOD, 10s, NACOS, STREAM_BROKE, EXPIRED",
        "NACOS_GRACE_PERIOD, 10s, QUICK_NACOS, STREAM_BROKE, EXPIRED",
        "NACOS_GRACE_PERIOD, 45s, NACOS, STREAM_BROKE, MASS_DISCONNECT",
        "NACOS_GRACE_PERIOD, 10s, SESSION, STREAM_BROKE, MASS_DISCONNECT",
        "NODE_LOSS_GRACE, 5s, SESSION, MEMBER_LOST, EXPIRED",
        "NODE_LOSS_GRACE, 20s, SESSION, MEMBER_LOST, MASS_DISCONNECT",
        "PARTITION_GRACE, 20s, SESSION, MEMBER_LOST, EXPIRED",
        "STARTUP_GRACE, 2s, SESSION, RESTORED, EXPIRED",
        "STARTUP_GRACE, 2s, SESSION, STREAM_BROKE, MASS_DISCONNECT",
        "MAX_STARTUP_GRACE, 20s, SESSION, RESTORED, EXPIRED",
        "SELF_PRESERVATION_WINDOW, 20s, SESSION, STREAM_BROKE, EXPIRED"
    })
    void aMassDisconnectProlongsNoTimeThatAnOperatorHasShortened(
            Setting setting, String value, Kind kind, Cause cause, Reason expected) {
        Case given = new Case(kind, cause, Ports.ACCEPT, Set.of(Fact.MASS));
        assertThat(given.decide(ruleOf(Map.of(setting, value)), 25_000, null).reason())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "'', STREAM_BROKE, false, 20000",
        "'', RESTORED, false, 20000",
        "'', MEMBER_LOST, false, 35000",
        "'', MEMBER_LOST, true, 60000",
        "40s, STREAM_BROKE, false, 40000",
        "40s, MEMBER_LOST, true, 60000",
        "10s, STREAM_BROKE, false, 10000"
    })
    void aQuickNacosClientGetsLessUnlessAnOperatorHasSetTheTime(
            String setting, Cause cause, boolean isUnreachable, long leavesAtMs) {
        ServerConfig config =
                ServerConfig.of(setting.isEmpty() ? Map.of() : Map.of(Setting.NACOS_GRACE_PERIOD, setting));
        EvictionRule rule = config.with(Setting.PORT, 8_000).node().checks().rule();
        Set<Fact> facts = isUnreachable ? Set.of(Fact.UNREACHABLE) : Set.of();

        assertThat(new Case(Kind.QUICK_NACOS, cause, Ports.ACCEPT, facts).leavesAtMs(rule, 0, null))
                .isEqualTo(leavesAtMs);
    }

    @ParameterizedTest
    @CsvSource({
        "Nacos-Java-Client:v2.1.2, true",
        "Nacos-Java-Client:v3.2.1-2026.03.30, true",
        "Nacos-Go-Client:v2.3.5, true",
        "Nacos-Java-Client:v4.0.0, false",
        "Nacos-Python-Client:v2.0, false",
        "'', false"
    })
    void onlyMeasuredLibrariesAreQuick(String library, boolean isQuick) {
        assertThat(NacosLibraries.returnsQuickly(library)).isEqualTo(isQuick);
    }

    @ParameterizedTest
    @CsvSource({
        "15000, false, 59999, MEMBER_SILENT",
        "15000, false, 60000, EXPIRED",
        "90000, false, 359999, MEMBER_SILENT",
        "90000, false, 360000, EXPIRED",
        "15000, true, 599999, MEMBER_SILENT"
    })
    void aLeaseWaitsForASilentMemberAsLongAsItsHeartbeatCanHang(
            long timeoutMs, boolean isFrozen, long forMs, Reason expected) {
        Situation member =
                new Situation(false, false, false, false, isFrozen ? Situation.WHILE_FROZEN : 60_000, false, false);
        Missing lease =
                new Missing(Kind.LEASE, Cause.NO_HEARTBEAT, forMs, timeoutMs, timeoutMs, null, false, false, false);

        assertThat(EvictionRule.DEFAULT
                        .decide(member, lease, false, Ports.ACCEPT, 0)
                        .reason())
                .isEqualTo(expected);
    }

    private static EvictionRule ruleOf(Map<Setting, String> settings) {
        return ServerConfig.of(settings).node().checks().rule();
    }
}
