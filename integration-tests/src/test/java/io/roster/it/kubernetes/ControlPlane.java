// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.bench.process.FreePort;
import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.Timeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Real etcd, kube-apiserver and kube-controller-manager on loopback, and helm for them. Used by one thread. */
final class ControlPlane implements AutoCloseable {

    private final String programs = Tool.built("client-programs/kubernetes");
    private final String helm = Tool.built("client-programs/helm");
    private final List<Integer> ports = FreePort.several(3);
    private final List<Process> processes = new ArrayList<>();
    private final Tool tool;
    private final JsonApi api;

    /** Leaves {@code ca.crt} in the folder, and returns when the API server is ready. */
    ControlPlane(Path folder) throws Exception {
        this.tool = new Tool(folder);
        newCertificate("ca", "");
        issue("apiserver", "IP:127.0.0.1");
        this.api = new JsonApi(
                JsonApi.trusting(file("ca.crt")), "https://127.0.0.1:" + ports.get(0), "roster_" + UUID.randomUUID());
        try {
            startApiServer();
            startControllers();
        } catch (Exception | AssertionError failure) {
            close();
            throw failure;
        }
    }

    JsonApi api() {
        return api;
    }

    Path file(String name) {
        return tool.folder().resolve(name);
    }

    Tool.Result helm(String arguments) throws IOException, InterruptedException {
        return tool.run(helm, "--kubeconfig=kubeconfig " + arguments);
    }

    /** Writes {@code NAME.crt} and {@code NAME.key}, signed by the CA. */
    void issue(String name, String alternativeNames) throws IOException, InterruptedException {
        newCertificate(
                name,
                "-CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE -addext subjectAltName="
                        + alternativeNames);
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    private void newCertificate(String name, String options) throws IOException, InterruptedException {
        String arguments = """
            req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2
            -subj /CN=%1$s -keyout %1$s.key -out %1$s.crt %2$s
            """.formatted(name, options);
        tool.run(DebianProgram.find("openssl"), arguments).succeeded();
    }

    private void startApiServer() throws IOException {
        start("etcd", """
            --data-dir=etcd --unsafe-no-fsync
            --listen-client-urls=http://127.0.0.1:%1$d --advertise-client-urls=http://127.0.0.1:%1$d
            --listen-peer-urls=http://127.0.0.1:%2$d --initial-advertise-peer-urls=http://127.0.0.1:%2$d
            --initial-cluster=default=http://127.0.0.1:%2$d
            """.formatted(ports.get(1), ports.get(2)));

        Files.writeString(file("tokens.csv"), api.token() + ",operator,1,system:masters\n");
        Process server = start("kube-apiserver", """
            --etcd-servers=http://127.0.0.1:%d --secure-port=%d --bind-address=127.0.0.1 --advertise-address=127.0.0.1
            --endpoint-reconciler-type=none --service-cluster-ip-range=127.96.0.0/16
            --cert-dir=. --tls-cert-file=apiserver.crt --tls-private-key-file=apiserver.key
            --token-auth-file=tokens.csv --anonymous-auth=false --service-account-issuer=%s
            --service-account-key-file=apiserver.crt --service-account-signing-key-file=apiserver.key
            """.formatted(ports.get(1), ports.get(0), api.url()));
        await().atMost(Timeouts.PROCESS)
                .pollInterval(Duration.ofMillis(500))
                .until(() -> !server.isAlive() || api.isOk("/readyz"));
        assertThat(server.isAlive())
                .as(Files.readString(tool.log("kube-apiserver")))
                .isTrue();
    }

    private void startControllers() throws IOException {
        Files.writeString(file("kubeconfig"), """
            apiVersion: v1
            kind: Config
            current-context: test
            contexts: [{name: test, context: {cluster: test, user: operator}}]
            clusters: [{name: test, cluster: {server: "%s", certificate-authority: ca.crt}}]
            users: [{name: operator, user: {token: "%s"}}]
            """.formatted(api.url(), api.token()));
        start("kube-controller-manager", """
            --kubeconfig=kubeconfig --leader-elect=false --secure-port=0
            --controllers=statefulset,serviceaccount,disruption
            """);
    }

    private Process start(String program, String arguments) throws IOException {
        Process process = tool.start(programs + '/' + program, arguments);
        processes.add(process);
        return process;
    }
}
