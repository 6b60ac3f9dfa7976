// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.google.common.base.Splitter;
import io.roster.server.core.model.ServiceName;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts between Eureka's names and those of services. A character that a service cannot have is percent-encoded, and so
 * is a percent sign that would look like such a code, so that two names never share a service. Stateless.
 */
final class EurekaNames {

    private static final Splitter COMMAS = Splitter.on(',').trimResults().omitEmptyStrings();
    private static final HexFormat CODES = HexFormat.of().withPrefix("%").withUpperCase();
    private static final Pattern ENCODED = Pattern.compile("(?:%\\p{XDigit}{2})++");
    private static final Pattern SPECIAL =
            Pattern.compile("[\\p{Z}\\p{Cf},]|^@|(?<=@)@|%(?=(?i:2[05C]|40|[C-F]\\p{XDigit}))");

    private EurekaNames() {}

    /** A name as Eureka's clients compare it. */
    static String folded(String name) {
        return name.toUpperCase(Locale.ROOT);
    }

    /** The names in a VIP address. */
    static List<String> split(@Nullable String vipAddress) {
        return vipAddress == null ? List.of() : COMMAS.splitToList(vipAddress);
    }

    static String toService(String name) {
        return SPECIAL.matcher(name)
                .replaceAll(found -> CODES.formatHex(found.group().getBytes(StandardCharsets.UTF_8)));
    }

    /** The name that {@link #toService} turns into that of a service; if there is none, the service's own. */
    static String of(ServiceName service) {
        String decoded = ENCODED.matcher(service.name())
                .replaceAll(found ->
                        Matcher.quoteReplacement(new String(CODES.parseHex(found.group()), StandardCharsets.UTF_8)));
        return decoded.equals(decoded.strip()) && toService(decoded).equals(service.name()) ? decoded : service.name();
    }
}
