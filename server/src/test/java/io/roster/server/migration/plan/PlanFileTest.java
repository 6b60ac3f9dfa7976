// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.cluster.v1.MovePlan;
import io.roster.proto.cluster.v1.SavedMove;
import io.roster.proto.v1.CheckSourceRequest;
import io.roster.proto.v1.MoveStatus.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlanFileTest {

    private static final MovePlan PLAN = MovePlan.newBuilder()
            .setId("plan")
            .setVersion(7)
            .setState(State.STATE_RUNNING)
            .setSource(CheckSourceRequest.newBuilder().setSource("nacos://127.0.0.1"))
            .build();
    private static final SavedMove SAVED =
            SavedMove.newBuilder().setPlan(PLAN).putAgreed("a", 1).build();

    private final Path path;
    private final PlanFile file;

    PlanFileTest(@TempDir Path folder) {
        path = folder.resolve("move.plan");
        file = new PlanFile(path);
    }

    @Test
    void eachFlippedBitAndEachTruncationNamesTheFileAndARemedy() throws IOException {
        file.write(SAVED);
        assertThat(file.read()).isEqualTo(SAVED);
        byte[] whole = Files.readAllBytes(path);
        for (int at = 0; at < whole.length; at++) {
            assertRejected(Arrays.copyOf(whole, at));
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                byte[] flipped = whole.clone();
                flipped[at] = (byte) (flipped[at] ^ (1 << bit));
                assertRejected(flipped);
            }
        }
    }

    @Test
    void aFileWithoutVersionAndChecksumOpens() throws IOException {
        Files.write(path, SAVED.toByteArray());
        assertThat(file.read()).isEqualTo(SAVED);
    }

    @Test
    void aWrappedPlanOpensWithTheVersionOfItsEnvelope() throws IOException {
        MovePlan readOnly = PLAN.toBuilder().setReadOnly(true).build();
        MovePlan.Builder envelope = MovePlan.newBuilder()
                .setId("plan")
                .setVersion(8)
                .setState(State.STATE_CHECKED)
                .setWrapped(readOnly);
        Files.write(path, SAVED.toBuilder().setPlan(envelope).build().toByteArray());

        assertThat(file.read().getPlan())
                .isEqualTo(readOnly.toBuilder().setVersion(8).build());
    }

    @Test
    void theCopiedAccountsOfAnOldFileAreAmongItsAgreedValues() throws IOException {
        file.write(SAVED.toBuilder()
                .putAgreed("user bob", 3)
                .putAgreed("role team", 5)
                .build());

        SavedMove read = file.read();

        assertThat(read.getAgreedMap()).containsOnlyKeys("a");
        assertThat(read.getCopiedAccounts().getPlanId()).isEqualTo("plan");
        assertThat(read.getCopiedAccounts().getDigestsMap()).isEqualTo(Map.of("user bob", 3L, "role team", 5L));
    }

    private void assertRejected(byte[] bytes) throws IOException {
        Files.write(path, bytes);
        assertThatThrownBy(file::read).hasMessageContainingAll(path + " is damaged", "roster migrate check");
    }
}
