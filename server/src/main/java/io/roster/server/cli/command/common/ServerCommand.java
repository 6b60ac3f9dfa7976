// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.server.files.PrivateFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that asks a running server. Used by one thread. */
@Command(sortOptions = false, abbreviateSynopsis = true, usageHelpWidth = 100)
public abstract class ServerCommand {

    public static final int PAGE = 1_000;

    /** The exit code if the server has refused the command or cannot be reached. */
    private static final int EXIT_REFUSED = 1;

    @Mixin
    public final ConnectionOptions connection = new ConnectionOptions();

    @Mixin
    public final Invocation invocation = new Invocation();

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    boolean isHelp;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "json or yaml: print the server's response in this format, with the fields of the gRPC API.")
    private @Nullable Format format;

    @Option(names = "--json", description = "Same as -o json.")
    private boolean isJson;

    private enum Format {
        json,
        yaml
    }

    /** Sends the requests and prints the answers. */
    protected abstract void run(Connection server, PrintWriter out) throws IOException;

    /**
     * Connects to the server and runs the command.
     *
     * @return the exit code
     */
    public final int execute(PrintWriter out, PrintWriter err) {
        invocation.warnOfReplaced();
        if (connection.logsIn()) {
            invocation.warnOfIgnored("with --user or ROSTER_USER", "--token-file");
        }
        if (format == Format.yaml) {
            invocation.warnOfIgnored("with -o yaml", "--json");
        }
        try (Connection server = connection.open()) {
            server.warnOfStaleReads(invocation::warn);
            runExplainingNotFound(server, format == Format.yaml ? new YamlOutput(out) : out);
            return 0;
        } catch (StatusRuntimeException refusal) {
            err.println("roster: " + Table.printable(text(refusal)));
            return EXIT_REFUSED;
        } catch (IOException unusable) {
            err.println("roster: " + Table.printable(PrivateFiles.problem(unusable)));
            return EXIT_REFUSED;
        } catch (CommandException unusable) {
            err.println("roster: " + Table.printable(String.valueOf(unusable.getMessage())));
            return unusable.exitCode();
        } finally {
            out.flush();
            err.flush();
        }
    }

    private void runExplainingNotFound(Connection server, PrintWriter out) throws IOException {
        try {
            run(server, out);
        } catch (StatusRuntimeException failure) {
            throw failure.getStatus().getCode() == Status.Code.NOT_FOUND ? explained(failure, server) : failure;
        } catch (CommandException failure) {
            throw failure.isNotFound() ? explained(failure, server) : failure;
        } finally {
            out.flush();
        }
    }

    private RuntimeException explained(RuntimeException notFound, Connection server) {
        // The member's state matters for the command's own reads, not for those of a hint.
        server.warnOfStaleReads(warning -> {});
        return explainNotFound(server)
                .<RuntimeException>map(CommandException::new)
                .orElse(notFound);
    }

    /** Says that what the arguments name is missing, and where it does exist. Empty if it is not missing. */
    protected final Optional<String> explainNotFound(Connection server) {
        return new NotFound(server, invocation).explanation();
    }

    private String text(StatusRuntimeException refusal) {
        Status status = refusal.getStatus();
        String text = status.getDescription() == null ? "" : ": " + status.getDescription();
        Throwable cause = status.getCause();
        String detail = cause == null || cause.getMessage() == null ? "" : " (" + cause.getMessage() + ')';
        String code = status.getCode().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        if (status.getCode() == Status.Code.UNAUTHENTICATED) {
            return code + text + "; log in with roster login --user NAME, or with roster login --sso";
        }
        if (status.getCode() == Status.Code.UNIMPLEMENTED) {
            return code + text + "; the server may be too old for this command";
        }
        if (status.getCode() == Status.Code.FAILED_PRECONDITION && status.getDescription() != null) {
            // The name of this code would mean nothing to the user.
            return status.getDescription();
        }
        boolean isCut = text.contains("Network closed") || text.contains("http2 exception");
        if (cause == null && !isCut) {
            return code + text;
        }
        return "cannot reach the server at " + connection.address() + text + detail
                + (isCut ? "; if the server uses TLS, add --tls or --ca" : "");
    }

    /** Fails if the answer lacks what some servers of the cluster know. */
    protected static void requireComplete(String problem) {
        if (!problem.isEmpty()) {
            throw new CommandException("this may be incomplete: " + problem);
        }
    }

    /** Whether the command must print JSON. That includes {@code -o yaml}, for which {@link YamlOutput} converts it. */
    public final boolean isJson() {
        return isJson || format != null;
    }

    /** A message as JSON in one line or, for people, in several ones. */
    public static String json(MessageOrBuilder message, boolean isOneLine) {
        try {
            JsonFormat.Printer printer = JsonFormat.printer();
            return escaped((isOneLine ? printer.omittingInsignificantWhitespace() : printer)
                    .print(CodedFields.without(message)));
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** The same values without characters that could control the terminal. Clients can register such texts. */
    private static String escaped(String json) {
        StringBuilder safe = new StringBuilder(json.length());
        json.codePoints().forEach(character -> {
            if (character == '\n' || !Table.isControl(character)) {
                safe.appendCodePoint(character);
                return;
            }
            for (char unit : Character.toChars(character)) {
                safe.append("\\u").append(HexFormat.of().toHexDigits(unit));
            }
        });
        return safe.toString();
    }

    /** Prints the answer as JSON if that was asked for, else the text. */
    public final void print(MessageOrBuilder answer, String text, PrintWriter out) {
        out.println(isJson() ? json(answer, true) : Table.printable(text));
    }

    /** Prints the answer as JSON if that was asked for, else the table. */
    public final void print(MessageOrBuilder answer, Table table, PrintWriter out) {
        if (isJson()) {
            out.println(json(answer, true));
        } else {
            table.print(out);
        }
    }
}
