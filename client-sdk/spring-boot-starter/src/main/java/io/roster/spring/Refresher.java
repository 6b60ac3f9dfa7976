// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.core.env.PropertySource;

/** Spring Cloud's refresh, for classes that must also load without Spring Cloud. */
interface Refresher {

    /** Keeps other refreshes away, such as the actuator's. Null if the application cannot refresh. */
    @Nullable
    Object lock();

    /**
     * Refreshes, or throws the reason against it.
     *
     * @param isOutdated selects the sources of the former content; Spring would keep those of removed documents
     * @param isWithdrawal whether beans and loggers must lose the values that only the former content had
     */
    void run(Predicate<PropertySource<?>> isOutdated, boolean isWithdrawal);

    /** Whether a refresh gives this singleton the new values. */
    boolean rebinds(ConfigurationPropertiesBean bean);
}
