// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package com.example.config;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.config.server.EnableConfigServer;

/** An unmodified Spring Cloud Config Server. */
@EnableAutoConfiguration
@EnableConfigServer
public class ConfigServerProgram {

    public static void main(String[] arguments) {
        SpringApplication.run(ConfigServerProgram.class, arguments);
        System.out.println("STARTED");
    }
}
