// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import io.roster.spring.internal.refresh.BindingChecks;
import io.roster.spring.internal.registration.NetworkChoice;
import io.roster.spring.internal.setup.RosterProperties;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.properties.bind.BindableRuntimeHintsRegistrar;

/** The reflection that a native image must allow, beyond what Spring finds in the beans. */
final class NativeHints implements RuntimeHintsRegistrar {

    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
        BindableRuntimeHintsRegistrar.forTypes(
                        RosterProperties.class,
                        NetworkChoice.class,
                        BindingChecks.SpringMain.class,
                        SslProperties.class)
                .registerHints(hints);
        // IgnoredProperties reads the components of these records.
        new BindingReflectionHintsRegistrar().registerReflectionHints(hints.reflection(), RosterProperties.class);
    }
}
