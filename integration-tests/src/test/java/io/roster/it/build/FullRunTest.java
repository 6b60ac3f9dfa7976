// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.build;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.Packages;
import io.roster.it.fixture.manual.Document;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * {@code .ci/run} in a repository with three suites. A script stands in for Maven: it notes its calls, writes one report,
 * and fails, skips or kills the run when a variable names its step.
 */
@Tag("packages")
class FullRunTest {
    private static final String MAVEN = """
            for each; do
              case $each in package) step=build ;; -Dsurefire.reportNameSuffix=*) step=${each#*=} ;; esac
            done
            [ -n "$step" ] || exit 0
            echo "$step" >>../calls
            echo "$step:$(printf ' %s' "$@" | grep -oE ' -D(it.)?test=[^ ]+' | tr -d '\\n')" >>../selections
            [ "$step" != build ] && [ "$step" != "$EMPTY" ] || exit 0
            [ "$step" != "$KILL" ] || kill -9 $PPID
            [ "$step" != "$EDIT" ] || touch edited
            [ "$step" != "$SKIP" ] || skip='<testcase classname="A" name="skipped"><skipped/></testcase>'
            mkdir -p target/surefire-reports
            echo "<testsuite name='A' time='1'><testcase classname='A' name='$step'/>$skip</testsuite>" \\
              >"target/surefire-reports/TEST-A-$step.xml"
            [ "$step" != "$FAIL" ]
            """;

    private static final String EVERYTHING = "build quick gate gate a b c";

    private static final String TESTS = "integration-tests/src/test/java/io/shop/";

    @TempDir
    private Path folder;

    @BeforeEach
    void createRepository() throws Exception {
        for (String file : List.of(".ci/run", ".ci/report.py", ".ci/results.py", ".ci/affected.py", ".gitignore")) {
            write(file, Files.readString(Document.ROOT.resolve(file)));
        }
        write(".ci/suites", "a 1 cds helm,node first\nb 1 cds - second\nc 1 full xds third\n");
        write(".ci/paths", "*/src/test/java/*.java users\n*.md users\nchart/* c\n");
        write(TESTS + "AIT.java", test("a", "new Pages()"));
        write(TESTS + "BIT.java", test("b", "// It does not read dns.md."));
        write(TESTS + "CIT.java", test("c", ""));
        write(TESTS + "Pages.java", "read(\"dns.md\")");
        write(TESTS + "DocumentationTest.java", "");
        write(TESTS + "SuitesTest.java", "");
        write("dns.md", "");
        write(".ci/install", "#!/bin/sh\n");
        write(".ci/lint", "#!/bin/sh\n[ \"$FAIL\" != lint ]\n");
        write("integration-tests/released/0.3/commit", "");
        write("integration-tests/src/test/build-programs", "#!/bin/sh\necho \"programs: [$*]\"\n");
        write("mvnw", "#!/bin/sh\n" + MAVEN);
        shell("git init -q && git add . && git -c user.name=test -c user.email=test@example.com commit -qm first")
                .succeeded();
    }

    @Test
    void aKilledRunContinuesWhereItStopped() throws Exception {
        assertThat(shell("KILL=b .ci/run --full").exitCode()).isNotZero();
        String commit = shell("git rev-parse --short=8 HEAD").succeeded().strip();
        assertThat(shell(".ci/run --status").succeeded())
                .containsPattern("\na +" + commit + " .* s +this code")
                .containsPattern("\nb +never");

        assertThat(stepsOf("git clean -qfdx && .ci/run --full")).isEqualTo("build b c");
        assertThat(stepsOf(".ci/run --full")).isEmpty();
        assertThat(stepsOf(".ci/run")).as("the gate never skips").isEqualTo("build quick gate gate");
    }

    @Test
    void otherCodeAnotherJdkOrOtherOptionsRunEverythingAgain() throws Exception {
        write("../jdk/bin/java", "#!/bin/sh\necho openjdk 99\n");
        assertThat(stepsOf(".ci/run --full")).isEqualTo(EVERYTHING);

        assertThat(stepsOf(".ci/run --full -Droster.seed=2")).isEqualTo(EVERYTHING);
        assertThat(stepsOf(".ci/run --pre-release b --skip-nacos")).isEqualTo("build b");
        assertThat(stepsOf(".ci/run --pre-release --skip-nacos")).isEqualTo("build quick gate gate a c");
        assertThat(stepsOf("JAVA_HOME=../jdk .ci/run --full")).isEqualTo(EVERYTHING);
        assertThat(stepsOf("touch untracked && .ci/run --full")).isEqualTo(EVERYTHING);
    }

    @ParameterizedTest
    @ValueSource(strings = {"FAIL=b", "EMPTY=b", "SKIP=b CI=true"})
    void aFailureOutweighsAnEarlierPassAndStopsNoOtherSuite(String fault) throws Exception {
        shell(".ci/run b").succeeded();

        assertThat(shell(fault + " .ci/run a b c").exitCode()).isEqualTo(1);

        assertThat(shell(".ci/run --status").succeeded()).containsPattern("\nb .*FAILED");
        assertThat(stepsOf(".ci/run --full")).isEqualTo("build quick gate gate b");
    }

    @Test
    void aSuiteThatRanWhileFilesChangedHasNoResult() throws Exception {
        shell("EDIT=c .ci/run --full").succeeded();

        assertThat(stepsOf("rm edited && .ci/run --full")).isEqualTo("build c");
    }

    @Test
    void aSuiteKeepsItsResultUntilOneOfItsFilesChanges() throws Exception {
        shell(".ci/run --full").succeeded();

        assertThat(stepsOf("echo typo >ldap.md && .ci/run --full")).isEqualTo("build quick gate gate");
        assertThat(stepsOf("echo typo >dns.md && .ci/run --full")).isEqualTo("build quick gate gate a");
        assertThat(stepsOf("rm dns.md && .ci/run --full")).isEqualTo("build quick gate gate a");
        assertThat(stepsOf("mkdir chart && touch chart/values && .ci/run --full"))
                .isEqualTo("build quick gate gate c");
        assertThat(shell("echo >>" + TESTS + "Pages.java && .ci/run --status").succeeded())
                .containsPattern("\na .*other code")
                .containsPattern("\nb .*this code");
    }

    @Test
    void theChangesSinceACommitSelectTheChecks() throws Exception {
        assertThat(stepsOf(".ci/run --since HEAD")).isEmpty();

        assertThat(stepsOf("echo typo >dns.md && FAIL=lint .ci/run --since HEAD"))
                .as("a page needs no static checks")
                .isEqualTo("build quick gate a");
        assertThat(Files.readAllLines(folder.resolve("selections")))
                .contains("gate: -Dtest=DocumentationTest,SuitesTest -Dit.test=AIT", "a:");
        assertThat(shell(".ci/run --status").succeeded())
                .as("a part of the gate is no pass")
                .containsPattern("\ngate +never");

        assertThat(shell("touch unknown && FAIL=lint .ci/run --since HEAD").exitCode())
                .isEqualTo(1);
        assertThat(stepsOf(".ci/run --since HEAD")).isEqualTo("build quick gate a b c");
    }

    @Test
    void aRenamedFileAffectsTheSuitesOfBothNames() throws Exception {
        String plan = shell("mkdir chart && git mv dns.md chart/notes && .ci/run --since HEAD --dry-run")
                .succeeded();

        assertThat(plan).contains("Suites: a c");
        assertThat(folder.resolve("calls")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"FAIL=quick", "FAIL=gate", "FAIL=a"})
    void aFailureOfASelectedTestFailsTheRun(String fault) throws Exception {
        assertThat(shell("echo typo >dns.md && " + fault + " .ci/run --since HEAD")
                        .exitCode())
                .isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--since", "--since nowhere", "--since HEAD a", "--dry-run", "a --dry-run", "--nightly"})
    void wrongArgumentsRunNothing(String arguments) throws Exception {
        assertThat(shell(".ci/run " + arguments).exitCode()).isEqualTo(2);
        assertThat(folder.resolve("calls")).doesNotExist();
    }

    @Test
    void aMisspelledSuiteInThePathsIsAnError() throws Exception {
        write(".ci/paths", "chart/* d\n");

        Packages.Result result = shell(".ci/run --since HEAD");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output()).contains(".ci/paths: d (expected: a suite");
    }

    @Test
    void aFailedCheckIsAFailureOfTheGate() throws Exception {
        shell(".ci/run --full").succeeded();

        assertThat(shell("FAIL=lint .ci/run").exitCode()).isEqualTo(1);

        assertThat(stepsOf(".ci/run --full")).isEqualTo("build quick gate gate");
    }

    @Test
    void aRunBeforeAReleaseNeedsARealNacosUnlessItIsSkipped() throws Exception {
        write(".ci/suites", "a 1 cds - first\nmigration 1 cds - second\n");
        write(".ci/paths", "");
        for (String rest : List.of("", "a migration", "-Droster.nacos= -Droster.mysql=m")) {
            assertThat(shell(".ci/run --pre-release " + rest).exitCode())
                    .as(rest)
                    .isEqualTo(2);
        }
        assertThat(stepsOf(".ci/run --pre-release a")).isEqualTo("build a");
        assertThat(shell(".ci/run --pre-release migration --skip-nacos").succeeded())
                .contains("was not tested");
        assertThat(stepsOf(".ci/run --pre-release migration -Droster.nacos=n -Droster.mysql=m"))
                .isEqualTo("build migration");
        assertThat(stepsOf(".ci/run --pre-release migration -Droster.nacos=n")).isEqualTo("build migration");
        assertThat(shell(".ci/run --nightly migration -Droster.nacos=n").exitCode())
                .as("a Nacos cluster needs MySQL")
                .isEqualTo(2);
        assertThat(stepsOf(".ci/run --nightly migration -Droster.nacos=n -Droster.mysql=m"))
                .as("a pass before a release has left out the long runs")
                .isEqualTo("build migration");
    }

    @Test
    void aRunBeforeAReleaseNamesTheSuitesThatItLeavesToTheNight() throws Exception {
        write(".ci/suites", "a 1 cds - first\nfleet 1 cds - second\n");
        write(".ci/paths", "");

        assertThat(stepsOf(".ci/run --pre-release --skip-nacos")).isEqualTo("build quick gate gate a");
        assertThat(shell(".ci/run --pre-release --skip-nacos").succeeded()).contains("fleet did not run");
        assertThat(stepsOf(".ci/run --pre-release fleet")).isEqualTo("build fleet");
    }

    @Test
    void anUnwritableCacheFailsNoSuite() throws Exception {
        assertThat(shell("XDG_CACHE_HOME=/dev/null .ci/run b").succeeded()).contains("is not kept");
    }

    @Test
    void aSuiteGetsOnlyItsOwnPrograms() throws Exception {
        assertThat(shell(".ci/run a b").succeeded().lines())
                .filteredOn(line -> line.startsWith("programs: "))
                .containsExactly("programs: [helm node]", "programs: []");
    }

    private static String test(String suite, String code) {
        return "@Tag(\"" + suite + "\")\n" + code;
    }

    /** The calls of Maven by a script that must succeed. */
    private String stepsOf(String script) throws Exception {
        Path calls = Files.writeString(folder.resolve("calls"), "");
        shell(script).succeeded();
        return String.join(" ", Files.readAllLines(calls));
    }

    private Packages.Result shell(String script) throws Exception {
        return Packages.run(folder, "unset CI; export GIT_CONFIG_GLOBAL=/dev/null; cd repository; " + script);
    }

    private void write(String name, String content) throws IOException {
        Path file = folder.resolve("repository").resolve(name).normalize();
        Files.createDirectories(file.getParent());
        assertThat(Files.writeString(file, content).toFile().setExecutable(true))
                .isTrue();
    }
}
