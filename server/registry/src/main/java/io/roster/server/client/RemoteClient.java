// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import io.roster.server.client.EvictionRule.Cause;
import org.jspecify.annotations.Nullable;

/**
 * The replica of a client that has registered its instances at another member, which is called its home. The home
 * decides when the client ends; if the home is lost, this server does. Thread: any.
 */
public final class RemoteClient extends Client {

    private final RemoteClients home;
    private final boolean isLeased;
    private final @Nullable SessionHash session;
    private volatile String host = "";
    private volatile String library = "";
    private volatile String missingProcess = "";

    RemoteClient(ClientIdentity identity, RemoteClients home, ClientInfo info, long nowMs) {
        super(identity.id(), info, nowMs);
        this.home = home;
        this.isLeased = identity.isLeased();
        this.session = identity.session();
    }

    /** The session by which a stream to this server may take the client over, or null if none may. */
    public @Nullable SessionHash session() {
        return session;
    }

    /** Whether the client's registrations have leases. Otherwise they last as long as its stream. */
    public boolean isLeased() {
        return isLeased;
    }

    /** The replicas of all clients of the member that this client is connected to. */
    public RemoteClients home() {
        return home;
    }

    /** Whether its home has reported that it has no stream. */
    public boolean isReportedMissing() {
        return !missingProcess.isEmpty();
    }

    @Override
    public String process() {
        String reported = missingProcess;
        return reported.isEmpty() ? super.process() : reported;
    }

    @Override
    public String host() {
        return host;
    }

    @Override
    public String library() {
        return library;
    }

    /** Takes the client's address and library. */
    void describe(ClientIdentity reported) {
        host = reported.host();
        library = reported.library();
    }

    /** Applies {@link ClientIdentity#missingProcess}. Returns the absence that begins with this report, or null. */
    synchronized @Nullable Absence report(String process, long nowMs) {
        if (process.isEmpty() == missingProcess.isEmpty()) {
            return null;
        }
        missingProcess = process;
        absence(process.isEmpty() ? null : new Absence(Cause.STREAM_BROKE, nowMs));
        return absence();
    }
}
