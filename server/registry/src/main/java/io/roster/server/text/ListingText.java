// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

/** Why a list contains an instance or does not. */
public enum ListingText implements Template {
    INHERITED("the service has no enabled instance in this namespace, so it inherits those of {0}"),
    NOT_REGISTERED("the service has no instance with this address"),
    REGISTRATION_REJECTED("a client at {0} cannot register in this service (rejected requests: {1}): {2}"),
    CLIENT_REJECTED("a client at {0} is rejected before its service is known (rejected requests: {1}): {2}"),
    IN_OTHER_CLUSTER("this address is registered in cluster {0}, not in the requested cluster"),
    PERSISTENT("it is a persistent instance"),
    REGISTERED_WITH_SERVER("client {0} registered it through server {1}"),
    REGISTERED_FROM("client {0} registered it from {1}"),
    UNCHANGED_SINCE_START(", unchanged since the server started"),
    LAST_CHANGED(", last changed at {0}"),
    OLDER_REGISTRATIONS("; this hides older registrations by other clients ({0})"),
    ADDRESS_REPLACED("an address rule replaced the registered address {0} by {1}"),
    LISTED_BY_HOST_NAME("it is listed by its host name, because several hosts have registered the address {0}"),
    COPIED_INSTANCE("it is synchronized from the source registry {0}"),
    RESERVE("it is a failover instance, which is listed only while no other instance is healthy"),
    OTHER_VIP("it has another VIP address than the instances that are listed under this name"),
    EUREKA_COMMA("Eureka clients do not get it, because they would split the name of its service at the comma"),
    EUREKA_SPELLING(
            "Eureka clients do not get it, because they ignore case, and a user who may write its service may not write {0}"),
    STAYS_REGISTERED("it stays registered until it is deregistered"),
    LAST_HEARTBEAT(
            "its last heartbeat arrived {0} ms ago; without heartbeats it becomes unhealthy after {1} ms unless its port is open, and is removed after {2} ms"),
    EUREKA_CLIENT("a Eureka client registered it with the ID {0} and the status {1} (status override: {2})"),
    CLIENT_IS_LOST("its client has not returned in time"),
    CLIENT_MAY_RETURN(
            "the connection to its client has closed; it stays registered for the grace period, so that the application can register it again"),
    RESTORED("the server restored it after a restart, and its client has not reconnected yet"),
    STREAM_BROKEN("the connection to its client broke {0} ms ago; it stays registered for a grace period of {1} ms"),
    CLIENT_CONNECTED("its client is connected"),
    EVICTION_SUSPENDED("self-preservation has suspended its eviction"),
    UNHEALTHY_BY_HEARTBEATS("it is unhealthy: heartbeats are missing"),
    UNHEALTHY_BY_CHECK("it is unhealthy: its health check fails"),
    CHECK_PASSING("it is healthy according to its health check ({0}); last result: {1}"),
    CHECK_FAILING("it is unhealthy according to its health check ({0}); last result: {1}"),
    NO_CHECK_RESULT("none yet"),
    CHECK_RESULT("{0}, {1} ms ago"),
    REGISTERED_UNHEALTHY("it is registered as unhealthy"),
    HEALTHY_WITHOUT_CHECK("it is healthy; it has no health check"),
    OVERRIDE("an override sets: {0}"),
    ENABLED("enabled"),
    DISABLED("disabled"),
    WEIGHT("weight {0}"),
    METADATA("metadata {0}"),
    REGISTERED_DISABLED("its client registered it as disabled"),
    SLOW_START("it is in slow start, at {0} % of its weight"),
    IN_NO_ZONE("it is in no zone; {0}"),
    IN_ZONE("it is in zone {0}; {1}"),
    CONSUMER_WITHOUT_ZONE("consumers without a zone receive the instances of all zones"),
    ZONE_SUFFICES("consumers in zone {0} receive only instances of their own zone (healthy there: {1}, required: {2})"),
    ZONE_TOO_SMALL("consumers in zone {0} receive the instances of all zones (healthy there: {1}, required: {2})"),
    VIEW_CLUSTERS("the consumer asks only for these clusters: {0}"),
    THRESHOLD_APPLIES(
            "the protection threshold of {2} is reached (healthy instances: {0} of {1}), so consumers also receive unhealthy instances"),
    ABOVE_THRESHOLD("the protection threshold of {2} is not reached (healthy instances: {0} of {1})"),
    ALL_MAY_READ("every client may read the service: authentication is off"),
    READERS_ONLY("only users with the read role can see the service"),
    USER_MAY_READ("user {0} may read the service"),
    USER_MAY_NOT_READ("user {0} may not read the service"),
    HIDDEN_FROM_DNS("its namespace is hidden from DNS"),
    TOO_LONG_FOR_DNS("the name of its service is too long for DNS"),
    DNS_NAME("the DNS name of its service is {0}"),
    DNS_NAME_SHARED(
            "DNS leaves it out, because {0} is also the name of a service that differs only in case. Rename one of them"),
    FACTS_INCOMPLETE("information from other servers may be missing: {0}"),
    ABSENT("it is neither registered nor inherited"),
    SHADOWED("it belongs to a parent namespace, and a namespace below that one has its own instances"),
    DISABLED_BY_OVERRIDE("an override disables it"),
    OTHER_CLUSTER("the consumer asks for other clusters"),
    OTHER_ZONE("zone-aware routing gives the consumer only instances of its own zone"),
    NO_PORT("its port is 0"),
    HOST_NAME("it has a host name instead of an IP address"),
    INVALID_HOST("it has neither an IP address nor a valid host name"),
    LINK_LOCAL("its IPv6 address is link-local"),
    BESIDE_ALIAS(
            "it takes no calls, and the DNS name of the service is an alias (CNAME) for an instance with a host name"),
    LEFT_OUT("the consumer's protocol cannot list it: {0}"),
    LEFT_OUT_OF_XDS("xDS leaves it out: {0}"),
    LEFT_OUT_OF_DNS_ADDRESSES("DNS leaves it out of address records: {0}"),
    LEFT_OUT_OF_DNS_SRV("DNS leaves it out of SRV records: {0}"),
    UNPROTECTED("it is unhealthy, and no protection threshold applies"),
    ZERO_WEIGHT("its weight is 0"),
    PROTECTED("it is unhealthy, but the protection threshold applies"),
    IN_TRAFFIC("it is available to this consumer"),
    DRAINED("it is drained"),
    REQUESTED_BY(", requested by {0}"),
    IN_FORCE_SINCE(", since {0}"),
    CLIENT_ON_OTHER_SERVER("its client uses server {0}; ask that server for the state of the connection"),
    CHECK_INTERVAL("{0} every {1} s"),
    CHECK_ON_PORT("{0} on port {1}"),
    TCP_CHECK("TCP connect to port {0}"),
    GRPC_CHECK("gRPC Health/Check"),
    CHECK_RETURNED("{0} returned {1}"),
    CHECK_SUCCEEDED("{0} succeeded"),
    CHECK_REFUSED("{0} failed: connection refused"),
    CHECK_TIMED_OUT("{0} timed out after {1} ms"),
    CHECK_ERROR("{0} failed: {1}"),
    CHECK_NOT_RUN("{0} did not run: {1}"),
    CHECK_RECOVERING("its health check failed, and has not passed often enough since then"),
    CHECK_FAILED_LATELY("its last health check failed, but that has not made it unhealthy yet ({0})"),
    NO_HEARTBEAT_FOR("no heartbeat for {0} s"),
    SENDS_HEARTBEATS("its last heartbeat arrived {0} s ago"),
    NO_PROBLEM_KNOWN("it is registered as healthy, and no health check has failed"),
    IN_GRACE_PERIOD("it is removed unless its client reconnects within {0} s"),
    KEPT_IN_STARTUP_GRACE("it stays listed during the startup grace, unless it is found to have crashed"),
    KEPT_IN_GRACE_PERIOD("its client is missing, and has {0} s of its grace period left"),
    KEPT_AFTER_PAUSE("it stays listed because this server has just resumed from a pause, and its client may return"),
    KEPT_BY_MINORITY("it stays listed because this server has no quorum, and its client may be using another server"),
    KEPT_WHILE_RECONNECTING("it stays listed because clients are still reconnecting after a restart or failover"),
    KEPT_FOR_SILENT_MEMBER("it stays listed because its client may be using a server that is not responding"),
    KEPT_WHILE_RUNNING("it stays listed for another {0} s because its port accepts connections"),
    KEPT_IN_OUTAGE(
            "it stays listed for another {0} s because of a mass disconnect: its port accepts connections, and most instances of a service went missing with it"),
    CLIENT_HAS_CRASHED("its client is missing, and its ports are closed"),
    DRAINED_SINGLY("a drain of this instance"),
    DRAINED_WITH("a drain of {0}"),
    ZERO_WEIGHT_BY_OVERRIDE("an override sets its weight to 0"),
    REGISTERED_ZERO_WEIGHT("its client registered it with weight 0"),
    SHARE_OF_WEIGHT("{0} % of its weight"),
    RECEIVED("Consumers receive it."),
    RECEIVED_STARTING("Consumers receive it with {0} % of its weight until the next step of its slow start."),
    RECEIVED_WITHOUT_WEIGHT("Consumers receive it with weight 0, so those that honor weights do not call it."),
    RECEIVED_BY_THRESHOLD(
            "Consumers still receive it, because the protection threshold of {2} is reached (healthy instances: {0} of {1})."),
    RECEIVED_AS_LAST_RESORT(
            "Consumers still receive it as a last resort, because no instance is healthy. Nacos clients may skip it."),
    RECEIVED_AS_UNHEALTHY(
            "Consumers that ask for healthy instances do not receive it. Other consumers see it marked as unhealthy."),
    NOT_RECEIVED("Consumers do not receive it, because {0}."),
    LAST_RESORT("no instance is healthy, so the unhealthy ones are listed as a last resort"),
    NO_THRESHOLD("the service has no protection threshold (healthy instances: {0} of {1})");

    private final String english;

    ListingText(String english) {
        this.english = english;
    }

    @Override
    public String english() {
        return english;
    }
}
