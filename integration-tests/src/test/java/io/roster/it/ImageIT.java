// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Streams;
import com.google.common.hash.Hashing;
import io.roster.client.RosterClient;
import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The image files, without a container engine: the test unpacks one and starts its entry point as its user, with its variables, on a
 * read-only root. The server listens on all addresses, so the test needs a network that has only loopback.
 */
@Tag("long")
@Tag("pre-release")
@EnabledIfSystemProperty(named = Packages.BUILT, matches = "true")
class ImageIT {

    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private static Path folder;

    private static JsonNode config;

    @TempDir
    private Path volume;

    private final int port = RosterProcess.freePorts();

    private static Path file(String architecture) {
        return Packages.FOLDER.resolve("roster-" + Packages.VERSION + "-image-" + architecture + ".tar");
    }

    @BeforeAll
    static void unpack() throws Exception {
        Packages.assumeRoot();
        String own = System.getProperty("os.arch").replace("aarch64", "arm64");
        assumeTrue(Files.exists(file(own)), "this system makes no image files");
        assumeTrue(
                NetworkInterface.networkInterfaces()
                        .allMatch(each -> each.getName().equals("lo")
                                || each.inetAddresses().findAny().isEmpty()),
                "the network is not only loopback");
        config = unpack(own, folder).get("config");
    }

    /** JUnit would warn of each link in an image that looks as if it led out of its folder. */
    @AfterAll
    static void removeImages() throws Exception {
        Packages.run(folder, "rm -rf ./*").succeeded();
    }

    /** Follows the descriptors as an engine does, and returns the configuration of the image. */
    private static JsonNode unpack(String architecture, Path into) throws Exception {
        Packages.run(into, "tar xf " + file(architecture)).succeeded();
        JsonNode manifest = JSON.readTree(
                blob(into, JSON.readTree(into.resolve("index.json").toFile()).at("/manifests/0"))
                        .toFile());
        JsonNode image = JSON.readTree(blob(into, manifest.get("config")).toFile());
        Path layer = blob(into, manifest.at("/layers/0"));
        assertThat("sha256:"
                        + Packages.run(
                                        into,
                                        "mkdir root; tar xzf " + layer + " -C root; gunzip <" + layer + " | sha256sum")
                                .succeeded())
                .startsWith(image.at("/rootfs/diff_ids/0").asText());
        assertThat(image.get("architecture").asText()).isEqualTo(architecture);
        return image;
    }

    private static Path blob(Path image, JsonNode descriptor) throws IOException {
        String digest = descriptor.get("digest").asText();
        Path blob = image.resolve("blobs/" + digest.replace(':', '/'));
        assertThat(blob).hasSize(descriptor.get("size").asLong());
        assertThat("sha256:" + Hashing.sha256().hashBytes(Files.readAllBytes(blob)))
                .isEqualTo(digest);
        return blob;
    }

    /** The script that does what a line of {@code docker run} does. The volume gets the owner of the image's directory. */
    private String container(String dockerRun, boolean hasVolume) {
        String[] parts = (dockerRun + " ").split(" roster:" + Packages.VERSION + " ", 2);
        String variables = Stream.concat(
                        Streams.stream(config.get("Env")).map(JsonNode::asText),
                        Pattern.compile(" -e (\\S+)")
                                .matcher(parts[0])
                                .results()
                                .map(each -> each.group(1)))
                .collect(Collectors.joining(" "));
        return "exec unshare -m sh -ec 'mount --bind root root; mount -o remount,bind,ro root; "
                + "for each in proc dev sys; do mount --rbind /$each root/$each; done; "
                + (hasVolume
                        ? "chown --reference root/data " + volume + "; mount --bind " + volume + " root/data; "
                        : "")
                + "exec env -i " + variables
                + " ROSTER_CHECKED_NETWORKS=127.0.0.0/8 JAVA_OPTS=-XX:MaxRAM=500m ROSTER_PORT=" + port
                + " $(command -v chroot) --userspec=" + config.get("User").asText() + " root "
                + config.at("/Entrypoint/0").asText() + " " + parts[1] + "'";
    }

    @Test
    void theFirstLineOfTheGuideServesANacosClientAndABrowser() throws Exception {
        try (ExternalProgram server = Packages.serve(
                        folder, container(Packages.inInstallGuide("docker run").get(0), true));
                NacosProgram nacos = NacosProgram.start(NacosVersion.V2_5_1, port, "publishing")) {
            assertThat(nacos.passes()).as("%s", nacos.output()).isTrue();
            assertThat(Packages.get(port, "/")).contains("<title>Roster");
            assertThat(Files.readString(Path.of("/proc", Long.toString(server.pid()), "status")))
                    .contains("Uid:\t10001");
            assertThat(Files.readString(Path.of("/proc", Long.toString(server.pid()), "maps")))
                    .contains("netty_transport_native_epoll");
            assertThat(Packages.get(port, "/metrics")
                            .lines()
                            .filter(line -> line.startsWith("jvm_memory_max_bytes{area=\"heap\"")))
                    .singleElement()
                    .satisfies(line -> assertThat(Double.parseDouble(line.substring(line.indexOf(' '))))
                            .isBetween(280e6, 320e6));

            server.stop();

            assertThat(server.awaitEnd(Timeouts.PROCESS)).isTrue();
            assertThat(server.exitCode()).isEqualTo(143);
        }
    }

    @Test
    void theSecondLineMakesAUserWhoOutlivesTheContainer() throws Exception {
        String line = Packages.inInstallGuide("docker run").get(1);
        try (ExternalProgram first = Packages.serve(
                        folder, container(line.replaceAll("(-e ROSTER_PASSWORD)\\S*", "$1=secret"), true));
                RosterClient admin = admin()) {
            admin.configs().publish("app.yaml", "a: 1");
            first.stop();
            assertThat(first.awaitEnd(Timeouts.PROCESS)).isTrue();
        }
        try (ExternalProgram second = Packages.serve(folder, container("docker run roster:" + Packages.VERSION, true));
                RosterClient admin = admin()) {
            assertThat(admin.configs().get("app.yaml")).as("%s", second).isPresent();
            Packages.Result anonymous = Packages.run(
                    folder,
                    container("docker run roster:" + Packages.VERSION + " services --server 127.0.0.1:" + port, false));
            assertThat(anonymous.exitCode()).isEqualTo(1);
            assertThat(anonymous.output()).contains("login");
        }
    }

    private RosterClient admin() {
        return RosterClient.builder()
                .servers("127.0.0.1:" + port)
                .credentials("admin", "secret")
                .timeout(Timeouts.EVENT)
                .build();
    }

    @Test
    void withoutEitherTwoSentencesSayWhatToAdd() throws Exception {
        Packages.Result result = Packages.run(folder, container("docker run roster:" + Packages.VERSION, true));

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.output()).hasLineCount(2).contains("--insecure", "-e ROSTER_PASSWORD");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-e ROSTER_LOG_LEVEL=OFF IMAGE --insecure", "-e ROSTER_PASSWORD=secret IMAGE"})
    void withoutAWritableFolderOneSentenceSaysWhatToDo(String options) throws Exception {
        Packages.Result result = Packages.run(
                folder, container("docker run " + options.replace("IMAGE", "roster:" + Packages.VERSION), false));

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output()).hasLineCount(1).contains("/data", "mount a volume");
    }

    /** Only one of them can run here. */
    @ParameterizedTest
    @ValueSource(strings = {"amd64", "arm64"})
    void eachImageHasTheJavaOfItsArchitecture(String architecture) throws Exception {
        Path image = Files.createDirectory(folder.resolve(architecture));
        unpack(architecture, image);
        Path java = image.resolve("root" + Files.readSymbolicLink(image.resolve("root/usr/local/bin/java")));

        // The field e_machine of ELF.
        assertThat(Files.readAllBytes(java)[18] & 0xff).isEqualTo(architecture.equals("amd64") ? 62 : 183);
    }
}
