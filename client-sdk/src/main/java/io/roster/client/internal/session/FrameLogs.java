// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.WriteBufferWaterMark;
import io.grpc.netty.shaded.io.netty.util.internal.logging.InternalLogger;
import io.grpc.netty.shaded.io.netty.util.internal.logging.InternalLoggerFactory;
import java.lang.reflect.Method;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Keeps the HTTP/2 frames of Roster's connections out of the log. At DEBUG, gRPC logs all headers and the first 64 bytes
 * of each data frame, and so tokens, passwords and decrypted secrets.
 *
 * <p>gRPC has no setting for that, but it asks Netty's logger factory for the frame logger of each connection. So this
 * class wraps that factory once. All other loggers, and the frames of the application's own connections, stay as the
 * application has set them up. Any thread.
 */
final class FrameLogs extends InternalLoggerFactory {
    private static final String FRAME_LOGGER = ".grpc.netty.NettyClientHandler";

    /** Marks a connection by its identity. It has Netty's default values; gRPC passes only options to a connection. */
    private static final WriteBufferWaterMark MARK =
            new WriteBufferWaterMark(WriteBufferWaterMark.DEFAULT.low(), WriteBufferWaterMark.DEFAULT.high());

    static {
        try {
            setDefaultFactory(new FrameLogs(getDefaultFactory()));
        } catch (NoSuchMethodException | RuntimeException inaccessible) {
            LoggerFactory.getLogger(FrameLogs.class)
                    .warn("cannot keep credentials out of gRPC's log; keep its level at INFO or above", inaccessible);
        }
    }

    private final InternalLoggerFactory wrapped;

    /** It is protected, so a subclass cannot call it on another factory. */
    private final Method newInstance;

    private FrameLogs(InternalLoggerFactory wrapped) throws NoSuchMethodException {
        this.wrapped = wrapped;
        newInstance = InternalLoggerFactory.class.getDeclaredMethod("newInstance", String.class);
        newInstance.setAccessible(true);
    }

    /** Hides the frames of the connections of this channel. */
    static NettyChannelBuilder hide(NettyChannelBuilder channel) {
        return channel.withOption(ChannelOption.WRITE_BUFFER_WATER_MARK, MARK);
    }

    @Override
    protected InternalLogger newInstance(String name) {
        try {
            InternalLogger logger = (InternalLogger) Objects.requireNonNull(newInstance.invoke(wrapped, name));
            return name.endsWith(FRAME_LOGGER) ? new FilteredLogger(logger, FrameLogs::isHidden) : logger;
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException("cannot create the logger " + name, failure);
        }
    }

    /** Netty's Http2FrameLogger begins each line with the connection. */
    @SuppressWarnings("ReferenceEquality")
    private static boolean isHidden(@Nullable Object firstArgument) {
        return firstArgument instanceof Channel connection
                && connection.config().getWriteBufferWaterMark() == MARK;
    }
}
