// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import static io.roster.server.cli.Reference.constant;
import static io.roster.server.cli.Reference.number;
import static io.roster.server.cli.Reference.row;

import io.roster.server.core.model.Limits;
import io.roster.server.settings.Setting;
import io.roster.server.transport.PartialMessageBudget;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Generates {@code server-settings.md}. */
final class SettingsPage {

    private static final String INTRODUCTION = """
        # Server settings

        You can give each setting of `roster server` in three ways, in this order of precedence:

        1. An option: `--grpc-port 9848`. A boolean option without a value means `true`: `--insecure`.
        2. An environment variable: `ROSTER_GRPC_PORT=9848`.
        3. A line in the settings file: `grpc-port=9848`. Name the file with `--config FILE` or `ROSTER_CONFIG`.

        A [duration](commands.md#durations-times-and-addresses) may name its unit, as in `--shutdown-grace 30s`. A bare number
        has the unit in the tables below.

        The server validates all values at startup. If one is invalid, it prints the setting, the value and the expected
        values, and [exits with code 2](exit-codes.md).

        The server warns about unknown variables that begin with `ROSTER_`. It ignores those that Kubernetes sets for a Service
        named `roster`, such as `ROSTER_PORT=tcp://10.0.0.1:8848`.

        If a request exceeds a limit, the server rejects it with the name and value of that limit. `roster call GetServer`
        shows the effective limits and the number of rejected requests.
        """;

    private SettingsPage() {}

    static String text() {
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

    private static String unit(Setting setting) {
        return switch (setting.type().label()) {
            case "MS", "BYTES", "CHARACTERS" -> ' ' + setting.type().label().toLowerCase(Locale.ROOT);
            default -> "";
        };
    }

    private static List<String> fixedLimits() {
        String grpc = "transport.grpc.GrpcEndpoint";
        String keepAlive = "transport.grpc.KeepAlive";
        String logins = "security.authentication.PasswordChecks";
        return List.of(
                row("length of an instance's IP address or host name", number(Limits.IP_LENGTH) + " characters"),
                row("weight of an instance", "0 to " + constant("core.model.Limits", "MAX_WEIGHT")),
                row(
                        "messages of one stream that are waiting for their response",
                        constant("transport.grpc.GrpcOutboundStream", "WINDOW")
                                + "; the server reads further ones when the client has read its responses"),
                row("concurrent calls on one gRPC connection", constant(grpc, "MAX_CALLS_PER_CONNECTION")),
                row(
                        "time after which a new gRPC connection without a call is closed",
                        constant(grpc, "MAX_IDLE_S") + " s"),
                row(
                        "size of a request without credentials, if authentication is on",
                        number(PartialMessageBudget.PUBLIC_BYTES) + " bytes"),
                row(
                        "memory of a port for requests that contain their credentials in a form or a Nacos message,"
                                + " until these are checked",
                        number(PartialMessageBudget.UNKNOWN_BYTES) + " bytes"),
                row("elements of a gRPC message", constant("transport.grpc.ElementLimit", "MAX_ELEMENTS")),
                row(
                        "different views (clusters, metadata, only healthy ones) of one service",
                        constant("push.SubscriptionLimits", "MAX_VIEWS") + " in one stream, "
                                + constant("push.ServiceFeed", "MAX_VIEWS") + " on one event loop, "
                                + constant("push.ServiceFeed", "MAX_VIEWS_OF_ONE")
                                + " of these for one account or host"),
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
                        "response to a keepalive ping of the server",
                        "within " + constant(keepAlive, "PING_TIMEOUT_S")
                                + " s; the server pings a connection on which nothing has arrived for "
                                + constant(keepAlive, "PING_AFTER_S") + " s"),
                row(
                        "messages that `--max-partial-message-bytes` never rejects",
                        "up to " + number(PartialMessageBudget.SMALL_BYTES) + " bytes"),
                row(
                        "parameters of an HTTP request",
                        constant("transport.http.FormDecoder", "MAX_PAIRS") + " different names"),
                row("length of a password", constant("security.authentication.Passwords", "MAX_BYTES") + " bytes"),
                row(
                        "failed logins",
                        constant(logins, "FAILURES_OF_USER")
                                + " for one user from one IP address (IPv6: one /64 network), "
                                + constant(logins, "FAILURES_OF_ADDRESS")
                                + " from one IP address; one more is allowed every "
                                + constant(logins, "REFILL_MS") + " ms"),
                row("size of the users file", constant("security.authentication.UsersFile", "MAX_BYTES") + " bytes"),
                row("size of a certificate or key file", constant("security.tls.PemFile", "MAX_BYTES") + " bytes"));
    }
}
