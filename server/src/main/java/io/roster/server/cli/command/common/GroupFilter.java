// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import picocli.CommandLine.Option;

/** The options that limit a list to a namespace or a group. */
public final class GroupFilter {

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAME",
            description = "Only this namespace. Default: ROSTER_NAMESPACE, else all.")
    public String namespace = "";

    @Option(
            names = {"-g", "--group"},
            paramLabel = "NAME",
            description = "Only this group. Default: ROSTER_GROUP, else all.")
    public String group = "";
}
