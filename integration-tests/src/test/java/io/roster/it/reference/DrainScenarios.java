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
}
