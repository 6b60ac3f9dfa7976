// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;
import io.roster.client.RosterClient;
import io.roster.it.fixture.Timeouts;
import io.roster.server.config.secret.SecretKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;

/** A secured release with applications, through an upgrade and changes of its size. Used by one thread. */
final class ScalingScenario implements AutoCloseable {

    /** The least time until old pods see a longer member list. A kubelet takes up to 90 s. */
    private static final int KUBELET_DELAY_S = Integer.getInteger("roster.kubelet.seconds", 0);

    private static final String KEY = "{dataId: 'orders.txt'}";

    private final ControlPlane plane;
    private final Release release;
    private final Node node;
    private final String secretKey = SecretKeys.newKey();
    private final List<RosterClient> clients = new ArrayList<>();

    /** The sizes of all lists that a consumer has received. */
    private final List<Integer> listSizes = new CopyOnWriteArrayList<>();

    private int published;
    private int registered;

    ScalingScenario(ControlPlane plane, Path folder) throws IOException, InterruptedException {
        this.plane = plane;
        this.release = Release.in(plane, "baseline");
        this.node = new Node(release, folder, this::assertHasAllData);
    }

    void run() throws IOException, InterruptedException {
        try {
            installReleasedChart();
            upgrade();
            List<String> firstPods = release.uids("pods");

            growToFive();
            useMountedFiles();
            shrinkToThree();
            // This time the new pods find their old volumes, with a Raft log that has gone on without them.
            growToFive();

            assertThat(release.uids("pods")).as("scaling restarts no pod").containsAll(firstPods);
            assertThat(listSizes).as("no instance was ever missing").isSorted().endsWith(registered);
        } catch (RuntimeException | AssertionError failure) {
            node.printLogs();
            throw failure;
        }
    }

    @Override
    public void close() {
        try (node) {
            clients.forEach(RosterClient::close);
        }
    }

    private void installReleasedChart() throws IOException, InterruptedException {
        // Members check each other's names. The addresses are for the clients of this test, which have no cluster DNS.
        plane.issue(
                "tls",
                IntStream.range(0, 5)
                        .mapToObj(each -> ",IP:" + Node.address(each))
                        .collect(Collectors.joining("", "DNS:*.roster-members", "")));
        Map<String, String> tls = new HashMap<>();
        for (String file : List.of("tls.crt", "tls.key", "ca.crt")) {
            tls.put(file, Files.readString(plane.file(file)));
        }
        release.createSecret("roster-tls", tls);
        release.createSecret("roster-users", Map.of("users.json", users().toString()));

        release.apply(ChartVersion.RELEASED, "").succeeded();
        node.rollOut();
        // The first write creates the Raft log on all members. On a busy machine, that takes longer than a write waits.
        eventually(() -> node.pod(0).call("Config/Publish", "{key: %s, content: '0'}".formatted(KEY)));
        publish();
        awaitVoters(3);
    }

    private ObjectNode users() throws IOException {
        return (ObjectNode) JsonApi.JSON.readTree(
                "{tokens: [{name: 'operator', sha256: '%s', grants: [{role: 'operate', namespace: '*'}]}]}"
                        .formatted(Hashing.sha256().hashString(plane.api().token(), StandardCharsets.UTF_8)));
    }

    private void upgrade() throws IOException, InterruptedException {
        List<String> claims = release.uids("persistentvolumeclaims");
        release.createSecret("keys", Map.of("secret.keys", secretKey));
        release.createSecret(
                "providers",
                Map.of("jwks.json", plane.api().get("/openid/v1/jwks").toString()));
        release.enforce("restricted");
        release.apply(ChartVersion.CURRENT, """
            --set env[0].name=IP,env[0].valueFrom.fieldRef.fieldPath=status.podIP,settings.cluster-advertise=$(IP)
            --set secretKeysSecret=keys,signOnSecret=providers
            """).succeeded();
        node.rollOut();
        assertThat(release.uids("persistentvolumeclaims")).hasSize(3).isEqualTo(claims);

        registerAt(0);
        client(1).subscribe("orders", event -> listSizes.add(event.instances().size()));
    }

    private void growToFive() throws IOException, InterruptedException {
        publish();
        release.apply(ChartVersion.CURRENT, "--set replicas=5").succeeded();
        node.runUntil(
                "the new pods are rejected",
                () -> node.size() == 5 && isWaiting(node.pod(3)) && isWaiting(node.pod(4)));
        long sinceNs = System.nanoTime();
        node.runUntil(
                "the kubelet is due", () -> System.nanoTime() - sinceNs >= TimeUnit.SECONDS.toNanos(KUBELET_DELAY_S));
        assertThat(node.pod(4).passes("readinessProbe")).isFalse();
        publish();

        node.updateVolumes();
        node.rollOut();
        awaitVoters(5);
    }

    private static boolean isWaiting(Pod pod) throws InterruptedException {
        // A pod with an old volume has given up waiting for a leader by now.
        List<String> log = pod.server().output();
        return log.stream().anyMatch(line -> line.contains("is not another member"))
                && (!pod.hadData() || log.stream().anyMatch(line -> line.contains("the durable data may be stale")))
                && pod.passes("livenessProbe");
    }

    private void useMountedFiles() throws IOException, InterruptedException {
        JsonNode sealed = node.pod(4).call("Secrets/Seal", "{config: 'DEFAULT_GROUP/orders.txt', value: 'password'}");
        assertThat(sealed.path("keyId").asText()).isEqualTo(SecretKeys.idOf(secretKey));

        JsonNode users = users().set("issuers", JsonApi.JSON.readTree("""
            [{name: 'k8s', issuer: '%s', audience: 'roster', keysFile: '../sign-on/jwks.json',
              rules: [{claim: 'sub', value: 'system:serviceaccount:*', grants: [{role: 'read', namespace: '*'}]}]}]
            """.formatted(
                        plane.api().url())));
        release.call("PATCH", "secrets/roster-users", "{stringData: {'users.json': '%s'}}".formatted(users));
        node.updateVolumes();
        String token = release.call("POST", "serviceaccounts/default/token", "{spec: {audiences: ['roster']}}")
                .at("/status/token")
                .asText();
        JsonApi reader = new JsonApi(plane.api().http(), "https://" + Node.address(4) + ":8848", token);
        eventually(() -> assertThat(reader.isOk("/metrics"))
                .as("the mounted keys verify a token")
                .isTrue());
    }

    /** The pods that go have the Raft leader and a client. */
    private void shrinkToThree() throws IOException, InterruptedException {
        RosterClient provider = registerAt(4);
        String firstId = provider.serverStatus().serverId();
        node.pod(0).call("Operator/TransferLeader", "{member: '%s'}".formatted(member(4)));

        release.apply(ChartVersion.CURRENT, "--set replicas=3").succeeded();
        node.rollOut();
        publish();
        eventually(
                () -> assertThat(provider.serverStatus().serverId()).isNotNull().isNotEqualTo(firstId));

        node.updateVolumes();
        awaitVoters(3);
    }

    private RosterClient registerAt(int ordinal) {
        RosterClient provider = client(ordinal);
        provider.registerInstance("orders", "192.0.2." + ++registered, 80);
        return provider;
    }

    private RosterClient client(int ordinal) {
        RosterClient client = RosterClient.builder()
                .servers(Node.address(ordinal) + ":8848")
                .tls(plane.file("ca.crt"))
                .token(plane.api().token())
                .timeout(Timeouts.EVENT)
                .build();
        clients.add(client);
        return client;
    }

    private void publish() throws IOException, InterruptedException {
        eventually(() -> {
            JsonNode cluster = node.pod(0).call("Operator/ListMembers", "{}");
            assertThat(cluster.findValuesAsText("state"))
                    .filteredOn("STATE_CONNECTED"::equals)
                    .hasSize(2);
            if (published > 0) {
                assertThat(cluster.at("/durableLog/leader").asText()).isIn(member(0), member(1), member(2));
            }
        });
        published++;
        node.pod(0).call("Config/Publish", "{key: %s, content: '%d'}".formatted(KEY, published));
    }

    private void awaitVoters(int count) {
        List<String> expected =
                IntStream.range(0, count).mapToObj(ScalingScenario::member).toList();
        IntStream.range(0, count)
                .mapToObj(node::pod)
                .forEach(pod -> eventually(() -> {
                    JsonNode cluster = pod.call("Operator/ListMembers", "{}");
                    assertThat(cluster.at("/durableLog/voters"))
                            .map(JsonNode::asText)
                            .isEqualTo(expected);
                    assertThat(cluster.path("members").findValuesAsText("state"))
                            .hasSize(count)
                            .containsOnly("STATE_SELF", "STATE_CONNECTED");
                    assertHasAllData(pod);
                }));
        eventually(() -> assertThat(release.get("poddisruptionbudgets/roster")
                        .at("/status/disruptionsAllowed")
                        .asInt())
                .isOne());
    }

    private void assertHasAllData(Pod pod) throws IOException, InterruptedException {
        if (published > 0) {
            assertThat(pod.call("Config/Get", "{key: %s}".formatted(KEY))
                            .findPath("content")
                            .asInt())
                    .as("the last published content")
                    .isEqualTo(published);
        }
        if (registered > 0) {
            assertThat(pod.call("Registry/ListInstances", "{service: {name: 'orders'}}")
                            .path("instances"))
                    .hasSize(registered);
        }
    }

    private static String member(int ordinal) {
        return "roster-" + ordinal + ".roster-members:7848";
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Timeouts.PROCESS).pollInSameThread().untilAsserted(assertion);
    }
}
