// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import com.google.common.io.Closer;
import io.roster.client.RosterClient;
import io.roster.client.RosterClientBuilder;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.ProgramHome;
import io.roster.it.fixture.TestTools;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.manual.DocumentedProxy;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.nacos.OtherClient;
import io.roster.it.fixture.security.Secured;
import io.roster.it.fixture.security.SelfSignedCertificate;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts clients that reach a {@link SecuredCluster} through a proxy, with TLS and a login. Used by one thread. */
final class SecuredClients {

    private static final Path STARTER = Document.ROOT.resolve("integration-tests/src/test/starter-program/4/target");

    private final String go = OtherClient.program("application-go");
    private final String pythonPackages = OtherClient.program("nacos-python-3.2");
    private final SecuredCluster cluster;
    private final Path folder;
    private final Closer closer;
    private final SelfSignedCertificate pythonCertificate;
    private final ClientHost nacos;

    /** In a pod, the name of the proxy leads to the router. */
    private final Path podHosts;

    /** @param closer ends the processes, and saves their output */
    SecuredClients(SecuredCluster cluster, Path folder, Closer closer) throws Exception {
        TestTools.assumeFile(STARTER.resolve("dependency"));
        this.cluster = cluster;
        this.folder = folder;
        this.closer = closer;
        podHosts = Files.writeString(folder.resolve("pods.hosts"), Firewall.GATEWAY + ' ' + SecuredCluster.PROXY_NAME);
        pythonCertificate = SelfSignedCertificate.make(folder, "python");
        List<String> options = new ArrayList<>(Secured.nacosTls(cluster.ca()));
        options.add("-D" + NacosClientsProgram.HOST + "=https://" + SecuredCluster.PROXY_NAME);
        nacos = new ClientHost(Clients.nacosWith(NacosVersion.V2_5_1.jars(), options.toArray(String[]::new)));
        closer.register(() -> Files.write(folder.resolve("nacos.log"), nacos.output()));
        closer.register(nacos::close);
        nacos.useLogin(SecuredCluster.USER, Secured.PASSWORD);
    }

    CallingClient start(Access access, DocumentedProxy proxy, Provider provider, Oracle.View view) throws IOException {
        Client.Task task = new Client.Task(List.of(proxy.tcpPort()), false, provider, "", view);
        return switch (access) {
            case SDK_WITH_TOKEN -> new SdkClient(task, true, sdkWithToken(proxy));
            case SDK_WITH_PASSWORD ->
                new SdkClient(task, true, sdk(proxy).credentials(SecuredCluster.USER, Secured.PASSWORD));
            case NACOS_JAVA -> nacos.start(task);
            case STARTER, NACOS_GO, NACOS_PYTHON -> {
                // The process listens on the port itself.
                provider.close();
                ExternalProgram program =
                        access == Access.STARTER ? starter(proxy, provider) : otherLanguage(access, proxy, provider);
                closer.register(
                        () -> Files.write(folder.resolve(access + "-" + provider.ip + ".log"), program.output()));
                closer.register(program::close);
                yield new ApplicationProcess(access, program, view);
            }
        };
    }

    /** Starts a {@link PodProgram} with the SDK, or with Nacos 1.x or 2.x. */
    ExternalProgram startInPod(Pod pod, String ip, ClientKind kind, String service, DocumentedProxy proxy) {
        List<String> options = new ArrayList<>(ExternalProgram.UNVERIFIED);
        options.add("-Djdk.net.hosts.file=" + podHosts);
        options.add("-Dcom.alibaba.nacos.client.naming.local.ip=" + ip);
        options.add("-Dcom.alibaba.nacos.client.local.ip=" + ip);
        options.addAll(Secured.nacosTls(cluster.ca()));
        NacosVersion nacosVersion = kind == ClientKind.NACOS_1 ? NacosVersion.V1_4_8 : NacosVersion.V2_5_1;
        Path library = kind == ClientKind.SDK
                ? Document.ROOT.resolve("client-sdk/target/roster-client-all.jar")
                : ProgramHome.PROGRAMS.resolve(nacosVersion.jars()).resolve("*");
        return ExternalProgram.through(
                pod.launcher(),
                options,
                ProgramHome.PROGRAMS.resolve("test-classes") + File.pathSeparator + library,
                PodProgram.class.getName(),
                kind == ClientKind.SDK ? "sdk" : "nacos",
                service,
                address(proxy),
                cluster.ca().toString(),
                SecuredCluster.USER,
                Secured.PASSWORD);
    }

    RosterClientBuilder sdkWithToken(DocumentedProxy proxy) {
        return sdk(proxy).token(cluster.applicationToken.secret());
    }

    private RosterClientBuilder sdk(DocumentedProxy proxy) {
        return RosterClient.builder().servers(address(proxy)).tls(cluster.ca());
    }

    private ExternalProgram starter(DocumentedProxy proxy, Provider provider) {
        return ExternalProgram.onClassPath(
                ExternalProgram.UNVERIFIED,
                STARTER.resolve("classes") + File.pathSeparator + STARTER.resolve("dependency/*"),
                "io.roster.it.consumer.ConsumerProgram",
                "--spring.application.name=" + Provider.SERVICE,
                "--server.address=" + provider.ip,
                "--server.port=" + provider.port,
                "--roster.instance.ip=" + provider.ip,
                "--roster.server=" + address(proxy),
                "--roster.tls-ca=" + cluster.ca(),
                "--roster.token=" + cluster.applicationToken.secret());
    }

    private ExternalProgram otherLanguage(Access access, DocumentedProxy proxy, Provider provider) {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "APP_SERVICES=" + Provider.SERVICE,
                "APP_CONFIG=" + Client.CONFIG,
                "APP_WEIGHT=1",
                "APP_USER=" + SecuredCluster.USER,
                "APP_CA=" + cluster.ca(),
                "APP_CERTIFICATE=" + pythonCertificate.certificate(),
                "APP_KEY=" + pythonCertificate.key(),
                "PYTHONPATH=" + pythonPackages));
        command.addAll(
                access == Access.NACOS_GO ? List.of(go) : List.of("python3", "-B", "src/test/python/application.py"));
        command.addAll(List.of(address(proxy), "public", Secured.PASSWORD, access.name(), Provider.SERVICE, "a"));
        command.add(provider.ip + ':' + provider.port);
        return ExternalProgram.start(command);
    }

    private static String address(DocumentedProxy proxy) {
        return SecuredCluster.PROXY_NAME + ':' + proxy.tcpPort();
    }
}
