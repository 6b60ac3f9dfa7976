// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.settings;

import io.roster.server.core.model.AddressRules;
import io.roster.server.core.model.IpNetwork;
import io.roster.server.core.model.NetworkMap;
import io.roster.server.core.model.TrafficSettings;
import io.roster.server.core.model.Zones;
import io.roster.server.text.Durations;
import io.roster.server.text.Text;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The value of each {@link Setting}, read as the type that its user needs. Immutable. */
final class SettingValues {

    private static final Pattern SHARE = Pattern.compile("0(\\.[0-9]{1,9})?|1(\\.0{1,9})?");

    private static final Pattern PATH_PREFIX = Pattern.compile("/|(/[A-Za-z0-9._~-]+)*");
    private static final Pattern URL = Pattern.compile("https?://[^@?#]+");
    private static final Pattern LEVEL = Pattern.compile("(?i)ALL|TRACE|DEBUG|INFO|WARN|ERROR|OFF");

    private final Map<Setting, String> texts;
    private final Map<Setting, String> given;

    /** The settings without a value have their defaults. */
    SettingValues(Map<Setting, String> given) {
        this.given = Map.copyOf(given);
        this.texts = new EnumMap<>(Setting.class);
        for (Setting setting : Setting.values()) {
            texts.put(
                    setting, given.getOrDefault(setting, setting.defaultValue()).trim());
        }
    }

    /** The values that an operator has set, even if they equal the defaults. */
    Map<Setting, String> given() {
        return given;
    }

    /** A copy of the values as texts. */
    Map<Setting, String> texts() {
        return new EnumMap<>(texts);
    }

    /** Checks the numbers, the flags, the traffic settings and the level of the log. */
    void check() {
        traffic();
        checkUrl(Setting.PROMETHEUS_URL);
        for (Setting setting : Setting.values()) {
            if (setting.type().isNumber()
                    && !(text(setting).isEmpty() && setting.defaultValue().isEmpty())) {
                number(setting);
            } else if (setting.type().equals(ValueType.BOOLEAN)) {
                flag(setting);
            }
        }
        if (!LEVEL.matcher(text(Setting.LOG_LEVEL)).matches()) {
            throw ConfigException.of(Setting.LOG_LEVEL, text(Setting.LOG_LEVEL), Setting.LOG_LEVEL.range());
        }
    }

    /** Settings are logged and shown, so a URL must have no secret. A rejected one may, and is not repeated. */
    private void checkUrl(Setting setting) {
        if (!text(setting).isEmpty() && !isPlainUrl(text(setting))) {
            throw ConfigException.of(setting, "not a valid URL", setting.range());
        }
    }

    private static boolean isPlainUrl(String text) {
        try {
            URI url = new URI(text);
            return URL.matcher(text).matches() && url.getHost() != null && url.getPort() <= 65_535;
        } catch (URISyntaxException malformed) {
            return false;
        }
    }

    String changed() {
        String all = texts.keySet().stream()
                .filter(setting -> !text(setting).equals(setting.defaultValue()))
                .map(setting -> setting.key() + '=' + text(setting))
                .collect(Collectors.joining(", "));
        return all.isEmpty() ? "none" : all;
    }

    /** The value of a setting that begins the paths of requests: empty, or {@code /} and a path. */
    String pathPrefix(Setting setting) {
        String path = text(setting);
        if (!PATH_PREFIX.matcher(path).matches()) {
            throw ConfigException.of(setting, path, setting.range());
        }
        return path.equals("/") ? "" : path;
    }

    /** The value as text; empty if the setting has neither a value nor a default. */
    String text(Setting setting) {
        return texts.getOrDefault(setting, "");
    }

    /** The value of a setting that is one of some words, in lower case. */
    String word(Setting setting) {
        return text(setting).toLowerCase(Locale.ROOT);
    }

    /**
     * The value of a setting that is a number, a size in bytes or a time in milliseconds.
     *
     * @throws ConfigException if it is not a number of the range
     */
    long number(Setting setting) {
        String value = text(setting);
        TimeUnit unit = setting.type().unit();
        String expected = "a number from " + setting.range()
                + (unit == null
                        ? ""
                        : " of " + unit.name().toLowerCase(Locale.ROOT) + ", or a duration such as "
                                + (unit == TimeUnit.DAYS ? "30d" : "30s"));
        try {
            long number = unit == null ? Long.parseLong(value) : Durations.in(unit, value);
            if (number < setting.type().min() || number > setting.type().max()) {
                throw ConfigException.of(setting, value, expected);
            }
            return number;
        } catch (NumberFormatException notANumber) {
            throw ConfigException.of(setting, value, expected);
        }
    }

    /** The value of a setting that is a whole number of the size of an int. */
    int count(Setting setting) {
        return (int) number(setting);
    }

    /** The same for a setting that may have no value. */
    int countOr(Setting setting, int absent) {
        return text(setting).isEmpty() ? absent : count(setting);
    }

    /** The value of a setting that is a time, in milliseconds. */
    long millis(Setting setting) {
        return number(setting);
    }

    /**
     * The value of a setting that is a share, from 0 to 1.
     *
     * @throws ConfigException if it is not
     */
    double share(Setting setting) {
        String value = text(setting);
        if (!SHARE.matcher(value).matches()) {
            throw ConfigException.of(setting, value, "a number from " + setting.range());
        }
        return Double.parseDouble(value);
    }

    /**
     * The value of a setting that is true or false.
     *
     * @throws ConfigException if it is neither
     */
    boolean flag(Setting setting) {
        String value = text(setting);
        if (!"true".equalsIgnoreCase(value) && !"false".equalsIgnoreCase(value)) {
            throw ConfigException.of(setting, value, setting.range());
        }
        return Boolean.parseBoolean(value);
    }

    /**
     * The value of a setting that is a path.
     *
     * @throws ConfigException if it is not
     */
    Path path(Setting setting) {
        try {
            return Path.of(text(setting));
        } catch (InvalidPathException notAPath) {
            throw ConfigException.of(setting, text(setting), setting.range());
        }
    }

    /** The values of a setting that is a list with commas. */
    List<String> parts(Setting setting) {
        String text = text(setting);
        return text.isEmpty()
                ? List.of()
                : Stream.of(text.split(",", -1)).map(String::trim).toList();
    }

    /**
     * The values of a setting that is a list of networks.
     *
     * @throws ConfigException if a part is not a network
     */
    List<IpNetwork> networks(Setting setting) {
        List<IpNetwork> networks = new ArrayList<>();
        for (String part : parts(setting)) {
            IpNetwork network = IpNetwork.parse(part);
            if (network == null) {
                throw ConfigException.of(setting, part, setting.range());
            }
            networks.add(network);
        }
        return networks;
    }

    TrafficSettings traffic() {
        return new TrafficSettings(
                millis(Setting.DEREGISTRATION_WAIT),
                new Zones(networkMap(Setting.ZONE_NETWORKS, text -> NetworkMap.parse(text, Text::isName))),
                new AddressRules(
                        networkMap(Setting.ADDRESS_RULES, text -> AddressRules.parse(AddressRules.canonical(text)))));
    }

    private NetworkMap networkMap(Setting setting, Function<String, @Nullable NetworkMap> parser) {
        NetworkMap map = parser.apply(text(setting));
        if (map == null) {
            throw ConfigException.of(setting, text(setting), setting.range());
        }
        return map;
    }
}
