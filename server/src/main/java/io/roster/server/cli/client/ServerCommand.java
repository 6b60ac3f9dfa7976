// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.client;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.PrintWriter;
import java.util.HexFormat;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that asks a running server. Used by one thread. */
@Command(mixinStandardHelpOptions = true)
public abstract class ServerCommand {

    /** The exit code if the server has refused the command or cannot be reached. */
    private static final int EXIT_REFUSED = 1;

    @Mixin
    private final ConnectionOptions connection = new ConnectionOptions();

    @Option(names = "--json", description = "Print the answer of the server as JSON, as the gRPC API defines it.")
    private boolean isJson;

    /** Sends the requests and prints the answers. */
    abstract void run(Connection server, PrintWriter out);

    /**
     * Connects to the server and runs the command.
     *
     * @return the exit code
     */
    public final int execute(PrintWriter out, PrintWriter err) {
        try (Connection server = connection.open()) {
            run(server, out);
            return 0;
        } catch (StatusRuntimeException refusal) {
            err.println("roster: " + Table.printable(text(refusal)));
            return EXIT_REFUSED;
        } catch (UnusableOptionException unusable) {
            err.println("roster: " + Table.printable(String.valueOf(unusable.getMessage())));
            return EXIT_REFUSED;
        } finally {
            out.flush();
            err.flush();
        }
    }

    private String text(StatusRuntimeException refusal) {
        Status status = refusal.getStatus();
        String text = status.getDescription() == null ? "" : ": " + status.getDescription();
        Throwable cause = status.getCause();
        String detail = cause == null || cause.getMessage() == null ? "" : " (" + cause.getMessage() + ')';
        String code = status.getCode().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        return status.getCode() == Status.Code.UNAVAILABLE
                ? "cannot reach the server at " + connection.address() + text + detail
                : code + text;
    }

    /** Whether answers are printed as JSON. */
    final boolean isJson() {
        return isJson;
    }

    /** A message as JSON in one line or, for people, in several ones. */
    static String json(MessageOrBuilder message, boolean isOneLine) {
        try {
            JsonFormat.Printer printer = JsonFormat.printer();
            return escaped((isOneLine ? printer.omittingInsignificantWhitespace() : printer).print(message));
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
}
