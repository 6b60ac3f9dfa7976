// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench;

/** The text that follows the options in {@code --help}. */
final class Help {

    static final String FOOTER = """

            Workloads:
              register             New instances, flat out or at --rate.
              heartbeat            Heartbeats for one instance each.
              query                Requests for one list each.
              config-reads         Requests for one configuration each.
              fanout, configs      One change to many subscribers or listeners. The next
                                   follows when all have it.
              fanout-views         The same as fanout, with 20 views by metadata.
              churn                Push latency at a fixed rate of changes. It checks every
                                   update and the final lists.
              streams              A short run of churn with 5,000 streams.
              fresh                The first ten seconds of churn on a new server.
              fresh-register       The first 100,000 registrations on a new server.
              deregister           Queries from a client whose deregistration waits for an
                                   unresponsive subscriber.
              rolling              5,000 applications with five subscriptions restart in turn.
              idle, polls, checks  Memory and CPU of open streams, long polls or health checks.
              million              Memory and CPU of a million instances.
              kill, freeze         Time until subscribers see that reset or silent clients
                                   are gone.
              reconnect            Time to recover from a reset of all connections.
              failover, join       Time to recover from killing a member, or to add an empty one.
              startup              Time until an empty server accepts a client.
              restart              The same with 100,000 saved instances. restart-durable and
                                   restart-configs have persistent instances or configurations.
              durable              Writes of persistent instances.
              config-publishes     Writes of configurations of 1 KB.
              durable-failover     The longest gap in writes as each member is killed in turn.
              outage               With --wire=nacos: time and CPU until 5,000 clients are back
                                   after a restart. Each has an instance, five subscriptions
                                   and three listeners, and returns without a backoff.
              outage-warm          The same return to servers that have kept running.
              growth               The cost of an operation at twice the data.
              tenfold              The cost at ten times the data, and the longest time that
                                   an unrelated query waits meanwhile.
              all                  The workloads above that fit the options, except streams
                                   and tenfold.
              peers                The same work on Roster, Nacos, r-nacos and etcd. The rows
                                   of each work go to standard error as soon as it ends.
              eureka               Polling Eureka clients, beside a Eureka server if the build
                                   had the profile peers.
              sdk                  The start, choices and pushes of the SDK and of Nacos's Java
                                   client. Build with -DskipTests, which fetches that client.
              sdk-names            The SDK's listings, watches and bindings with 100 and 10,000
                                   services and configurations.
              jmh                  The registry core without the network.

            The harness starts all its servers. To test one that is already running,
            use roster load-test.

            A server gets the launcher's JVM options only if its jar is named
            roster-server.jar, and the script roster and roster-server.jsa are beside it.
            To compare two builds, leave each jar in its directory server/target.

            Progress goes to standard error, and each workload's table to standard output.
            """;

    private Help() {}
}
