// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.roster.client.RosterClient;
import io.roster.junit.RosterExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.FileSystemUtils;

/** Applications with SSL bundles, and servers that require a client certificate. All certificates are self-signed. */
@ExtendWith(OutputCaptureExtension.class)
class MutualTlsTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String PASSWORD = "changeit";

    @TempDir
    static Path folder;

    /** For servers that start and stop within a test. */
    private static ExtensionContext owner;

    @RegisterExtension
    static final BeforeAllCallback certificates = test -> {
        owner = test;
        for (String name : List.of("first", "second")) {
            createCertificate(name);
        }
        Files.writeString(folder.resolve("users.json"), """
            {"certificates": [
              {"name": "first", "subject": "CN=first", "grants": [{"role": "write", "namespace": "public"}]},
              {"name": "second", "subject": "CN=second", "grants": [{"role": "write", "namespace": "public"}]}]}
            """);
    };

    @ImportAutoConfiguration(SslAutoConfiguration.class)
    static class Bundles {}

    /** The SDK reads the files itself, unless the key has a password. */
    @ParameterizedTest
    @CsvSource({
        "keystore.verify-keys=false, use the changed TLS files",
        "keystore.private-key-password=unused, use the updated SSL bundle"
    })
    void importsAndRegistrationFollowARenewedPemBundle(
            String setting, String renewal, @TempDir Path mounted, CapturedOutput output) throws Exception {
        assumeFalse(
                setting.contains("password") && SpringBootVersion.getVersion().startsWith("3.2"),
                "Spring Boot 3.2 does not watch the targets of links");
        mount(mounted, "first");
        RosterExtension first = server("first");
        RosterExtension second = server("second").with("port", first.port());
        first.beforeAll(owner);
        publish(first, "first", "shop.limit: 1");
        String bundle = "spring.ssl.bundle.pem.roster.";
        try (var context = start(
                first,
                bundle + "truststore.certificate=file:" + mounted.resolve("tls.pem"),
                bundle + "keystore.certificate=file:" + mounted.resolve("tls.pem"),
                bundle + "keystore.private-key=file:" + mounted.resolve("tls.key"),
                bundle + setting,
                bundle + "reload-on-update=true",
                "spring.ssl.bundle.watch.file.quiet-period=100ms")) {
            assertThat(limit(context)).isEqualTo(1);

            Files.writeString(mounted.resolve("tls.key"), "half written");
            first.afterAll(owner);
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(output).containsAnyOf("the previous certificates", "SSL reload error"));

            mount(mounted, "second");
            second.beforeAll(owner);
            publish(second, "second", "shop.limit: 2");

            await().atMost(PATIENCE).until(() -> limit(context) == 2);
            assertThat(output).contains(renewal);
            try (RosterClient operator = operator(second, "second")) {
                await().atMost(PATIENCE)
                        .until(() -> operator.getAllInstances("shop").size() == 1);
            }
        } finally {
            first.afterAll(owner);
            second.afterAll(owner);
        }
    }

    @Test
    void aKeyStoreAuthenticatesImportsAndTheRegistration() throws Exception {
        RosterExtension roster = server("first");
        roster.beforeAll(owner);
        publish(roster, "first", "shop.limit: 3");
        String bundle = "spring.ssl.bundle.jks.roster.";
        try (var context = start(
                roster,
                bundle + "truststore.location=file:" + folder.resolve("first.p12"),
                bundle + "truststore.password=" + PASSWORD,
                bundle + "keystore.location=file:" + folder.resolve("first.p12"),
                bundle + "keystore.password=" + PASSWORD)) {
            assertThat(limit(context)).isEqualTo(3);
            assertThat(context.getBean(RosterClient.class).getAllInstances("shop"))
                    .hasSize(1);
        } finally {
            roster.afterAll(owner);
        }
    }

    /** It has this certificate, and accepts only clients with the same one. */
    private static RosterExtension server(String name) {
        return new RosterExtension()
                .with("tls-cert", folder.resolve(name + ".pem"))
                .with("tls-key", folder.resolve(name + ".key"))
                .with("tls-client-ca", folder.resolve(name + ".pem"))
                .with("users", folder.resolve("users.json"));
    }

    private static RosterClient operator(RosterExtension roster, String name) {
        Path certificate = folder.resolve(name + ".pem");
        return RosterClient.builder()
                .servers(roster.address())
                .tls(certificate, folder.resolve(name + ".key"), certificate)
                .timeout(PATIENCE)
                .build();
    }

    private static void publish(RosterExtension roster, String name, String content) {
        try (RosterClient operator = operator(roster, name)) {
            operator.configs().publish("shop.yaml", content);
        }
    }

    private static ConfigurableApplicationContext start(RosterExtension roster, String... bundle) {
        return new SpringApplicationBuilder(Bundles.class, ImportsTest.Application.class)
                .web(WebApplicationType.NONE)
                .properties(bundle)
                .run(
                        "--spring.application.name=shop",
                        "--spring.config.import=roster:shop.yaml",
                        "--roster.server=" + roster.address(),
                        "--roster.ssl.bundle=roster",
                        "--roster.timeout=1m",
                        "--roster.instance.ip=127.0.0.1",
                        "--roster.instance.port=80",
                        "--roster.instance.stop-delay=0");
    }

    private static int limit(ConfigurableApplicationContext context) {
        return context.getBean(ImportsTest.Shop.class).getLimit();
    }

    /** Swaps one symbolic link, as Kubernetes does when it updates a Secret. */
    private static void mount(Path mounted, String name) throws IOException {
        Path version = Files.createTempDirectory(mounted, "..");
        Files.copy(folder.resolve(name + ".pem"), version.resolve("tls.pem"));
        Files.copy(folder.resolve(name + ".key"), version.resolve("tls.key"));
        Path data = mounted.resolve("..data");
        Path previous = Files.exists(data) ? data.toRealPath() : null;
        Files.move(
                Files.createSymbolicLink(mounted.resolve("..data_tmp"), version.getFileName()),
                data,
                StandardCopyOption.ATOMIC_MOVE);
        if (previous == null) {
            for (String file : List.of("tls.pem", "tls.key")) {
                Files.createSymbolicLink(mounted.resolve(file), Path.of("..data", file));
            }
        } else {
            FileSystemUtils.deleteRecursively(previous);
        }
    }

    private static void createCertificate(String name) throws Exception {
        Path store = folder.resolve(name + ".p12");
        Process keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-J-XX:TieredStopAtLevel=1",
                        "-genkeypair",
                        "-alias",
                        name,
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=" + name,
                        "-ext",
                        "san=ip:127.0.0.1",
                        "-keystore",
                        store.toString(),
                        "-storepass",
                        PASSWORD)
                .redirectErrorStream(true)
                .start();
        byte[] printed = keytool.getInputStream().readAllBytes();
        assertThat(keytool.waitFor()).as(new String(printed)).isZero();
        KeyStore keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
        writePem(name + ".pem", "CERTIFICATE", keys.getCertificate(name).getEncoded());
        writePem(
                name + ".key",
                "PRIVATE KEY",
                keys.getKey(name, PASSWORD.toCharArray()).getEncoded());
    }

    private static void writePem(String file, String kind, byte[] encoded) throws IOException {
        Files.writeString(
                folder.resolve(file),
                "-----BEGIN %s-----%n%s%n-----END %s-----%n"
                        .formatted(
                                kind,
                                Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(encoded),
                                kind));
    }
}
