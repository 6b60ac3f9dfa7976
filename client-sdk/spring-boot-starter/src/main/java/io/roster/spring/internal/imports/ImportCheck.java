// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.imports;

import io.roster.client.ConfigName;
import io.roster.spring.internal.environment.PropertyValues;
import io.roster.spring.internal.setup.RosterProperties;
import io.roster.spring.internal.setup.SetupException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;

/** Checks that each import has come from where the final environment says. Stateless; thread: any. */
public final class ImportCheck {
    private static final Pattern LOCATIONS =
            Pattern.compile("spring\\.(config|cloud\\.bootstrap)\\.(import|(additional[-.]?)?location)(\\[\\d+])?");

    private ImportCheck() {}

    /**
     * Throws if the namespace or the name differs.
     *
     * @return the imports that differ only in {@code roster.group}, which may be meant for discovery
     */
    public static List<ImportedConfig> run(ConfigurableEnvironment environment, List<ImportedConfig> imports) {
        RosterProperties properties = RosterProperties.of(Binder.get(environment));
        if (!properties.enabled() || !properties.config().useFinalEnvironment()) {
            return List.of();
        }
        Set<ConfigName> declared = declared(environment, properties.namespace(), properties.group());
        List<ImportedConfig> moved = imports.stream()
                .filter(each -> each.isNamed() && !declared.isEmpty() && !declared.contains(each.name()))
                .toList();
        for (ImportedConfig each : moved) {
            if (!declared(environment, properties.namespace(), each.name().group())
                    .contains(each.name())) {
                throw new SetupException(
                        each + " was imported, but the application's final properties name " + declared
                                + ". Its namespace or name was set only after Spring had processed the import",
                        "Set roster.namespace and the placeholders of the import in the file that has"
                                + " spring.config.import, on the command line or in environment variables. For a"
                                + " profile, move the import into that profile's file. To keep this import as it is,"
                                + " set roster.config.use-final-environment=false.");
            }
        }
        return moved;
    }

    /** The imports of all sources count, not only those of the first. */
    private static Set<ConfigName> declared(ConfigurableEnvironment environment, String namespace, String group) {
        return new PropertyValues(environment.getPropertySources())
                .allValues(name -> LOCATIONS.matcher(name.toString()).matches())
                .flatMap(locations -> Stream.of(locations.split("[,;]")))
                .map(location -> location.strip().replaceFirst("^optional:", ""))
                .filter(location -> location.startsWith(ConfigImport.PREFIX))
                .map(location -> ConfigImport.name(location.substring(ConfigImport.PREFIX.length()), namespace, group))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }
}
