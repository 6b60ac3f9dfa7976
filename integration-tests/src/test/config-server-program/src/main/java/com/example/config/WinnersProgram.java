// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package com.example.config;

import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;

/** Starts with each list of profiles in its arguments, and prints the properties below {@code winner}. */
@EnableAutoConfiguration
public class WinnersProgram {

    public static void main(String[] profileLists) {
        for (String profiles : profileLists) {
            try (ConfigurableApplicationContext context = SpringApplication.run(
                    WinnersProgram.class,
                    "--spring.main.web-application-type=none",
                    "--spring.profiles.active=" + profiles)) {
                Binder.get(context.getEnvironment())
                        .bind("winner", Bindable.mapOf(String.class, String.class))
                        .orElse(Map.of())
                        .forEach(
                                (pair, source) -> System.out.println("winner " + profiles + " " + pair + " " + source));
            }
        }
    }
}
