// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.Limits;
import io.roster.server.transport.PartialMessageBudget;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** Generates {@code server/docs/configuration.md} from {@link Setting} and fails if the committed file differs. */
class ConfigurationDocTest {

    private static final Path FILE = Path.of("docs", "configuration.md");
    private static final String WRITE = "roster.docs.write";
    private static final String COMMAND = """
        ./mvnw -q test -pl server -am -Dtest=ConfigurationDocTest \\
          -Dsurefire.failIfNoSpecifiedTests=false -Droster.docs.write=true\
        """;

    private static final String INTRODUCTION = """
        # Configuration

        This file is generated from `Setting.java`. To write it again after a change, run

        ```sh
        %s
        ```

        Each setting can be given in three ways. If it is given more than once, the first of these applies:

        1. an option: `--grpc-port 9848`
        2. an environment variable: `ROSTER_GRPC_PORT=9848`
        3. a line of the configuration file: `grpc-port=9848`. The option `--config FILE` or the variable `ROSTER_CONFIG`
           names this file.

        The server checks all values when it starts. If a value is invalid, it prints one line with the setting, the value
        and the expected values, and exits with code 2. A boolean option without a value means `true`: `--insecure`.

        Names of settings from earlier versions still work. The server then logs a warning with the present name, and also
        warns of variables that begin with `ROSTER_` and belong to no setting. It ignores the ones that Kubernetes sets for
        a Service with the name `roster`, such as `ROSTER_PORT=tcp://10.0.0.1:8848`.

        If a request exceeds a limit, the server refuses this request with the name and the value of the limit. The
        `GetServer` call of `roster.v1.Operator` shows the limits in force and the number of refused requests.
        """.formatted(COMMAND);

    @Test
    void theCommittedFileMatchesTheSettings() throws IOException {
        String expected = document();
        if (Boolean.getBoolean(WRITE)) {
            Files.createDirectories(FILE.getParent());
            Files.writeString(FILE, expected);
        }
        assertThat(FILE).as("stale; write it again with: %s", COMMAND).hasContent(expected);
    }

    private static String document() {
        StringBuilder text = new StringBuilder(INTRODUCTION);
        for (Setting.Group group : Setting.Group.values()) {
            text.append("\n## ").append(group.title()).append("\n\n");
            text.append("| option | default | values | meaning |\n|---|---|---|---|\n");
            Arrays.stream(Setting.values())
                    .filter(setting -> setting.group() == group)
                    .forEach(setting -> text.append(row(
                            "`--" + setting.key() + '`',
                            setting.defaultText(),
                            setting.range() + unit(setting),
                            setting.description())));
        }
        text.append("\n## Fixed limits\n\nThese limits have no setting.\n\n| limit | value |\n|---|---|\n");
        fixedLimits().forEach(text::append);
        return text.toString();
    }

    private static String row(String... cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }

    private static String unit(Setting setting) {
        return switch (setting.type().label()) {
            case "MS", "BYTES", "CHARACTERS" -> ' ' + setting.type().label().toLowerCase(Locale.ROOT);
            default -> "";
        };
    }

    private static List<String> fixedLimits() {
        String grpc = "transport.grpc.GrpcEndpoint";
        String keepAlive = "transport.grpc.KeepAlive";
        String logins = "security.LoginService";
        return List.of(
                row("length of an instance's IP address or host name", number(Limits.IP_LENGTH) + " characters"),
                row("weight of an instance", "0 to " + constant("core.model.Limits", "MAX_WEIGHT")),
                row(
                        "messages of one stream that are handled but not yet answered",
                        constant("transport.grpc.GrpcOutboundStream", "WINDOW")
                                + "; the server reads further ones when the client has read its answers"),
                row("concurrent calls on one gRPC connection", constant(grpc, "MAX_CALLS_PER_CONNECTION")),
                row(
                        "time after which a new gRPC connection without a call is closed",
                        constant(grpc, "MAX_IDLE_S") + " s"),
                row(
                        "length of a request without credentials, if authentication is on",
                        number(PartialMessageBudget.PUBLIC_BYTES) + " bytes"),
                row(
                        "memory of a port for requests that contain their credentials in a form or a Nacos message,"
                                + " until these are checked",
                        number(PartialMessageBudget.UNKNOWN_BYTES) + " bytes"),
                row("elements of a gRPC message", constant("transport.grpc.ElementLimit", "MAX_ELEMENTS")),
                row(
                        "different views (clusters, only healthy ones) of one service",
                        constant("push.Outbox", "MAX_VIEWS") + " in one stream, "
                                + constant("push.ServiceFeed", "MAX_VIEWS") + " on one event loop"),
                row(
                        "patterns that Nacos 3.x clients watch",
                        constant("protocol.nacos.grpc.FuzzyWatchIndex", "MAX_PATTERNS") + ", "
                                + constant("protocol.nacos.grpc.FuzzyWatchIndex", "MAX_PATTERNS_PER_CLIENT")
                                + " of one client"),
                row(
                        "health watches on one gRPC connection",
                        constant("transport.grpc.HealthService", "MAX_WATCHES_PER_CONNECTION")),
                row(
                        "calls that a client cancels on one gRPC connection",
                        constant(grpc, "MAX_RESETS") + " in " + constant(grpc, "RESETS_WINDOW_S")
                                + " s; then the server closes the connection"),
                row(
                        "time between two keepalive pings of a gRPC client",
                        "at least " + constant(grpc, "MIN_CLIENT_PING_MS")
                                + " ms; if a client pings more often, the server closes the connection"),
                row(
                        "answer to a keepalive ping of the server",
                        "within " + constant(keepAlive, "PING_TIMEOUT_S")
                                + " s; the server pings a connection on which nothing has arrived for "
                                + constant(keepAlive, "PING_AFTER_S") + " s"),
                row(
                        "messages that `--max-partial-message-bytes` never refuses",
                        "up to " + number(PartialMessageBudget.SMALL_BYTES) + " bytes"),
                row(
                        "parameters of an HTTP request",
                        constant("transport.http.FormDecoder", "MAX_PAIRS") + " different names"),
                row("length of a password", constant("security.Passwords", "MAX_BYTES") + " bytes"),
                row(
                        "failed logins",
                        constant(logins, "FAILURES_OF_USER")
                                + " for one user from one IP address (IPv6: one /64 network), "
                                + constant(logins, "FAILURES_OF_ADDRESS")
                                + " from one IP address; one more is allowed every "
                                + constant(logins, "REFILL_MS") + " ms"),
                row("size of the users file", constant("security.UsersFile", "MAX_BYTES") + " bytes"),
                row("size of a certificate or key file", constant("security.tls.PemFile", "MAX_BYTES") + " bytes"));
    }

    /** Reads a private constant, so that the documentation cannot differ from the code. */
    private static String constant(String type, String name) {
        try {
            Field field = Class.forName("io.roster.server." + type).getDeclaredField(name);
            field.setAccessible(true);
            return number((Number) field.get(null));
        } catch (ReflectiveOperationException renamed) {
            throw new LinkageError("no constant " + type + '.' + name + "; update this test", renamed);
        }
    }

    private static String number(Number value) {
        return String.format(Locale.ROOT, "%,d", value.longValue());
    }
}
