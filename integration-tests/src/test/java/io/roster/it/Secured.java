// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import io.roster.client.ConfigName;
import io.roster.client.RosterClient;
import io.roster.client.RosterClientBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The files and options of a server with TLS and authentication. The user deployer (password {@code secret}) may write
 * everywhere; developer (same password) may read services whose names begin with {@code public-}; the certificate {@code
 * CN=gateway} has the operator role.
 */
public final class Secured {

    static final String PASSWORD = "secret";

    private static @Nullable String passwordHash;

    private final Path folder;
    private final SelfSignedCertificate server;
    private final SelfSignedCertificate gateway;

    Secured(Path folder) throws Exception {
        this.folder = folder;
        this.server = SelfSignedCertificate.make(folder, "server");
        this.gateway = SelfSignedCertificate.make(folder, "gateway");
        Files.writeString(folder.resolve("users.json"), """
            {
              "users": [
                {"name": "deployer", "password": "HASH", "grants": [{"role": "write", "namespace": "*"}]},
                {"name": "developer", "password": "HASH",
                 "grants": [{"role": "read", "namespace": "public", "service": "public-"}]}
              ],
              "certificates": [
                {"name": "gateway", "subject": "CN=gateway", "grants": [{"role": "operate", "namespace": "*"}]}
              ]
            }
            """.replace("HASH", passwordHash()));
    }

    /** The hash of {@link #PASSWORD}. All tests share it, because each one costs the start of a JVM. */
    static synchronized String passwordHash() throws IOException, InterruptedException {
        if (passwordHash == null) {
            passwordHash = command(PASSWORD + '\n', "hash-password").strip();
        }
        return passwordHash;
    }

    /** Runs a command of the server program and returns its output. */
    public static String command(String input, String... arguments) throws IOException, InterruptedException {
        Process process = ServerProgram.with(arguments).start();
        process.getOutputStream().write(input.getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IllegalStateException(output);
        }
        return output;
    }

    /** The server's options. */
    String[] options() {
        return options(folder.resolve("data"));
    }

    /** The server's options with this data directory. Two running servers must not share one. */
    String[] options(Path data) {
        List<String> options = new ArrayList<>(List.of(
                "--tls-cert", server.certificate().toString(),
                "--tls-key", server.key().toString(),
                "--tls-client-ca", gateway.certificate().toString(),
                "--tls-client-auth", "optional"));
        options.addAll(List.of(optionsInTheClear(data)));
        return options.toArray(new String[0]);
    }

    /** The server's options without TLS. */
    String[] optionsInTheClear(Path data) {
        return new String[] {"--users", folder.resolve("users.json").toString(), "--data-dir", data.toString()};
    }

    /** JVM options with which a Nacos client uses TLS for HTTP and gRPC and trusts the server. */
    List<String> nacosTls() {
        return List.of(
                "-Dnacos.remote.client.rpc.tls.enable=true",
                "-Dnacos.remote.client.rpc.tls.trustCollectionChainPath=" + authority(),
                "-Dtls.enable=true",
                "-Dtls.client.authServer=true",
                "-Dtls.client.trustCertPath=" + authority());
    }

    /** Publishes and deletes a configuration. The first one opens the durable log; see {@link RosterProcess#openLog}. */
    void openLog(RosterProcess server, boolean speaksTls) {
        RosterClientBuilder builder = server.client().credentials("deployer", PASSWORD);
        try (RosterClient client = (speaksTls ? builder.tls(authority()) : builder).build()) {
            client.configs().publish("first", "content");
            client.configs().delete(ConfigName.of("first"));
        }
    }

    /** The certificate that clients trust. */
    Path authority() {
        return server.certificate();
    }

    SelfSignedCertificate gateway() {
        return gateway;
    }
}
