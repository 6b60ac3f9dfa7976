// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import io.roster.it.fixture.ExternalProgram;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A process that runs any number of clients of one foreign library. Used by one thread.
 *
 * <pre>
 * start ID PORT,PORT,... PINNED [IP PORT [CHECK]]    starts a client in the background; see {@link Client.Task}
 * deregister ID                                      prints "deregistered ID", or "failed" and the command
 * close ID
 * call ID                                            starts to call providers; only Nacos
 * login USER PASSWORD                                for the clients that start later; only Nacos
 *
 * list ID IP*WEIGHT,...                              printed for each list that a client gets
 * config ID CONTENT                                  printed for each content
 * called ID [FAILURE]                                printed for each call
 * </pre>
 */
final class ClientHost implements AutoCloseable {

    private final ExternalProgram program;
    private final List<Oracle.View> views = new CopyOnWriteArrayList<>();
    private final Map<Integer, CallCounts.Counter> counters = new ConcurrentHashMap<>();

    ClientHost(ExternalProgram program) {
        this.program = program;
        program.onLine(this::read);
    }

    void useLogin(String user, String password) {
        program.writeLine("login " + user + ' ' + password);
    }

    CallingClient start(Client.Task task) {
        int id = views.size();
        views.add(task.view());
        Provider provider = task.provider();
        program.writeLine("start %d %s %s %s %s"
                .formatted(
                        id,
                        Joiner.on(',').join(task.ports()),
                        task.isPinned(),
                        provider == null ? "" : provider.ip + ' ' + provider.port,
                        task.check())
                .strip());
        return new CallingClient() {
            @Override
            public void countCalls(CallCounts.Counter counter) {
                counters.put(id, counter);
                program.writeLine("call " + id);
            }

            @Override
            public void deregister() {
                program.ask("deregister " + id, "deregistered " + id);
            }

            @Override
            public void close() {
                program.writeLine("close " + id);
            }
        };
    }

    private void read(String line) {
        String[] words = line.split(" ", 3);
        if (words[0].equals("list")) {
            Map<String, String> weights = Splitter.on(',')
                    .omitEmptyStrings()
                    .withKeyValueSeparator('*')
                    .split(words[2]);
            views.get(Integer.parseInt(words[1])).onList(Maps.transformValues(weights, Double::valueOf));
        } else if (words[0].equals("config")) {
            views.get(Integer.parseInt(words[1])).onContent(words[2]);
        } else if (words[0].equals("called")) {
            CallCounts.Counter counter = Objects.requireNonNull(counters.get(Integer.valueOf(words[1])));
            counter.onCalls(1);
            if (!words[2].isEmpty()) {
                counter.onFailure(words[2]);
            }
        }
    }

    List<String> output() {
        return program.output();
    }

    @Override
    public void close() {
        program.close();
    }
}
