// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.outcome.Problem;
import io.roster.server.text.Sentence;
import io.roster.server.text.SentenceException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An ordered log of commands on disk. Thread: any. */
public interface CommandLog extends AutoCloseable {

    /** The name of a file that the directory of a log contains as soon as there is a log. */
    String ROLE_FILE = "role";

    /** What that file says on the server that has created the log. */
    String FOUNDER = "founder";

    /** The file with the id of the log, which all its copies have. */
    String ID_FILE = "log";

    /** The name of a file that marks a log that recover or restore has created. */
    String REBUILT_FILE = "rebuilt";

    /** The longest command: a configuration of 10 MiB with its attributes. */
    int MAX_COMMAND_BYTES = 11 << 20;

    /** The longest command about a service. Commands that are written together have this length, too. */
    int MAX_CHANGE_BYTES = 1 << 20;

    /**
     * Writes a command to the disk and applies it. The future completes when the command has been applied. It fails with an
     * IOException if the command was not written, such as a {@link NotUpdatedException}; if its fate is unknown, with an {@link
     * UnknownOutcomeException}.
     */
    CompletableFuture<Void> append(byte[] command);

    /**
     * The same if the command can join an entry that will be written anyway. Unlike {@link #append}, it never waits.
     *
     * @return null if the command was not taken
     */
    default @Nullable CompletableFuture<Void> tryAppend(byte[] command) {
        return null;
    }

    /**
     * Lets another server lead the log. The future fails with an IOException if it does not.
     *
     * @param server the name of the server
     */
    CompletableFuture<Void> transferLead(String server);

    /** Asks the voters whether they follow the leader now. A log that cannot be shared has none. */
    default CompletableFuture<Voters> voters() {
        return CompletableFuture.completedFuture(new Voters(List.of(), List.of()));
    }

    /** The state of the log; its problem is empty. */
    DurableLogView view();

    /** The same number as in {@link #view}, but cheap enough for each command. */
    default int clusterVersion() {
        return view().clusterVersion();
    }

    /** The last {@link Applier#diskCapacity} of each other member, or {@link DiskCapacity#UNKNOWN}. */
    default List<DiskCapacity> otherDiskCapacities() {
        return List.of();
    }

    /** Waits for a snapshot that is being written, and deletes the snapshots and entries before the newest one. */
    default void dropReplacedFiles() throws IOException {}

    /** Writes a snapshot now, unless the newest one has all commands. Blocks. */
    default void takeSnapshot() throws IOException {}

    /** What fails in the background. */
    default Stream<Problem> problems() {
        return Stream.empty();
    }

    /**
     * Tries once to confirm that this server has applied every command that any server has acknowledged before this
     * call. Fails with an IOException within a few seconds if it cannot. A log without other servers always has.
     */
    default CompletableFuture<Void> confirmCurrent() {
        return CompletableFuture.completedFuture(null);
    }

    /** Whether the log can still be written. If not, it must be closed and opened again. */
    boolean isUsable();

    /** Whether opening it again would only fail again, as on a full disk. */
    default boolean awaitsRepair() {
        return false;
    }

    @Override
    void close() throws IOException;

    /** Opens logs. */
    @FunctionalInterface
    interface Opener {

        /**
         * Opens the log of a directory, which is created if it does not exist. Returns when all commands in it have been
         * applied.
         *
         * @throws IOException if the directory cannot be used or its content is damaged
         */
        CommandLog open(Path directory, Applier applier) throws IOException;
    }

    /** Receives the commands of a log. Called by one thread at a time, in the order of the log. */
    interface Applier {

        /**
         * Applies a command.
         *
         * @param index its position in the log; grows with each command
         * @return completes when the command is visible
         * @throws IOException if it cannot be read; the log cannot be used then
         */
        CompletableFuture<?> apply(long index, byte[] command) throws IOException;

        /**
         * Checks a command that another server wants to write.
         *
         * @throws IOException if this server could not apply it
         */
        default void check(byte[] command) throws IOException {
            CommandBytes.check(command);
        }

        /** The same for a command that a leader has written, which may also come from a backup. */
        default void checkWritten(byte[] command) throws IOException {
            CommandBytes.checkWritten(command);
        }

        /** The lowest version of servers that can apply a command. */
        default int version(byte[] command) {
            return CommandBytes.version(command);
        }

        /** Whether none of the commands until now has users' data; see {@link UnusedLog}. Any thread. */
        default boolean isUnused() {
            return false;
        }

        /** That of this server; 0 if it is unknown. Any thread. */
        default DiskCapacity diskCapacity() {
            return new DiskCapacity(0, 0);
        }

        /** A digest of the effect of all commands until now. Called between two commands. */
        long digest();

        /** Takes the effect of all commands until now. Later commands can be applied before it is written. */
        Snapshot snapshot();

        /** Replaces everything by a {@link Snapshot}. */
        void load(Path file) throws IOException;

        /** The same for a snapshot that was taken at a known index of the log. */
        default void load(Path file, long index) throws IOException {
            load(file);
        }
    }

    /** The effect of all commands until some moment. */
    interface Snapshot {

        /** Writes it to a file. Called once, on any thread. */
        void writeTo(Path file) throws IOException;
    }

    /** The other servers that have the log cannot be reached. Opening it again may succeed. */
    final class UnreachableException extends IOException {

        private static final long serialVersionUID = 1;

        public UnreachableException(String message) {
            super(message);
        }
    }

    /** The log could not be opened for writing, and its disk is full. */
    final class DiskFullException extends IOException {

        private static final long serialVersionUID = 1;

        private final transient Opener reader;

        public DiskFullException(String message, Opener reader) {
            super(message);
            this.reader = reader;
        }

        /** Opens the log without writing to it. That log rejects all commands. */
        Opener reader() {
            return reader;
        }
    }

    /** A server must be updated before the command can be written. */
    final class NotUpdatedException extends IOException {

        private static final long serialVersionUID = 1;

        public NotUpdatedException(String message) {
            super(message);
        }
    }

    /** The command may have been written, or may still be. */
    final class UnknownOutcomeException extends SentenceException {

        private static final long serialVersionUID = 1;

        public UnknownOutcomeException(CharSequence message) {
            super(Sentence.of(message));
        }
    }
}
