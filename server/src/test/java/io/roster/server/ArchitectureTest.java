// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules for dependencies between the server's packages, checked on the compiled classes. */
@Tag("static")
class ArchitectureTest {

    private static final String ROOT = "io.roster.server";

    /** All packages, the highest layer first. A package may use those in lower lines, never those in higher ones. */
    private static final List<List<String>> LAYERS = List.of(
            List.of(".cli"),
            List.of(".cli.client", ".cli.jvm"),
            List.of(".cli.logging"),
            List.of(""),
            List.of(".settings"),
            List.of(
                    ".protocol.console",
                    ".protocol.dns",
                    ".protocol.xds",
                    ".protocol.roster",
                    ".protocol.roster.http",
                    ".protocol.nacos.http",
                    ".protocol.nacos.grpc",
                    ".protocol.nacos.source",
                    ".protocol.roster.source"),
            List.of(
                    ".protocol.roster.registry",
                    ".protocol.roster.operator",
                    ".protocol.roster.config",
                    ".protocol.roster.traffic",
                    ".protocol.nacos.http.naming",
                    ".protocol.nacos.http.config"),
            List.of(".protocol.nacos.http.server"),
            List.of(".protocol.roster.call", ".protocol.nacos.http.call"),
            List.of(".protocol.nacos.udp"),
            List.of(".protocol.nacos.model"),
            List.of(".durable.ratis"),
            List.of(".protocol", ".snapshot", ".cluster", ".move", ".rollout"),
            List.of(".cluster.ask"),
            List.of(".cluster.copy"),
            List.of(".durable", ".cluster.member"),
            List.of(".telemetry"),
            List.of(".operator"),
            List.of(".transport.http", ".transport.grpc", ".transport.dns", ".transport.probe"),
            List.of(".transport.netty"),
            List.of(".transport"),
            List.of(".security.tls"),
            List.of(".storage"),
            List.of(".health.probe"),
            List.of(".security", ".push", ".health.heartbeat"),
            List.of(".core.state"),
            List.of(".config"),
            List.of(".core.command"),
            List.of(".core.model"),
            List.of(".client"),
            List.of(".loop", ".files", ".outcome", ".text"));

    private static final JavaClasses SERVER = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages(ROOT);

    @Test
    void everyPackageHasALayer() {
        assertThat(SERVER.stream().map(JavaClass::getPackageName).distinct())
                .containsExactlyInAnyOrderElementsOf(
                        LAYERS.stream().flatMap(List::stream).map(ROOT::concat).toList());
    }

    @Test
    void packagesUseLowerLayersOnly() {
        for (int i = 1; i < LAYERS.size(); i++) {
            String[] higher = LAYERS.subList(0, i).stream()
                    .flatMap(List::stream)
                    .map(ROOT::concat)
                    .toArray(String[]::new);
            for (String name : LAYERS.get(i)) {
                noClasses()
                        .that()
                        .resideInAPackage(ROOT + name)
                        .should()
                        .dependOnClassesThat()
                        .resideInAnyPackage(higher)
                        .check(SERVER);
            }
        }
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("(" + ROOT + "..)").should().beFreeOfCycles().check(SERVER);
    }

    @Test
    void protocolFamiliesAreIndependent() {
        slices().matching(ROOT + ".protocol.(*)..")
                .should()
                .notDependOnEachOther()
                .check(SERVER);
    }

    @Test
    void onlyOnePackageUsesRatis() {
        noClasses()
                .that()
                .resideOutsideOfPackage(ROOT + ".durable.ratis")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.ratis..")
                .check(SERVER);
    }

    @Test
    void transportsDoNotDependOnProtocols() {
        noClasses()
                .that()
                .resideInAPackage(ROOT + ".transport..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        ROOT + ".protocol..",
                        "io.roster.proto.v1..",
                        "io.roster.proto.nacos..",
                        "io.roster.proto.xds..")
                .check(SERVER);
    }

    /** The registry has no dependency on Netty, gRPC, protobuf or JSON, so it can be tested without a network. */
    @Test
    void theRegistryUsesOnlyTheJdk() {
        for (String name : List.of(".outcome", ".loop", ".client", ".core", ".health", ".push")) {
            classes()
                    .that()
                    .resideInAPackage(ROOT + name + "..")
                    .should()
                    .onlyDependOnClassesThat()
                    .resideInAnyPackage("java..", "org.slf4j..", "org.jspecify..", ROOT + "..")
                    .check(SERVER);
        }
    }

    @Test
    void staticFieldsAreConstants() {
        fields().that()
                .areStatic()
                .and()
                .haveNameNotStartingWith("$")
                .should()
                .beFinal()
                .check(SERVER);
    }
}
