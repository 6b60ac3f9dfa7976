// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.settings;

import io.roster.server.protocol.dns.DnsSettings;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The settings about DNS. Immutable. */
public final class DnsSetup {

    /** Short enough that the name of every address is valid in it. */
    private static final Pattern DOMAIN = Pattern.compile("(?=.{1,100}$)[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?"
            + "(\\.[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?)*");

    private static final String ALL = "*";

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
                shownNamespaces(),
                values.flag(Setting.DNS_METADATA),
                (int) values.number(Setting.DNS_ANSWERS_PER_SECOND),
                (int) values.number(Setting.DNS_MAX_UDP_BYTES));
        if (!isSet(Setting.DNS_PORT)) {
            return null;
        }
        if (isSet(Setting.USERS) && !isSet(Setting.DNS_NAMESPACES) && !isSet(Setting.DNS_HIDDEN_NAMESPACES)) {
            throw new ConfigException("DNS shows services without a login, so a server with --users must name the"
                    + " namespaces that it shows. Set --dns-namespaces public,shop, or --dns-namespaces '*' for all");
        }
        return settings;
    }

    private Predicate<String> shownNamespaces() {
        Set<String> hidden = namespaces(Setting.DNS_HIDDEN_NAMESPACES);
        if (!isSet(Setting.DNS_NAMESPACES)
                || values.text(Setting.DNS_NAMESPACES).equals(ALL)) {
            return namespace -> !hidden.contains(namespace);
        }
        Set<String> named = namespaces(Setting.DNS_NAMESPACES);
        return namespace -> named.contains(namespace) && !hidden.contains(namespace);
    }

    /** A pattern or an empty name would match nothing, and so leave visible what the operator meant to hide. */
    private Set<String> namespaces(Setting setting) {
        if (values.text(setting).contains(ALL)
                || (isSet(setting) && values.parts(setting).stream().allMatch(String::isEmpty))) {
            throw ConfigException.of(setting, values.text(setting), setting.range());
        }
        return Set.copyOf(values.parts(setting));
    }

    private boolean isSet(Setting setting) {
        return !values.text(setting).isEmpty();
    }

    /** The DNS port to bind; 0 for any free port. Only if {@link #answers} returns something. */
    public int port() {
        return (int) values.number(Setting.DNS_PORT);
    }
}
