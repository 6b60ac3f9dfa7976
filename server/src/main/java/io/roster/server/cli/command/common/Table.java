// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.text.Text;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Prints rows in columns. Used by one thread. */
public final class Table {

    private static final String GAP = "  ";

    private final List<List<String>> rows = new ArrayList<>();

    public Table(String... header) {
        rows.add(List.of(header));
    }

    public void row(Object... cells) {
        rows.add(Arrays.stream(cells)
                .map(cell -> printable(String.valueOf(cell)))
                .toList());
    }

    /** A row that begins with the columns NAMESPACE, GROUP and SERVICE. */
    public void serviceRow(ServiceRef service, Object... cells) {
        row(Stream.concat(
                        Stream.of(service.getNamespace(), service.getGroup(), service.getName()), Arrays.stream(cells))
                .toArray());
    }

    /** Whether it has only its header. */
    public boolean isEmpty() {
        return rows.size() == 1;
    }

    /** A number with its noun, whose plural ends in s: {@code 1 client}, {@code 2 clients}. */
    public static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /** The text without characters that could control the terminal. Clients can register such texts. */
    public static String printable(String text) {
        StringBuilder safe = new StringBuilder(text.length());
        text.codePoints().forEach(character -> safe.appendCodePoint(isControl(character) ? '?' : character));
        return safe.toString();
    }

    /** Whether a character could control the terminal, or change the order of those around it. */
    static boolean isControl(int character) {
        return Character.isISOControl(character) || Character.getType(character) == Character.FORMAT;
    }

    public void print(PrintWriter out) {
        int[] widths = new int[rows.get(0).size()];
        rows.forEach(row -> {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        });
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                line.append(row.get(i))
                        .append(" ".repeat(widths[i] - row.get(i).length()))
                        .append(GAP);
            }
            out.println(line.toString().stripTrailing());
        }
    }

    /** A time for people: 350 ms, 12 s, 5 min, 3 h, 2 d. */
    public static String duration(long ms) {
        if (ms < 1_000) {
            return ms + " ms";
        } else if (ms < 120_000) {
            return ms / 1_000 + " s";
        } else if (ms < 7_200_000) {
            return ms / 60_000 + " min";
        }
        return ms < 172_800_000 ? ms / 3_600_000 + " h" : ms / 86_400_000 + " d";
    }

    public static String address(InstanceKey instance) {
        return Text.address(instance.getIp(), instance.getPort());
    }

    /** A time of day with its date, in the zone of the reader. */
    public static String time(long epochMs) {
        return LocalDateTime.ofInstant(Instant.ofEpochMilli(epochMs), ZoneId.systemDefault())
                .format(DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT));
    }

    /** A constant of a message in words: {@code check failed} for {@code REASON_CHECK_FAILED}. */
    public static String words(Enum<?> constant) {
        return constant.name()
                .substring(constant.name().indexOf('_') + 1)
                .toLowerCase(Locale.ROOT)
                .replace('_', ' ');
    }
}
