// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.ServiceName;
import io.roster.server.migration.source.Source;
import io.roster.server.migration.source.SourceReader;
import io.roster.server.migration.source.SourceWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Only Nacos lists a copy beside its original, so no other Roster can stand in for the source here. */
class SourceReplicasTest {
    private static final Instance ORIGINAL =
            new Instance(new InstanceKey("127.0.0.9", 80, "DEFAULT"), 1, true, true, Map.of());
    private static final Instance COPY = MigrationMarks.of(ORIGINAL, "mirror", false);

    private final List<String> calls = new ArrayList<>();
    private final Source source = new Source(recording(SourceReader.class), recording(SourceWriter.class));
    private final SourceReplicas copies =
            new SourceReplicas(new ServiceName("public", "DEFAULT_GROUP", "orders"), "mirror", false);

    private <T> T recording(Class<T> type) {
        return Reflection.newProxy(type, (self, method, arguments) -> calls.add(method.getName()));
    }

    private void onList(long nowMs, Instance... listed) throws IOException {
        copies.update(source, new SourceReader.Listing(List.of(listed), false), Map.of(), true, nowMs);
    }

    @Test
    void aCopyStaysUntilEachServerOfTheSourceCanKnowItsOriginal() throws IOException {
        onList(0, COPY, ORIGINAL);
        onList(SourceReplicas.SPREAD_MS - 1, COPY, ORIGINAL);
        assertThat(calls).isEmpty();
        assertThat(copies.isWaiting(SourceReplicas.SPREAD_MS - 1)).isTrue();

        onList(SourceReplicas.SPREAD_MS, COPY, ORIGINAL);
        assertThat(calls).containsExactly("deregister");
    }

    @Test
    void itGoesAtOnceWithItsOriginal() throws IOException {
        onList(0, COPY, ORIGINAL);
        onList(1, COPY);
        assertThat(calls).containsExactly("deregister");
    }

    @Test
    void aReplicaBesideItsOriginalIsRegisteredAgainBeforeAnOverrideWouldExpire() throws IOException {
        SourceReplicas bridges =
                new SourceReplicas(new ServiceName("public", "DEFAULT_GROUP", "orders"), "mirror", true);
        Map<InstanceKey, Instance> wanted = Map.of(COPY.key(), COPY);
        bridges.update(source, new SourceReader.Listing(List.of(ORIGINAL), false), wanted, true, 0);
        bridges.update(source, new SourceReader.Listing(List.of(ORIGINAL, COPY), false), wanted, true, 1_000);
        calls.clear();

        bridges.renew(source, wanted, key -> true, 30_000);
        assertThat(calls).containsExactly("register");
    }
}
