// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.SealRequest;
import io.roster.proto.v1.SealResponse;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.GroupOptions;
import io.roster.server.cli.command.common.InputFile;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import io.roster.server.cli.command.common.Terminal;
import io.roster.server.config.ConfigRules;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code secret seal}. The value is never an argument, which other users and the shell's history see. */
@Command(description = "Encrypts a value from standard input or a prompt, for use in a configuration.")
public final class SealCommand extends ServerCommand {

    @Parameters(
            paramLabel = "CONFIG",
            description = "The configuration that may contain the value, or a prefix such as 'orders-*'."
                    + " For the whole namespace: '*' -g '*'.")
    private String name = "";

    @Mixin
    private final GroupOptions group = new GroupOptions();

    @Option(names = "--raw", description = "Keep a final line break and a byte order mark of the input.")
    private boolean isRaw;

    @Override
    protected void run(Connection server, PrintWriter out) throws IOException {
        SealRequest request = scope().setValue(readValue()).build();
        SealResponse response = server.secrets().seal(request);
        warnOfCharacters(request.getValue());
        print(response, response.getSealed(), out);
    }

    private SealRequest.Builder scope() {
        ConfigKey key = group.config(name);
        String path = (key.getGroup().isEmpty() ? "DEFAULT_GROUP" : key.getGroup()) + '/' + name;
        SealRequest.Builder request = SealRequest.newBuilder().setNamespace(key.getNamespace());
        if (path.equals("*/*")) {
            return request.setPrefix("*");
        } else if (!path.matches("[^*/]+/[^*/]*[^/]")) {
            throw invocation.wrong("scope: " + Table.printable(path)
                    + " (expected: a name or a prefix with a final *, and the group in -g)");
        }
        return path.endsWith("*") ? request.setPrefix(path.substring(0, path.length() - 1)) : request.setConfig(path);
    }

    private String readValue() throws IOException {
        if (Terminal.isInteractive()) {
            invocation.warnOfIgnored("at a prompt", "--raw");
            return Terminal.password("Value (one line)");
        }
        String input = InputFile.standardInput().readText();
        return isRaw ? input : input.replaceAll("\\A\uFEFF|\r?\n\\z", "");
    }

    /** Only here can the author learn of these: afterwards the value is hidden. */
    private void warnOfCharacters(String value) {
        if (value.contains("${") || value.contains("#{")) {
            invocation.warn("Spring treats ${...} in a value as a placeholder, and #{...} as an expression");
        }
        if (!isRaw && !value.equals(value.strip())) {
            invocation.warn("the value begins or ends with white space, which is kept");
        }
        if (ConfigRules.typeOf(name) == null && !value.matches("[\\w+/=.-]*")) {
            invocation.warn("special characters are escaped only if the configuration's type or name says"
                    + " yaml, json, properties, toml or xml");
        }
    }
}
