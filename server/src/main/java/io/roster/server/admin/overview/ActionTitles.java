// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.overview;

import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Puts the stored names of actions into words. Stateless; thread: any. */
final class ActionTitles {

    /** Other names become clear when they are split into words. */
    private static final Map<String, String> TITLES = Map.ofEntries(
            Map.entry("Config.Publish", "Publish configuration"),
            Map.entry("Config.Delete", "Delete configuration"),
            Map.entry("Config.Rollback", "Restore configuration"),
            Map.entry("Config.Import", "Import configurations"),
            Map.entry("Config.Apply", "Apply configurations"),
            Map.entry("SwapOverride", "Set override"),
            Map.entry("DeclareService", "Configure service"),
            Map.entry("PutNamespace", "Save namespace"),
            Map.entry("ResolveHeldRemovals", "Resolve suspended evictions"),
            Map.entry("StartMove", "Start migration"),
            Map.entry("StartMoveReadOnly", "Start read-only migration"),
            Map.entry("FinishMove", "Finish migration"),
            Map.entry("SendClients", "Start cut-over"),
            Map.entry("StopSending", "Stop cut-over"));

    private static final Pattern CALL = Pattern.compile("(?:\\w+\\.)?([A-Z])(\\w+)");

    private ActionTitles() {}

    /** The route of an HTTP request stays as it is. */
    static String of(String action) {
        Matcher call = CALL.matcher(action);
        if (!call.matches()) {
            return action;
        }
        return TITLES.getOrDefault(
                action, call.group(1) + call.group(2).replaceAll("[A-Z]", " $0").toLowerCase(Locale.ROOT));
    }
}
