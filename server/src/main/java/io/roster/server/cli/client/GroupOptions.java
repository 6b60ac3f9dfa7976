// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.client;

import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ServiceRef;
import picocli.CommandLine.Option;

/** The options that name the group of a service or configuration. */
final class GroupOptions {

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAME",
            description = "The namespace. Default: public.")
    private String namespace = "";

    @Option(
            names = {"-g", "--group"},
            paramLabel = "NAME",
            description = "The group. Default: DEFAULT_GROUP.")
    private String group = "";

    /** A service of this group. */
    ServiceRef service(String name) {
        return ServiceRef.newBuilder()
                .setName(name)
                .setNamespace(namespace)
                .setGroup(group)
                .build();
    }

    /** A configuration of this group. */
    ConfigKey config(String name) {
        return ConfigKey.newBuilder()
                .setDataId(name)
                .setNamespace(namespace)
                .setGroup(group)
                .build();
    }
}
