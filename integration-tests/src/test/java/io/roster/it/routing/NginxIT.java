// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.nacos.NacosConfigProgram;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.server.RosterProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real clients in zone a use a server through nginx, which runs in zone b. */
@Tag("routing")
class NginxIT {
    private static final Path MODULE = Path.of("/usr/lib/nginx/modules/ngx_stream_module.so");
    private static final String CLIENT = "127.1.0.7";
    private static final String IN_A = "127.1.0.1";
    private static final String IN_B = "127.2.0.1";
    private static final String CONFIG = "/nacos/v1/cs/configs?dataId=a&group=DEFAULT_GROUP";

    /** Each way to forward has its own address. The last one sends no header, so the server does not trust it. */
    private static final String CONFIGURATION = """
            load_module %1$s;
            daemon off;
            master_process off;
            pid nginx.pid;
            error_log stderr;
            events {}
            http {
              access_log off;
              client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
              proxy_bind 127.2.0.1;
              grpc_bind 127.2.0.1;
              proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
              grpc_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
              server { listen 127.0.0.2:%2$d; location / { proxy_pass http://127.0.0.1:%3$d; } }
              server { listen 127.0.0.3:%2$d http2; location / { grpc_pass 127.0.0.1:%4$d; } }
            }
            stream {
              proxy_bind 127.2.0.1;
              server { listen 127.0.0.4:%2$d; proxy_protocol on; proxy_pass 127.0.0.1:%3$d; }
              server { listen 127.0.0.5:%2$d; proxy_protocol on; proxy_pass 127.0.0.1:%4$d; }
              server { listen 127.0.0.6:%2$d; proxy_bind 127.2.0.2; proxy_pass 127.0.0.1:%3$d; }
            }
            """;

    @Test
    void clientsKeepTheirZonesAndBetas(@TempDir Path folder) throws Exception {
        assumeTrue(Files.exists(MODULE), "libnginx-mod-stream is not installed");
        try (RosterProcess server = RosterProcess.start(
                        "--startup-grace=0",
                        "--trusted-proxies=" + IN_B,
                        "--zone-networks=127.0.0.0/15=a,127.2.0.0/16=b");
                RosterClient provider = server.client().build()) {
            String direct = "127.0.0.1:" + server.port();
            provider.registerInstances("orders", List.of(Instance.of(IN_A, 80), Instance.of(IN_B, 80)));
            provider.configs().publish("a", "formal");
            curl("-H", "betaIps: " + CLIENT, "-d", "content=beta", direct + CONFIG);
            call(
                    direct,
                    "Operator/SetService",
                    "{'service':{'name':'orders'},'declaration':{'metadata':{'roster.same-zone':'1'}}}");
            int port = RosterProcess.freePorts();
            Path file = Files.writeString(
                    folder.resolve("nginx.conf"),
                    CONFIGURATION.formatted(MODULE, port, server.port(), server.grpcPort()));
            try (ExternalProgram nginx = ExternalProgram.start(List.of(
                    DebianProgram.find("nginx"), "-e", "stderr", "-p", folder.toString(), "-c", file.toString()))) {
                await().atMost(Timeouts.PROCESS)
                        .untilAsserted(() -> assertThat(curl("127.0.0.6:" + port + CONFIG))
                                .as("%s", nginx)
                                .isEqualTo("formal"));

                useHttp("127.0.0.2:" + port);
                useSdk("127.0.0.3:" + port);
                useHttp("127.0.0.4:" + port);
                useSdk("127.0.0.5:" + port);
                useNacos("127.0.0.6:" + port);
                try (ExternalProgram client = nacosClient("127.0.0.3:" + port)) {
                    client.writeLine("get a");
                    server.awaitLine(line -> line.contains("grpc_pass: Nacos clients need a TCP proxy"));
                }
            }
        }
    }

    private static void useHttp(String proxy) throws IOException {
        assertThat(curl("-H", "X-Forwarded-For: 127.2.0.9", proxy + CONFIG)).isEqualTo("beta");
        assertThat(curl(proxy + "/nacos/v1/ns/instance/list?serviceName=orders"))
                .contains(IN_A)
                .doesNotContain(IN_B);
    }

    private static void useSdk(String proxy) {
        try (RosterClient client =
                RosterClient.builder().servers(proxy).timeout(Timeouts.EVENT).build()) {
            assertThat(client.getAllInstances("orders")).map(Instance::ip).containsExactly(IN_A);
        }
    }

    private static ExternalProgram nacosClient(String proxy) {
        return ExternalProgram.java(
                List.of("-Dnacos.server.grpc.port.offset=0", "-Dcom.alibaba.nacos.client.local.ip=" + CLIENT),
                "test-classes",
                NacosVersion.V2_5_1.jars(),
                NacosConfigProgram.class.getName(),
                proxy);
    }

    private static void useNacos(String proxy) throws IOException {
        try (ExternalProgram client = nacosClient(proxy)) {
            assertThat(client.ask("get a", "got a=")).isEqualTo("beta");
            assertThat(call(proxy, "Operator/ListClients", "{}"))
                    .contains("\"reportedIp\":\"" + CLIENT, "\"address\":\"127.2.0.2:");
        }
    }

    private static String call(String server, String method, String json) throws IOException {
        return curl(
                "-H", "Content-Type: application/json", "-d", json.replace('\'', '"'), server + "/roster.v1." + method);
    }

    private static String curl(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(
                List.of(DebianProgram.find("curl"), "-s", "-m", "60", "--noproxy", "*", "--interface", CLIENT));
        command.addAll(List.of(arguments));
        return new String(new ProcessBuilder(command).start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
