// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.mirror;

import io.roster.proto.v1.MoveStatus;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Text;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides whether a migration may finish without force. Stateless. */
final class FinishChecker {

    private FinishChecker() {}

    /**
     * Throws FAILED_PRECONDITION with the first reason against it. Waits for the source.
     *
     * @param mirror null if that of this server has not started
     */
    static void check(MoveStatus status, @Nullable SourceMirror mirror) {
        checkKnown("the number of clients there", status.getClientsThereUnknown());
        checkKnown("the number of clients here", status.getClientsHereUnknown());
        if (status.getClientsThere() > 0 && status.getClientsHere() > 0) {
            throw RegistryException.precondition(
                    MigrationText.CLIENTS_ON_BOTH_SIDES.of(status.getClientsThere(), status.getClientsHere()));
        }
        Moves.checkEqual(status, false);
        Source source = mirror == null ? null : mirror.source();
        if (mirror == null || source == null) {
            throw RegistryException.precondition(MigrationText.SOURCE_UNREACHABLE.of());
        }
        // The status may be older than the newest client.
        OwnSide own = mirror.own();
        ClientSource.Usage missing = UsedNames.find(
                source,
                key -> mirror.has(key.namespace())
                        && own.versions(own.configs().configs().find(key)).isEmpty(),
                service -> mirror.has(service.namespace()) && !own.registry().exists(service));
        checkKnown("what the clients there use", missing.unknown());
        missing.configs().forEach(mirror::onConfig);
        missing.services().forEach(mirror::onService);
        Stream.concat(missing.configs().stream(), missing.services().stream())
                .findAny()
                .ifPresent(name -> {
                    throw RegistryException.precondition("clients there use " + Text.shown(name.toString())
                            + ", which has not been copied yet (expected: no difference, or force)");
                });
    }

    private static void checkKnown(String what, String whyUnknown) {
        if (!whyUnknown.isEmpty()) {
            throw RegistryException.precondition(
                    what + " is unknown: " + whyUnknown + " (expected: force, after you have checked it yourself)");
        }
    }
}
