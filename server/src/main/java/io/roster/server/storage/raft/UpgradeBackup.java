// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.files.AtomicFiles;
import io.roster.server.files.PrivateFiles;
import io.roster.server.text.Shell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a backup of the durable data as another version of the server has left it, so that this version can be taken back.
 * The data then has only what the other version knows, and so has the backup. Used by one thread.
 */
public final class UpgradeBackup {

    private static final Logger log = LoggerFactory.getLogger(UpgradeBackup.class);

    /** The backup in the data directory. The next version renames it. */
    static final String BACKUP = "before-upgrade.backup";

    static final String PREVIOUS = BACKUP + ".previous";

    /** An operator creates this file for one upgrade that may go on without a way back. */
    private static final String WAIVER = "before-upgrade.skip";

    /** The version that has opened the log last. Servers that do not know this file leave it out when they restore data. */
    private static final String OPENED_BY = "opened-by";

    /** Stands in place of a version after a restore. The restored file is a backup of that data already. */
    private static final String RESTORED = "restored";

    private UpgradeBackup() {}

    /**
     * Saves the backup if another version has opened the log last. Call it with the directory's lock, before the log is
     * opened.
     *
     * @param version this version of the server
     * @param files asked only for a backup, because its classes take long to load
     * @throws IOException if there is data, and its backup cannot be written; nothing was changed then
     */
    public static void save(Path data, String version, Supplier<DurableFiles> files) throws IOException {
        Path directory = DurableStore.directoryIn(data);
        Path openedBy = directory.resolve(OPENED_BY);
        String last = versionIn(openedBy);
        boolean isDamaged = last.isEmpty() && Files.exists(openedBy);
        boolean keepsBackup = last.equals(RESTORED) || (isDamaged && Files.exists(data.resolve(BACKUP)));
        if (!last.equals(version) && !keepsBackup && Files.exists(directory.resolve(CommandLog.ROLE_FILE))) {
            write(data, files.get());
        }
    }

    /** Opens a log, and records that this version has opened it last. */
    public static CommandLog open(Path directory, String version, CommandLog.Applier applier, CommandLog.Opener opener)
            throws IOException {
        Path openedBy = directory.resolve(OPENED_BY);
        boolean isNew = !versionIn(openedBy).equals(version);
        CommandLog opened = opener.open(directory, applier);
        if (isNew) {
            AtomicFiles.replace(openedBy, draft -> PrivateFiles.write(draft, version.getBytes(StandardCharsets.UTF_8)));
        }
        return opened;
    }

    /**
     * A file for a downgrade could not be saved.
     *
     * @throws IOException unless the operator has accepted that
     */
    public static void onUnsaved(Path data, Path file, IOException failure) throws IOException {
        String problem = file + " could not be saved for a downgrade: " + PrivateFiles.problem(failure);
        if (!Files.exists(data.resolve(WAIVER))) {
            throw new IOException(
                    "the upgrade has stopped before it changed the data, because " + problem
                            + ". Make room for a copy of the data, or start the former version. To go on without this"
                            + " file, write a backup to another disk with the former version's roster backup,"
                            + " and run: touch "
                            + Shell.quoted(data.resolve(WAIVER).toString()),
                    failure);
        }
        log.warn("{}; the upgrade goes on, because {} exists", problem, WAIVER);
    }

    /** The operator's consent does not extend to the next upgrade. */
    public static void endWaiver(Path data) throws IOException {
        if (Files.exists(data.resolve(WAIVER))) {
            Files.delete(data.resolve(WAIVER));
        }
    }

    /** The version in a marker file; empty if the file is missing or damaged. */
    public static String versionIn(Path marker) throws IOException {
        String text = Files.exists(marker) ? Files.readString(marker, StandardCharsets.ISO_8859_1) : "";
        return text.matches(RESTORED + "|dev|[0-9]+\\.[0-9]+\\.[0-9][\\w.+-]*") ? text : "";
    }

    /** Keeps the next start from taking a restored log for an upgrade. */
    static void onRestored(Path directory) throws IOException {
        PrivateFiles.write(directory.resolve(OPENED_BY), RESTORED.getBytes(StandardCharsets.UTF_8));
    }

    /** A recovered log has the version of the damaged one. */
    static void onRecovered(Path damaged, Path recovered) throws IOException {
        if (Files.exists(damaged.resolve(OPENED_BY))) {
            PrivateFiles.write(recovered.resolve(OPENED_BY), Files.readAllBytes(damaged.resolve(OPENED_BY)));
        }
    }

    private static void write(Path data, DurableFiles files) throws IOException {
        Path backup = data.resolve(BACKUP);
        Path draft = data.resolve(BACKUP + ".new");
        String content;
        try {
            content = files.backUp(data, draft);
        } catch (IOException failure) {
            if (files.hasData(data)) {
                onUnsaved(data, backup, failure);
            } else {
                // Opening the log reports the damage, or copies the log from another member.
                log.warn("there is no durable data that can be saved for a downgrade: {}", failure.getMessage());
            }
            retire(backup);
            return;
        }
        retire(backup);
        Files.move(draft, backup);
        PrivateFiles.forceDirectoryOf(backup);
        log.info(
                "the durable data was written by another version of Roster; for a downgrade, saved {} to {}",
                content,
                backup);
    }

    /** Under its name, the former backup would pass for that of this upgrade. */
    private static void retire(Path backup) throws IOException {
        if (Files.exists(backup)) {
            Files.move(backup, backup.resolveSibling(PREVIOUS), StandardCopyOption.REPLACE_EXISTING);
        }
    }
}
