// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.refresh;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.roster.it.fixture.Packages;
import io.roster.it.fixture.ProgramHome;
import io.roster.it.fixture.manual.Document;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A form of the application. The build fetches the libraries of all variants, and each leaves some of them out. */
enum Variant {
    PLAIN(
            Setting.SERVICE,
            "gateway|webflux|netty|starter-bootstrap",
            "--management.server.port=0",
            "--management.server.address=127.0.0.1"),
    /** With the libraries that have caused faults in public applications. */
    LIBRARIES(
            Setting.SERVICE,
            "gateway|webflux|netty|starter-bootstrap",
            "--spring.profiles.include=chaos-monkey",
            "--roster.config.refreshable=sms,chaos"),
    GATEWAY(Setting.GATEWAY, "actuator|feign|jdbc|Hikari|mvc|servlet|tomcat(?!-embed-el)|starter-bootstrap"),
    MVC_GATEWAY(Setting.MVC_GATEWAY, "actuator|feign|jdbc|Hikari|gateway-server-\\d|webflux|netty|starter-bootstrap"),
    /** With spring-cloud-starter-bootstrap, and the import in application.yml. */
    BOOTSTRAP(Setting.SERVICE, "actuator|gateway|webflux|netty"),
    /** The same with the import in bootstrap.yml. */
    BOOTSTRAP_FILE(Setting.SERVICE, "actuator|gateway|webflux|netty", "--application-import=");

    /** These would only slow each start down. */
    private static final String UNUSED_JARS = "bcprov|websocket";

    private static final String LIBRARY_JARS =
            "datasource|chaos-monkey|aspect|micrometer-(core|jakarta|metrics|tracing)|boot-micrometer";

    @SuppressWarnings("ImmutableEnumChecker")
    final List<Setting> settings;

    final String options;
    private final String otherJars;

    Variant(List<Setting> settings, String otherJars, String... options) {
        this.settings = settings;
        this.otherJars = ".*(" + otherJars + '|' + UNUSED_JARS + ").*";
        this.options = String.join(" ", options);
    }

    List<Setting> allSettings() {
        return Stream.concat(Setting.COMMON.stream(), settings.stream()).toList();
    }

    String classPath(String boot) {
        Path program = built(ProgramHome.PROGRAMS.resolve("refresh-" + boot + "-program"));
        List<Path> entries = new ArrayList<>(List.of(program.resolve("classes")));
        if (this == BOOTSTRAP_FILE) {
            entries.add(program.resolve("classes/bootstrap"));
        }
        String starter = System.getProperty("roster.refresh.starter");
        entries.add(starter == null ? jar("spring-boot-starter", "spring-boot-starter") : Path.of(starter));
        entries.add(jar("shaded", "client-shaded"));
        try (Stream<Path> jars = Files.list(program.resolve("libs"))) {
            jars.filter(jar -> !jar.getFileName().toString().matches(otherJars))
                    .filter(jar ->
                            this == LIBRARIES || !jar.getFileName().toString().matches(".*(" + LIBRARY_JARS + ").*"))
                    .sorted()
                    .forEach(entries::add);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return entries.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    private static Path jar(String module, String name) {
        return built(Document.ROOT.resolve(
                "client-sdk/%s/target/roster-%s-%s.jar".formatted(module, name, Packages.VERSION)));
    }

    private static Path built(Path path) {
        assumeTrue(Files.exists(path), path + " was not built (expected: .ci/run)");
        return path;
    }
}
