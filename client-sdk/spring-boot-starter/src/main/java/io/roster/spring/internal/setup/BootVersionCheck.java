// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.setup;

import java.util.regex.Pattern;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Fails the start on a Spring Boot that is too old, before a missing class or method does. It must load on such a
 * version. Stateless; thread: any.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class BootVersionCheck implements ApplicationListener<ApplicationEnvironmentPreparedEvent> {

    private static final Pattern TOO_OLD = Pattern.compile("([12]|3\\.[01])\\..*");

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        // Before 2.6, the version is null in a jar that has lost Spring Boot's manifest.
        String version = String.valueOf(SpringBootVersion.getVersion());
        if (TOO_OLD.matcher(version).matches()) {
            throw new SetupException(
                    "the starter needs Spring Boot 3.2 or newer, but this is " + version
                            + ", on which Spring Cloud Alibaba's Nacos starter or the Eureka starter works with Roster",
                    "Upgrade Spring Boot, or replace roster-spring-boot-starter with one of those.");
        }
    }
}
