// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.proto.storage.v1.StoredCommand;
import io.roster.server.core.command.DurableCommand;
import java.nio.file.Path;

/** Durable data without a log, for tests of a {@link LogListener} that apply the commands by hand. */
public final class TestDurableData {

    private final DurableState state;

    public TestDurableData(Path directory) {
        state = new DurableState(DurableStore.contentsIn(directory));
    }

    public static StoredCommand stored(DurableCommand<?> command) {
        return CommandMapper.stored(command).build();
    }

    public DurableData data() {
        return state;
    }

    public void apply(StoredCommand command, long index) {
        state.apply(command, index);
        // Leaves no write for after the test.
        state.configs().contents().close();
    }
}
