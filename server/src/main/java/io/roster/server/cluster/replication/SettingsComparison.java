// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.proto.cluster.v1.Beacon;
import io.roster.proto.cluster.v1.FeedStart;
import io.roster.server.cluster.member.Member;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the settings that should be equal here and on another member, but are not. Confined to the loop of the link. */
final class SettingsComparison {

    private static final Logger log = LoggerFactory.getLogger(SettingsComparison.class);

    private static final String USERS = "users";

    private final Member member;
    private final LinkContext context;
    private List<String> logged = List.of();

    SettingsComparison(Member member, LinkContext context) {
        this.member = member;
        this.context = context;
    }

    /** The names of these settings, sorted. */
    List<String> differences(FeedStart start, Beacon beacon) {
        return context.config().settings().entrySet().stream()
                .filter(setting -> !isEqual(setting, start, beacon))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    void warnIfChanged(FeedStart start, Beacon beacon) {
        List<String> names = differences(start, beacon);
        if (!names.isEmpty() && !names.equals(logged)) {
            log.warn("member {} has different values for these settings: {}", member, String.join(", ", names));
        }
        logged = names;
    }

    /** A beacon has the users file that is in force now. */
    private boolean isEqual(Map.Entry<String, String> setting, FeedStart start, Beacon beacon) {
        if (setting.getKey().equals(USERS) && !beacon.getUsersDigest().isEmpty()) {
            return beacon.getUsersDigest().equals(context.usersDigest().get());
        }
        return setting.getValue().equals(start.getSettingsOrDefault(setting.getKey(), ""));
    }
}
