// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

/** Why a canary rollout waits or has ended. Codes are stored with their arguments, so keep both. */
public enum RolloutText implements Template {
    PARTIAL_VIEW("not all clients are known, because servers are silent or have just started: {0}"),
    NONE_LISTENS("no client that it may reach is listening"),
    NONE_FITS("none of the {0} clients fits a step of {1} %: they cannot be told apart, or crash already"),
    NEEDS_LARGER_STEP("{0} (expected: clients that report their own addresses, or a larger step)"),
    RUN_BY_OLDER_SERVER(
            "it began in an older release, and goes on when all servers respond; it reaches {0} % of the addresses"),
    ONLY_STOP_OR_FINISH("the rollout of {0} can only be stopped or finished (expected: all servers are running)"),
    AT_STEP("at {0} %, {1}"),
    ROLLED_BACK("rolled back at {0} %: clients failed"),
    TOO_MANY_FAILED("{0} of {1} chosen clients of {2} failed: {3}"),
    ONE_APPLICATION("one application"),
    STAYED_HEALTHY("finished: {0} of {1} clients stayed healthy for {2} ({3} applied, {4} delivered)"),
    LEFT_EARLY("{0} stopped or restarted before the end"),
    ALL_STEPS_PASSED("finished: all steps passed"),
    TOLERATED("tolerated: {0}"),
    MORE_CLIENTS("{0}; and {1} more"),
    CANARY_HOST("{0} on {1}"),
    CANARY("{0} (client {1}) {2}"),
    CANARY_OF_USER("{0} (client {1}, user {2}) {3}"),
    CANARY_RESTARTED("has restarted or reconnected, and has yet to complete the step"),
    CANARY_STOPPED("has stopped and has no successor"),
    CANARY_BROKEN("has lost its connection and has not returned"),
    CANARY_MISSING("has not returned after a server or network outage; exclude it if it is gone"),
    CANARY_CROWDED("cannot be told apart from a new client"),
    CANARY_BEHIND("has not received the content"),
    CANARY_PENDING("has not reported whether it applied the content"),
    CANARY_NOT_READY("has no instance of {0} any more"),
    CANARY_UNHEALTHY("has the unhealthy instance {0} of {1}"),
    CANARY_WAS_LAST("{0}, which leaves {1} without a healthy instance"),
    CANARY_CRASHED("crashed, and a new process took its place"),
    CANARY_REJECTED("rejected revision {0}: {1}"),
    CRASH_LOOP("is in a crash loop: it crashed {0} times"),
    RESTART_LOOP("is in a crash loop: it restarted {0} times"),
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
