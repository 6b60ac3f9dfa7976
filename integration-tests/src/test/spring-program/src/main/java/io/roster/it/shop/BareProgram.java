// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.shop;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

/** An application that consists of its libraries and properties, such as a gateway. */
@EnableAutoConfiguration
public class BareProgram {

    public static void main(String[] arguments) {
        SpringApplication.run(BareProgram.class, arguments);
        System.out.println("STARTED");
    }
}
