// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.settings;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.net.InetSocketAddress;

/** A port that cannot be bound. The message has the port, the reason and the settings that change the port. */
public final class BindFailedException extends IOException {

    private static final long serialVersionUID = 1L;

    public BindFailedException(InetSocketAddress address, Setting setting, Exception failure) {
        super(
                "cannot listen on " + address.getHostString() + " port " + address.getPort() + ": "
                        + reason(Throwables.getRootCause(failure))
                        + " (expected: a free port of this machine; see --bind and --" + setting.key() + ")",
                failure);
    }

    private static String reason(Throwable cause) {
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }
}
