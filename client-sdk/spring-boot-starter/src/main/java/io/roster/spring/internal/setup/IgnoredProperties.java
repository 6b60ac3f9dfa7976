// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.setup;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.ClassUtils;

/** Warns at startup about properties that are meant for the registry but have no effect. It never logs a value. */
final class IgnoredProperties implements ApplicationListener<ApplicationPreparedEvent> {

    private static final Logger log = LoggerFactory.getLogger(IgnoredProperties.class);

    private static final ConfigurationPropertyName ROSTER = ConfigurationPropertyName.of("roster");
    private static final ConfigurationPropertyName ALIBABA = ConfigurationPropertyName.of("spring.cloud.nacos");

    /** Alibaba's words that differ from ours, in Spring's uniform spelling. */
    private static final Map<String, String> RENAMED = Map.of(
            "serveraddr", "server",
            "username", "user",
            "clustername", "cluster",
            "registerenabled", "register",
            "gracefulshutdownwaittime", "stopdelay");

    private final List<ConfigurationPropertyName> known =
            names(ROSTER, RosterProperties.class).toList();

    @Override
    public void onApplicationEvent(ApplicationPreparedEvent event) {
        ConfigurableApplicationContext context = event.getApplicationContext();
        boolean hasAlibaba = Stream.of("NacosDiscoveryProperties", "NacosConfigProperties")
                .anyMatch(name -> ClassUtils.isPresent("com.alibaba.cloud.nacos." + name, context.getClassLoader()));
        Set<ConfigurationPropertyName> ignored = new TreeSet<>();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(context.getEnvironment())) {
            if (source instanceof IterableConfigurationPropertySource names) {
                // Kubernetes and the command line have their own ROSTER_ variables.
                if (!(source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource)) {
                    names.stream().filter(this::isUnknown).forEach(ignored::add);
                }
                if (!hasAlibaba) {
                    names.stream().filter(ALIBABA::isAncestorOf).forEach(ignored::add);
                }
            }
        }
        ignored.forEach(name -> log.warn("Roster ignores the unknown property {}{}", name, suggestion(name)));
    }

    private static Stream<ConfigurationPropertyName> names(ConfigurationPropertyName name, Class<?> type) {
        if (!type.isRecord()) {
            return Stream.of(name);
        }
        return Stream.of(type.getRecordComponents()).flatMap(part -> {
            String dashed = part.getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT);
            return names(name.append(dashed), part.getType());
        });
    }

    private boolean isUnknown(ConfigurationPropertyName name) {
        return ROSTER.isAncestorOf(name) && known.stream().noneMatch(each -> each.equals(name) || isEntry(each, name));
    }

    /** Whether a name is an element of a list or an entry of a map. */
    private static boolean isEntry(ConfigurationPropertyName parent, ConfigurationPropertyName name) {
        return parent.isAncestorOf(name)
                && (name.isNumericIndex(parent.getNumberOfElements())
                        || Set.of("labels", "metadata").contains(lastWord(parent))
                        || (lastWord(parent).equals("services") && isRouting(name)));
    }

    /** Whether a name has the form {@code roster.services.NAME.metadata.KEY}, or the same with a preference. */
    private static boolean isRouting(ConfigurationPropertyName name) {
        return name.getNumberOfElements() > 4
                && Set.of("metadata", "prefermetadata").contains(lastWord(name.chop(4)));
    }

    private String suggestion(ConfigurationPropertyName name) {
        String word = lastWord(name.getParent()).equals("metadata") ? "metadata" : lastWord(name);
        return known.stream()
                // What a property "enabled" switches depends on its prefix.
                .filter(each -> !word.equals("enabled") && lastWord(each).equals(RENAMED.getOrDefault(word, word)))
                .map(each -> " (did you mean " + each + "?)")
                .findFirst()
                .orElse("");
    }

    private static String lastWord(ConfigurationPropertyName name) {
        return name.getLastElement(ConfigurationPropertyName.Form.UNIFORM);
    }
}
