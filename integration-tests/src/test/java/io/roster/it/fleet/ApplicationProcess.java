// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import com.google.common.base.Splitter;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An application that serves and calls in a process of its own. Closing it kills the process. Thread: any.
 *
 * <pre>
 * list SERVICE=IP:PORT[*WEIGHT],...    printed for each list
 * config=CONTENT                       printed for each content
 * failed call CAUSE                    printed for each failed call
 * rounds=COUNT                         the calls so far, in response to the command "rounds"
 * </pre>
 *
 * <p>Those for Go and Python belong to the reference deployment. The environment variables APP_SERVICES, APP_CONFIG,
 * APP_WEIGHT and APP_USER replace its values. APP_CA turns on TLS, for which Python also needs APP_CERTIFICATE and APP_KEY.
 */
final class ApplicationProcess implements CallingClient {

    private final Access access;
    private final ExternalProgram program;
    private final Oracle.View view;
    private final Polling polling;
    private volatile CallCounts.@Nullable Counter counter;

    /** Confined to the thread that reads the output. */
    private int rounds;

    ApplicationProcess(Access access, ExternalProgram program, Oracle.View view) {
        this.access = access;
        this.program = program;
        this.view = view;
        program.onLine(this::read);
        polling = new Polling(() -> program.writeLine("rounds"));
    }

    @Override
    public void countCalls(CallCounts.Counter next) {
        counter = next;
    }

    @Override
    public void shutDown() throws InterruptedException {
        if (access == Access.STARTER) {
            program.stop();
            program.awaitEnd(Timeouts.PROCESS);
        } else {
            program.ask("deregister", "deregistered");
        }
    }

    @Override
    public void close() {
        polling.close();
        program.close();
    }

    private void read(String line) {
        String value = line.substring(line.indexOf('=') + 1);
        if (line.startsWith("list ")) {
            view.onList(Splitter.on(',')
                    .omitEmptyStrings()
                    .splitToStream(value)
                    .collect(Collectors.toMap(each -> each.substring(0, each.indexOf(':')), each -> Oracle.NO_WEIGHT)));
        } else if (line.startsWith("config=")) {
            view.onContent(value);
        } else if (line.startsWith("failed call ")) {
            Optional.ofNullable(counter).ifPresent(each -> each.onFailure(line));
        } else if (line.startsWith("rounds=")) {
            int added = Integer.parseInt(value) - rounds;
            rounds += added;
            Optional.ofNullable(counter).ifPresent(each -> each.onCalls(added));
        }
    }
}
