// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.imports;

import io.roster.spring.internal.environment.PropertyValues;
import io.roster.spring.internal.environment.Sources;
import io.roster.spring.internal.setup.RosterProperties;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/** Gives the imports another order than Spring's, if the application asks for one. Stateless; thread: any. */
public final class ImportOrder {

    private static final String ON_PROFILE = "spring.config.activate.on-profile";

    private ImportOrder() {}

    public static void apply(ConfigurableEnvironment environment) {
        RosterProperties.Imports wanted =
                RosterProperties.of(Binder.get(environment)).config();
        MutablePropertySources sources = environment.getPropertySources();
        if (wanted.overridePackagedFiles()) {
            moveBefore(sources, Sources::isPackagedFile, Sources::isImport);
        }
        if (wanted.configServerOrder()) {
            String[] active = environment.getActiveProfiles();
            // Config Server's client asks for the profile "default" before it knows the others, and keeps that order.
            if (Arrays.stream(active).anyMatch(profile -> !profile.equals("default"))) {
                moveBefore(sources, Sources::isImport, ImportOrder::isDocumentOfProfile);
            }
            for (String profile : active.length == 0 ? environment.getDefaultProfiles() : active) {
                moveBefore(
                        sources,
                        source -> Sources.isImport(source) || Sources.isPackagedFile(source),
                        source -> isVariant(source, profile));
            }
        }
    }

    /** Lets some sources win over the first one of a kind, and so over all that follow it. They keep their own order. */
    private static void moveBefore(
            MutablePropertySources sources, Predicate<PropertySource<?>> kind, Predicate<PropertySource<?>> isMoved) {
        List<PropertySource<?>> rest =
                sources.stream().dropWhile(kind.negate()).dropWhile(isMoved).toList();
        rest.stream()
                .filter(isMoved)
                .forEach(each -> sources.addBefore(rest.get(0).getName(), each));
    }

    private static boolean isDocumentOfProfile(PropertySource<?> source) {
        return Sources.isImport(source)
                && PropertyValues.keys(source)
                        .anyMatch(key ->
                                PropertyValues.whole(PropertyValues.name(key)).equals(PropertyValues.name(ON_PROFILE)));
    }

    /** The name of a document ends with its number in parentheses. */
    private static boolean isVariant(PropertySource<?> source, String profile) {
        return Sources.isImport(source)
                && source.getName().matches(".*-" + Pattern.quote(profile) + "(\\.[^./ ]*)?( \\(.*)?");
    }
}
