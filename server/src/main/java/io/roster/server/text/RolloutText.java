// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

/** Why a canary rollout waits or has ended. Codes are stored with their arguments, so keep both. */
public enum RolloutText implements Template {
    PARTIAL_VIEW("not all clients are known, because servers are silent or have just started: {0}"),
    NONE_LISTENS("no client that it may reach is listening"),
    NONE_FITS("none of the {0} clients fits a step of {1} %: they cannot be told apart"),
    NEEDS_LARGER_STEP("{0} (expected: clients that report their own addresses, or a larger step)"),
    RUN_BY_OLDER_SERVER(
            "it began in an older release, and goes on when all servers respond; it reaches {0} % of the addresses"),
    ONLY_STOP_OR_FINISH("the rollout of {0} can only be stopped or finished (expected: all servers are running)"),
    AT_STEP("at {0} %, {1}"),
    ROLLED_BACK("rolled back at {0} %: clients failed"),
    TOO_MANY_FAILED("{0} of {1} chosen clients of {2} failed: {3}"),
    ONE_APPLICATION("one application"),
    STAYED_HEALTHY("finished: {0} of {1} clients stayed healthy for {2} ({3} applied, {4} delivered)"),
    LEFT_EARLY("{0} started late or stopped before the end"),
    ALL_STEPS_PASSED("finished: all steps passed"),
    TOLERATED("tolerated: {0}"),
    MORE_CLIENTS("{0}; and {1} more"),
    CANARY_HOST("{0} on {1}"),
    CANARY("{0} (client {1}) {2}"),
    CANARY_OF_USER("{0} (client {1}, user {2}) {3}"),
    CANARY_STOPPED("has stopped and has no successor"),
    CANARY_BROKEN("has lost its connection and has not returned"),
    CANARY_CROWDED("cannot be told apart from a new client"),
    CANARY_BEHIND("has not received the content"),
    CANARY_PENDING("has not reported whether it applied the content"),
    CANARY_NOT_READY("has no instance of {0} any more"),
    CANARY_UNHEALTHY("has the unhealthy instance {0} of {1}"),
    CANARY_WAS_LAST("{0}, which leaves {1} without a healthy instance"),
    CANARY_CRASHED("crashed, and a new process took its place"),
    CANARY_REJECTED("rejected revision {0}: {1}"),
    ROLLED_BACK_BY_QUERY("rolled back at {0} %: the query returned a result"),
    ROLLED_BACK_AT_DEADLINE("rolled back at {0} %: the step did not pass before its deadline"),
    DEADLINE_PASSED("the step did not pass within {0}: {1}"),
    TIMER_RESTARTED("its clients were not healthy for {0} without an interruption"),
    VALID_DEADLINE("longer than each step of {0}"),
    HOW_TO_STOP("a client that ends without a goodbye counts as crashed,"
            + " so close its Roster or Nacos client, deregister it or drain it before it stops"),
    RESTART_UNTESTED("{0} of them need a restart to use all values, so these values were not tested"),
    CANARY_NOT_BACK("has stopped listening without a goodbye and has not returned"),
    CANARY_NOT_LISTENING("has read the content at its start, but does not listen to it"),
    CANARY_STARTING("has started with the content, but has no healthy instance"),
    CANARY_IDLE("gets no calls, so another client will take its place"),
    CANARY_STOPPED_EARLY("stopped soon after it got the content"),
    QUERY_RETURNED("the query returned {0} = {1}"),
    QUERY_AWAITED("the query has no result for the whole step yet"),
    QUERY_NAMES_NONE(
            "$instances names no chosen client: each must listen, and have a host of its own or a registered instance"),
    QUERY_REJECTED("Prometheus could not run the query: {0}"),
    QUERY_NOT_SERIES("the query returns a {0} (expected: series, as in an alerting rule)"),
    QUERY_PARTIAL("the result of the query may be incomplete: {0}"),
    QUERY_TOO_LARGE("with all chosen instances, the query has more than {0} characters; use $instances less often"),
    NO_PROMETHEUS("this server cannot run the query; set prometheus-url on all servers"),
    PROMETHEUS_UNREACHABLE("Prometheus cannot be reached ({0}); check prometheus-url"),
    PROMETHEUS_TIMEOUT("Prometheus did not respond within {0}"),
    PROMETHEUS_STATUS("Prometheus responded with status {0}; check prometheus-url and its credentials"),
    PROMETHEUS_MALFORMED("the response is no result of a query; check prometheus-url"),
    PROMETHEUS_SECRET_UNUSABLE("the server cannot read a password or token from prometheus-secret-file"),
    NOT_STARTED("the rollout was not started: {0}"),
    QUERY_FAILS_ALREADY("{0} even without the new content; correct the query, or wait until it returns nothing"),
    CRITERIA_NEED_UPGRADE(
            "a member may be too old for a query or a deadline (see roster members); upgrade and start all members"),
    VALID_PLACEHOLDER("=~ before $instances, which is a regular expression"),
    STARTUP_FAILED("no process has started well with the content: {0}"),
    STOPPED_IN_ORDER("{0} chosen clients stopped in order"),
    DETAILS_HIDDEN("{0}; details need permission for an inheriting namespace"),
    ROLLOUT_WAITING("waiting"),
    ROLLOUT_PAUSED("paused"),
    PAUSED_BY_OPERATOR("paused by an operator"),
    FINISHED_BY_OPERATOR("finished by an operator"),
    STOPPED_BY_OPERATOR("stopped by an operator"),
    SUPERSEDED("another content was published for all"),
    ENDED_BY_DELETION("the configuration was deleted"),
    ROLLOUT_RUNS("a rollout of {0} is running (expected: none; stop or finish it first)"),
    NO_ROLLOUT_RUNS("no rollout of {0} is running"),
    NO_ROLLOUT_YET("configuration {0} has had no rollout"),
    ROLLOUT_CHANGED("the rollout of {0} has changed meanwhile"),
    TOO_MANY_ROLLOUTS("{0} of them run in namespace {1}; wait until one has ended"),
    VALID_STEPS("up to {0} growing shares with their times, such as {1}");

    private final String english;

    RolloutText(String english) {
        this.english = english;
    }

    @Override
    public String english() {
        return english;
    }
}
