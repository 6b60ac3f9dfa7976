// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Assembles a server. The constructor of {@code RosterServer} is the order of the start, and each step uses only the steps
 * before it:
 *
 * <ol>
 *   <li>{@code ServerBase} opens the threads and the {@code RegistryNode}, a registry without ports. It builds the
 *       durable store, still empty, and access control.
 *   <li>{@code ClusterGroup} finds the other members. A standalone server has {@code ServerGroup.ALONE} instead.
 *   <li>{@code ServerData} restores the snapshot and the Raft log.
 *   <li>{@code PortConfigs} computes the limits of the ports.
 *   <li>{@code Features} builds the {@code SharedParts}, and then each feature. {@code OperatorFeatures}, {@code
 *       NacosFeature}, {@code NativeFeature} and {@code XdsFeature} pass each class the parts that it uses.
 *   <li>{@code ServerPorts} binds the ports.
 * </ol>
 *
 * <p>If a step needs something from a later one, it gets only that: a callback or a list of protocols. {@code Resources}
 * closes the parts in reverse order. Tests compose the same features on a {@code RegistryNode} with a manual clock.
 */
@NullMarked
package io.roster.server;

import org.jspecify.annotations.NullMarked;
