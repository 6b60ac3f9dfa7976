// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.refresh;

import static org.junit.jupiter.api.DynamicContainer.dynamicContainer;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.roster.it.fixture.Seed;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * The starter's reports are true: after each change, a realistic application is compared with a new start on the same
 * content. The tests of a variant follow each other, and share its processes.
 */
@Tag("refresh")
class RefreshIT {

    private static final String VERSIONS = System.getProperty("roster.refresh.versions", "3.5,4.0,4.2");
    private static final int SEQUENCES = Integer.getInteger("roster.refresh.sequences", 8);

    /** A regular expression for a part of the names of the tests to run. */
    private static final String ONLY = System.getProperty("roster.refresh.only", "");

    /** A seed selects one of these, so that it is enough to repeat a sequence. */
    private static final List<Variant> TURNS = List.of(
            Variant.PLAIN,
            Variant.PLAIN,
            Variant.PLAIN,
            Variant.GATEWAY,
            Variant.GATEWAY,
            Variant.MVC_GATEWAY,
            Variant.BOOTSTRAP,
            Variant.BOOTSTRAP_FILE);

    private static final List<Case> CASES = List.of(
            new Case(Variant.PLAIN, "Feign timeout", Cases::aFeignTimeoutNeedsARestart),
            new Case(Variant.LIBRARIES, "wrapped pool", Cases::aWrappedPoolNeedsARestartOnlyForItsOwnKeys),
            new Case(Variant.LIBRARIES, "early bean", Cases::chaosMonkeysSettingsAreApplied),
            new Case(Variant.PLAIN, "rollback", Cases::aRollbackRemovesLogLevelsAndValues),
            new Case(Variant.PLAIN, "unused key", Cases::anUnusedKeyLeavesAllBeansAlone),
            new Case(Variant.BOOTSTRAP, "log group", Cases::aLevelReachesTheMembersOfAGroup),
            new Case(Variant.BOOTSTRAP, "keeps listening", Cases::theImportKeepsListening),
            new Case(Variant.PLAIN, "older restart", Cases::aRolloutDoesNotWaitForAnOlderRestart),
            new Case(Variant.PLAIN, "overridden keys", Cases::overriddenKeysAreReportedWithTheirSources),
            new Case(Variant.PLAIN, "packaged files", Cases::importsCanOverridePackagedFiles),
            new Case(Variant.PLAIN, "all keys", Cases::allKeysHaveAnEffect),
            new Case(Variant.GATEWAY, "all keys", Cases::allKeysHaveAnEffect),
            new Case(Variant.GATEWAY, "each value", Cases::eachValueOfTheGatewayIsReportedCorrectly),
            new Case(Variant.MVC_GATEWAY, "all keys", Cases::allKeysHaveAnEffect),
            new Case(Variant.MVC_GATEWAY, "each value", Cases::eachValueOfTheGatewayIsReportedCorrectly),
            new Case(Variant.BOOTSTRAP_FILE, "packaged files", Cases::anImportInTheBootstrapFileOverridesPackagedFiles),
            new Case(Variant.BOOTSTRAP_FILE, "keeps listening", Cases::theImportKeepsListening));

    private @Nullable Deployment deployment;

    private record Case(Variant variant, String name, Consumer<Deployment> body) {}

    @TestFactory
    Stream<DynamicNode> allVersions() {
        List<Case> cases = new ArrayList<>(CASES);
        IntStream.range(0, SEQUENCES).forEach(number -> cases.add(sequence(Seed.VALUE + number)));
        return Stream.of(VERSIONS.split(",", -1)).flatMap(boot -> tests(boot, cases));
    }

    private static Case sequence(long seed) {
        return new Case(
                TURNS.get(Math.floorMod(seed, TURNS.size())),
                "seed " + seed,
                orders -> new Sequence(orders, seed).run());
    }

    private Stream<DynamicNode> tests(String boot, List<Case> cases) {
        return Stream.of(Variant.values())
                .map(variant -> dynamicContainer(
                        boot + " " + variant,
                        cases.stream()
                                .filter(each -> each.variant() == variant)
                                .map(each -> test(boot, each))
                                .filter(test -> test.getDisplayName().matches(".*(" + ONLY + ").*"))
                                .onClose(this::closeDeployment)));
    }

    private DynamicTest test(String boot, Case tested) {
        String name = "Boot %s, %s, %s".formatted(boot, tested.variant(), tested.name());
        return dynamicTest(name, () -> {
            if (deployment == null) {
                deployment = new Deployment(boot, tested.variant());
            }
            try {
                tested.body().accept(deployment);
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError(name + ": " + failure.getMessage() + "\n\n" + deployment, failure);
            }
        });
    }

    private void closeDeployment() {
        if (deployment != null) {
            deployment.close();
            deployment = null;
        }
    }
}
