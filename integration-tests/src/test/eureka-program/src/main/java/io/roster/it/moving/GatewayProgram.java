// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.moving;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

/** A gateway, which consists of its libraries and properties. */
@EnableAutoConfiguration
public class GatewayProgram {

    public static void main(String[] arguments) {
        SpringApplication.run(GatewayProgram.class, arguments);
        System.out.println("STARTED");
    }
}
