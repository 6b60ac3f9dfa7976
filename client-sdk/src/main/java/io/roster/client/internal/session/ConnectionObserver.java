// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.roster.client.ServerStatus;
import org.jspecify.annotations.Nullable;

/** Follows the connection of a client, without handling the messages of its stream. All methods run on the loop. */
public interface ConnectionObserver {
    /** The status may have changed. */
    default void onStatus(ServerStatus status) {}

    /** Another session is in use from now on; null if there is none. */
    default void onSession(@Nullable Session session) {}

    /** No session can be opened, because the class path has gRPC jars that do not work together. */
    default void onIncompatibleGrpc(LinkageError cause, String explanation) {}
}
