// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Applications that crash, freeze and are deployed. */
@OnReferenceDeployment
class ApplicationScenarios {

    @ParameterizedTest
    @EnumSource
    void killedApplicationsLeaveAllListsAndServeAgainAfterTheirRestart(Zone zone, ReferenceDeployment site)
            throws Exception {
        Namespace test = site.test();
        List<Application> killed = test.applications(zone);

        for (Application each : killed) {
            each.kill();
        }
        test.awaitLists();
        assertThat(test.failedCalls())
                .allMatch(
                        call -> killed.stream()
                                .anyMatch(each -> call.startsWith(each.service() + ' ' + each.address())),
                        "went to a killed application");
        test.forgetFailedCalls();

        test.start(killed);
        test.awaitLists();
        killed.forEach(each -> Wait.until("a call to " + each, () -> each.served() > 0));
        test.awaitCalls();
        assertThat(test.failedCalls()).isEmpty();
    }

    @Test
    void aFrozenSubscriberHoldsUpNoPushAndCatchesUp(ReferenceDeployment site) throws Exception {
        Namespace test = site.test();
        Application frozen = test.application(Library.NACOS_JAVA);
        Application added = test.add("orders", "orders", Zone.B, Library.GO);

        frozen.freeze();
        test.start(List.of(added));
        test.awaitList("orders", test.providers("orders"));
        assertThat(frozen.lists("orders")).noneMatch(list -> list.containsKey(added.address()));

        frozen.resume();
        test.awaitLists();
    }

    /** Each application is a provider and a consumer, so the second deregisters just after a subscriber has ended. */
    @ParameterizedTest
    @EnumSource
    void noCallFailsWhileAZoneIsDeployedBesideAFrozenSubscriber(Zone zone, ReferenceDeployment site) throws Exception {
        Namespace test = site.test();
        List<Application> deployed = test.applications(zone);
        // No application calls its service: a call to a frozen process would wait.
        Application frozen = test.add("reports", "reports", zone, Library.GO);
        test.start(List.of(frozen));
        test.awaitLists();
        frozen.freeze();

        for (Application each : deployed) {
            test.stop(List.of(each));
        }
        test.start(deployed);
        test.awaitLists();
        deployed.forEach(each -> Wait.until("a call to " + each, () -> each.served() > 0));
        test.awaitCalls();

        frozen.kill();
        assertThat(test.failedCalls()).isEmpty();
    }
}
