// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.grpc.netty.shaded.io.netty.util.internal.logging.AbstractInternalLogger;
import io.grpc.netty.shaded.io.netty.util.internal.logging.InternalLogLevel;
import io.grpc.netty.shaded.io.netty.util.internal.logging.InternalLogger;
import java.util.function.Predicate;

/**
 * A logger of Netty that drops some lines by their first argument. It filters the two methods that Netty's frame logger
 * calls, and passes on everything else. Any thread.
 */
final class FilteredLogger extends AbstractInternalLogger {
    private static final long serialVersionUID = 1L;

    private final transient InternalLogger target;
    private final transient Predicate<Object> isDropped;

    FilteredLogger(InternalLogger target, Predicate<Object> isDropped) {
        super(target.name());
        this.target = target;
        this.isDropped = isDropped;
    }

    @Override
    public void log(InternalLogLevel level, String format, Object first, Object second) {
        if (!isDropped.test(first)) {
            target.log(level, format, first, second);
        }
    }

    @Override
    public void log(InternalLogLevel level, String format, Object... arguments) {
        if (arguments.length == 0 || !isDropped.test(arguments[0])) {
            target.log(level, format, arguments);
        }
    }

    @Override
    public boolean isTraceEnabled() {
        return target.isTraceEnabled();
    }

    @Override
    public void trace(String message) {
        target.trace(message);
    }

    @Override
    public void trace(String format, Object argument) {
        target.trace(format, argument);
    }

    @Override
    public void trace(String format, Object first, Object second) {
        target.trace(format, first, second);
    }

    @Override
    public void trace(String format, Object... arguments) {
        target.trace(format, arguments);
    }

    @Override
    public void trace(String message, Throwable failure) {
        target.trace(message, failure);
    }

    @Override
    public boolean isDebugEnabled() {
        return target.isDebugEnabled();
    }

    @Override
    public void debug(String message) {
        target.debug(message);
    }

    @Override
    public void debug(String format, Object argument) {
        target.debug(format, argument);
    }

    @Override
    public void debug(String format, Object first, Object second) {
        target.debug(format, first, second);
    }

    @Override
    public void debug(String format, Object... arguments) {
        target.debug(format, arguments);
    }

    @Override
    public void debug(String message, Throwable failure) {
        target.debug(message, failure);
    }

    @Override
    public boolean isInfoEnabled() {
        return target.isInfoEnabled();
    }

    @Override
    public void info(String message) {
        target.info(message);
    }

    @Override
    public void info(String format, Object argument) {
        target.info(format, argument);
    }

    @Override
    public void info(String format, Object first, Object second) {
        target.info(format, first, second);
    }

    @Override
    public void info(String format, Object... arguments) {
        target.info(format, arguments);
    }

    @Override
    public void info(String message, Throwable failure) {
        target.info(message, failure);
    }

    @Override
    public boolean isWarnEnabled() {
        return target.isWarnEnabled();
    }

    @Override
    public void warn(String message) {
        target.warn(message);
    }

    @Override
    public void warn(String format, Object argument) {
        target.warn(format, argument);
    }

    @Override
    public void warn(String format, Object first, Object second) {
        target.warn(format, first, second);
    }

    @Override
    public void warn(String format, Object... arguments) {
        target.warn(format, arguments);
    }

    @Override
    public void warn(String message, Throwable failure) {
        target.warn(message, failure);
    }

    @Override
    public boolean isErrorEnabled() {
        return target.isErrorEnabled();
    }

    @Override
    public void error(String message) {
        target.error(message);
    }

    @Override
    public void error(String format, Object argument) {
        target.error(format, argument);
    }

    @Override
    public void error(String format, Object first, Object second) {
        target.error(format, first, second);
    }

    @Override
    public void error(String format, Object... arguments) {
        target.error(format, arguments);
    }

    @Override
    public void error(String message, Throwable failure) {
        target.error(message, failure);
    }
}
