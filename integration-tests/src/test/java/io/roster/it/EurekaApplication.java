// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * An application in a {@link EurekaProgram}, with a name and an IP address that no other test uses. Its instances are named
 * by letters. In commands and results, {@code orders} stands for its name, and {@code #a} for the ID of the instance a.
 */
final class EurekaApplication implements AutoCloseable {

    final String name;
    final String ip;

    private final EurekaProgram program;
    private final Set<Character> running = new HashSet<>();

    EurekaApplication(EurekaProgram program, int number) {
        this.program = program;
        this.name = "orders-" + number;
        this.ip = "127.0.1." + number;
    }

    /** Unless the options differ, a has the port 8080 and b 8081, with a heartbeat each second and a lease of an hour. */
    void start(char instance, String options) {
        int port = 8080 + instance - 'a';
        ask("start #%c orders ip=%s host=host-%c port=%d beat=1 lease=3600 %s"
                .formatted(instance, ip, instance, port, options)
                .strip());
        running.add(instance);
    }

    void stop(char instance) {
        running.remove(instance);
        ask("stop #" + instance);
    }

    /** The instance sends nothing more, as after a crash. */
    void silence(char instance) {
        running.remove(instance);
        ask("silence #" + instance);
    }

    String ask(String command) {
        return program.ask(expand(command)).replace(name + ':', "#");
    }

    void awaitAnswer(String command, String expected) {
        program.awaitAnswer(expand(command), expand(expected));
    }

    /** Waits until the consumer has exactly these instances. */
    void awaitCached(String expected) {
        awaitAnswer("cached orders", expected);
    }

    /** The fields of an instance, as soon as the consumer has it. */
    Map<String, String> fields(char instance) {
        String fields =
                await().atMost(Timeouts.EVENT).until(() -> ask("fields orders #" + instance), text -> !text.isEmpty());
        return Splitter.on(' ').withKeyValueSeparator(Splitter.on('=').limit(2)).split(fields);
    }

    String expand(String text) {
        return text.replace("orders", name).replace("#", name + ':');
    }

    @Override
    public void close() {
        Set.copyOf(running).forEach(this::stop);
    }
}
