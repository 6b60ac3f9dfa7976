// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.setup;

import io.roster.spring.internal.environment.LogLevels;
import java.util.Map;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationListener;
import org.springframework.core.annotation.Order;

/**
 * Keeps the application's log level away from the SDK's private copy of gRPC. At DEBUG, gRPC logs each frame that it
 * sends or receives, and so passwords, tokens and decrypted secrets. Stateless; thread: any.
 */
@Order(LoggingApplicationListener.DEFAULT_ORDER + 1)
final class FrameLog implements ApplicationListener<SpringApplicationEvent> {

    private static final String LIBRARIES = "io.roster.client.shaded";

    /** A bootstrap context may initialize the logging system again between these two events. */
    @Override
    public void onApplicationEvent(SpringApplicationEvent event) {
        if (event instanceof ApplicationEnvironmentPreparedEvent || event instanceof ApplicationPreparedEvent) {
            LoggingSystem system =
                    LoggingSystem.get(event.getSpringApplication().getClassLoader());
            try {
                Map<String, LogLevel> levels = LogLevels.configured();
                if (!levels.containsKey(LIBRARIES)) {
                    LogLevel root = levels.getOrDefault(LoggingSystem.ROOT_LOGGER_NAME, LogLevel.INFO);
                    system.setLogLevel(LIBRARIES, root.compareTo(LogLevel.INFO) < 0 ? LogLevel.INFO : root);
                }
            } catch (UnsupportedOperationException noLevels) {
                // The application has a logging system that Spring does not control.
            }
        }
    }
}
