// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.ListenerName;
import io.roster.proto.v1.OutdatedClient;
import io.roster.proto.v1.OutdatedClientList;
import java.util.ArrayList;
import java.util.List;

/** Describes outdated clients for people. Stateless. */
public final class OutdatedText {

    private static final int MAX_LINES = 20;

    private OutdatedText() {}

    /** A clause for each of the first clients, and one for the rest. */
    public static List<String> problems(OutdatedClientList list) {
        List<String> lines = new ArrayList<>();
        list.getClientsList().stream().limit(MAX_LINES).forEach(each -> lines.add(problem(each)));
        int rest = list.getTotal() - lines.size();
        if (rest > 0) {
            lines.add("and " + (list.getTruncated() ? "at least " : "") + rest + " more; see roster config listeners");
        }
        return lines;
    }

    /** The clause for a list with silent members. */
    public static String gap(OutdatedClientList list) {
        return "outdated clients may be missing, because these servers did not respond: "
                + String.join(", ", list.getSilentMembersList());
    }

    private static String problem(OutdatedClient client) {
        String process = ListenerText.process(ListenerName.newBuilder()
                .setApp(client.getApp())
                .setGuessed(client.getGuessed())
                .setAddress(client.getAddress())
                .build());
        String config = DeliveryText.name(client.getConfig());
        return switch (client.getCause()) {
            case CAUSE_NEEDS_RESTART ->
                process + " may need a restart to use the current values of " + config + ": "
                        + String.join(", ", client.getRestartPropertiesList());
            case CAUSE_ROLLED_BACK -> process + " still has the rolled back content of " + config;
            case CAUSE_REJECTED -> process + " has rejected the current version of " + config;
            case CAUSE_PENDING, CAUSE_UNSPECIFIED, UNRECOGNIZED ->
                process + " has not confirmed the current version of " + config + " yet";
        };
    }
}
