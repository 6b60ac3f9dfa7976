// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The table in the manual is the specification of the rule. */
class EvictionRuleTest {

    private static final long[] TIMES_MS = {
        0, 4_999, 5_000, 14_999, 15_000, 19_999, 20_000, 29_999, 30_000, 39_999, 40_000, 54_999, 55_000, 59_999, 60_000,
        99_999, 100_000
    };
    private static final Map<Kind, String> KINDS =
            Map.of(Kind.SESSION, "SDK", Kind.NACOS, "Nacos", Kind.QUICK_NACOS, "Nacos", Kind.LEASE, "lease");
    private static final Pattern TIME = Pattern.compile("stay for (\\d+) s( after the grace period)?");

    private enum Fact {
        STARTING,
        FAILING_OVER,
        MINORITY,
        SILENT,
        LATE,
        RECONNECTED,
        OUTAGE,
        UNREACHABLE,
        LASTING,
        PAUSED,
        REPLACED
    }

    private record Case(Kind kind, Cause cause, Ports ports, Set<Fact> facts, long forMs) {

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

        Verdict decide(EvictionRule rule) {
            Situation member = new Situation(
                    is(Fact.STARTING),
                    is(Fact.FAILING_OVER),
                    is(Fact.MINORITY),
                    false,
                    is(Fact.SILENT) ? 60_000 : 0,
                    is(Fact.LATE));
            long limitMs = kind == Kind.LEASE ? HeartbeatLimits.DEFAULT.deleteMs() : Long.MAX_VALUE;
            Missing client = new Missing(
                    kind,
                    cause,
                    forMs,
                    // When the grace period of its member is over, a lease has only its own timeout.
                    kind == Kind.LEASE && forMs >= graceMs() ? HeartbeatLimits.DEFAULT.timeoutMs() : graceMs(),
                    limitMs,
                    Math.max(0, forMs - graceMs()),
                    is(Fact.PAUSED),
                    is(Fact.RECONNECTED),
                    is(Fact.REPLACED));
            return rule.decide(member, client, is(Fact.OUTAGE), ports, is(Fact.LASTING) ? 3_500 : 3_499);
        }

        boolean meets(String condition) {
            return switch (condition) {
                case "" -> true;
                case "They have for 3.5 s, and this server is in the majority" ->
                    is(Fact.LASTING) && !is(Fact.MINORITY);
                case "The startup grace is running" -> is(Fact.STARTING);
                case "The member has stopped or crashed" -> !is(Fact.UNREACHABLE);
                case "The member is unreachable" -> is(Fact.UNREACHABLE);
                case "This server has just resumed from a pause" -> is(Fact.PAUSED);
                case "Other clients have registered all its instances" -> is(Fact.REPLACED);
                case "This server is in the minority" -> is(Fact.MINORITY);
                case "It had just reconnected, and a restart or failover is still going on" ->
                    is(Fact.RECONNECTED) && (is(Fact.STARTING) || is(Fact.FAILING_OVER));
                case "Replication from another member is late" -> is(Fact.LATE);
                case "Another member is silent" -> is(Fact.SILENT);
                case "There is a mass disconnect" -> is(Fact.OUTAGE);
                default -> throw new AssertionError("unknown condition: " + condition);
            };
        }
    }

    private record Row(
            List<Kind> kinds, List<Cause> causes, List<Ports> ports, String condition, String result, Reason reason) {

        static Row parse(String line) {
            List<String> cells = Splitter.on('|').trimResults().splitToList(line);
            String name = cells.get(6).replace("mass disconnect", "outage");
            Reason reason = Reason.valueOf(name.toUpperCase(Locale.ROOT).replace(' ', '_'));
            assertThat(reason.removes()).as(line).isEqualTo(cells.get(5).equals("leave"));
            return new Row(
                    named(Kind.values(), cells.get(1), kind -> KINDS.getOrDefault(kind, "")),
                    named(Cause.values(), cells.get(2), cause -> cause == Cause.RESTORED ? "restart" : words(cause)),
                    named(Ports.values(), cells.get(3), Row::words),
                    cells.get(4),
                    cells.get(5),
                    reason);
        }

        private static <T> List<T> named(T[] all, String cell, Function<T, String> name) {
            return Stream.of(all)
                    .filter(each -> cell.isEmpty() || cell.contains(name.apply(each)))
                    .toList();
        }

        private static String words(Enum<?> value) {
            return value.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }

        Optional<Verdict> verdict(Case given) {
            if (!kinds.contains(given.kind)
                    || !causes.contains(given.cause)
                    || !ports.contains(given.ports)
                    || !given.meets(condition)) {
                return Optional.empty();
            }
            Matcher time = TIME.matcher(result);
            if (!time.matches()) {
                return Optional.of(new Verdict(reason, 0));
            }
            long leftMs =
                    1_000 * Long.parseLong(time.group(1)) + (time.group(2) == null ? 0 : given.graceMs()) - given.forMs;
            return leftMs > 0 ? Optional.of(new Verdict(reason, leftMs)) : Optional.empty();
        }
    }

    @Test
    void theFirstMatchingRowOfTheManualDecidesEveryCase() throws IOException {
        List<Row> rows = Files.readAllLines(Path.of("docs/failures.md")).stream()
                .dropWhile(line -> !line.startsWith("| Client | Cause |"))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .map(Row::parse)
                .toList();
        EvictionRule rule = ruleOf(Map.of());
        Set<Row> used = new HashSet<>();
        for (Case given : cases()) {
            Row first = rows.stream()
                    .filter(row -> row.verdict(given).isPresent())
                    .findFirst()
                    .orElseThrow();
            used.add(first);
            assertEquals(first.verdict(given).orElseThrow(), given.decide(rule), given::toString);
        }
        assertThat(used).containsAll(rows);
    }

    private static List<Case> cases() {
        List<Case> all = new ArrayList<>();
        for (Kind kind : List.of(Kind.SESSION, Kind.NACOS, Kind.LEASE)) {
            for (Cause cause : List.of(
                    kind == Kind.LEASE ? Cause.NO_HEARTBEAT : Cause.STREAM_BROKE, Cause.MEMBER_LOST, Cause.RESTORED)) {
                for (Ports ports : Ports.values()) {
                    Sets.powerSet(EnumSet.allOf(Fact.class)).stream()
                            // The rows for a pause and a replacement come early, so a few further facts show their
                            // order.
                            .filter(facts -> facts.size() <= 3
                                    || !(facts.contains(Fact.PAUSED) || facts.contains(Fact.REPLACED)))
                            .forEach(facts -> Arrays.stream(TIMES_MS)
                                    .forEach(forMs -> all.add(new Case(kind, cause, ports, facts, forMs))));
                }
            }
        }
        return all;
    }

    @ParameterizedTest
    @CsvSource({
        "MAX_GRACE_PERIOD, 20s, SESSION, STREAM_BROKE, EXPIRED",
        "NACOS_GRACE_PERIOD, 10s, NACOS, STREAM_BROKE, EXPIRED",
        "NACOS_GRACE_PERIOD, 10s, QUICK_NACOS, STREAM_BROKE, EXPIRED",
        "NACOS_GRACE_PERIOD, 45s, NACOS, STREAM_BROKE, OUTAGE",
        "NACOS_GRACE_PERIOD, 10s, SESSION, STREAM_BROKE, OUTAGE",
        "NODE_LOSS_GRACE, 5s, SESSION, MEMBER_LOST, EXPIRED",
        "NODE_LOSS_GRACE, 20s, SESSION, MEMBER_LOST, OUTAGE",
        "PARTITION_GRACE, 20s, SESSION, MEMBER_LOST, EXPIRED",
        "STARTUP_GRACE, 2s, SESSION, RESTORED, EXPIRED",
        "STARTUP_GRACE, 2s, SESSION, STREAM_BROKE, OUTAGE",
        "MAX_STARTUP_GRACE, 20s, SESSION, RESTORED, EXPIRED",
        "SELF_PRESERVATION_WINDOW, 20s, SESSION, STREAM_BROKE, EXPIRED"
    })
    void anOutageProlongsNoTimeThatAnOperatorHasShortened(
            Setting setting, String value, Kind kind, Cause cause, Reason expected) {
        Case given = new Case(kind, cause, Ports.ACCEPT, Set.of(Fact.OUTAGE), 25_000);
        assertThat(given.decide(ruleOf(Map.of(setting, value))).reason()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "'', STREAM_BROKE, false, 20000",
        "'', RESTORED, false, 20000",
        "'', MEMBER_LOST, false, 35000",
        "'', MEMBER_LOST, true, 60000",
        "40s, STREAM_BROKE, false, 40000",
        "40s, MEMBER_LOST, true, 100000",
        "10s, STREAM_BROKE, false, 10000"
    })
    void aQuickNacosClientGetsLessUnlessAnOperatorHasSetTheTime(
            String setting, Cause cause, boolean isUnreachable, long leavesAtMs) {
        ServerConfig config =
                ServerConfig.of(setting.isEmpty() ? Map.of() : Map.of(Setting.NACOS_GRACE_PERIOD, setting));
        EvictionRule rule = config.with(Setting.PORT, 8_000).node().checks().rule();
        Set<Fact> facts = isUnreachable ? Set.of(Fact.UNREACHABLE) : Set.of();

        assertThat(Stream.of(leavesAtMs - 1, leavesAtMs))
                .map(forMs -> new Case(Kind.QUICK_NACOS, cause, Ports.ACCEPT, facts, forMs)
                        .decide(rule)
                        .reason()
                        .removes())
                .containsExactly(false, true);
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
        Situation member = new Situation(false, false, false, false, isFrozen ? Situation.WHILE_FROZEN : 60_000, false);
        Missing lease =
                new Missing(Kind.LEASE, Cause.NO_HEARTBEAT, forMs, timeoutMs, timeoutMs, 0, false, false, false);

        assertThat(EvictionRule.DEFAULT
                        .decide(member, lease, false, Ports.ACCEPT, 0)
                        .reason())
                .isEqualTo(expected);
    }

    private static EvictionRule ruleOf(Map<Setting, String> settings) {
        return ServerConfig.of(settings).node().checks().rule();
    }
}
