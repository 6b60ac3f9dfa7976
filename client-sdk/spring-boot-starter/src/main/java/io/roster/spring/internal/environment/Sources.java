// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.environment;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/** What the names of Spring's property sources say. Stateless; thread: any. */
public final class Sources {

    /** Begins the location of an import, and so the name of its property source. */
    public static final String IMPORT_PREFIX = "roster:";

    private static final Pattern FILE = Pattern.compile("Config resource '[^\\[]*\\[(.*?)]'.*");

    private Sources() {}

    public static boolean isBootstrap(ConfigurableEnvironment environment) {
        return environment.getPropertySources().contains("bootstrap");
    }

    public static boolean isImport(PropertySource<?> source) {
        return source.getName().startsWith(IMPORT_PREFIX);
    }

    public static boolean isPackagedFile(PropertySource<?> source) {
        return source.getName().startsWith("Config resource 'class path resource");
    }

    /** Spring Cloud puts the plain text of other sources' {@code {cipher}} values there. */
    public static boolean isDecrypted(PropertySource<?> source) {
        return source.getName().equals("decrypted");
    }

    /** For operators. */
    public static String shortName(PropertySource<?> source) {
        Matcher file = FILE.matcher(source.getName());
        return file.matches() ? file.group(1) : source.getName();
    }

    /** Changes the sources so that a reader finds the old or the new value of a key at any time. */
    public static void replace(MutablePropertySources sources, List<PropertySource<?>> wanted) {
        for (int i = 0; i < wanted.size(); i++) {
            PropertySource<?> source = wanted.get(i);
            PropertySource<?> previous = i == 0 ? null : wanted.get(i - 1);
            if (sources.precedenceOf(source) > (previous == null ? -1 : sources.precedenceOf(previous))) {
                sources.replace(source.getName(), source);
            } else if (previous == null) {
                sources.addFirst(source);
            } else {
                sources.addAfter(previous.getName(), source);
            }
        }
        sources.stream().filter(each -> !wanted.contains(each)).forEach(each -> sources.remove(each.getName()));
    }
}
