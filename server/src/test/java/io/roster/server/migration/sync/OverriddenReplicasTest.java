// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.ServiceName;
import io.roster.server.fixture.migration.NacosOverrideRules;
import io.roster.server.migration.source.SourceReader;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The replicas of a migration leave the overrides in Nacos as they are. */
class OverriddenReplicasTest {
    private static final Instance ORIGINAL = Instance.of("127.0.0.9", 80);
    private static final Map<InstanceKey, Instance> WANTED =
            Map.of(ORIGINAL.key(), MigrationMarks.of(ORIGINAL, "roster-1", false));

    private final NacosOverrideRules nacos = new NacosOverrideRules(ORIGINAL.key());
    private final SourceReplicas replicas =
            new SourceReplicas(new ServiceName("public", "DEFAULT_GROUP", "orders"), "roster-1", true);
    private long nowMs;

    @Test
    void anOverrideSurvivesTheRemovalOfAReplicaBesideItsOriginal() throws IOException {
        nacos.connect(ORIGINAL);
        nacos.put(true, 0, Map.of());
        run(5, WANTED);
        assertThat(nacos.list()).hasSize(2);

        run(5, Map.of());
        nacos.expire();

        assertThat(nacos.list()).containsExactly(ORIGINAL.withWeight(0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOverrideSurvivesTheDepartureOfItsClient(boolean isDrained) throws IOException {
        Map<InstanceKey, Instance> wanted = Maps.transformValues(WANTED, each -> each.withEnabled(!isDrained));
        nacos.connect(ORIGINAL);
        nacos.put(false, 1, Map.of());
        run(5, wanted);

        nacos.disconnect();
        run(1, wanted);
        nacos.expire();
        run(1, WANTED);

        assertThat(nacos.list()).extracting(Instance::isEnabled).containsExactly(false);
    }

    @Test
    void anOverrideExpiresAfterItsInstanceHasStopped() throws IOException {
        run(5, WANTED);
        nacos.put(false, 1, Map.of());
        run(5, WANTED);

        run(15, Map.of());
        nacos.expire();
        nacos.connect(ORIGINAL);

        assertThat(nacos.list()).containsExactly(ORIGINAL);
    }

    @Test
    void anEditOfAReplicaInTheConsoleDoesNotMarkItsOriginal() throws IOException {
        run(5, WANTED);
        nacos.save(shown -> shown.withWeight(5));
        run(5, WANTED);

        nacos.connect(ORIGINAL);

        assertThat(nacos.list()).startsWith(ORIGINAL.withWeight(5));
    }

    @Test
    void anOriginalThatLooksLikeAReplicaLosesTheMarks() throws IOException {
        run(5, WANTED);
        nacos.save(shown -> shown);
        nacos.connect(ORIGINAL);

        run(15, Map.of());

        assertThat(nacos.list()).containsExactly(ORIGINAL);
    }

    @Test
    void aRenewalDoesNotReplaceTheRegistrationOfAReturningHttpClient() throws IOException {
        run(5, WANTED);
        nacos.put(true, 5, Map.of());
        run(5, WANTED);

        nacos.registerReplica(ORIGINAL);
        replicas.renew(nacos.source(), WANTED, key -> true, nowMs + 60_000);

        assertThat(nacos.list()).containsExactly(ORIGINAL.withWeight(5));
    }

    private void run(int seconds, Map<InstanceKey, Instance> wanted) throws IOException {
        for (int i = 0; i < seconds; i++) {
            nowMs += 1_000;
            replicas.update(nacos.source(), new SourceReader.Listing(nacos.list(), false), wanted, true, nowMs);
            replicas.renew(nacos.source(), wanted, key -> false, nowMs);
        }
    }
}
