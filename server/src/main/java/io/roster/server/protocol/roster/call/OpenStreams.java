// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.call;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.roster.proto.v1.GoAway;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The open streams of this protocol. Thread: any. */
public final class OpenStreams {

    /** An open stream. Any thread may call it. */
    public interface OpenStream {
        /** Sends a GoAway message and ends the stream once all requests have their reply. */
        void goAway(GoAway reason);

        /**
         * Asks the client to connect to another server. The client ends the stream when it has another one.
         *
         * @return false if it was asked before, or if clients of this kind ignore the request
         */
        default boolean askToLeave(GoAway reason) {
            return false;
        }

        /** Whether its client can be asked to leave. Other streams can only be ended. */
        default boolean canMove() {
            return false;
        }

        /** Whether its client was asked to leave, and is still looking for another server. */
        default boolean isSeekingServer() {
            return false;
        }

        /** The servers of the cluster to which the client can connect have changed. */
        default void announce() {}

        /** This server has been without a quorum for long, or has one again. May be repeated. */
        default void onQuorum(boolean hasQuorum) {}

        /** Permissions have changed: ends the stream if its caller may no longer read what it is subscribed to. */
        void reauthorize();
    }

    private final Set<OpenStream> open = ConcurrentHashMap.newKeySet();
    /** The client addresses, with ports, of the Connect calls. */
    private final Multiset<String> sessions = ConcurrentHashMultiset.create();

    private final AtomicLong serial = new AtomicLong();

    public void add(OpenStream stream) {
        open.add(stream);
    }

    public void remove(OpenStream stream) {
        open.remove(stream);
    }

    /** Adds a Connect call. */
    public void addSession(OpenStream stream, String address) {
        add(stream);
        sessions.add(address);
    }

    public void removeSession(OpenStream stream, String address) {
        if (open.remove(stream)) {
            sessions.remove(address);
        }
    }

    /** Whether the connection from this address has a Connect call, as that of each SDK has. */
    public boolean hasSession(String address) {
        return sessions.contains(address);
    }

    public int count() {
        return open.size();
    }

    /** A number that no other stream of this server has had. */
    public long nextSerial() {
        return serial.incrementAndGet();
    }

    public void goAway(GoAway reason) {
        open.forEach(stream -> stream.goAway(reason));
    }

    /** Ends the watches, and asks some of the other streams to leave. */
    public void dismiss(GoAway reason, int most) {
        open.stream().filter(stream -> !stream.canMove()).forEach(stream -> stream.goAway(reason));
        var unused = askToLeave(reason, most);
    }

    /** Asks some streams to leave; returns how many were asked. */
    public int askToLeave(GoAway reason, int most) {
        int asked = 0;
        for (OpenStream stream : open) {
            if (asked == most) {
                break;
            }
            asked += stream.askToLeave(reason) ? 1 : 0;
        }
        return asked;
    }

    public boolean isAnySeekingServer() {
        return open.stream().anyMatch(OpenStream::isSeekingServer);
    }

    public void announce() {
        open.forEach(OpenStream::announce);
    }

    public void onQuorum(boolean hasQuorum) {
        open.forEach(stream -> stream.onQuorum(hasQuorum));
    }

    public void reauthorize() {
        open.forEach(OpenStream::reauthorize);
    }
}
