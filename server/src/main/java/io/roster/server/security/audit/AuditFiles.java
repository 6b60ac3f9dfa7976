// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.audit;

import com.google.common.collect.Iterables;
import io.roster.server.files.PrivateFiles;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The numbered files of one budget. Files are never renamed, so searches and log shippers can read them during a
 * rotation. One thread appends; any may search. All methods wait for the disk.
 */
final class AuditFiles {

    static final int FILE_BYTES = 4 << 20;

    private final Path directory;
    private final AuditBudget budget;
    private final Pattern names;

    /** Lets a search skip files that an earlier one has read. */
    private final Map<Long, Span> spans = new ConcurrentHashMap<>();

    /** The times of the events in a file, while it has this size. */
    private record Span(long bytes, long oldestMs, long newestMs) {}

    AuditFiles(Path directory, AuditBudget budget) {
        this.directory = directory;
        this.budget = budget;
        this.names = Pattern.compile(budget.fileName() + "-(\\d{6,18})\\.jsonl");
    }

    void append(List<AuditEvent> events) throws IOException {
        if (!Files.isDirectory(directory)) {
            PrivateFiles.createDirectories(directory);
        }
        Iterator<AuditEvent> rest = events.iterator();
        for (long number = numbers().stream().findFirst().orElse(1L); rest.hasNext(); number++) {
            fill(path(number), rest);
        }
        for (long old : Iterables.skip(numbers(), budget.maxFiles())) {
            Files.deleteIfExists(path(old));
        }
    }

    void search(Set<AuditKind> kinds, AuditSearch search) {
        try {
            List<Long> numbers = numbers();
            spans.keySet().retainAll(numbers);
            numbers.forEach(number -> search(number, kinds, search));
        } catch (IOException unreadable) {
            search.onUnreadable(PrivateFiles.problem(unreadable));
        }
    }

    /** The numbers of the files, highest first. */
    private List<Long> numbers() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> names.matcher(file.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(name -> Long.valueOf(name.group(1)))
                    .sorted(Comparator.reverseOrder())
                    .toList();
        } catch (NoSuchFileException nothingWritten) {
            return List.of();
        }
    }

    private Path path(long number) {
        return directory.resolve(String.format(Locale.ROOT, "%s-%06d.jsonl", budget.fileName(), number));
    }

    /** Appends events until the file is full. */
    private void fill(Path file, Iterator<AuditEvent> events) throws IOException {
        try (FileChannel channel = PrivateFiles.open(file, StandardOpenOption.READ)) {
            long size = channel.size();
            OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel.position(size)));
            ByteBuffer last = ByteBuffer.allocate(1);
            if (size > 0 && channel.read(last, size - 1) == 1 && last.get(0) != '\n') {
                // A crash or a full disk has torn the last line.
                out.write('\n');
            }
            AuditLines.Encoder lines = new AuditLines.Encoder();
            while (size < FILE_BYTES && events.hasNext()) {
                byte[] line = lines.encode(events.next());
                out.write(line);
                size += line.length;
            }
            out.flush();
            // Callers without credentials must not compete with the Raft log for syncs.
            if (budget != AuditBudget.DENIED) {
                channel.force(false);
            }
        }
    }

    private void search(long number, Set<AuditKind> kinds, AuditSearch search) {
        try {
            long bytes = Files.size(path(number));
            Span span = spans.get(number);
            if (bytes > 2L * FILE_BYTES) {
                search.onUnreadable(path(number) + ": " + bytes + " bytes (expected: about " + FILE_BYTES + ')');
            } else if (span == null || span.bytes() != bytes || search.needs(span.oldestMs(), span.newestMs())) {
                read(number, bytes, kinds, search);
            }
        } catch (NoSuchFileException rotated) {
            spans.remove(number);
        } catch (IOException unreadable) {
            search.onUnreadable(PrivateFiles.problem(unreadable));
        }
    }

    private void read(long number, long bytes, Set<AuditKind> kinds, AuditSearch search) throws IOException {
        LongSummaryStatistics times = new LongSummaryStatistics();
        // Unlike Files.newBufferedReader, this reader accepts a torn character.
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(Files.newInputStream(path(number)), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                Long atMs = AuditLines.time(line);
                if (atMs == null) {
                    continue;
                }
                times.accept(atMs);
                AuditKind kind = AuditLines.kind(line, budget.kind());
                AuditEvent event = kinds.contains(kind) && search.needs(atMs, atMs) && search.mayMatch(line)
                        ? AuditLines.decode(kind, atMs, line)
                        : null;
                if (event != null) {
                    search.offer(event);
                }
            }
        }
        if (bytes > 0 && times.getCount() == 0) {
            throw new IOException(
                    path(number) + " has no readable event (expected: JSON lines as the server writes them)");
        }
        spans.put(number, new Span(bytes, times.getMin(), times.getMax()));
    }
}
