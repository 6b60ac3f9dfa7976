// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.files.AtomicFiles;
import io.roster.server.files.PrivateFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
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

    /** The version that has opened the log last. Servers that do not know this file leave it out when they restore data. */
    private static final String OPENED_BY = "opened-by";

    /** Stands in place of a version after a restore. The restored file is a backup of that data already. */
    private static final String RESTORED = "restored";

    private final Path data;
    private final DurableFiles files;
    private final String version;

    /**
     * @param data the data directory
     * @param files copies the data
     * @param version this version of the server
     */
    public UpgradeBackup(Path data, DurableFiles files, String version) {
        this.data = data;
        this.files = files;
        this.version = version;
    }

    /** Opens a log, after a backup if another version has opened it last. */
    public CommandLog open(Path directory, CommandLog.Applier applier, CommandLog.Opener opener) throws IOException {
        Path openedBy = directory.resolve(OPENED_BY);
        String last = versionIn(openedBy);
        boolean isDamaged = last.isEmpty() && Files.exists(openedBy);
        boolean keepsBackup = last.equals(RESTORED) || (isDamaged && Files.exists(data.resolve(BACKUP)));
        boolean isNew = !last.equals(version);
        if (isNew && !keepsBackup && Files.exists(directory.resolve(CommandLog.ROLE_FILE))) {
            write(data.resolve(BACKUP));
        }
        CommandLog opened = opener.open(directory, applier);
        if (isNew) {
            AtomicFiles.replace(openedBy, draft -> PrivateFiles.write(draft, version.getBytes(StandardCharsets.UTF_8)));
        }
        return opened;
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

    /** A server that cannot write the backup starts all the same: its clients need it now. */
    private void write(Path backup) throws IOException {
        // Under its name, the former backup would pass for the new one if that cannot be written.
        if (Files.exists(backup)) {
            Files.move(backup, backup.resolveSibling(PREVIOUS), StandardCopyOption.REPLACE_EXISTING);
        }
        try {
            String content = files.backUp(data, backup);
            log.info(
                    "the durable data was written by another version of Roster; for a downgrade, saved {} to {}",
                    content,
                    backup);
        } catch (IOException failure) {
            log.warn(
                    "the durable data was written by another version of Roster, and the backup for a downgrade"
                            + " could not be saved to {}: {}",
                    backup,
                    failure.getMessage());
        }
    }
}
