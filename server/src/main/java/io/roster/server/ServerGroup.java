// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.roster.proto.storage.v1.Record;
import io.roster.server.cluster.member.Members;
import io.roster.server.config.ConfigStore;
import io.roster.server.core.command.CommandExecutor;
import io.roster.server.health.probe.CheckPeers;
import io.roster.server.protocol.Protocol;
import io.roster.server.security.tls.CertificateLifetime;
import io.roster.server.storage.raft.DurableStore;
import io.roster.server.storage.raft.LogPeers;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The servers that this one works with. The defaults are those of a server alone; {@link ClusterGroup} replaces them all. */
interface ServerGroup {

    ServerGroup ALONE = new ServerGroup() {};

    default Members members() {
        return Members.NONE;
    }

    default LogPeers log() {
        return LogPeers.NONE;
    }

    /** The certificates of the cluster port. */
    default List<CertificateLifetime> certificates() {
        return List.of();
    }

    default CheckPeers checkPeers() {
        return CheckPeers.NONE;
    }

    /** What the others know of the earlier run of this server. Waits for them. */
    default Optional<List<Record>> findFormerClients() throws IOException {
        return Optional.empty();
    }

    /** Adds the wait for the others that {@code ack-level} asks for. */
    default CommandExecutor confirming(CommandExecutor own) {
        return own;
    }

    /** The same for configurations. */
    default ConfigStore confirming(ConfigStore own) {
        return own;
    }

    /**
     * Begins to exchange registrations and durable data.
     *
     * @param savesState whether this server keeps a snapshot of the registrations
     * @param isClosed whether this server rejects clients
     */
    default void connect(boolean savesState, BooleanSupplier isClosed) throws IOException {}

    /**
     * Waits until this server has its own durable data, or a copy from a member that is known to have it.
     *
     * @param acceptHttp opens the main port for health checks
     * @param acceptAll opens all ports, so that the clients of a member without data get an error instead of waiting
     */
    default void findData(@Nullable DurableStore durable, Runnable acceptHttp, Runnable acceptAll) throws IOException {
        if (durable != null) {
            durable.log().awaitRestored();
        }
    }

    /** Waits until this server has the registrations and the recent changes of the others. */
    default void join() throws IOException {}

    default boolean knowsAllInstances() {
        return true;
    }

    /** This server accepts clients from now on. */
    default void serve(List<Protocol> protocols) {}

    /** This server stops. Its clients go to the others, but not all at once. */
    default void leave(List<Protocol> protocols) {}
}
