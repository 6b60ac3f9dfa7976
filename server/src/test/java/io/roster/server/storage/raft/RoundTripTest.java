// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.storage.v1.StoredCommand;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.HistoryLimits;
import io.roster.server.core.command.DrainCommand;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.command.NamespaceCommand;
import io.roster.server.security.authentication.AccountCommand;
import io.roster.server.security.authentication.UserRole;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.Role;
import io.roster.server.storage.format.AccountMapper;
import io.roster.server.storage.format.ConfigMapper;
import io.roster.server.storage.format.TrafficMapper;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The log loses no field of any command. A new kind of command, or a new component of one, is tested without a change here. */
class RoundTripTest {

    private static final int ROUNDS = 40;

    static Stream<Class<?>> kinds() {
        return Stream.concat(
                Stream.of(DurableCommand.class, NamespaceCommand.class, AccountCommand.class, ConfigCommand.class)
                        .flatMap(type -> Stream.of(type.getPermittedSubclasses())),
                Stream.of(DrainCommand.class));
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void aCommandIsDecodedAsItWasSubmitted(Class<?> kind) throws Exception {
        RandomValues values = new RandomValues(new Random(1));
        for (int round = 0; round < ROUNDS; round++) {
            Object command = values.of(kind);

            assertThat(afterTheLog(command, values)).usingRecursiveComparison().isEqualTo(command);
        }
    }

    @Test
    void theLogCannotGrantSecrets() {
        UserRole role = new UserRole("readers", List.of(new Grant(Role.READ, "dev", Grant.Scope.ALL, "", true)), 0);

        assertThat(AccountMapper.role(AccountMapper.stored(role)).grants())
                .singleElement()
                .matches(grant -> !grant.hasSecrets());
    }

    private static Object afterTheLog(Object command, RandomValues values)
            throws IOException, ReflectiveOperationException {
        if (command instanceof DurableCommand<?> service) {
            return CommandMapper.command(read(CommandMapper.stored(service)));
        } else if (command instanceof NamespaceCommand namespace) {
            return CommandMapper.namespaceCommand(read(CommandMapper.stored(namespace)));
        } else if (command instanceof AccountCommand account) {
            return CommandMapper.accountCommand(read(CommandMapper.stored(account)));
        } else if (command instanceof DrainCommand drain) {
            return TrafficMapper.command(read(CommandMapper.stored(drain)).getDrain());
        }
        HistoryLimits limits = (HistoryLimits) values.of(HistoryLimits.class);
        StoredCommand stored = read(CommandMapper.stored((ConfigCommand) command, limits));
        assertThat(ConfigMapper.limits(stored.getConfig())).isEqualTo(limits);
        return ConfigMapper.command(stored.getConfig());
    }

    private static StoredCommand read(StoredCommand.Builder command) throws IOException {
        return CommandBytes.parse(CommandBytes.entry(command));
    }
}
