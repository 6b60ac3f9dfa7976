// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.GetServerRequest;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.cli.command.config.ConfigServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A token that is renewed while a command runs. */
class TokenFileTest {

    @Test
    void eachCallSendsTheLastTokenThatTheFileHad(@TempDir Path folder) throws IOException {
        GetServerRequest request = GetServerRequest.getDefaultInstance();
        try (ConfigServer server = new ConfigServer(folder)) {
            Path file = Files.writeString(folder.resolve("renewed"), "expired");
            String[] arguments =
                    server.arguments("renewed", "status").stream().skip(1).toArray(String[]::new);
            CommandLine parser = ClientCommands.parser("status");
            parser.parseArgs(arguments);
            ConnectionOptions options = parser.<ServerCommand>getCommand().connection;
            try (Connection connection = options.open()) {
                OperatorGrpc.OperatorBlockingStub operator = connection.operator();
                assertThatThrownBy(() -> operator.getServer(request)).hasMessageContaining("UNAUTHENTICATED");
                for (String content : List.of(Files.readString(folder.resolve("admin")), "", "no token")) {
                    Files.writeString(file, content);
                    assertThat(operator.getServer(request).getVersion()).isNotEmpty();
                }
            }
            Files.delete(file);
            try (Connection reconnected = options.open()) {
                assertThat(reconnected.operator().getServer(request).getVersion())
                        .isNotEmpty();
            }
            assertThat(server.run("renewed", 1, "status")).contains(file.toString());
        }
    }
}
