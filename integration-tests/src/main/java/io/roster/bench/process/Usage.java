// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The resources that a process has used so far, from Linux's proc(5).
 *
 * @param cpuSeconds user and system CPU time
 * @param rssBytes resident memory now
 */
public record Usage(double cpuSeconds, long rssBytes) {

    private static final Usage UNKNOWN = new Usage(Double.NaN, 0);

    /** USER_HZ, the unit of the times in {@code /proc}, is 100 on every Linux. */
    private static final double TICKS_PER_SECOND = 100;

    /**
     * The positions of utime and stime after the command name. The name may contain blanks, so fields are counted
     * from its end.
     */
    private static final int UTIME = 11;

    private static final int STIME = 12;

    /** The usage of a process; the CPU time is NaN if the system does not provide it. */
    public static Usage of(long pid) {
        try {
            String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
            List<String> fields =
                    List.of(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1));
            double ticks = Double.parseDouble(fields.get(UTIME)) + Double.parseDouble(fields.get(STIME));
            return new Usage(ticks / TICKS_PER_SECOND, 1_024 * number(pid, "status", "VmRSS:"));
        } catch (IOException notLinux) {
            return UNKNOWN;
        }
    }

    /** The bytes that a process has written to disks, in whole pages; NaN if the system does not provide them. */
    public static double writtenBytes(long pid) {
        try {
            return number(pid, "io", "write_bytes:");
        } catch (IOException notLinux) {
            return Double.NaN;
        }
    }

    private static long number(long pid, String file, String label) throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc", Long.toString(pid), file))) {
            if (line.startsWith(label)) {
                return Long.parseLong(line.replaceAll("[^0-9]", ""));
            }
        }
        return 0;
    }
}
