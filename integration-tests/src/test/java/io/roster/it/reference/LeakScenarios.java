// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

/** No scenario can affect the next one: these leave state in {@code test} on purpose, and undo it after the check. */
@OnReferenceDeployment
class LeakScenarios {

    private static final String KEY = "{namespace: 'test', dataId: '%s'}".formatted(ApplicationProgram.CONFIG);

    @Test
    void aDrainAndAnOverrideAreNoticed(ReferenceDeployment site) throws Exception {
        site.roster("drain", "--zone", "b", "-n", "test", "--hold");
        assertLeft(site, "drains");
        site.roster("undrain", "--zone", "b", "-n", "test");

        String[] address = site.test().application(Library.SDK).address().split(":", -1);
        String instance = "service: %s, instance: {ip: '%s', port: %s}"
                .formatted(site.test().service("orders"), address[0], address[1]);
        site.api().call("Operator/SetOverride", "{%s, weight: 3}".formatted(instance));
        assertLeft(site, "overrides");
        site.api().call("Operator/RemoveOverride", "{%s}".formatted(instance));
    }

    @Test
    void aRuleAndAPersistentInstanceAreNoticed(ReferenceDeployment site) throws Exception {
        String stock = site.test().service("stock");
        site.api()
                .call(
                        "Operator/SetService",
                        "{service: %s, declaration: {metadata: {'roster.slow-start': '60s'}}}".formatted(stock));
        site.roster("register", "stock", "127.2.9.1:1", "-n", "test");
        assertLeft(site, "settings of DEFAULT_GROUP/stock", "instances of DEFAULT_GROUP/stock");
        site.roster("deregister", "stock", "127.2.9.1:1", "-n", "test");
        site.api().call("Operator/DeleteService", "{service: %s}".formatted(stock));
    }

    @Test
    void anotherConfigurationAGrayVersionAndARolloutAreNoticed(ReferenceDeployment site) {
        String other = "{namespace: 'test', dataId: 'other'}";
        site.api().call("Config/Publish", "{key: %s, content: 'a=1'}".formatted(other));
        assertLeft(site, "configurations");
        site.api().call("Config/Delete", "{key: %s}".formatted(other));

        site.api()
                .call(
                        "Config/Publish",
                        "{key: %s, content: 'pool=2', gray: 'beta', rule: {addresses: '127.2.9.1'}}".formatted(KEY));
        assertLeft(site, "gray versions");
        site.api().call("Config/Delete", "{key: %s, gray: 'beta'}".formatted(KEY));

        site.api()
                .call(
                        "Config/StartRollout",
                        "{publish: {key: %s, content: 'pool=3'}, steps: '100%%:1h'}".formatted(KEY));
        assertLeft(site, "rollouts");
        site.api().call("Config/EndRollout", "{key: %s}".formatted(KEY));
    }

    @Test
    void theNextScenarioSeesNeitherARejectedContentNorEarlierLists(ReferenceDeployment site) throws Exception {
        Namespace test = site.test();
        test.publish(SdkApplicationProgram.REJECTED);
        test.awaitConfig(SdkApplicationProgram.REJECTED);
        test.start(List.of(test.add("orders", "orders", Zone.B, Library.GO)));
        test.awaitLists();

        test.restore();

        assertThat(test.applications()).allSatisfy(each -> {
            assertThat(each.configs()).containsExactly("environment=test");
            assertThat(each.lists("orders")).hasSize(1);
        });
    }

    private static void assertLeft(ReferenceDeployment site, String... facts) {
        assertThatThrownBy(site::assertNothingLeftInTest)
                .hasMessageStartingWith("the scenario has left state")
                .hasMessageContainingAll(facts);
    }
}
