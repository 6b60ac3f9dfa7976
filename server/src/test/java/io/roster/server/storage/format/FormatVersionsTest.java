// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.format;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.roster.proto.storage.v1.Durable;
import io.roster.proto.storage.v1.Snapshot;
import io.roster.proto.storage.v1.StoredCommand;
import io.roster.proto.storage.v1.StoredConfigBatch;
import io.roster.proto.storage.v1.StoredConfigCommand;
import io.roster.proto.storage.v1.StoredConfigQuota;
import io.roster.proto.storage.v1.StoredInstances;
import io.roster.proto.storage.v1.StoredSettings;
import io.roster.server.config.GrayRule;
import io.roster.server.core.model.ClusterSettings;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.Role;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FormatVersionsTest {

    /** The enums whose constants are stored by name. */
    private static final List<Class<? extends Enum<?>>> STORED_BY_NAME =
            List.of(GrayRule.Kind.class, Role.class, Grant.Scope.class);

    /** What servers of version 1 know: a field, or a value of an enum, in each line. This file never changes. */
    private static Set<String> versionOne() throws IOException {
        try (InputStream file =
                Objects.requireNonNull(FormatVersionsTest.class.getResourceAsStream("/stored-version-1.txt"))) {
            return Set.copyOf(new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList());
        }
    }

    private static List<Descriptor> messages() {
        return Stream.of(Durable.getDescriptor(), Snapshot.getDescriptor())
                .flatMap(file -> file.getMessageTypes().stream())
                .toList();
    }

    @Test
    void eachFieldThatEarlierServersDoNotKnowHasAVersion() throws IOException {
        Set<String> known = versionOne();
        List<String> withoutVersion = messages().stream()
                .flatMap(message -> message.getFields().stream())
                .filter(field -> !known.contains(field.getFullName()) && FormatVersions.KNOWN.of(field) == 1)
                .map(FieldDescriptor::getFullName)
                .toList();
        assertThat(withoutVersion)
                .as("fields that need the option since: an earlier server would skip them")
                .isEmpty();
    }

    @Test
    void earlierServersKnowAllValuesOfEnums() throws IOException {
        List<String> values = new ArrayList<>();
        messages().stream()
                .flatMap(message -> message.getEnumTypes().stream())
                .flatMap(type -> type.getValues().stream())
                .map(EnumValueDescriptor::getFullName)
                .forEach(values::add);
        STORED_BY_NAME.forEach(type ->
                Stream.of(type.getEnumConstants()).forEach(value -> values.add(type.getSimpleName() + '.' + value)));
        assertThat(versionOne())
                .as("a new value needs a new field, which has the option since")
                .containsAll(values);
    }

    @Test
    void aCommandNeedsTheVersionOfItsNewestField() {
        String messages = "roster.storage.v1.";
        Map<String, Integer> since = Map.of(
                messages + "StoredConfigCommand.quota", 2,
                messages + "StoredCluster.checker", 3,
                messages + "StoredInstances.by_address", 4);
        FormatVersions table = new FormatVersions(field -> since.getOrDefault(field.getFullName(), 0));

        StoredConfigCommand quota = StoredConfigCommand.newBuilder()
                .setQuota(StoredConfigQuota.getDefaultInstance())
                .build();
        assertThat(table.of(StoredCommand.newBuilder().setConfig(quota))).isEqualTo(2);
        assertThat(table.of(StoredCommand.newBuilder()
                        .setConfig(StoredConfigCommand.newBuilder()
                                .setBatch(StoredConfigBatch.newBuilder()
                                        .addCommands(StoredConfigCommand.getDefaultInstance())
                                        .addCommands(quota)))))
                .isEqualTo(2);
        assertThat(table.of(StoredSettings.newBuilder()
                        .putClusters(
                                "blue",
                                StoredMapper.cluster(new ClusterSettings(1, false, Map.of("type", "NONE"), Map.of())))))
                .isEqualTo(3);
        StoredInstances.Builder instances = StoredInstances.newBuilder();
        assertThat(table.of(StoredCommand.newBuilder().setRegister(instances))).isEqualTo(1);
        assertThat(table.of(StoredCommand.newBuilder().setRegister(instances.setByAddress(true))))
                .isEqualTo(4);
    }
}
