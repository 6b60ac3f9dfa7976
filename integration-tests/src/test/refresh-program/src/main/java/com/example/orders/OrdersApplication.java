// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package com.example.orders;

import ch.qos.logback.classic.LoggerContext;
import com.example.sms.SmsProperties;
import java.util.Map;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;

/** The beans that all variants have. */
@SpringBootApplication(proxyBeanMethods = false)
@EnableConfigurationProperties({OrdersApplication.Limits.class, SmsProperties.class})
public class OrdersApplication {

    @Bean
    @ConfigurationProperties("pay")
    PayProperties pay() {
        PayProperties pay = new PayProperties();
        pay.setAccount("from-code");
        pay.setTimeout(3000);
        return pay;
    }

    @Bean
    Probe loggers() {
        LoggerContext loggers = (LoggerContext) LoggerFactory.getILoggerFactory();
        Map<String, String> names = Map.of(
                "web",
                "org.springframework.web.Any",
                "audit",
                "com.example.audit.Any",
                "billing",
                "com.example.billing.Any",
                "other",
                "org.example.Any");
        return behavior -> names.forEach((label, name) ->
                behavior.put(label + " log", loggers.getLogger(name).getEffectiveLevel()));
    }

    /** It is no lambda, because what a lambda of a {@code @Bean} method reads is reported as needing a restart. */
    @Component
    record Values(Limits limits, Mailer mailer, Banner banner, SmsProperties sms, Environment environment)
            implements Probe {

        @Override
        public void observe(Map<String, Object> behavior) {
            behavior.put("limits.max", limits.max());
            behavior.put("mail.host", mailer.host);
            behavior.put("banner.width", banner.width());
            behavior.put("sms.sender", sms.getSender());
            behavior.put("features.express", environment.getProperty("features.express"));
        }
    }

    @ConfigurationProperties("limits")
    public record Limits(@DefaultValue("100") int max) {}

    @Component
    static class Mailer {

        @Value("${mail.host}")
        private String host;
    }

    @Component
    @RefreshScope
    public static class Banner {

        private final int width;

        Banner(@Value("${banner.width}") int width) {
            if (width < 0) {
                throw new IllegalArgumentException("the width is negative");
            }
            this.width = width;
        }

        public int width() {
            return width;
        }
    }
}
