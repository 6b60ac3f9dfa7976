// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.settings;

import io.roster.server.protocol.dns.DnsSettings;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The settings about DNS. Immutable. */
public final class DnsSetup {

    /** Short enough that the name of every address is valid in it. */
    private static final Pattern DOMAIN = Pattern.compile("(?=.{1,100}$)[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?"
            + "(\\.[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?)*");

    private final SettingValues values;

    DnsSetup(SettingValues values) {
        this.values = values;
    }

    /** How DNS queries are answered; null if they are not. */
    public @Nullable DnsSettings answers() {
        String zone = values.text(Setting.DNS_ZONE);
        if (!DOMAIN.matcher(zone).matches()) {
            throw ConfigException.of(Setting.DNS_ZONE, zone, Setting.DNS_ZONE.range());
        }
        DnsSettings settings = new DnsSettings(
                zone,
                (int) ((values.number(Setting.DNS_TTL) + 999) / 1_000),
                values.networks(Setting.DNS_CLIENTS),
                Set.copyOf(values.parts(Setting.DNS_HIDDEN_NAMESPACES)),
                values.flag(Setting.DNS_METADATA),
                (int) values.number(Setting.DNS_ANSWERS_PER_SECOND),
                (int) values.number(Setting.DNS_MAX_UDP_BYTES));
        return values.text(Setting.DNS_PORT).isEmpty() ? null : settings;
    }

    /** The DNS port to bind; 0 for any free port. Only if {@link #answers} returns something. */
    public int port() {
        return (int) values.number(Setting.DNS_PORT);
    }
}
