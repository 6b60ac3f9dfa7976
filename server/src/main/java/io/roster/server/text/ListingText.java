// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

/** Why a list contains an instance or does not. */
public enum ListingText implements Template {
    INHERITED("the service has no enabled instance in this namespace, so it inherits those of {0}"),
    NOT_REGISTERED("it is not registered"),
    IN_OTHER_CLUSTER("it is not registered in this cluster, but in cluster {0}"),
    PERSISTENT("it is a persistent instance"),
    REGISTERED_WITH_SERVER("client {0} has registered it with server {1}"),
    REGISTERED_FROM("client {0} has registered it from {1}"),
    UNCHANGED_SINCE_START(", unchanged since the last start of the server"),
    LAST_CHANGED(", last changed at {0}"),
    OLDER_REGISTRATIONS("; {0} older registrations of other clients have no effect"),
    ADDRESS_REPLACED("a rule has replaced the registered address {0} by {1}"),
    COPIED_INSTANCE("it is a copy of an instance of {0}"),
    RESERVE("it is a reserve: listed only while no other instance is healthy"),
    STAYS_REGISTERED("it stays registered until it is deregistered"),
    LAST_HEARTBEAT(
            "its last heartbeat came {0} ms ago; without one it becomes unhealthy after {1} ms and is removed after {2} ms"),
    CLIENT_IS_LOST("its client is lost"),
    CLIENT_MAY_RETURN("its client is lost; its program may still register it again"),
    RESTORED("it was restored after a restart, and its client has not returned yet"),
    STREAM_BROKEN("the stream of its client broke {0} ms ago; the client may return within {1} ms"),
    CLIENT_CONNECTED("its client is connected"),
    EVICTION_SUSPENDED("self-preservation holds its removal back"),
    UNHEALTHY_BY_HEARTBEATS("it is unhealthy: heartbeats are missing"),
    UNHEALTHY_BY_CHECK("it is unhealthy: its health check fails"),
    CHECK_PASSING("its health check {0} counts as passing: {1}"),
    CHECK_FAILING("its health check {0} counts as failing: {1}"),
    NO_CHECK_RESULT("no result yet"),
    CHECK_RESULT("{0}, {1} ms ago"),
    REGISTERED_UNHEALTHY("it is registered as unhealthy"),
    HEALTHY_WITHOUT_CHECK("it is healthy; it has no health check"),
    OVERRIDE("an operator has set: {0}"),
    ENABLED("enabled"),
    DISABLED("disabled"),
    WEIGHT("weight {0}"),
    METADATA("metadata {0}"),
    REGISTERED_DISABLED("its client has registered it as disabled"),
    SLOW_START("it starts slowly: consumers see {0} % of its weight"),
    IN_NO_ZONE("it is in no zone; {0}"),
    IN_ZONE("it is in zone {0}; {1}"),
    CONSUMER_WITHOUT_ZONE("consumers without a zone get all instances"),
    ZONE_SUFFICES("zone {0} has {1} healthy and needs {2}, so its consumers get no others"),
    ZONE_TOO_SMALL("zone {0} has {1} healthy and needs {2}, so its consumers get all instances"),
    VIEW_CLUSTERS("the view has only the clusters {0}"),
    THRESHOLD_APPLIES(
            "{0} of {1} instances are healthy, and the protection threshold is {2}: unhealthy ones are listed, too"),
    ABOVE_THRESHOLD(
            "{0} of {1} instances are healthy, and the protection threshold is {2}: unhealthy ones are not listed"),
    ALL_MAY_READ("every client may read the service: authentication is off"),
    READERS_ONLY("only users with the role read see the service"),
    USER_MAY_READ("user {0} may read the service"),
    USER_MAY_NOT_READ("user {0} may not read the service"),
    HIDDEN_FROM_DNS("its namespace is hidden from DNS"),
    TOO_LONG_FOR_DNS("the name of its service is too long for DNS"),
    DNS_NAME("the DNS name of its service is {0}"),
    FACTS_INCOMPLETE("what other servers know of it may be missing: {0}"),
    ABSENT("it is neither registered nor inherited"),
    SHADOWED("a nearer namespace has instances of its own"),
    DISABLED_BY_OVERRIDE("an override disables it"),
    OTHER_CLUSTER("the consumer asks for other clusters"),
    OTHER_ZONE("the consumer gets only its own zone"),
    NO_PORT("its port is 0"),
    HOST_NAME("it has a host name instead of an IP address"),
    INVALID_HOST("it has neither an IP address nor a valid host name"),
    LINK_LOCAL("its IPv6 address is link-local"),
    BESIDE_ALIAS("it takes no calls, and the service is an alias of instances with host names"),
    LEFT_OUT("the protocol of the consumer leaves it out: {0}"),
    LEFT_OUT_OF_XDS("xDS leaves it out: {0}"),
    LEFT_OUT_OF_DNS_ADDRESSES("DNS leaves it out of address records: {0}"),
    LEFT_OUT_OF_DNS_SRV("DNS leaves it out of SRV records: {0}"),
    UNPROTECTED("it is unhealthy, and no protection threshold applies"),
    ZERO_WEIGHT("its weight is 0"),
    PROTECTED("it is unhealthy, but the protection threshold applies"),
    IN_TRAFFIC("nothing keeps it from this consumer"),
    DRAINED("it is drained"),
    REQUESTED_BY(", requested by {0}"),
    IN_FORCE_SINCE(", in force since {0}");

    private final String english;

    ListingText(String english) {
        this.english = english;
    }

    @Override
    public String english() {
        return english;
    }
}
