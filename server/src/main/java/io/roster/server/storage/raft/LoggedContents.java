// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.proto.storage.v1.Record;
import io.roster.proto.storage.v1.StoredCommand;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ContentStore;
import io.roster.server.storage.format.ConfigMapper;
import io.roster.server.storage.format.RecordFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Picks the contents of configurations out of a log that is being read. Used by one thread. */
record LoggedContents(Consumer<byte[]> receiver) implements CommandLog.Applier {

    /** The contents in a data directory, with its log as their origin. */
    static ContentStore storeIn(Path data, DurableFiles.Reader reader) {
        return storeIn(DurableStore.contentsIn(data), data, reader);
    }

    /** The same for a store that exists. */
    static ContentStore storeIn(ContentStore files, Path data, DurableFiles.Reader reader) {
        return files.rebuiltFrom(
                receiver -> reader.read(DurableStore.directoryIn(data), new LoggedContents(receiver), true));
    }

    @Override
    public void load(Path file) throws IOException {
        new RecordFile(file).read(kind -> kind == Record.CONTENT_FIELD_NUMBER, this::pick);
    }

    @Override
    public CompletableFuture<?> apply(long index, byte[] command) throws IOException {
        StoredCommand stored = CommandBytes.parse(command);
        if (stored.hasConfig()) {
            pick(ConfigMapper.command(stored.getConfig()));
        } else {
            pick(stored.getRestore());
        }
        return CompletableFuture.completedFuture(null);
    }

    private void pick(Record record) {
        if (record.hasContent()) {
            receiver.accept(record.getContent().toByteArray());
        }
    }

    private void pick(ConfigCommand command) {
        if (command instanceof ConfigCommand.Publish publish) {
            receiver.accept(publish.content());
        } else if (command instanceof ConfigCommand.StartRollout start) {
            receiver.accept(start.content());
        } else if (command instanceof ConfigCommand.Batch batch) {
            batch.commands().forEach(this::pick);
        }
    }

    @Override
    public long digest() {
        throw new UnsupportedOperationException("only an open log needs a digest");
    }

    @Override
    public CommandLog.Snapshot snapshot() {
        throw new UnsupportedOperationException("only an open log takes snapshots");
    }
}
