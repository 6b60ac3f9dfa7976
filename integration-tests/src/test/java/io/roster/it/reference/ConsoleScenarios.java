// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.ExternalProgram;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The console in Chromium, through the proxy. The steps in the browser are in {@code js/console/on-call.mjs}. */
@OnReferenceDeployment
class ConsoleScenarios {

    private static final String CLOSED_PORT = "127.2.9.1:1";
    private static final String MERGED = "db=new\npool=2";

    @Test
    void anOperatorDiagnosesEditsRollsOutAndDrainsByKeyboard(ReferenceDeployment site) throws Exception {
        Namespace test = site.test();
        site.roster("register", "stock", CLOSED_PORT, "-n", "test", "--metadata=roster.check=tcp;interval=1s;fall=1");
        test.publish("db=old\npool=1");
        try (ExternalProgram browser = startBrowser(site)) {
            browser.ask("explain", "done");
            for (int server : site.servers().running()) {
                assertThat(site.tryRoster(
                                        "explain",
                                        "stock",
                                        CLOSED_PORT,
                                        "-n",
                                        "test",
                                        "--server",
                                        site.servers().api(server).url())
                                .output())
                        .containsIgnoringCase("refused");
            }
            browser.ask("graph", "done");

            browser.ask("edit", "done");
            test.awaitConfig(MERGED);

            browser.ask("canary", "done");
            assertThat(test.application(Library.SDK).configs()).contains(SdkApplicationProgram.REJECTED);
            test.awaitConfig(MERGED);

            browser.ask("drain", "done");
            for (Application each : test.applications(Zone.A)) {
                test.awaitList(each.service(), List.of(each));
            }
            browser.writeLine("end");
            Wait.until("an end without errors in the browser", () -> browser.hasPrinted("passed"));
        }
        site.roster("undrain", "--zone", "b", "-n", "test");
        site.roster("deregister", "stock", CLOSED_PORT, "-n", "test");
        test.awaitCalls();
        assertThat(test.failedCalls()).isEmpty();
    }

    private static ExternalProgram startBrowser(ReferenceDeployment site) {
        return ExternalProgram.start(List.of(
                "env",
                "PASSWORD=" + Servers.PASSWORD,
                "REJECTED=" + SdkApplicationProgram.REJECTED,
                "node",
                "src/test/js/console.mjs",
                "on-call",
                site.api().url(),
                DebianProgram.find("chromium"),
                "target/console"));
    }
}
