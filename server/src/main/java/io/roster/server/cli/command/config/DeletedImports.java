// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.ImportConfigsRequest;
import io.roster.proto.v1.ImportedConfig;
import io.roster.proto.v1.ListConfigsRequest;
import io.roster.proto.v1.ListDeletedConfigsResponse;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import java.util.HashSet;
import java.util.Set;

/**
 * Keeps {@code config import --existing skip} from restoring deleted configurations, as a server of 0.9 would. Only
 * operators may ask for a server's version, so a dry run shows what it does. Stateless.
 */
final class DeletedImports {

    private DeletedImports() {}

    static void checkNoneIsRestored(Connection server, ImportConfigsRequest request) {
        Set<String> deleted = deleted(server, request.getNamespace());
        if (deleted.isEmpty()) {
            return;
        }
        ImportConfigsRequest dryRun = request.toBuilder().setCheckOnly(true).build();
        for (ImportedConfig each : server.configs().import_(dryRun).getConfigsList()) {
            String name = ConfigCopy.path(each.getKey());
            if (each.getEffect() == ImportedConfig.Effect.EFFECT_ADDED && deleted.contains(name)) {
                throw new CommandException("nothing was imported, because " + name + " was deleted, and a server of 0.9"
                        + " would restore it. Upgrade the server, or remove it from the file");
            }
        }
    }

    private static Set<String> deleted(Connection server, String namespace) {
        Set<String> names = new HashSet<>();
        ListConfigsRequest.Builder request = ListConfigsRequest.newBuilder()
                .setNamespace(namespace.isEmpty() ? "public" : namespace)
                .setLinearizable(true);
        do {
            ListDeletedConfigsResponse page = server.configs().listDeleted(request.build());
            page.getConfigsList()
                    .forEach(
                            each -> names.add(ConfigCopy.path(each.getDeletion().getKey())));
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        return names;
    }
}
