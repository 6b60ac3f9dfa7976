// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

/** Why a canary rollout waits or has ended. Codes are stored with their arguments, so keep both. */
public enum RolloutText implements Template {
    PARTIAL_VIEW("not all clients are known, because servers are not responding or have just started: {0}"),
    NONE_LISTENS("no client that can take part is listening"),
    NONE_FITS("the {0} clients cannot be told apart, so a step of {1} % cannot choose only some of them"),
    NEEDS_LARGER_STEP("{0}. Use a larger first step, or let each client report its own address"),
    RUN_BY_OLDER_SERVER("an older release started this rollout. It has reached {0} % of the addresses, and"
            + " continues when all servers respond"),
    NOT_CONVERTED_YET("the rollout of {0} was not changed, because an older release started it. It is converted"
            + " when all servers respond; try again then"),
    AT_STEP("at {0} %, {1}"),
    /** Only in old data. */
    ROLLED_BACK("rolled back at {0} %: clients failed"),
    ROLLED_BACK_REJECTED("rolled back at {0} %: a client rejected the content"),
    ROLLED_BACK_GONE("rolled back at {0} %: a client crashed, exited or lost its connection"),
    ROLLED_BACK_UNHEALTHY("rolled back at {0} %: a client was not healthy"),
    TOO_MANY_FAILED("{0} of {1} chosen clients of {2} failed: {3}"),
    ONE_APPLICATION("an unnamed application"),
    LEFT_EARLY("{0} started late or stopped before the step ended"),
    ALL_STEPS_PASSED("finished: all steps passed"),
    TOLERATED("tolerated failures: {0}"),
    MORE_CLIENTS("{0}; and {1} more"),
    CANARY_HOST("{0} at {1}"),
    CANARY("{0} (client {1}) {2}"),
    CANARY_OF_USER("{0} (client {1}, user {2}) {3}"),
    CANARY_STOPPED("has stopped, and no client has replaced it"),
    CANARY_BROKEN("has lost its connection and has not reconnected"),
    CANARY_CROWDED("cannot be told apart from a new client"),
    CANARY_BEHIND("has not received the content"),
    CANARY_PENDING("has not reported whether it applied the content"),
    CANARY_NOT_READY("no longer has an instance of {0}"),
    CANARY_UNHEALTHY("has the unhealthy instance {0} of {1}"),
    CANARY_WAS_LAST("{0}, which leaves {1} without a healthy instance"),
    CANARY_CRASHED("crashed, and a new process took its place"),
    CANARY_REJECTED("rejected revision {0}: {1}"),
    ROLLED_BACK_BY_QUERY("rolled back at {0} %: the query returned a result"),
    ROLLED_BACK_AT_DEADLINE("rolled back at {0} %: the step did not pass before its deadline"),
    DEADLINE_PASSED("the step did not pass within {0}: {1}"),
    TIMER_RESTARTED("the chosen clients did not stay healthy for {0} without interruption"),
    EXCLUDES_NONE("the exclusion {0} matches no known listener; it applies if such a client starts later"),
    VALID_DEADLINE("longer than each step of {0}"),
    HOW_TO_EXCLUDE(
            "if it is a job that has ended normally, start the rollout again and exclude its application or user"),
    HOW_TO_STOP("look for the cause in the application's log; if you stopped it on purpose, shut it down"
            + " gracefully next time, because any other exit counts as a crash"),
    AWAITS_RECONNECT("a client has {0} to reconnect before it counts as crashed, and no more are chosen meanwhile"),
    UNTESTED_FIRST("{0}; {1}"),
    START_UNTESTED(
            "some values were not tested, because they may need a restart and no client of {0} has started with them"),
    PARTLY_UNTESTED("some values were not tested"),
    SECRETS_UNTESTED("the sealed values were not tested, because clients of {0} got only ciphertext"),
    VALUE_OVERRIDDEN("the value of {0} was not tested in {1}, because {2} overrides it"),
    VALUE_OVERRIDDEN_IN_SOME("the value of {0} was not tested in some clients of {1}, because {2} overrides it there"),
    TAKEN_FOR_JOBS("{0} ended gracefully with the new content, which was taken for the end of a job"),
    NONE_PASSED("no client of {0} has passed the step: {1}"),
    NONE_CHOSEN("no client of {0} can be chosen"),
    APPLICATION_OF_USER("the unnamed application of user {0}"),
    MORE_APPLICATIONS("{0} and {1} more"),
    CANARY_MUST_RESTART("may need a restart to use the new values; restart it gracefully to test them"),
    CANARY_STOPPED_STARTING("exited while it was starting with the content"),
    CANARY_NOT_BACK("has stopped listening without a graceful shutdown and has not reconnected"),
    CANARY_NOT_LISTENING("read the content at startup, but does not listen for changes"),
    CANARY_STARTING("has started with the content, but has no healthy instance"),
    CANARY_IDLE("gets no calls, so another client will take its place"),
    CANARY_STOPPED_EARLY("stopped soon after it got the content"),
    QUERY_RETURNED("the query returned {0} = {1}"),
    QUERY_UNGUARDED("the query has no guard against missing data, so it also passes with a wrong metric name or too"
            + " few samples; add absent() around the expression that it compares"),
    QUERY_AWAITED("the query has no result for the whole step yet"),
    QUERY_NAMES_NONE("$instances matches no chosen client; a client needs to listen, and to have its own"
            + " host or a registered instance"),
    QUERY_REJECTED("Prometheus could not run the query: {0}"),
    QUERY_NOT_SERIES("the query returns a {0}, but must return series, as an alerting rule does"),
    QUERY_PARTIAL("the result of the query may be incomplete: {0}"),
    QUERY_TOO_LARGE("with all chosen instances, the query has more than {0} characters; use $instances less often"),
    NO_PROMETHEUS("this server cannot run the query; set prometheus-url on all servers"),
    PROMETHEUS_UNREACHABLE("Prometheus cannot be reached ({0}); check prometheus-url"),
    PROMETHEUS_TIMEOUT("Prometheus did not respond within {0}"),
    PROMETHEUS_STATUS("Prometheus responded with status {0}; check prometheus-url and its credentials"),
    PROMETHEUS_MALFORMED("the response is not a query result; check prometheus-url"),
    PROMETHEUS_SECRET_UNUSABLE("the server cannot read a password or token from prometheus-secret-file"),
    NOT_STARTED("the rollout was not started: {0}"),
    QUERY_FAILS_ALREADY("{0} even without the new content; correct the query, or wait until it returns nothing"),
    VALID_PLACEHOLDER("=~ before $instances, which is a regular expression"),
    STARTUP_FAILED("no client has started successfully with the new content: {0}"),
    STOPPED_IN_ORDER("{0} of the chosen clients shut down gracefully"),
    DETAILS_HIDDEN("{0}; the details are not shown, because they name clients of a child namespace for which"
            + " you lack permission"),
    ROLLOUT_WAITING("waiting"),
    ROLLOUT_PAUSED("paused"),
    PAUSED_BY_OPERATOR("paused by an operator"),
    FINISHED_BY_OPERATOR("finished by an operator"),
    STOPPED_BY_OPERATOR("stopped by an operator"),
    // Fixed text: the history stores it, and all members must store the same.
    SUPERSEDED("another content was published for all"),
    ENDED_BY_DELETION("the configuration was deleted"),
    ROLLOUT_RUNS("a rollout of {0} is running. Wait until it ends, or abort or promote it first"),
    NO_ROLLOUT_RUNS("no rollout of {0} is running"),
    NO_ROLLOUT_YET("configuration {0} has had no rollout"),
    ROLLOUT_CHANGED("the rollout of {0} has changed meanwhile; check its status and try again"),
    TOO_MANY_ROLLOUTS("{0} of them run in namespace {1}; wait until one has ended"),
    VALID_STEPS("up to {0} increasing percentages, each with a duration, such as {1}"),
    HEALTHY_FOR("{0} of {1} clients stayed healthy for {2}"),
    ONLY_CLIENT_HEALTHY("the only client stayed healthy for {0}"),
    NOT_REPORTED("{0} received the content without reporting that it was applied"),
    ONLY_CHOSEN_FAILED("the only chosen client of {0} failed: {1}");

    private final String english;

    RolloutText(String english) {
        this.english = english;
    }

    @Override
    public String english() {
        return english;
    }
}
