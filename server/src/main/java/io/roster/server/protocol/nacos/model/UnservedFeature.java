// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.model;

import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What Nacos 3 offers besides discovery and configuration, and Roster does not. */
public enum UnservedFeature {
    /**
     * Nacos keeps its data as configurations and services in these groups (ai/constant/Constants.java). Its group
     * "agent" is left out: applications use that name too, and each agent also has an entry in "agent-version".
     */
    AI(
            "ai",
            MigrationText.AI_REGISTRY,
            Set.of(
                    "mcp-server",
                    "mcp-server-versions",
                    "mcp-tools",
                    "mcp-resources",
                    "mcp-endpoints",
                    "agent-version",
                    "agent-endpoints")),

    LOCK("lock", MigrationText.LOCKS, Set.of());

    private final String module;
    private final MigrationText text;

    @SuppressWarnings("ImmutableEnumChecker") // From Set.of.
    private final Set<String> groups;

    UnservedFeature(String module, MigrationText text, Set<String> groups) {
        this.module = module;
        this.text = text;
        this.groups = groups;
    }

    /** The feature of a connection with this label "module" (Nacos's RemoteConstants); null if Roster serves it. */
    public static @Nullable UnservedFeature ofModule(String module) {
        return Arrays.stream(values())
                .filter(each -> each.module.equals(module))
                .findAny()
                .orElse(null);
    }

    /** The feature that keeps its data in a group, or null. */
    public static @Nullable UnservedFeature ofGroup(String group) {
        return Arrays.stream(values())
                .filter(each -> each.groups.contains(group))
                .findAny()
                .orElse(null);
    }

    /** Its name in a message. */
    public Sentence text() {
        return text.of();
    }
}
