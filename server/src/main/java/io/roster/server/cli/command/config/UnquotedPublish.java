// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.ContentCheck;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.PublishConfigResponse;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import java.util.regex.Pattern;

/**
 * Publishes content that came from the server, for output that must not show it. A parser quotes the content in its
 * errors and warnings, so only their places remain. Stateless.
 */
final class UnquotedPublish {

    private static final Pattern FINDING = Pattern.compile("(line \\d+, column \\d+): .*", Pattern.DOTALL);

    private UnquotedPublish() {}

    static PublishConfigResponse send(Connection server, PublishConfigRequest request) {
        try {
            PublishConfigResponse response = server.configs().publish(request);
            return response.toBuilder().setCheck(unquoted(response.getCheck())).build();
        } catch (StatusRuntimeException failure) {
            String problem = String.valueOf(failure.getStatus().getDescription());
            if (!FINDING.matcher(problem).find()) {
                throw failure;
            }
            throw new CommandException(unquoted(problem) + ". Fix it, or publish it anyway with --force.");
        }
    }

    private static ContentCheck unquoted(ContentCheck check) {
        return ContentCheck.newBuilder()
                .setCheckedAs(check.getCheckedAs())
                .addAllWarnings(check.getWarningsList().stream()
                        .map(UnquotedPublish::unquoted)
                        .toList())
                .build();
    }

    private static String unquoted(String finding) {
        return FINDING.matcher(finding).replaceFirst("$1 has a problem, whose description could quote the content");
    }
}
