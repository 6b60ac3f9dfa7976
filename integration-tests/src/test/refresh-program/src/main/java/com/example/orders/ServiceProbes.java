// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package com.example.orders;

import com.zaxxer.hikari.HikariDataSource;
import feign.Capability;
import feign.Client;
import feign.Request;
import feign.Response;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.bind.annotation.GetMapping;

/** The Feign client and the connection pool of the variants that are no gateway. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(FeignClient.class)
@EnableFeignClients(clients = ServiceProbes.Stock.class)
class ServiceProbes {

    @Bean
    LastCall lastCall() {
        return new LastCall();
    }

    @Bean
    Probe calls(Stock stock, LastCall last) {
        return behavior -> {
            stock.unavailable().close();
            try (Response response = stock.attempts()) {
                behavior.put("attempts", response.headers().get("Attempts"));
            }
            behavior.put("read timeout", last.options.readTimeoutMillis());
        };
    }

    @Bean
    Probe pool(DataSource source) {
        return behavior -> {
            HikariDataSource pool = source.unwrap(HikariDataSource.class);
            List<Connection> taken = new ArrayList<>();
            do {
                taken.add(source.getConnection());
            } while (taken.size() < pool.getMaximumPoolSize());
            behavior.put("connections", pool.getHikariPoolMXBean().getTotalConnections());
            for (Connection connection : taken) {
                connection.close();
            }
        };
    }

    @FeignClient("stock")
    interface Stock {

        @GetMapping("/unavailable")
        Response unavailable();

        @GetMapping("/attempts")
        Response attempts();
    }

    /** Notes the timeouts that Feign passes to its HTTP client. */
    public static class LastCall implements Capability {

        private volatile Request.Options options;

        @Override
        public Client enrich(Client client) {
            return (request, given) -> {
                options = given;
                return client.execute(request, given);
            };
        }
    }
}
