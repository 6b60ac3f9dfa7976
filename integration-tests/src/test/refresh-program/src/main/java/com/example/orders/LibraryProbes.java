// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package com.example.orders;

import com.zaxxer.hikari.HikariDataSource;
import de.codecentric.spring.boot.chaos.monkey.configuration.ChaosMonkeySettings;
import javax.sql.DataSource;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The libraries that only one variant has. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(ChaosMonkeySettings.class)
class LibraryProbes {

    @Bean
    Probe libraries(DataSource source, ChaosMonkeySettings chaos) {
        return behavior -> {
            behavior.put("pool is wrapped", !(source instanceof HikariDataSource));
            behavior.put("chaos level", chaos.getAssaultProperties().getLevel());
        };
    }
}
