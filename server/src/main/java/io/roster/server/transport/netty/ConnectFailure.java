// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.netty;

import io.grpc.netty.shaded.io.netty.channel.ChannelException;
import io.grpc.netty.shaded.io.netty.channel.ConnectTimeoutException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Why a connection could not be opened. The C library of Linux translates its error texts, so this goes by the error
 * number that Netty's native transport reports, or else by the type of the JDK's exception.
 */
public enum ConnectFailure {
    /** Nothing listens on the port. The JDK reports the same when the system gives up, after 3 s or much more. */
    REFUSED,
    /** The connection was accepted, and reset at once. */
    RESET,
    TIMEOUT,
    /** The host has no route, or its name is not known. */
    NO_ROUTE,
    /** This process has no file descriptors or ports left, or no permission. */
    LOCAL,
    OTHER;

    private static final Pattern NUMBER = Pattern.compile("error\\(-(\\d{1,3})\\)");

    /** Limits the search in a chain of causes. */
    private static final int MAX_CAUSES = 20;

    /** Classifies a failure by the first of its causes that is known. */
    public static ConnectFailure of(@Nullable Throwable failure) {
        return Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
                .limit(MAX_CAUSES)
                .map(ConnectFailure::ofOne)
                .filter(kind -> kind != OTHER)
                .findFirst()
                .orElse(OTHER);
    }

    private static ConnectFailure ofOne(Throwable failure) {
        String text = String.valueOf(failure.getMessage());
        Matcher number = NUMBER.matcher(text);
        if (failure instanceof ConnectTimeoutException) {
            return TIMEOUT;
        } else if (failure instanceof NoRouteToHostException
                || failure instanceof UnknownHostException
                || failure instanceof UnresolvedAddressException) {
            return NO_ROUTE;
        } else if (number.find()) {
            return ofNumber(Integer.parseInt(number.group(1)));
        } else if (failure instanceof BindException || failure instanceof ChannelException) {
            return LOCAL;
        }
        return failure instanceof ConnectException ? REFUSED : ofText(text);
    }

    private static ConnectFailure ofNumber(int errno) {
        return switch (errno) {
            case 111 -> REFUSED;
            case 104 -> RESET;
            case 110 -> TIMEOUT;
            // EINVAL of a blackhole route, ENETDOWN, ENETUNREACH, EHOSTDOWN and EHOSTUNREACH.
            case 22, 100, 101, 112, 113 -> NO_ROUTE;
            // EPERM, EACCES, ENFILE, EMFILE and EADDRNOTAVAIL.
            case 1, 13, 23, 24, 99 -> LOCAL;
            default -> OTHER;
        };
    }

    /** The JDK has no types for these. Its transport serves mainly macOS and Windows, where it has English texts. */
    private static ConnectFailure ofText(String text) {
        if (text.contains("reset")) {
            return RESET;
        }
        return text.contains("not permitted") || text.contains("Too many open files") ? LOCAL : OTHER;
    }
}
