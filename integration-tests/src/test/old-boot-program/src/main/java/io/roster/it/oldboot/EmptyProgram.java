// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.oldboot;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Has only what its libraries configure. Prints STARTED when it is ready. */
@SpringBootApplication(proxyBeanMethods = false)
public final class EmptyProgram {

    private EmptyProgram() {}

    public static void main(String[] arguments) {
        SpringApplication.run(EmptyProgram.class, arguments);
        System.out.println("STARTED");
    }
}
