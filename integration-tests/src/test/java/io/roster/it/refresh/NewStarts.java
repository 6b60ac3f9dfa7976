// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.refresh;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.server.TestServer;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The oracle: what the application does after a start. It has its own namespace, so that no rollout chooses it. */
final class NewStarts implements AutoCloseable {

    private final Stage stage;
    private final ApplicationJvm jvm;
    private final Map<Content, Result> known = new HashMap<>();

    record Result(Map<String, String> behavior, @Nullable String failure) {}

    NewStarts(TestServer server, ApplicationJvm jvm) throws IOException {
        this.stage = new Stage(server, "oracle");
        this.jvm = jvm;
    }

    Result with(Content content) {
        return known.computeIfAbsent(content, this::start);
    }

    /** Saves a start, if the application under test has made it. */
    void remember(Content content, Map<String, String> behavior) {
        Result result = new Result(behavior, null);
        assertThat(known.computeIfAbsent(content, any -> result))
                .as("an earlier start")
                .isEqualTo(result);
    }

    @Override
    public void close() {
        jvm.close();
        stage.close();
    }

    private Result start(Content content) {
        stage.publish(content);
        try {
            return new Result(jvm.start("--roster.namespace=oracle"), null);
        } catch (IllegalStateException failure) {
            return new Result(Map.of(), failure.toString());
        } finally {
            jvm.stop();
        }
    }
}
