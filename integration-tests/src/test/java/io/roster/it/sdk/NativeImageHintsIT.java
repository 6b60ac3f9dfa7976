// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.sdk.ReflectiveLookups;
import io.roster.it.fixture.sdk.ReflectiveLookups.Lookup;
import io.roster.it.fixture.sdk.SdkTour;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * The hints in the SDK's jars name all that a running client looks up through {@link Class}. No native image is built, and
 * the types of parameters are not compared.
 */
@Tag("frameworks")
@EnabledIfSystemProperty(named = Packages.BUILT, matches = "true")
class NativeImageHintsIT {

    /** Netty's native libraries need more, but an image without them uses the network and the TLS of the JDK. */
    private static final List<String> WITHOUT_NATIVE_LIBRARIES = List.of(
            "-Dio.grpc.netty.shaded.io.netty.transport.noNative=true",
            "-Dio.grpc.netty.shaded.io.netty.handler.ssl.noOpenSsl=true",
            "-Dio.roster.client.shaded.io.grpc.netty.shaded.io.netty.transport.noNative=true",
            "-Dio.roster.client.shaded.io.grpc.netty.shaded.io.netty.handler.ssl.noOpenSsl=true");

    @TempDir
    private Path folder;

    @Test
    void theHintsCoverTheSdkAndItsNameResolver() throws Exception {
        assertCovered(List.of(Document.ROOT.resolve("client-sdk/target/roster-client-all.jar")), true);
    }

    @Test
    void theHintsOfTheShadedSdkHaveItsOwnClassNames() throws Exception {
        List<Path> jars = SdkTour.jars("shaded").stream()
                .filter(jar -> jar.getFileName().toString().matches("(roster|slf4j)-.*"))
                .toList();

        assertThat(hints(jars))
                .extracting(hint -> hint.path("name").asText())
                .noneMatch(name -> name.matches("(io\\.grpc|com\\.google|io\\.roster\\.proto)\\..*"));
        assertCovered(jars, false);
    }

    private void assertCovered(List<Path> jars, boolean hasResolver) throws Exception {
        Set<Lookup> lookups = lookups(jars, hasResolver);
        List<JsonNode> hints = hints(jars);
        List<URL> urls = new ArrayList<>();
        for (Path jar : jars) {
            urls.add(jar.toUri().toURL());
        }
        try (URLClassLoader loader =
                new URLClassLoader(urls.toArray(new URL[0]), ClassLoader.getPlatformClassLoader())) {
            assertThat(lookups).anyMatch(lookup -> lookup.type().endsWith(".NioSocketChannel"));
            assertThat(lookups.stream()
                            .filter(lookup -> needsHint(lookup, loader))
                            .filter(lookup -> hints.stream().noneMatch(hint -> covers(hint, lookup)))
                            .map(Lookup::toString)
                            .sorted())
                    .as("lookups without a hint in client-sdk/src/main/resources/META-INF/native-image")
                    .isEmpty();
        }
    }

    private Set<Lookup> lookups(List<Path> jars, boolean hasResolver) throws Exception {
        try (SdkTour tour = new SdkTour(folder);
                ReflectiveLookups debugger = new ReflectiveLookups()) {
            List<String> options = new ArrayList<>(WITHOUT_NATIVE_LIBRARIES);
            options.add(debugger.option());
            try (ExternalProgram program = tour.start(options, jars, hasResolver)) {
                Set<Lookup> lookups = debugger.record();
                SdkTour.assertEndsWell(program);
                return lookups;
            }
        }
    }

    private static List<JsonNode> hints(List<Path> jars) throws IOException {
        List<JsonNode> hints = new ArrayList<>();
        for (Path path : jars) {
            try (JarFile jar = new JarFile(path.toFile())) {
                for (JarEntry entry : jar.stream().toList()) {
                    if (entry.getName().matches("META-INF/native-image/.*/reflect-config.json")) {
                        new ObjectMapper().readTree(jar.getInputStream(entry)).forEach(hints::add);
                    }
                }
            }
        }
        return hints;
    }

    /** A lookup that fails here fails in an image, too. Those of the JDK's own classes differ from version to version. */
    private static boolean needsHint(Lookup lookup, ClassLoader loader) {
        try {
            Class<?> type = Class.forName(lookup.type(), false, loader);
            if (type.getModule().isNamed() && Runtime.version().feature() != 17) {
                return false;
            }
            return lookup.member().isEmpty()
                    || Stream.of(
                                    type.getDeclaredFields(),
                                    type.getFields(),
                                    type.getDeclaredMethods(),
                                    type.getMethods())
                            .flatMap(Stream::of)
                            .anyMatch(member -> member.getName().equals(lookup.member()));
        } catch (ClassNotFoundException | NoClassDefFoundError absent) {
            return false;
        }
    }

    private static boolean covers(JsonNode hint, Lookup lookup) {
        if (!hint.path("name").asText().equals(lookup.type())) {
            return false;
        }
        if (lookup.method().equals("forName")) {
            return true;
        }
        String kind = lookup.method().replaceAll("^get(Declared)?|s$", "");
        String all = (lookup.method().contains("Declared") ? "Declared" : "Public") + kind + 's';
        if (hint.path("all" + all).asBoolean() || hint.path("queryAll" + all).asBoolean()) {
            return true;
        }
        return !lookup.method().endsWith("s")
                && hint.path(kind.equals("Field") ? "fields" : "methods")
                        .findValuesAsText("name")
                        .contains(kind.equals("Constructor") ? "<init>" : lookup.member());
    }
}
