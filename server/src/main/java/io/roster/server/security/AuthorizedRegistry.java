// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security;

import io.roster.server.core.command.CommandExecutor;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.command.DurableExecutor;
import io.roster.server.core.command.RegistryCommand;
import io.roster.server.core.command.Requester;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.audit.AuditDetails;
import io.roster.server.security.audit.AuditKind;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes registry commands on behalf of callers: it authorizes each command and records in the audit log the
 * durable changes and those of operators. Thread: any.
 */
public final class AuthorizedRegistry {

    private static final Logger log = LoggerFactory.getLogger(AuthorizedRegistry.class);

    private final Registry registry;
    private final CommandExecutor executor;
    private final DurableExecutor durable;
    private final AccessControl access;

    /**
     * @param executor executes the ephemeral commands on the registry
     */
    public AuthorizedRegistry(
            Registry registry, CommandExecutor executor, DurableExecutor durable, AccessControl access) {
        this.registry = registry;
        this.executor = executor;
        this.durable = durable;
        this.access = access;
    }

    /** The requester for a caller that operates what it changes. */
    public static Requester operator(AccessControl access, Caller caller) {
        if (!access.isOn()) {
            return Requester.SERVER;
        }
        boolean operatesAll = access.authenticator().current(caller).mayEverywhere(Role.OPERATE);
        return new Requester(
                operatesAll ? Requester.Kind.SERVER_OPERATOR : Requester.Kind.NAMESPACE_OPERATOR, caller.budgetName());
    }

    /** The registry, for reading. */
    public Registry registry() {
        return registry;
    }

    public AccessControl access() {
        return access;
    }

    /**
     * Checks that a caller may execute a kind of command on a service, before the rest of the request is decoded.
     * {@link #executeIfAuthorized} checks the command itself.
     *
     * @throws RegistryException PERMISSION_DENIED or UNAUTHENTICATED
     */
    @SuppressWarnings("rawtypes") // A class literal has no type parameters.
    public void authorize(Caller caller, Class<? extends RegistryCommand> command, ServiceName service) {
        if (access.isOn()) {
            access.authorize(caller, CommandPermissions.of(command), service, command.getSimpleName());
        }
    }

    /** Executes a command if its caller may; see {@link Futures#applied}. */
    public <T extends @Nullable Object> CompletableFuture<Outcome<T>> execute(
            Caller caller, RegistryCommand<T> command) {
        return Futures.<T>applied(ack -> executeIfAuthorized(caller, command, ack));
    }

    /** Executes a command without a request key, if its caller may. */
    public <T extends @Nullable Object> void executeIfAuthorized(
            Caller caller, RegistryCommand<T> command, Ack<T> ack) {
        executeIfAuthorized(caller, command, 0, ack);
    }

    /**
     * Executes a command if its caller may; else it is refused (PERMISSION_DENIED or UNAUTHENTICATED) at once on the
     * caller's thread.
     *
     * @param requestKey see {@link CommandExecutor}; the commands of operators have none
     */
    public <T extends @Nullable Object> void executeIfAuthorized(
            Caller caller, RegistryCommand<T> command, long requestKey, Ack<T> ack) {
        execute(caller, CommandPermissions.of(command.getClass()), command, requestKey, ack);
    }

    /** Executes an operator's command for a caller with {@code write}. It must change nothing that an operator has set. */
    public <T extends @Nullable Object> void executeAsWriter(Caller caller, RegistryCommand<T> command, Ack<T> ack) {
        execute(caller, Role.WRITE, command, 0, ack);
    }

    private <T extends @Nullable Object> void execute(
            Caller caller, Role needed, RegistryCommand<T> command, long requestKey, Ack<T> ack) {
        if (access.isOn()) {
            try {
                access.authorize(caller, needed, command.service(), nameOf(command));
            } catch (RegistryException refusal) {
                ack.done(Outcome.refused(refusal));
                return;
            }
        }
        if (CommandPermissions.of(command.getClass()) != Role.OPERATE) {
            submit(
                    caller,
                    command,
                    requestKey,
                    command instanceof DurableCommand ? recorded(caller, command, ack) : ack);
            return;
        }
        Ack<T> audited = audited(caller, command, ack);
        var unused = registry.instanceNames()
                .resolve(command)
                .thenAccept(resolved -> executeEach(caller, resolved.iterator(), null, audited))
                .exceptionally(failure -> {
                    if (failure.getCause() instanceof RegistryException refusal) {
                        audited.done(Outcome.refused(refusal));
                    } else {
                        log.error("{} of {} failed", nameOf(command), command.service(), failure);
                        audited.done(Outcome.refused(RegistryException.serverFailed()));
                    }
                    return null;
                });
    }

    private <T extends @Nullable Object> void submit(
            Caller caller, RegistryCommand<T> command, long requestKey, Ack<T> ack) {
        if (command instanceof DurableCommand<T> change) {
            boolean isOperator = access.permitted(caller, Role.OPERATE).test(command.service());
            Requester by =
                    isOperator ? operator(access, caller) : new Requester(Requester.Kind.WRITER, caller.budgetName());
            durable.execute(change, by, requestKey, ack);
        } else {
            executor.execute(command, requestKey, ack);
        }
    }

    /**
     * Executes the same change for each spelling of an instance. The result is that of the first one that was found.
     *
     * @param best the outcome so far; null at the start
     */
    private <T extends @Nullable Object> void executeEach(
            Caller caller, Iterator<RegistryCommand<T>> commands, @Nullable Outcome<T> best, Ack<T> ack) {
        submit(caller, commands.next(), 0, outcome -> {
            boolean isAbsent = outcome.isRefusedWith(RegistryException.Code.NOT_FOUND);
            boolean goesOn = isAbsent || outcome.isApplied();
            Outcome<T> result = goesOn && best != null && best.isApplied() ? best : outcome;
            if (commands.hasNext() && goesOn) {
                executeEach(caller, commands, result, ack);
            } else {
                ack.done(result);
            }
        });
    }

    private <T extends @Nullable Object> Ack<T> audited(Caller caller, RegistryCommand<T> command, Ack<T> ack) {
        return outcome -> {
            access.audit()
                    .operated(
                            caller,
                            nameOf(command),
                            command.service().toString(),
                            AuditDetails.of(command),
                            outcome.text());
            ack.done(outcome);
        };
    }

    /** Applications register too often for a log line each. */
    private <T extends @Nullable Object> Ack<T> recorded(Caller caller, RegistryCommand<T> command, Ack<T> ack) {
        return outcome -> {
            access.audit()
                    .record(
                            AuditKind.CHANGE,
                            caller,
                            nameOf(command),
                            command.service().toString(),
                            AuditDetails.of(command),
                            outcome.text());
            ack.done(outcome);
        };
    }

    private static String nameOf(RegistryCommand<?> command) {
        return command.getClass().getSimpleName();
    }
}
