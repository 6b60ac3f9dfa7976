// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Code that both the SDK and the server need. The server's build compiles these sources under a package name of its own, so
 * neither jar depends on the other, and any two releases can share a class path. They may use only the JDK and gRPC.
 */
@NullMarked
package io.roster.client.internal.shared;

import org.jspecify.annotations.NullMarked;
