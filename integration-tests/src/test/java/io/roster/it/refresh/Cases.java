// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.refresh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.Timeouts;
import io.roster.it.refresh.Setting.Kind;
import io.roster.proto.v1.ConfigListener;
import io.roster.proto.v1.ConfigListener.State;
import io.roster.proto.v1.Rollout;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Changes that are too important to leave to chance. */
final class Cases {

    private static final Content FIRST =
            Content.REQUIRED.with("orders.discount", "10").with("orders.blocked", "[eve]");

    private Cases() {}

    static void aFeignTimeoutNeedsARestart(Deployment orders) {
        orders.restart(FIRST);

        ConfigListener report = orders.publish(FIRST.with(Setting.FEIGN_TIMEOUT, "70000"));

        assertThat(report.getRestartPropertiesList()).containsExactly(Setting.FEIGN_TIMEOUT);
    }

    static void aWrappedPoolNeedsARestartOnlyForItsOwnKeys(Deployment orders) {
        String size = "spring.datasource.hikari.maximum-pool-size";
        orders.restart(FIRST);
        assertThat(orders.application.observe()).containsEntry("pool is wrapped", "true");

        ConfigListener report = orders.publish(FIRST.with(size, "3").with("logging.level.web", "DEBUG"));

        assertThat(report.getRestartPropertiesList()).containsExactly(size);
        for (String unusable : List.of("ten", "0")) {
            assertThat(orders.publish(FIRST.with(size, unusable)).getState()).isEqualTo(State.STATE_REJECTED);
        }
    }

    static void chaosMonkeysSettingsAreApplied(Deployment orders) {
        orders.restart(FIRST);

        assertThat(report(orders, FIRST.with("chaos.monkey.assaults.level", "7"))
                        .getState())
                .isEqualTo(State.STATE_APPLIED);
        assertThat(orders.application.observe()).containsEntry("chaos level", "7");
    }

    static void aRollbackRemovesLogLevelsAndValues(Deployment orders) {
        long revision = orders.restart(FIRST);
        Content next = FIRST.with("logging.level.org.springframework.web", "DEBUG")
                .with("logging.level.com.example.audit", "DEBUG")
                .with("orders.api-keys.ann", "a1")
                .with("pay.account", "main")
                .with("pay.timeout", "500");
        orders.publish(next);

        assertThat(orders.rollBack(revision, FIRST).getState()).isEqualTo(State.STATE_APPLIED);
    }

    static void anUnusedKeyLeavesAllBeansAlone(Deployment orders) {
        orders.restart(FIRST);

        orders.publish(FIRST.with("unused", "1"));

        assertThat(orders.application.observe()).containsEntry("pay.account", "from-code");
    }

    static void aRolloutDoesNotWaitForAnOlderRestart(Deployment orders) {
        orders.restart(FIRST);
        Content pending = FIRST.with("limits.max", "5");
        assertThat(report(orders, pending).getState()).isEqualTo(State.STATE_NEEDS_RESTART);

        orders.prod.rollOut(pending.with("orders.discount", "20"), "100%:1s");

        Rollout ended = orders.prod.awaitEndOfRollout();
        assertThat(ended.getOutcome()).as("%s", ended).isEqualTo(Rollout.Outcome.OUTCOME_PROMOTED);
        await().atMost(Timeouts.EVENT)
                .untilAsserted(() -> assertThat(orders.prod
                                .awaitReport(orders.prod.stableRevision())
                                .getRestartPropertiesList())
                        .containsExactly("limits.max"));
    }

    static void overriddenKeysAreReportedWithTheirSources(Deployment orders) {
        orders.restart(FIRST);
        Content next = FIRST.with("orders.region", "north").with("orders.warehouse", "east");

        ConfigListener report = orders.prod.awaitReport(orders.prod.rollOut(next, "100%:2s"));

        Rollout ended = orders.prod.awaitEndOfRollout();
        assertThat(report.getState()).isEqualTo(State.STATE_APPLIED);
        assertThat(report.getOverriddenPropertiesMap())
                .isEqualTo(Map.of("orders.region", "application-prod.yml", "orders.warehouse", "systemEnvironment"));
        assertThat(ended.getOutcome()).as("%s", ended).isEqualTo(Rollout.Outcome.OUTCOME_PROMOTED);
        assertThat(ended.getReason()).contains("not tested");
        assertThat(orders.application.observe()).containsEntry("orders.region", "packaged");
    }

    static void importsCanOverridePackagedFiles(Deployment orders) {
        orders.restart(FIRST.with("orders.region", "south"), "--roster.config.override-packaged-files=true");
        assertThat(orders.application.observe()).containsEntry("orders.region", "south");

        ConfigListener report =
                report(orders, FIRST.with("orders.region", "north").with("orders.warehouse", "east"));

        assertThat(report.getOverriddenPropertiesMap()).containsOnlyKeys("orders.warehouse");
        assertThat(orders.application.observe())
                .containsEntry("orders.region", "north")
                .containsEntry("orders.warehouse", "environment");
    }

    static void theImportKeepsListening(Deployment orders) {
        orders.restart(FIRST);

        for (String discount : List.of("20", "30")) {
            assertThat(report(orders, FIRST.with("orders.discount", discount)).getState())
                    .isEqualTo(State.STATE_APPLIED);
            assertThat(orders.application.observe()).containsEntry("orders.discount", discount);
        }
    }

    static void aLevelReachesTheMembersOfAGroup(Deployment orders) {
        Content grouped = FIRST.with("logging.group.money", "com.example.billing");
        orders.restart(grouped);

        orders.publish(grouped.with("logging.level.money", "TRACE"));

        assertThat(orders.application.observe()).containsEntry("billing log", "TRACE");
    }

    static void anImportInTheBootstrapFileOverridesPackagedFiles(Deployment orders) {
        orders.restart(FIRST);

        ConfigListener report = orders.publish(FIRST.with("orders.region", "north"));

        assertThat(report.getOverriddenPropertiesMap()).isEmpty();
        assertThat(orders.application.observe()).containsEntry("orders.region", "north");
    }

    /** The comparison would prove nothing about a key whose effect the application does not show. */
    static void allKeysHaveAnEffect(Deployment orders) {
        List<Setting> settings = orders.variant.allSettings().stream()
                .filter(each -> each.kind() != Kind.OVERRIDDEN)
                .toList();
        Content all = new Content(settings.stream()
                .collect(Collectors.toMap(Setting::key, each -> each.values().get(0))));
        orders.restart(all);
        Map<String, String> behavior = orders.application.observe();

        orders.publish(Content.REQUIRED);

        Map<String, String> defaults = orders.newStarts.with(Content.REQUIRED).behavior();
        for (Setting setting : settings) {
            assertThat(behavior.get(setting.effect())).as(setting.key()).isNotEqualTo(defaults.get(setting.effect()));
        }
    }

    static void eachValueOfTheGatewayIsReportedCorrectly(Deployment gateway) {
        gateway.restart(Content.REQUIRED);

        for (Setting setting : gateway.variant.settings) {
            Stream.concat(setting.values().stream(), setting.unusableValues().stream())
                    .forEach(value -> gateway.publish(Content.REQUIRED.with(setting.key(), value)));
            gateway.publish(Content.REQUIRED);
        }
    }

    /** Publishes without the time for a new start. */
    private static ConfigListener report(Deployment orders, Content content) {
        return orders.prod.awaitReport(orders.prod.publish(content));
    }
}
