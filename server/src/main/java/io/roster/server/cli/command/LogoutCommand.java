// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.AuthGrpc;
import io.roster.proto.v1.CredentialWarning;
import io.roster.proto.v1.LogoutRequest;
import io.roster.proto.v1.LogoutResponse;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ConnectionOptions;
import io.roster.server.cli.command.common.SavedLogin;
import io.roster.server.cli.command.common.Table;
import io.roster.server.loop.Threads;
import io.roster.server.outcome.Futures;
import io.roster.server.security.authentication.ApiToken;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The command {@code logout}. It takes no options, because it only calls the servers of the saved login. Used by one thread. */
public final class LogoutCommand {

    public static final String DESCRIPTION =
            "Ends the saved login on all members, and deletes the saved address and token. An API token stays valid.";

    /** Longer than a server waits for its members. */
    private static final long TIMEOUT_S = 20;

    private static final int EXIT_UNCONFIRMED = 1;

    private final PrintWriter out;
    private final PrintWriter err;

    public LogoutCommand(PrintWriter out, PrintWriter err) {
        this.out = out;
        this.err = err;
    }

    /**
     * Deletes the saved login, and then ends it. So the token is gone even if the user interrupts the wait.
     *
     * @return the exit code
     * @throws IOException if the file cannot be deleted
     */
    public int run() throws IOException {
        try {
            SavedLogin saved = readIfPossible();
            Files.deleteIfExists(SavedLogin.file());
            return saved == null ? remainsValid("the saved login could not be read") : end(saved);
        } finally {
            out.flush();
            err.flush();
        }
    }

    private static @Nullable SavedLogin readIfPossible() {
        try {
            return SavedLogin.read();
        } catch (CommandException unreadable) {
            return null;
        }
    }

    private int end(SavedLogin saved) {
        if (saved.token().isEmpty()) {
            out.println("Logged out. There was no saved token.");
            return 0;
        }
        if (saved.token().startsWith(ApiToken.PREFIX)) {
            out.println("Logged out. The saved token is an API token, so it remains valid."
                    + " To revoke it, run: roster token delete NAME");
            return 0;
        }
        try {
            return report(CompletableFuture.supplyAsync(() -> call(saved), Threads.oneEach("roster-logout"))
                    .orTimeout(TIMEOUT_S, TimeUnit.SECONDS)
                    .join());
        } catch (CompletionException failure) {
            return remainsValid(reason(Futures.cause(failure), saved.server()));
        }
    }

    private static LogoutResponse call(SavedLogin saved) {
        try (Connection server = ConnectionOptions.openSaved(saved)) {
            return AuthGrpc.newBlockingStub(server.channel())
                    .withDeadlineAfter(Connection.TIMEOUT_S, TimeUnit.SECONDS)
                    .logout(LogoutRequest.newBuilder()
                            .setAccessToken(saved.token())
                            .build());
        }
    }

    private int report(LogoutResponse response) {
        String problem = response.getWarningsList().stream()
                .map(CredentialWarning::getText)
                .collect(Collectors.joining(" "));
        if (!response.getStored()) {
            return remainsValid(problem);
        }
        if (!problem.isEmpty()) {
            out.println("The saved token is deleted.");
            err.println("roster: " + Table.printable(problem));
            return EXIT_UNCONFIRMED;
        }
        out.println("Logged out. The login has ended, and its token is no longer valid.");
        return 0;
    }

    private int remainsValid(String reason) {
        out.println("The saved token is deleted, but it remains valid until it expires.");
        err.println("roster: warning: " + Table.printable(reason));
        return 0;
    }

    private static String reason(Throwable failure, String servers) {
        if (failure instanceof TimeoutException) {
            return "the server at " + servers + " has not responded within " + TIMEOUT_S + " s";
        }
        if (!(failure instanceof StatusRuntimeException rejection)) {
            return String.valueOf(failure.getMessage());
        }
        Status status = rejection.getStatus();
        if (status.getCode() == Status.Code.UNIMPLEMENTED) {
            return "the server at " + servers + " is too old to end a login; that needs Roster 0.10 or newer";
        }
        Throwable cause = status.getCause();
        return cause == null
                ? "the server at " + servers + " has not ended the login: " + status.getDescription()
                : "cannot reach the server at " + servers + " (" + cause.getMessage() + ')';
    }
}
