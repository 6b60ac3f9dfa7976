// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.api;

import io.roster.server.transport.grpc.ProtectedService;
import io.roster.server.transport.http.Router;
import java.util.List;

/**
 * A part of the server that clients or operators can reach. The server calls each method at most once, in the order
 * below, except that routes are added when the first request needs them.
 */
public interface Feature extends AutoCloseable {

    /** The gRPC services. Unary calls of {@code roster.v1} are also served over HTTP. */
    default List<ProtectedService> definitions() {
        return List.of();
    }

    /** Adds the routes that also answer while the server starts. Called for each router. */
    default void addHealthRoutes(Router router) {}

    /** Adds the other routes of the main port. */
    default void addRoutes(Router router) {}

    /** The server is ready and accepts clients. */
    default void start() {}

    /** The server is about to stop. The registry and the ports still work. */
    default void stop() {}

    /** The ports are closed, or the start has failed. */
    @Override
    default void close() {}
}
