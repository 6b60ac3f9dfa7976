// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.ceiling;

import io.roster.server.security.tls.TlsFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The command line of {@link CeilingServer}.
 *
 * @param port the port for the measured clients; the server also uses the next one
 * @param loops the number of event loops
 * @param isHttp whether the clients use HTTP instead of gRPC
 * @param followers the ports of other ceiling servers that receive all changes, as the other members of a cluster do
 * @param data the directory in which it keeps the recorded responses for its next start
 * @param tls the certificate and its key, or null for plain text
 */
public record CeilingOptions(
        int port,
        int loops,
        boolean isHttp,
        List<Integer> followers,
        Path data,
        @Nullable TlsFiles tls) {

    /** The distance from the port for the measured clients to the one for recorded responses and for changes. */
    public static final int UPLOAD_OFFSET = 1;

    /** The arguments that {@link #parse} reads. */
    public List<String> arguments() {
        List<String> arguments = new ArrayList<>(List.of(
                String.valueOf(port),
                String.valueOf(loops),
                String.valueOf(isHttp),
                followers.stream().map(String::valueOf).collect(Collectors.joining(",")),
                data.toString()));
        if (tls != null) {
            arguments.add(tls.certificate().toString());
            arguments.add(tls.key().toString());
        }
        return arguments;
    }

    static CeilingOptions parse(String[] arguments) {
        TlsFiles tls = arguments.length < 7
                ? null
                : new TlsFiles(Path.of(arguments[5]), Path.of(arguments[6]), null, TlsFiles.ClientAuth.NONE);
        return new CeilingOptions(
                Integer.parseInt(arguments[0]),
                Integer.parseInt(arguments[1]),
                Boolean.parseBoolean(arguments[2]),
                Stream.of(arguments[3].split(",", -1))
                        .filter(follower -> !follower.isEmpty())
                        .map(Integer::valueOf)
                        .toList(),
                Path.of(arguments[4]),
                tls);
    }
}
