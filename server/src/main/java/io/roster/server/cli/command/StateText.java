// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.proto.v1.InstanceState;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Writes the states of instances, such as "Unhealthy since 08:10: GET /health returned 503".
 *
 * @param now the present time in the reader's time zone; times of other days get their date
 */
record StateText(ZonedDateTime now) {

    private static final Pattern UTC_TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(\\.\\d{1,9})?Z");

    static StateText forReader() {
        return new StateText(ZonedDateTime.now(ZoneId.systemDefault()));
    }

    String of(InstanceState state) {
        String since =
                state.getSinceMs() == 0 ? "" : " since " + time(Instant.ofEpochMilli(state.getSinceMs()), "HH:mm");
        return name(state.getKind()) + since + (state.getCause().isEmpty() ? "" : ": " + state.getCause());
    }

    /** A sentence of the server, with its times in the reader's time zone. */
    String withLocalTimes(String sentence) {
        return UTC_TIME.matcher(sentence).replaceAll(found -> {
            try {
                return time(Instant.parse(found.group()), "HH:mm:ss");
            } catch (DateTimeParseException noTime) {
                // Metadata can contain anything.
                return found.group();
            }
        });
    }

    private String time(Instant instant, String pattern) {
        ZonedDateTime local = instant.atZone(now.getZone());
        boolean isToday = local.toLocalDate().equals(now.toLocalDate());
        return local.format(DateTimeFormatter.ofPattern(isToday ? pattern : "yyyy-MM-dd " + pattern, Locale.ROOT));
    }

    private static String name(InstanceState.Kind kind) {
        return switch (kind) {
            case KIND_HEALTHY -> "Healthy";
            case KIND_NOT_REGISTERED -> "Not registered";
            case KIND_UNKNOWN -> "State unknown";
            case KIND_UNHEALTHY -> "Unhealthy";
            case KIND_DRAINED -> "Drained";
            case KIND_DISABLED -> "Disabled";
            case KIND_DISCONNECTED -> "Disconnected";
            case KIND_ZERO_WEIGHT -> "Weight 0";
            case KIND_SLOW_START -> "In slow start";
            case KIND_UNSPECIFIED, UNRECOGNIZED -> "Unknown state";
        };
    }
}
