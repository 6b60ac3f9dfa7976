// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.ConfigListener;
import io.roster.proto.v1.ListenerName;
import io.roster.server.text.Text;
import java.util.List;
import java.util.stream.Collectors;

/** Describes listeners for people. Stateless. */
public final class ListenerText {

    private ListenerText() {}

    public static String state(ConfigListener listener) {
        String state = switch (listener.getState()) {
            case STATE_BEHIND -> "behind";
            case STATE_DELIVERED -> "delivered";
            case STATE_APPLIED -> "applied";
            case STATE_NEEDS_RESTART -> "may need a restart: " + String.join(", ", listener.getRestartPropertiesList());
            case STATE_REJECTED -> "rejected: " + listener.getError();
            case STATE_UNSPECIFIED, UNRECOGNIZED -> listener.getCurrent() ? "delivered" : "behind";
        };
        return state
                + listener.getOverriddenPropertiesMap().entrySet().stream()
                        .map(each -> "; " + overridden(each.getKey(), each.getValue()))
                        .collect(Collectors.joining());
    }

    static String overridden(String property, String source) {
        return property + " is overridden by " + source;
    }

    static String connection(ConfigListener listener) {
        return (listener.getReportedIp().isEmpty() ? "" : listener.getReportedIp() + " via ")
                + (listener.getPort() == 0
                        ? listener.getAddress()
                        : Text.address(listener.getAddress(), listener.getPort()));
    }

    public static String application(ListenerName name) {
        return name.getGuessed() ? name.getApp() + " (guessed)" : name.getApp();
    }

    /** The name of a process: its application, if that is known, and its address. */
    static String process(ListenerName name) {
        return name.getApp().isEmpty() ? name.getAddress() : application(name) + " at " + name.getAddress();
    }

    /** Such as {@code orders at 10.0.0.7:8080 and 2 more}. */
    static String names(List<ListenerName> names, int total) {
        return names.stream().map(ListenerText::process).collect(Collectors.joining(", "))
                + (total > names.size() ? " and " + (total - names.size()) + " more" : "");
    }
}
