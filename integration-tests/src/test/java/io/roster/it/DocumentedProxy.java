// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;

/** nginx or HAProxy with the configuration that the manual prints. Only addresses and the places of files differ. */
public final class DocumentedProxy implements AutoCloseable {

    private static final String NGINX_FILES = """
            http {
              access_log off;
              client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
            """;

    private final int port = RosterProcess.freePorts();
    private final int tcpPort = RosterProcess.freePorts();
    private final Path certificate;
    private final ExternalProgram process;

    /**
     * Starts a proxy. Those in one folder share a certificate.
     *
     * @param program {@code nginx} or {@code haproxy}
     * @param edit what the reader changes in the example
     */
    public DocumentedProxy(String program, Path folder, int serverPort, UnaryOperator<String> edit) throws Exception {
        certificate = folder.resolve("proxy.pem");
        if (!Files.exists(certificate)) {
            Files.move(SelfSignedCertificate.make(folder, "proxy").key(), folder.resolve("proxy.pem.key"));
        }
        String configuration = edit.apply(example(program))
                .replaceAll("10\\.0\\.0\\.\\d:8848", "127.0.0.1:" + serverPort)
                .replace("*:443", "127.0.0.1:" + port)
                .replace("*:8848", tcpAddress())
                .replace("*:9848", "127.0.0.1:" + (tcpPort + 1_000))
                .replace("/etc/ssl", folder.toString())
                .replace("http {\n", NGINX_FILES);
        assertThat(configuration).as("only loopback addresses").doesNotContain("10.0.", "*:");
        Path home = Files.createTempDirectory(folder, program);
        String file =
                Files.writeString(home.resolve("proxy.conf"), configuration).toString();
        String path = DebianProgram.find(program);
        String foreground = "daemon off; master_process off; pid nginx.pid; error_log stderr;";
        process = ExternalProgram.start(
                program.equals("nginx")
                        ? List.of(path, "-e", "stderr", "-p", home.toString(), "-g", foreground, "-c", file)
                        : List.of(path, "-db", "-f", file));
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(() -> assertThat(isListening()).as("%s", process).isTrue());
    }

    /** The port for the console and commands. */
    public int port() {
        return port;
    }

    public Path certificate() {
        return certificate;
    }

    /** The address for applications. */
    String tcpAddress() {
        return "127.0.0.1:" + tcpPort;
    }

    List<String> log() {
        return process.output();
    }

    @Override
    public void close() {
        process.close();
    }

    private static String example(String program) {
        return Document.read(Document.MANUAL.resolve("proxies.md")).blocks().stream()
                .filter(block -> block.language().equals(program))
                .findFirst()
                .orElseThrow()
                .text();
    }

    private boolean isListening() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }
}
