// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.Packages;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Runbook;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Follows the manual's disaster recovery on Kubernetes. Helm and the controllers are real. What {@code kubectl exec}
 * would run gets the layout of the image, on the pod's volume. Used by one thread.
 */
final class RecoveryScenario implements AutoCloseable {

    private static final String KUBECTL = """
        kubectl() {
          [ "$1" = exec ]; shift
          input=/dev/null
          if [ "$1" = -i ]; then input=/dev/stdin; shift; fi
          volume=$PWD/$1/data; shift 2
          %s "$volume" %s "$@" <$input
        }
        """;

    private static final String KEY = "{dataId: 'orders.txt'}";

    private final Release release;
    private final Path folder;
    private final Node node;
    private String variables = "";

    RecoveryScenario(ControlPlane plane, Path folder) throws IOException, InterruptedException {
        this.release = Release.in(plane, "restricted");
        this.folder = folder;
        this.node = new Node(release, folder, ready -> {});
    }

    void run() throws Exception {
        try {
            release.apply(ChartVersion.RELEASED, "--set insecure=true").succeeded();
            node.rollOut();
            publish("before the upgrade");
            release.apply(ChartVersion.CURRENT, "").succeeded();
            node.rollOut();
            publish("latest");

            follow("Stop the servers");
            Packages.run(folder, "rm -r roster-1/data roster-2/data").succeeded();
            follow("Recover from lost quorum");
            follow("Restore a backup");
            assertAllServe("latest");
            publish("after the recovery");

            follow("Stop the servers");
            follow("Downgrade");
            assertThat(jar()).isEqualTo(Packages.previousJar().toString());
            assertAllServe("before the upgrade");
            publish("after the downgrade");
        } catch (RuntimeException | AssertionError failure) {
            node.printLogs();
            throw failure;
        }
    }

    @Override
    public void close() {
        node.close();
    }

    private void follow(String procedure) throws Exception {
        for (String command : Runbook.steps("recovery-kubernetes.md", procedure)
                .get(0)
                .strip()
                .split("\n(?! |done)", -1)) {
            if (command.startsWith("helm ")) {
                helm(command.substring("helm ".length()));
            } else if (command.startsWith("BACKUP=")) {
                variables = Packages.run(folder, "echo " + command).succeeded();
            } else if (command.equals("kubectl delete pod -l app=roster")) {
                release.call("DELETE", "pods?labelSelector=app%3Droster", "{}");
            } else if (command.equals("kubectl rollout status statefulset/roster")) {
                node.rollOut();
            } else {
                assertThat(node.size()).as("running servers").isZero();
                Packages.run(folder, KUBECTL.formatted(Packages.LIKE_IMAGE, jar()) + variables + command)
                        .succeeded();
            }
        }
    }

    private void helm(String arguments) throws IOException, InterruptedException {
        release.plane()
                .helm(arguments
                                .replace("roster-chart-" + Packages.VERSION + ".tgz", ChartVersion.CURRENT.name())
                                .replace("$TAG", ChartVersion.RELEASED.version())
                                .replace("$REVISION", "1")
                        + " -n " + release.namespace())
                .succeeded();
    }

    private String jar() throws IOException, InterruptedException {
        return ChartVersion.jarOf(
                release.get("pods/roster-2").at("/spec/containers/0/image").asText());
    }

    /** Writes fail until there is a leader. */
    private void publish(String content) {
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(
                        () -> node.pod(0).call("Config/Publish", "{key: %s, content: '%s'}".formatted(KEY, content)));
        assertAllServe(content);
    }

    private void assertAllServe(String content) {
        for (int ordinal : List.of(0, 1, 2)) {
            await().atMost(Timeouts.PROCESS)
                    .untilAsserted(() -> assertThat(node.pod(ordinal)
                                    .call("Config/Get", "{key: %s}".formatted(KEY))
                                    .findPath("content")
                                    .asText())
                            .isEqualTo(content));
        }
    }
}
