// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;

/** The overrides name a new release, and never rename an installed one, which would lose its volumes. */
record NamingScenario(Release release) {

    private static final List<String> KINDS =
            List.of("services", "configmaps", "statefulsets", "poddisruptionbudgets", "ingresses", "servicemonitors");

    void upgradeFrom(ChartVersion old) throws Exception {
        release.apply(old, "--set nameOverride=eu,fullnameOverride=registry").succeeded();

        assertUpgradeKeeps("roster", "");
    }

    void installAndRename(String options) throws Exception {
        assertThat(release.apply(ChartVersion.CURRENT, options + " --set nameOverride=eu,fullnameOverride=registry")
                        .succeeded())
                .contains("statefulset/registry", "set offlineNameOverrides=true")
                .doesNotContain("WARNING: ");

        for (String kind : KINDS) {
            assertThat(release.list(kind)).isNotEmpty().allSatisfy(object -> {
                assertThat(object.at("/metadata/name").asText()).startsWith("registry");
                assertThat(object.findValuesAsText("app")).containsOnly("registry");
                assertThat(object.toString()).doesNotContain("roster-members", "\"serverName\":\"roster\"");
            });
        }
        assertThat(release.apply(ChartVersion.CURRENT, "--set replicas=1").failed())
                .contains("expected: at least 2");
        assertUpgradeKeeps("registry", "--set fullnameOverride=other,offlineNameOverrides=true");
        assertUpgradeKeeps("registry", "--set nameOverride=,fullnameOverride=");
    }

    private void assertUpgradeKeeps(String name, String options) throws Exception {
        List<String> before = objects();

        assertThat(release.apply(ChartVersion.CURRENT, options).succeeded()).contains("keep the name " + name);

        assertThat(objects()).containsAll(before);
        assertThat(release.list("statefulsets")).hasSize(1);
        assertThat(release.get("services").findValuesAsText("app")).containsOnly(name);
    }

    private List<String> objects() throws Exception {
        List<String> uids = new ArrayList<>();
        for (String kind : KINDS) {
            uids.addAll(release.uids(kind));
        }
        return uids;
    }
}
