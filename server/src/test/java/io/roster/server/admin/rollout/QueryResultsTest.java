// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.admin.rollout.Analysis.State;
import io.roster.server.text.Sentence;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** When a result counts, on a manual clock. */
class QueryResultsTest {

    private final List<CompletableFuture<Analysis>> sent = new ArrayList<>();
    private final QueryResults results = new QueryResults(any -> {
        sent.add(new CompletableFuture<>());
        return sent.get(sent.size() - 1);
    });

    private String instances = "a";
    private int step;
    private boolean isDue = true;
    private long nowMs;

    @Test
    void oneQueryRunsAtATimeWithAPauseAfterIt() {
        check(0);
        check(60_000);
        respond(State.PASSED);
        check(QueryResults.PAUSE_MS - 1);
        assertThat(sent).hasSize(1);

        check(1);
        assertThat(sent).hasSize(2);
    }

    @Test
    void onlyAQueryFromAfterTheStepsTimePassesIt() {
        isDue = false;
        check(0);
        isDue = true;
        check(500);
        assertThat(respond(State.PASSED)).isEqualTo(State.PENDING);

        assertThat(nextResult(State.PASSED)).isEqualTo(State.PASSED);
    }

    @Test
    void aTimerThatStartsAgainNeedsANewResult() {
        assertThat(nextResult(State.PASSED)).isEqualTo(State.PASSED);
        isDue = false;
        check(500);
        isDue = true;
        check(500);

        assertThat(check(500)).isEqualTo(State.PENDING);
    }

    @Test
    void aPassCountsOnlyForItsInstancesAndItsStepAndNotForLong() {
        nextResult(State.PASSED);
        instances = "a|b";
        assertThat(check(0)).isEqualTo(State.PENDING);
        instances = "a";
        step = 1;
        assertThat(check(0)).isEqualTo(State.PENDING);
        step = 0;
        assertThat(check(0)).isEqualTo(State.PASSED);

        assertThat(check(QueryResults.MAX_AGE_MS)).isEqualTo(State.PENDING);
    }

    @Test
    void aFailureOutlastsAChangeOfTheInstances() {
        check(0);
        instances = "b";
        assertThat(respond(State.FAILED)).isEqualTo(State.FAILED);

        instances = "";
        assertThat(check(60_000)).isEqualTo(State.FAILED);
        assertThat(sent).hasSize(1);
    }

    @Test
    void anErrorLastsUntilTheNextResultAlsoWithoutInstances() {
        nextResult(State.ERROR);
        instances = "";
        assertThat(check(60_000)).isEqualTo(State.ERROR);

        assertThat(respond(State.PASSED)).isEqualTo(State.PENDING);
    }

    @Test
    void aQueryThatNamesNoInstanceDoesNotFail() {
        instances = "";
        assertThat(nextResult(State.FAILED)).isEqualTo(State.PENDING);

        instances = "a";
        assertThat(check(0)).isEqualTo(State.PENDING);
        assertThat(nextResult(State.PASSED)).isEqualTo(State.PASSED);
    }

    private State nextResult(State state) {
        check(QueryResults.PAUSE_MS);
        return respond(state);
    }

    private State respond(State state) {
        assertThat(sent.get(sent.size() - 1).complete(new Analysis(state, Sentence.EMPTY)))
                .isTrue();
        return check(500);
    }

    private State check(long afterMs) {
        nowMs += afterMs;
        Query query = new Query("$instances", instances);
        State state = results.analysis(query, step, nowMs, 0).state();
        results.onChecked(query, step, isDue, nowMs);
        return state;
    }
}
