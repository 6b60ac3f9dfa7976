// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Drains by an operator who may change all namespaces, but names one. */
@OnReferenceDeployment
class DrainScenarios {

    @Test
    void aDrainedApplicationGetsNoCallsAndNoCallFails(ReferenceDeployment site) throws Exception {
        Namespace test = site.test();
        List<Application> billing = test.providers("billing");
        List<Application> successor = List.of(test.add("payments", "billing", Zone.A, Library.GO));
        test.start(successor);
        test.awaitLists();

        site.roster("drain", "--app", "billing", "-n", "test");
        test.awaitCalls();
        List<Long> served = billing.stream().map(Application::served).toList();
        test.awaitList("billing", successor);
        test.awaitCalls();
        assertThat(billing).extracting(Application::served).isEqualTo(served);

        site.roster("undrain", "--app", "billing", "-n", "test");
        test.awaitLists();
        test.awaitCalls();
        assertThat(test.failedCalls()).isEmpty();
    }

    @Test
    void aForcedDrainEmptiesTheServiceOnlyInItsNamespace(ReferenceDeployment site) throws Exception {
        Namespace test = site.test();

        site.roster("drain", "--app", "billing", "-n", "test", "--force");
        test.awaitList("billing", List.of());
        test.awaitCalls();
        assertThat(test.applications())
                .allSatisfy(each -> assertThat(each.failedCalls())
                        .isNotEmpty()
                        .allMatch(call -> call.startsWith("billing no instance")));

        site.roster("undrain", "--app", "billing", "-n", "test");
        test.awaitLists();
    }

    @Test
    void aHeldZoneGetsNoCallsWhileItsApplicationsAndTheirServerRestart(ReferenceDeployment site) throws Exception {
        Namespace test = site.test();
        List<Application> drained = test.applications(Zone.B);
        site.roster("drain", "--zone", "b", "-n", "test", "--hold");
        test.awaitCalls();

        // They do not deregister, so only the drain keeps calls away.
        for (Application each : drained) {
            each.kill();
        }
        test.start(drained);
        int server = test.serverOf(drained.get(0)).orElseThrow();
        site.servers().stop(server);
        site.servers().start(server);
        test.start(List.of(test.add("orders", "orders", Zone.B, Library.GO)));
        test.awaitConnected();
        for (Application each : test.applications(Zone.A)) {
            test.awaitList(each.service(), List.of(each));
        }
        test.awaitCalls();
        assertThat(test.applications(Zone.B)).extracting(Application::served).containsOnly(0L);

        site.roster("undrain", "--zone", "b", "-n", "test");
        test.awaitLists();
        test.applications(Zone.B).forEach(each -> Wait.until("a call to " + each, () -> each.served() > 0));
        test.awaitCalls();
        assertThat(test.failedCalls()).isEmpty();
    }
}
