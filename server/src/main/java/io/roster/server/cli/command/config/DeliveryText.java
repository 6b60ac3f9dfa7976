// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.ConfigDelivery;
import io.roster.proto.v1.ConfigKey;
import io.roster.server.text.Shell;
import java.util.ArrayList;
import java.util.List;

/** What listeners have done with a configuration, in words. Stateless. */
public final class DeliveryText {

    private DeliveryText() {}

    /** A configuration as commands name it: the group and the namespace only if they are not the default ones. */
    public static String name(ConfigKey key) {
        return Shell.arguments(List.of(key.getDataId()), Shell.scope(key.getGroup(), key.getNamespace()));
    }

    public static String listeners(int count) {
        return count + (count == 1 ? " listener" : " listeners");
    }

    /** The listeners that should have the version. */
    static int recipients(ConfigDelivery summary) {
        return summary.getApplied()
                + summary.getNeedsRestart()
                + summary.getDelivered()
                + summary.getPending()
                + summary.getRejected();
    }

    /** The counts, and then each reason for a rejection. */
    static List<String> lines(ConfigDelivery summary) {
        List<String> lines = new ArrayList<>(List.of(name(summary.getKey()) + ": " + counts(summary) + '.'));
        for (ConfigDelivery.Rejection each : summary.getRejectionsList()) {
            boolean isInherited = !each.getNamespace().equals(summary.getKey().getNamespace());
            lines.add("  " + each.getListeners() + " rejected" + (isInherited ? " in " + each.getNamespace() : "")
                    + ": " + each.getReason());
            if (each.getNamesCount() > 0) {
                lines.add("    " + ListenerText.names(each.getNamesList(), each.getListeners()));
            }
        }
        int unnamed = summary.getRejected()
                - summary.getRejectionsList().stream()
                        .mapToInt(ConfigDelivery.Rejection::getListeners)
                        .sum();
        if (unnamed > 0) {
            lines.add("  " + unnamed + " rejected for other reasons, or in namespaces where you may not write");
        }
        if (summary.getRestartNamesCount() > 0) {
            lines.add("  May need a restart: "
                    + ListenerText.names(summary.getRestartNamesList(), summary.getNeedsRestart()));
        }
        for (ConfigDelivery.OverriddenProperty each : summary.getOverriddenPropertiesList()) {
            lines.add("  In " + listeners(each.getListeners()) + ", "
                    + ListenerText.overridden(each.getProperty(), each.getSource()));
        }
        return lines;
    }

    private static String counts(ConfigDelivery summary) {
        List<String> parts = new ArrayList<>();
        add(parts, summary.getRejected(), "rejected");
        add(parts, summary.getApplied(), "applied");
        add(parts, summary.getNeedsRestart(), "may need a restart");
        add(parts, summary.getDelivered(), "delivered without a report");
        add(parts, summary.getPending(), "pending");
        int recipients = recipients(summary);
        return (recipients == 0 ? "no listener gets it" : listeners(recipients) + ": " + String.join(", ", parts))
                + (summary.getOtherVersion() == 0 ? "" : "; " + summary.getOtherVersion() + " on a gray version");
    }

    static void add(List<String> parts, int count, String state) {
        if (count > 0) {
            parts.add(count + " " + state);
        }
    }
}
