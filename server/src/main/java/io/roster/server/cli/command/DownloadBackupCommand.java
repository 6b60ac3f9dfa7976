// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.proto.v1.BackupPart;
import io.roster.proto.v1.BackupSummary;
import io.roster.proto.v1.BackupsGrpc;
import io.roster.proto.v1.DownloadBackupRequest;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.OutputFile;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.files.AtomicFiles;
import io.roster.server.files.PrivateFiles;
import io.roster.server.storage.format.NewerVersionException;
import io.roster.server.storage.format.RecordFile;
import io.roster.server.storage.format.UnusableRecordsException;
import io.roster.server.transport.StaleReads;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.net.HttpURLConnection;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Iterator;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code download-backup}. */
@Command(
        description = "Backs up the durable data over the network, from any member. The backup has every write"
                + " that was acknowledged before the call. Needs the role operate in all namespaces.")
final class DownloadBackupCommand extends ServerCommand {

    /** The server reads all data of a backup before it sends the first byte. */
    private static final int READ_TIMEOUT_MS = 300_000;

    @Parameters(
            paramLabel = "FILE",
            description = "The backup to write, or - for standard output. An existing file is replaced only when the"
                    + " backup is complete.")
    private OutputFile file = new OutputFile("");

    @Option(
            names = "--allow-stale",
            description = "Accept the data of a member that is behind or has no quorum, with a warning.")
    private boolean allowsStale;

    /** Whether the downloaded backup may lack writes. */
    private boolean isStale;

    @Override
    protected void run(Connection server, PrintWriter out) throws IOException {
        file.checkTakesBinary();
        if (file.isStandard()) {
            invocation.warnOfIgnored("here: the output is a backup", "--json", "--output");
        }
        long bytes = file.create(path -> write(server, path));
        if (isStale) {
            invocation.warn("the backup may lack acknowledged writes: the member is behind or has no quorum");
        }
        if (!file.isStandard()) {
            print(
                    BackupSummary.newBuilder().setBytes(bytes).setStale(isStale),
                    "wrote " + bytes + " bytes to " + file,
                    out);
        }
    }

    /** Returns the size. */
    private long write(Connection server, Path backup) throws IOException {
        // Hidden, and without the file's extension: a killed command must leave nothing that passes for a backup.
        Path draft = backup.resolveSibling(".roster-" + UUID.randomUUID() + ".part");
        draft.toFile().deleteOnExit();
        try {
            AtomicFiles.replace(backup, draft, part -> {
                download(server, part);
                check(part);
            });
        } catch (IOException failure) {
            throw new IOException(file + " was not written: " + OutputFile.problem(failure), failure);
        }
        PrivateFiles.forceDirectoryOf(backup);
        return Files.size(backup);
    }

    private void download(Connection server, Path draft) throws IOException {
        try (FileChannel channel = PrivateFiles.open(draft, StandardOpenOption.CREATE_NEW)) {
            OutputStream target = Channels.newOutputStream(channel);
            HttpURLConnection http = server.get("v1/roster/backup?allowStale=" + allowsStale, READ_TIMEOUT_MS);
            isStale = http == null ? overGrpc(server, target) : overHttp(http, target);
            channel.force(true);
        }
    }

    private boolean overHttp(HttpURLConnection http, OutputStream target) throws IOException {
        try (InputStream body = http.getInputStream()) {
            body.transferTo(target);
        }
        // A proxy may drop the header.
        return allowsStale && !"false".equals(http.getHeaderField(StaleReads.HEADER));
    }

    private boolean overGrpc(Connection server, OutputStream target) throws IOException {
        Iterator<BackupPart> parts = BackupsGrpc.newBlockingStub(server.channel())
                .download(DownloadBackupRequest.newBuilder()
                        .setAllowStale(allowsStale)
                        .build());
        boolean isStale = false;
        while (parts.hasNext()) {
            BackupPart part = parts.next();
            isStale |= part.getSummary().getStale();
            part.getData().writeTo(target);
        }
        return isStale;
    }

    private void check(Path draft) throws IOException {
        try {
            new RecordFile(draft).check();
        } catch (NewerVersionException intact) {
            invocation.warn("only a newer release, such as that of the server, can verify and restore this backup");
        } catch (UnusableRecordsException damaged) {
            throw new IOException("the transfer is incomplete or damaged: " + damaged.getMessage(), damaged);
        }
    }
}
