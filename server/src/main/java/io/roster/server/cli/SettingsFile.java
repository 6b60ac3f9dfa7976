// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import io.roster.server.cli.command.common.InputFile;
import io.roster.server.security.files.SettingFiles;
import io.roster.server.settings.ConfigException;
import io.roster.server.settings.Setting;
import io.roster.server.text.Suggestion;
import io.roster.server.text.Text;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.InvalidPathException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The configuration file: lines of {@code key=value}, as in Java's properties or as people type them. Used by one thread. */
final class SettingsFile {

    static final SettingsFile NONE = new SettingsFile("");

    private static final int MAX_BYTES = 1 << 20;
    private static final String EXPECTED = "lines of key=value";

    /** What is left of a line without these has no backslash, or it is a path of Windows. */
    private static final Pattern ESCAPES = Pattern.compile("\\\\(u\\p{XDigit}{4}|[\\\\:=#! ])");

    private static final Pattern QUOTED = Pattern.compile("[\"'“‘](.*)[\"'”’]");

    private final String name;
    private final Map<String, String> values = new HashMap<>();
    private final Map<String, Integer> lineOfKey = new HashMap<>();

    private SettingsFile(String name) {
        this.name = name;
    }

    /** @throws ConfigException if the file is unreadable or has a line that is no setting */
    static SettingsFile read(String name, Consumer<String> warnings) {
        SettingsFile file = new SettingsFile(name);
        try {
            InputFile input = new InputFile(name);
            List<String> lines = SettingFiles.decode(
                            "config", input.path(), input.readSetting("config", MAX_BYTES, EXPECTED), EXPECTED)
                    .lines()
                    .toList();
            String start = "";
            for (int i = 0; i < lines.size(); i++) {
                String line = start + lines.get(i).stripLeading().replaceFirst("(^[#!;]|\\s+#).*", "");
                SettingFiles.checkSpaces("config", input.path(), line, i + 1);
                boolean goesOn = ESCAPES.matcher(line).replaceAll("").endsWith("\\");
                start = goesOn ? line.substring(0, line.length() - 1) : "";
                if (!goesOn || i == lines.size() - 1) {
                    file.add(goesOn ? start : line, i + 1, warnings);
                }
            }
        } catch (IOException | InvalidPathException unreadable) {
            throw new ConfigException(String.valueOf(unreadable.getMessage()));
        }
        return file;
    }

    private void add(String line, int number, Consumer<String> warnings) throws IOException {
        if (ESCAPES.matcher(line).replaceAll("").contains("\\")) {
            throw new ConfigException(
                    at(number) + "a single backslash is not allowed. In a path, write / or \\\\ instead.");
        }
        Properties one = new Properties();
        one.load(new StringReader(line.replaceFirst("^--", "")));
        for (String key : one.stringPropertyNames()) {
            List<String> known = Stream.of(Setting.values()).map(Setting::key).toList();
            if (!known.contains(key)) {
                throw new ConfigException(at(number) + "unknown key " + Text.shown(key) + Suggestion.of(key, known));
            }
            Integer earlier = lineOfKey.put(key, number);
            if (earlier != null) {
                warnings.accept(at(number) + key + " replaces the value in line " + earlier);
            }
            Matcher quoted = QUOTED.matcher(one.getProperty(key).strip());
            values.put(key, quoted.matches() ? quoted.group(1) : one.getProperty(key));
        }
    }

    private String at(int line) {
        return "config: " + name + ", line " + line + ": ";
    }

    @Nullable
    String get(String key) {
        return values.get(key);
    }

    /** Adds the line to an error about a value of this file. */
    ConfigException located(ConfigException invalid) {
        String value = values.get(invalid.key());
        if (value == null || !invalid.value().startsWith(value.strip())) {
            return invalid;
        }
        return new ConfigException(at(lineOfKey.getOrDefault(invalid.key(), 0)) + invalid.getMessage());
    }
}
