// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

/** Why a call may have failed: changes, deliveries, verdicts, wrong addresses and known bugs of clients. */
public enum DiagnosisText implements Template {
    ENTERED_TRAFFIC("the instance entered traffic: {0}"),
    LEFT_TRAFFIC("the instance left traffic: {0}"),
    LEFT_LIST("the instance left the list: {0}"),
    ENTERED_LIST("the instance was listed: {0}"),
    REGISTERED_BY("registered by {0}"),
    CHANGED_BY("changed by {0}"),
    DEREGISTERED_BY("deregistered by {0}"),
    WAS_LOST("{0} disconnected and did not return in time"),
    HEARTBEATS_MISSING("its heartbeats stopped"),
    APPLICATION_CRASHED("its application crashed"),
    OTHER_CLIENT_SERVES("another client took over the address"),
    REMOVED_ELSEWHERE("removed by another server"),
    HEARTBEATS_RETURNED("its heartbeats resumed"),
    CHECK_FAILED("its health check failed"),
    CHECK_PASSED("its health check passed"),
    OVERRIDDEN("changed by an operator"),
    OPERATOR_FROM(" ({0} from {1})"),
    IN_TRAFFIC_SINCE("the instance was already in traffic"),
    OUT_OF_TRAFFIC_SINCE("the instance was already out of traffic: {0}"),
    FIRST_LIST("{0} received its first list"),
    NO_LIST_YET("{0} has not received the current list yet"),
    UNSUBSCRIBED("{0} unsubscribed"),
    SLOW_CONSUMER("{0} is a slow consumer: it is not reading its connection, so the new list is still queued"),
    LIST_SENT("{0} was sent the new list"),
    LIST_UNCONFIRMED("{0} was sent the new list, and has not confirmed it"),
    LIST_CONFIRMED("{0} confirmed it"),
    UNKNOWN_CONSUMER(
            "No server has a record of a subscription by this consumer. Check its name or address. If it polls, give its IP address."),
    UNKNOWN_DELIVERY("No server has a record of when the consumer received its list."),
    UNKNOWN_SERVER("The consumer may have used a server that is not responding."),
    UNKNOWN_FUTURE("That time is in the future. Check the date and the time zone."),
    UNKNOWN_HISTORY(
            "The history does not go back to that time: a server has restarted, or the service has changed too often since then."),
    IN_NO_RECENT_LIST("{0} is not in any recent instance list; the history begins at {1}"),
    AS_QUERIED("The consumer had no subscription; this is what a query would have returned. {0}"),
    LISTED("The instance was in the list."),
    LISTED_AT_OTHER_ADDRESS("The instance was in the list, but an address rule gave it the address {0}."),
    NEVER_OFFERED(
            "Roster never offered the instance to this subscription. The consumer took the address from its own cache."),
    NOT_SUBSCRIBED(
            "The instance was out of traffic, but Roster could not notify the consumer, which had no subscription. It polls, or it was disconnected."),
    OWN_CACHE("The consumer had confirmed the new list before the call, so it took the address from its own cache."),
    PROBABLY_OWN_CACHE(
            "The consumer probably took the address from its own cache, unless its process was paused. The new list was sent before the call, without a request for confirmation."),
    LIST_ON_ITS_WAY("The new list had not reached the consumer yet."),
    VERDICT_AND_FAULT("{0} {1}"),
    KEPT_BY_THRESHOLD("It was unhealthy, but the protection threshold kept it in traffic."),
    FAILURE_NOTICED_LATER("The instance may already have been down: the server detected a failure after the call."),
    DEREGISTERED_LATE("If the error was 'connection refused', the application closed its port before it deregistered."),
    PROBABLY_REFUSED("The consumer probably could not connect: {0}."),
    NO_KNOWN_FAULT("Roster knows of no problem. Check the instance, and the network between it and the consumer."),
    ADDRESS_UNREACHABLE("the server cannot connect to this address"),
    REACHABLE_AT_CLIENT(
            "the server cannot connect to this address, but can connect to {0}, on the host that its client connects from"),
    ADDRESS_DIFFERS(
            "its client connects from {0}; if consumers cannot reach {1}, the client's address is probably the right one"),
    ADDRESS_WILDCARD("{0} is a wildcard address, which consumers cannot reach; register the address of its host"),
    ADDRESS_UNUSABLE(
            "{0} is not the IP address or name of a host, so consumers cannot reach it; correct the registration"),
    ADDRESS_SHARED(
            "{0} instances are registered through {1}, probably a proxy or NAT; they need no correction if consumers can reach them"),
    BUG_EARLIER_INSTANCE("after a reconnect it may register an earlier instance instead of the last one"),
    BUG_NO_RETRY("it does not retry a registration that fails after a reconnect"),
    BUG_LOST_REGISTRATION("a registration right after a deregistration can be lost"),
    BUG_LATE_LISTENING("after a reconnect it is slow to resume listening to its configurations");

    private final String english;

    DiagnosisText(String english) {
        this.english = english;
    }

    @Override
    public String english() {
        return english;
    }
}
