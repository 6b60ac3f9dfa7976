// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.refresh;

import io.roster.spring.internal.environment.PropertyValues;
import io.roster.spring.internal.imports.Ciphertext;
import io.roster.spring.internal.imports.ConfigImports;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/** Spring Cloud's refresh, for classes that must also load without Spring Cloud. */
public interface Refresher {

    /** Keeps other refreshes away, such as the actuator's. Null if the application cannot refresh. */
    @Nullable
    Object lock();

    /**
     * Refreshes with the contents in use, or throws the reason against it.
     *
     * @param atStart the values with which the application has started
     */
    void run(ConfigImports imports, PropertyValues atStart, Ciphertext ciphertext);

    /** The properties singletons, as they were bound. */
    List<ConfigurationPropertiesBean> beans();

    /** Whether a refresh gives this singleton the new values. */
    boolean rebinds(ConfigurationPropertiesBean bean);

    /** The keys for which a bean may have an earlier version's value, because it could not be given the new one. */
    Set<ConfigurationPropertyName> leftovers();

    /** Any thread may call it, also during a refresh. */
    DestroyedBeans destroyed();
}
