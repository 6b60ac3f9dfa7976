// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.refresh;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.server.TestServer;
import io.roster.proto.v1.ConfigListener;
import io.roster.proto.v1.ConfigListener.State;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A server and a running application. Each change is checked against the {@link Rules}. Used by one thread. */
final class Deployment implements AutoCloseable {

    final Variant variant;
    final Stage prod;
    final ApplicationJvm application;
    final NewStarts newStarts;

    private final TestServer server;
    private final List<String> history = new ArrayList<>();
    private Content started = Content.REQUIRED;
    private Rules.Snapshot last = new Rules.Snapshot(started, Map.of());

    Deployment(String boot, Variant variant) throws IOException {
        String classPath = variant.classPath(boot);
        this.variant = variant;
        server = TestServer.start("--startup-grace=0");
        prod = new Stage(server, "prod");
        application = new ApplicationJvm(classPath, variant, server);
        newStarts = new NewStarts(server, new ApplicationJvm(classPath, variant, server));
    }

    /** Returns the revision of the content. */
    long restart(Content content, String... options) {
        history.clear();
        history.add("start with\n" + content);
        application.stop();
        prod.awaitNoListener();
        long revision = prod.publish(content);
        started = content;
        last = new Rules.Snapshot(content, application.start(options));
        if (options.length == 0) {
            newStarts.remember(content, last.behavior());
        }
        assertThat(prod.awaitReport(revision).getState()).isEqualTo(State.STATE_APPLIED);
        application.takeNotes();
        return revision;
    }

    ConfigListener publish(Content content) {
        history.add("publish\n" + content);
        return check(content, prod.awaitReport(prod.publish(content)));
    }

    ConfigListener rollBack(long revision, Content content) {
        history.add("roll back to\n" + content);
        return check(content, prod.awaitReport(prod.rollBack(revision)));
    }

    /** The application must have accepted the stable version. */
    void abortCanary(Content content) {
        Content stable = last.content();
        history.add("roll out\n" + content);
        ConfigListener report = prod.awaitCanaryReport(prod.rollOut(content, "100%:1h"));
        try {
            check(content, report);
        } finally {
            if (report.getState() != State.STATE_REJECTED) {
                prod.abort();
            }
            prod.awaitEndOfRollout();
        }
        history.add("end the rollout");
        check(stable, prod.awaitReport(prod.stableRevision()));
    }

    @Override
    public void close() {
        application.close();
        newStarts.close();
        prod.close();
        server.close();
    }

    @Override
    public String toString() {
        return String.join("\n", history) + "\nThe application's log:\n" + application;
    }

    private ConfigListener check(Content content, ConfigListener report) {
        history.add("=> %s %s %s\n".formatted(report.getState(), report.getRestartPropertiesList(), report.getError()));
        Rules rules = new Rules(variant.allSettings(), newStarts, started);
        Rules.Snapshot now = new Rules.Snapshot(content, application.observe());
        Map<String, List<String>> notes = application.takeNotes();
        if (report.getState() == State.STATE_REJECTED) {
            rules.checkRejected(content, last, now.behavior());
            rules.checkReads(last, content.values(), notes);
        } else {
            rules.checkAccepted(now, report.getRestartPropertiesList());
            rules.checkReads(last, now.behavior(), notes);
            rules.checkRefresh(last, now, notes);
            last = now;
        }
        return report;
    }
}
