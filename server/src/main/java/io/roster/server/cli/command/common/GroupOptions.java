// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ServiceRef;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that name the group of a service or configuration. */
public final class GroupOptions {

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Option(
            names = {"-g", "--group"},
            paramLabel = "NAME",
            description = "The group. Default: DEFAULT_GROUP.")
    private String group = "";

    /** A service of this group. */
    public ServiceRef service(String name) {
        return ServiceRef.newBuilder()
                .setName(name)
                .setNamespace(namespace.name)
                .setGroup(group)
                .build();
    }

    /** A configuration of this group. */
    public ConfigKey config(String name) {
        return ConfigKey.newBuilder()
                .setDataId(name)
                .setNamespace(namespace.name)
                .setGroup(group)
                .build();
    }
}
