// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.setup;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aot.AotDetector;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.SpringProperties;

/** Spring AOT decides at build time whether the starter has beans. This notices properties that now ask otherwise. */
public final class Aot implements ApplicationListener<ApplicationPreparedEvent> {

    private static final Logger log = LoggerFactory.getLogger(Aot.class);

    /** Whether this process is the build, which prepares the application but does not start it. */
    public static boolean isBuilding() {
        return SpringProperties.getFlag("spring.aot.processing");
    }

    @Override
    public void onApplicationEvent(ApplicationPreparedEvent event) {
        if (!AotDetector.useGeneratedArtifacts()) {
            return;
        }
        ConfigurableApplicationContext context = event.getApplicationContext();
        RosterProperties properties = RosterProperties.of(Binder.get(context.getEnvironment()));
        boolean hasBeans = context.containsBeanDefinition("rosterClientFactory");
        if (hasBeans && !properties.enabled()) {
            throw new SetupException(
                    "roster.enabled=false cannot remove the beans that Spring AOT has built into the application",
                    "Build it with roster.enabled=false, or run it with roster.instance.register=false.");
        }
        if (!hasBeans && properties.enabled() && !properties.server().isEmpty()) {
            log.warn("The application neither registers with Roster nor finds services, because"
                    + " roster.server was not set"
                    + " when Spring AOT built it. Build it again with any address in roster.server."
                    + " The address that you set at runtime overrides it.");
        }
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }
}
