// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

/** Why a call may have failed: changes, deliveries, verdicts, wrong addresses and known bugs of clients. */
public enum DiagnosisText implements Template {
    ENTERED_TRAFFIC("the instance came into traffic: {0}"),
    LEFT_TRAFFIC("the instance left traffic: {0}"),
    LEFT_LIST("the instance left the list: {0}"),
    ENTERED_LIST("the instance was listed: {0}"),
    REGISTERED_BY("registered by {0}"),
    CHANGED_BY("changed by {0}"),
    DEREGISTERED_BY("deregistered by {0}"),
    WAS_LOST("{0} was lost"),
    HEARTBEATS_MISSING("its heartbeats were missing"),
    APPLICATION_CRASHED("its program has crashed"),
    OTHER_CLIENT_SERVES("another client serves the address"),
    REMOVED_ELSEWHERE("removed by another server"),
    HEARTBEATS_RETURNED("its heartbeats have returned"),
    CHECK_FAILED("its health check fails"),
    CHECK_PASSED("its health check passes"),
    OVERRIDDEN("changed by an operator"),
    OPERATOR_FROM(" ({0} from {1})"),
    IN_TRAFFIC_SINCE("the instance has been in traffic since at least this time"),
    OUT_OF_TRAFFIC_SINCE("the instance has been out of traffic since at least this time: {0}"),
    FIRST_LIST("{0} got its first list"),
    NO_LIST_YET("{0} has no current list yet"),
    UNSUBSCRIBED("{0} ended its subscription"),
    SLOW_CONSUMER("{0} does not read; the new list still waits"),
    LIST_SENT("{0} was sent the new list"),
    LIST_UNCONFIRMED("{0} was sent the new list, and has not confirmed it"),
    LIST_CONFIRMED("{0} confirmed it"),
    UNKNOWN_CONSUMER(
            "The servers have no record of a subscription of this caller. It may poll, or its name or address may be mistyped."),
    UNKNOWN_DELIVERY("The servers have no record of when the caller got its list."),
    UNKNOWN_SERVER("The caller may have used a server that does not answer."),
    UNKNOWN_FUTURE("That time is in the future. Check the date and the time zone."),
    UNKNOWN_HISTORY("The history does not reach back far enough, or a server has restarted since."),
    IN_NO_RECENT_LIST("no recent list has had {0}; the history begins at {1}"),
    AS_QUERIED("The caller had no subscription; this is what a query would have returned. {0}"),
    LISTED("The instance was in the list."),
    LISTED_AT_OTHER_ADDRESS("The instance was in the list, but a rule gave it the address {0}."),
    NEVER_OFFERED(
            "No list of this subscription offered the instance. The caller had the address from a cache of its own."),
    NOT_SUBSCRIBED(
            "The instance was out of traffic, but the caller had no subscription that could bring the change. It polls, or it was disconnected."),
    OWN_CACHE("The caller had confirmed the new list before the call. It has used a cache of its own."),
    PROBABLY_OWN_CACHE(
            "The new list was sent before the call, and the caller was not asked to confirm it. Unless it stood still, it has used a cache of its own."),
    LIST_ON_ITS_WAY("The new list was still on its way to the caller."),
    VERDICT_AND_FAULT("{0} {1}"),
    KEPT_BY_THRESHOLD("It was unhealthy, but the protection threshold kept it in traffic."),
    FAILURE_NOTICED_LATER("It may have failed already and refused the connection: the server noticed a failure later."),
    DEREGISTERED_LATE("If it refused the connection, its program stopped listening before it deregistered."),
    PROBABLY_REFUSED("The connection was probably refused: {0}."),
    NO_KNOWN_FAULT("The registry knows of no fault. Look at the instance, and at the network between both."),
    ADDRESS_UNREACHABLE("it accepts no connection"),
    REACHABLE_AT_CLIENT("it accepts no connection, but {0} does, from where its client connects"),
    ADDRESS_DIFFERS("its client connects from {0}; if callers cannot reach {1}, that is the likely address"),
    ADDRESS_WILDCARD("{0} is a wildcard address, which consumers cannot reach; register the address of its host"),
    ADDRESS_SHARED(
            "{0} instances are registered through {1}, probably a proxy or NAT; they need no correction if consumers can reach them"),
    BUG_EARLIER_INSTANCE("after a reconnect it may register an earlier instance instead of the last one"),
    BUG_NO_RETRY("it does not repeat a registration that fails after a reconnect"),
    BUG_LOST_REGISTRATION("a registration right after a deregistration can be lost"),
    BUG_LATE_LISTENING("after a reconnect it does not listen to its configurations again at once");

    private final String english;

    DiagnosisText(String english) {
        this.english = english;
    }

    @Override
    public String english() {
        return english;
    }
}
