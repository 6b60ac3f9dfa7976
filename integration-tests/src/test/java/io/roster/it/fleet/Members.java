// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.it.fixture.cluster.MemberLinks;
import io.roster.it.fixture.cluster.TestCluster;
import io.roster.it.fixture.server.DiskImage;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.server.ServerProgram;
import io.roster.it.reference.Api;
import io.roster.it.reference.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/** The three members, numbered from 0. Each has a disk and network links of its own. Used by one thread. */
final class Members {

    static final int SIZE = 3;
    static final List<Integer> ALL = List.of(0, 1, 2);

    /** Longer than every lease, and than the grace periods below together. */
    static final Duration LONG_FAULT = Duration.ofSeconds(65);

    private static final String[] SETTINGS = {
        "--data-dir=roster-data/data",
        "--startup-grace=10s",
        "--partition-grace=40s",
        "--nacos-grace-period=10s",
        "--nacos-single-kind=false",
        "--eureka-namespace=public",
        // Self-preservation would hide wrong removals.
        "--self-preservation-share=1"
    };

    private final Path folder;
    private final List<Integer> dnsPorts = TestCluster.freePorts(SIZE);
    private final ClusterProcesses cluster;
    private final List<Api> apis;
    private final Set<Integer> running = new ConcurrentSkipListSet<>(ALL);

    /** Starts them with a jar. Each later start uses the current one. */
    Members(Path folder, Path jar) {
        this.folder = folder;
        cluster = new ClusterProcesses(
                SIZE,
                true,
                member -> {
                    Map<String, String> variables = new HashMap<>(DiskImage.ENVIRONMENT);
                    variables.put("ROSTER_DNS_PORT", dnsPorts.get(member).toString());
                    variables.put(RosterProcess.SERVER_JAR, jar.toString());
                    return variables;
                },
                SETTINGS);
        apis = cluster.ports().stream().map(Api::new).toList();
    }

    static List<Integer> without(int member) {
        return ALL.stream().filter(each -> each != member).toList();
    }

    /** The main ports, beginning with that of one member. */
    List<Integer> portsFrom(int member) {
        return ALL.stream()
                .map(each -> cluster.ports().get((member + each) % SIZE))
                .toList();
    }

    /** Any thread. */
    int dnsPort(int mainPort) {
        return dnsPorts.get(cluster.ports().indexOf(mainPort));
    }

    /** Any thread. */
    boolean isAnyRunning() {
        return !running.isEmpty();
    }

    Api api(int member) {
        return apis.get(member);
    }

    RosterProcess process(int member) {
        return cluster.server(member);
    }

    MemberLinks links() {
        return cluster.links();
    }

    int leader() {
        String name = log(0).path("leader").asText();
        return ALL.stream()
                .filter(each -> name.startsWith(MemberLinks.name(each)))
                .findAny()
                .orElseThrow();
    }

    int follower() {
        return (leader() + 1) % SIZE;
    }

    JsonNode log(int member) {
        return api(member).call("Operator/ListMembers", "{}").path("durableLog");
    }

    /** What {@code roster status} shows at a member. */
    List<JsonNode> problems(int member) {
        return api(member)
                .call("Operator/GetServer", "{allServers: true, problemReport: true}")
                .at("/problemReport/problems")
                .valueStream()
                .toList();
    }

    void kill(int member) throws InterruptedException, IOException {
        running.remove(member);
        cluster.kill(member);
        saveLog(member);
    }

    void stop(int member) throws InterruptedException, IOException {
        running.remove(member);
        process(member).stop();
        saveLog(member);
    }

    /** Returns when the member is ready. */
    void start(int member) {
        cluster.restart(member, Map.of(RosterProcess.SERVER_JAR, ServerProgram.JAR.toString()));
        Wait.until("the readiness of member " + member, api(member)::isReady);
        running.add(member);
    }

    void pause(int member) throws Exception {
        running.remove(member);
        cluster.pause(member);
    }

    void resume(int member) throws Exception {
        cluster.resume(member);
    }

    /** A member that has resumed gives out no lists until it has caught up. */
    void awaitLists(int member) {
        Wait.until("the lists of member " + member, () -> api(member).serves("/eureka/apps"));
        running.add(member);
    }

    /** The bytes of the files with a running member's own registrations and those of the others. */
    String savedRegistrations(int member) throws IOException {
        return RosterProcess.savedRegistrations(process(member).data().resolve("data"));
    }

    /** How often the members have asked clients to move to one that has fewer. */
    long rebalancings() {
        return ALL.stream()
                .flatMap(member -> process(member).output().stream())
                .filter(line -> line.contains("to connect to other servers of the cluster, which have fewer"))
                .count();
    }

    Path disk(int member) {
        return DiskImage.file(process(member));
    }

    void close() throws IOException {
        cluster.close();
        for (int member : ALL) {
            saveLog(member);
            Files.deleteIfExists(disk(member));
        }
    }

    private void saveLog(int member) throws IOException {
        Files.write(
                folder.resolve("member-" + member + ".log"),
                process(member).output(),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }
}
