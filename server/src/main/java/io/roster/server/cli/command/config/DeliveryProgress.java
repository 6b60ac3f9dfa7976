// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.grpc.Status;
import io.roster.proto.v1.ConfigDelivery;
import io.roster.proto.v1.ConfigKey;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import java.io.PrintWriter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What a command has learned about the listeners of one changed configuration. A summary counts only connected
 * listeners, so this remembers the others: the change may have crashed them. Used by one thread.
 */
final class DeliveryProgress {

    private final ConfigKey key;
    private final long revision;
    private int expected;

    /** The last summary, unless an earlier one had more rejections. */
    private @Nullable ConfigDelivery shown;

    private String doubt = "no server has responded";
    private boolean isOver;

    /**
     * @param revision the last one of the change
     * @param expected how many listeners were connected before it
     */
    DeliveryProgress(ConfigKey key, long revision, int expected) {
        this.key = key;
        this.revision = revision;
        this.expected = expected;
    }

    static int connected(ConfigDelivery summary) {
        return DeliveryText.recipients(summary) + summary.getOtherVersion();
    }

    ConfigKey key() {
        return key;
    }

    void onSummary(ConfigDelivery summary) {
        if (summary.getRevision() > revision) {
            doubt = "revision " + summary.getRevision() + " has replaced it";
            isOver = true;
            return;
        }
        if (shown == null || summary.getRejected() >= shown.getRejected()) {
            shown = summary;
        }
        expected = Math.max(expected, connected(summary));
        doubt = doubt(summary);
        isOver = doubt.isEmpty();
    }

    void onFailure(Status status) {
        doubt = "the listeners' state cannot be read ("
                + status.getCode().name().toLowerCase(Locale.ROOT).replace('_', ' ')
                + (status.getDescription() == null ? "" : ": " + status.getDescription()) + ')';
    }

    /** Whether to wait longer would tell nothing new. */
    boolean isOver() {
        return isOver;
    }

    boolean isRejected() {
        return shown != null && shown.getRejected() > 0;
    }

    /** Why the outcome is not known for every listener; empty if it is. */
    String doubt() {
        return doubt;
    }

    void print(boolean isJson, PrintWriter out) {
        if (isJson) {
            if (shown != null) {
                out.println(ServerCommand.json(shown, true));
            }
            return;
        }
        if (shown != null) {
            DeliveryText.lines(shown).forEach(line -> out.println(Table.printable(line)));
        }
        if (!doubt.isEmpty()) {
            out.println(Table.printable(DeliveryText.name(key) + ": incomplete: " + doubt + '.'));
        }
    }

    private String doubt(ConfigDelivery summary) {
        if (summary.getSilentMembersCount() > 0) {
            return "no response from " + String.join(", ", summary.getSilentMembersList());
        }
        if (summary.getPending() > 0) {
            return DeliveryText.listeners(summary.getPending()) + " did not confirm it in time";
        }
        if (summary.getAwaitsReconnects()) {
            return "a server is starting, stopping or behind, so listeners may be missing";
        }
        int missing = expected - connected(summary);
        return missing > 0 ? DeliveryText.listeners(missing) + " disconnected and did not reconnect" : "";
    }
}
