// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import io.roster.proto.storage.v1.StoredConfig;
import io.roster.proto.storage.v1.StoredConfigKey;
import io.roster.proto.storage.v1.StoredConfigVersion;
import io.roster.proto.storage.v1.StoredGray;
import io.roster.proto.storage.v1.StoredGrayRule;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ConfigMapperTest {

    private static final StoredConfig VALID = StoredConfig.newBuilder()
            .setKey(StoredConfigKey.newBuilder()
                    .setNamespace("dev")
                    .setGroup("g")
                    .setDataId("a"))
            .setCurrent(2)
            .addGrays(StoredGray.newBuilder()
                    .setName("some")
                    .setRule(StoredGrayRule.newBuilder().setKind("PERCENT").setExpression("20"))
                    .setRevision(3))
            .addHistory(version(3))
            .addHistory(version(2))
            .addHistory(StoredConfigVersion.newBuilder().setRevision(1))
            .build();

    private static StoredConfigVersion.Builder version(long revision) {
        return StoredConfigVersion.newBuilder()
                .setRevision(revision)
                .setSha256(ByteString.copyFrom(new byte[32]))
                .setMd5(ByteString.copyFrom(new byte[16]));
    }

    @Test
    void aConfigurationWithMissingOrMalformedPartsIsRefused() {
        assertThat(ConfigMapper.stored(ConfigMapper.entry(VALID)).getHistoryList())
                .hasSize(3);

        assertRefused(StoredConfig.Builder::clearHistory, "configuration dev/g/a has no versions");
        assertRefused(
                config -> config.getGraysBuilder(0).setRevision(7),
                "revision in force: 7 (expected: a revision in the history that is not a deletion)");
        assertRefused(
                config -> config.setCurrent(1),
                "revision in force: 1 (expected: a revision in the history that is not a deletion)");
        assertRefused(
                config -> config.getHistoryBuilder(0).setMd5(ByteString.EMPTY),
                "digests of revision 3: 32 and 0 bytes (expected: 32 and 16)");
        assertRefused(
                config -> config.getGraysBuilder(0).getRuleBuilder().setExpression("all"),
                "percent of clients: all (expected: 0 to 100)");
        assertRefused(
                config -> config.getGraysBuilder(0).getRuleBuilder().setKind("NEW"),
                "Kind: NEW (expected: one of [ADDRESS, TAG, LABEL, PERCENT])");
    }

    private static void assertRefused(Consumer<StoredConfig.Builder> change, String problem) {
        StoredConfig.Builder config = VALID.toBuilder();
        change.accept(config);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ConfigMapper.entry(config.build()))
                .withMessage(problem);
    }
}
