// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.refresh;

import java.util.Set;
import org.springframework.cloud.bootstrap.encrypt.EnvironmentDecryptApplicationInitializer;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.GenericApplicationListenerAdapter;
import org.springframework.util.ClassUtils;

/** Runs the libraries that decrypt values outside of Spring's environment post-processors. Stateless; thread: any. */
final class Decryption {
    /** It would otherwise run after the checks, which must see the plain values. */
    private static final String JASYPT =
            "com.ulisesbocchio.jasyptspringboot.caching.RefreshScopeRefreshedEventListener";

    private Decryption() {}

    static void run(ConfigurableApplicationContext context) {
        // Only a bootstrap context has this bean for {cipher} values.
        context.getBeanProvider(EnvironmentDecryptApplicationInitializer.class)
                .ifUnique(cloud -> cloud.initialize(context));
        if (ClassUtils.isPresent(JASYPT, context.getClassLoader())) {
            context.getBeanProvider(ClassUtils.resolveClassName(JASYPT, context.getClassLoader()))
                    .forEach(listener -> new GenericApplicationListenerAdapter((ApplicationListener<?>) listener)
                            .onApplicationEvent(new EnvironmentChangeEvent(context, Set.of())));
        }
    }
}
