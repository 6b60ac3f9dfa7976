// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package com.example.orders;

import ch.qos.logback.classic.LoggerContext;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;

/**
 * Starts, observes and stops the application, any number of times. Each line of the input is a command. Its response is
 * a line with "done" and items that are separated by tabs, or with "failed".
 */
public final class RefreshProgram {

    private ConfigurableApplicationContext context;

    public static void main(String[] arguments) throws IOException {
        RefreshProgram program = new RefreshProgram();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            try {
                System.out.println("done " + String.join("\t", program.run(line.split(" "))));
            } catch (Exception failure) {
                System.out.println("failed " + line + ": " + NestedExceptionUtils.getMostSpecificCause(failure));
            }
        }
        System.exit(0);
    }

    private List<String> run(String[] words) throws Exception {
        return switch (words[0]) {
            case "start" -> start(Arrays.copyOfRange(words, 1, words.length));
            case "observe" -> observe();
            case "notes" -> context.getBean(Witness.class).take();
            case "stop" -> stop();
            default -> throw new IllegalArgumentException("there is no such command");
        };
    }

    private List<String> start(String[] options) throws Exception {
        context = SpringApplication.run(OrdersApplication.class, options);
        context.getBean(Witness.class).start();
        return observe();
    }

    private List<String> observe() throws Exception {
        Map<String, Object> behavior = new TreeMap<>();
        for (Probe probe : context.getBeansOfType(Probe.class).values()) {
            probe.observe(behavior);
        }
        return behavior.entrySet().stream().map(Object::toString).toList();
    }

    private List<String> stop() {
        while (context != null) {
            context.close();
            context = (ConfigurableApplicationContext) context.getParent();
        }
        // Log levels belong to the JVM, and would reach the next start.
        LoggingSystem.get(getClass().getClassLoader()).cleanUp();
        ((LoggerContext) LoggerFactory.getILoggerFactory()).reset();
        return List.of();
    }
}
