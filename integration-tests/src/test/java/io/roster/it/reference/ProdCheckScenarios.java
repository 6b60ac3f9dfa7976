// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The check after each scenario can fail: these change {@code prod} on purpose. */
@OnReferenceDeployment
class ProdCheckScenarios {

    @AfterEach
    void resetProd(ReferenceDeployment site) throws Exception {
        site.resetProd();
    }

    @Test
    void aDrainOfAllNamespacesIsNoticedEvenAfterItWasUndone(ReferenceDeployment site) throws Exception {
        site.roster("drain", "--app", "billing", "--force");
        site.prod().awaitList("billing", List.of());
        assertThatThrownBy(site::assertProdUnchanged)
                .hasMessageContainingAll("overrides on server", "instances of DEFAULT_GROUP/billing on server");

        site.roster("undrain", "--app", "billing");
        site.prod().awaitLists();
        assertThatThrownBy(site::assertProdUnchanged)
                .hasMessageContainingAll("received lists of billing", "failed calls")
                .hasMessageNotContaining("received lists of orders");
    }

    @Test
    void changedSettingsAndConfigurationsAreNoticed(ReferenceDeployment site) {
        String orders = site.prod().service("orders");
        site.api().call("Operator/SetService", "{service: %s, protectionThreshold: 0.1}".formatted(orders));
        site.api().call("Operator/SetNamespace", "{namespace: {id: 'prod', description: 'changed'}}");
        site.prod().publish("environment=wrong");
        site.prod().awaitConfig("environment=wrong");

        assertThatThrownBy(site::assertProdUnchanged)
                .hasMessageContainingAll(
                        "settings of DEFAULT_GROUP/orders on server",
                        "namespace on server",
                        "configurations on server",
                        "received configurations")
                .hasMessageNotContaining("failed calls");

        site.api().call("Operator/SetService", "{service: %s, protectionThreshold: 0}".formatted(orders));
        site.api().call("Operator/SetNamespace", "{namespace: {id: 'prod', description: ''}}");
    }
}
