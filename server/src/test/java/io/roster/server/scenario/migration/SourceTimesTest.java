// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.migration;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.StartMoveRequest;
import io.roster.proto.v1.StartMoveRequest.Conflicts;
import io.roster.server.fixture.migration.SourceProxy;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A source whose database has another time zone, so that its configurations have wrong times, and its history right ones. */
@Tag("migration")
@Execution(ExecutionMode.CONCURRENT)
class SourceTimesTest extends Sites {
    private static final Pattern MODIFIED = Pattern.compile("(\"modifyTime\":)(\\d+)");

    @ParameterizedTest
    @CsvSource({
        "8, CONFLICTS_OURS, ours, ours",
        "8, CONFLICTS_NEWEST, ours, theirs",
        "-8, CONFLICTS_NEWEST, ours, theirs",
        "-8, CONFLICTS_THEIRS, theirs, theirs"
    })
    void theOperatorsChoiceSettlesTheConflictsOfTheStart(int hours, Conflicts choice, String first, String second)
            throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.publish("first", "theirs");
        here.publish("second", "ours");
        awaitNextSecond();
        here.publish("first", "ours");
        there.publish("second", "theirs");

        here.check(inZone(there, hours).address());
        here.start(StartMoveRequest.newBuilder().setConflicts(choice));

        for (Site side : List.of(here, there)) {
            assertThat(List.of(side.content("first"), side.content("second"))).containsExactly(first, second);
        }
    }

    @Test
    void theChoiceAlsoHoldsIfTheHistoryIsAhead() throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.publish("pool", "theirs");
        here.publish("pool", "ours");
        SourceProxy proxy = opened(new SourceProxy(there.port()));
        proxy.edit((uri, body) -> shifted(body, 8));

        here.check(proxy.address().replace("api=2", "api=3"));
        here.start(StartMoveRequest.newBuilder().setConflicts(Conflicts.CONFLICTS_OURS));

        assertThat(there.content("pool")).isEqualTo("ours");
    }

    @ParameterizedTest
    @ValueSource(ints = {8, -8})
    void theLaterOfTwoConcurrentEditsWins(int hours) throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.publish("first", "old");
        there.publish("second", "old");
        SourceProxy proxy = inZone(there, hours);
        here.mirror(proxy.address());

        proxy.rewrite(uri -> uri.replace("/cs/configs?", "/cs/unreachable?"));
        there.publish("first", "theirs");
        here.publish("second", "ours");
        awaitNextSecond();
        here.publish("first", "ours");
        there.publish("second", "theirs");
        proxy.rewrite(uri -> uri);

        here.awaitContent("second", "theirs");
        there.awaitContent("first", "ours");
    }

    @Test
    void aLaterEditInTheSourceWinsOverTheChoiceOfAReadOnlyMigration() throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.publish("pool", "theirs");
        here.publish("pool", "ours");
        here.roster("migrate", "check", inZone(there, -8).address(), "--read-only");
        here.move()
                .startMoveReadOnly(StartMoveRequest.newBuilder()
                        .setConflicts(Conflicts.CONFLICTS_OURS)
                        .build());
        eventually(() -> assertThat(here.status().getDifferencesList()).hasSize(1));
        assertThat(here.content("pool")).isEqualTo("ours");

        there.publish("pool", "later");

        here.awaitContent("pool", "later");
    }

    @Test
    void aRecentlyEditedConfigurationIsDeletedWithoutBeingHeld() throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.publish("pool", "one");
        here.mirror(inZone(there, 8).address());

        there.delete("pool");

        eventually(() -> assertThat(here.content("pool")).isEqualTo(there.content("pool")));
        here.awaitEqual();
    }

    private SourceProxy inZone(Site source, int hours) throws IOException {
        SourceProxy proxy = opened(new SourceProxy(source.port()));
        proxy.edit((uri, body) -> uri.contains("/history") ? body : shifted(body, hours));
        return proxy;
    }

    private static String shifted(String body, int hours) {
        long offsetMs = Duration.ofHours(hours).toMillis();
        return MODIFIED.matcher(body).replaceAll(time -> time.group(1) + (Long.parseLong(time.group(2)) + offsetMs));
    }

    private static void awaitNextSecond() {
        long second = System.currentTimeMillis() / 1_000;
        eventually(() -> assertThat(System.currentTimeMillis() / 1_000).isGreaterThan(second));
    }
}
