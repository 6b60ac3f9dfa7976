// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.roster.proto.storage.v1.Snapshot;
import io.roster.server.storage.format.FormatVersions;
import io.roster.server.storage.format.RecordFile;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.ratis.RatisLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The fields that release 0.6 has added to the stored formats. */
class ReleasedFieldsTest {

    private static final ReleasedState RELEASE = ReleasedState.of("0.6");
    private static final int VERSION = 5;

    @Test
    void theRecordingHasEachOfThem(@TempDir Path folder) throws IOException {
        List<Map.Entry<FieldDescriptor, Object>> found = valuesIn(RELEASE.backup());
        found.addAll(valuesIn(RELEASE.folder().resolve(RecordedCluster.BACKUP)));
        RELEASE.unzip(RecordedCluster.ARCHIVE, folder);
        for (int member = 0; member < RecordedCluster.MEMBERS.size(); member++) {
            found.addAll(valuesIn(folder.resolve("member-" + member + "/registry.snapshot")));
        }

        assertThat(Snapshot.getDescriptor().getMessageTypes().stream()
                        .flatMap(type -> type.getFields().stream())
                        .filter(field -> FormatVersions.KNOWN.of(field) == VERSION)
                        .filter(field ->
                                found.stream().noneMatch(each -> each.getKey().equals(field))))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup", RecordedCluster.BACKUP})
    void aRestoreKeepsTheirValues(String name, @TempDir Path folder) throws IOException {
        Path released = RELEASE.folder().resolve(name);
        DurableFiles files = new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock);

        files.restore(released, folder.resolve("data"));
        files.backUp(folder.resolve("data"), folder.resolve("again"));

        assertThat(valuesIn(folder.resolve("again")))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(valuesIn(released));
    }

    private static List<Map.Entry<FieldDescriptor, Object>> valuesIn(Path file) throws IOException {
        List<Map.Entry<FieldDescriptor, Object>> found = new ArrayList<>();
        new RecordFile(file).read(record -> collect(record, found));
        return found;
    }

    private static void collect(Message message, List<Map.Entry<FieldDescriptor, Object>> found) {
        message.getAllFields().forEach((field, value) -> {
            for (Object each : value instanceof List<?> list ? list : List.of(value)) {
                if (FormatVersions.KNOWN.of(field) == VERSION) {
                    found.add(Map.entry(field, each));
                }
                if (each instanceof Message inner) {
                    collect(inner, found);
                }
            }
        });
    }
}
