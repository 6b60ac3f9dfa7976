// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.call;

import io.roster.proto.v1.Have;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.protocol.ProtocolContext;
import io.roster.server.push.Outbox;
import io.roster.server.text.Text;
import io.roster.server.transport.grpc.StreamLimits;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * The objects that all streams and calls of this protocol use.
 *
 * @param shared the objects that all protocols use
 * @param streams the open streams of this protocol
 * @param limits the limits of the streams of all protocols
 * @param maxGracePeriodMs the longest grace period that a client gets
 * @param waiting runs the calls of operators that wait for other threads or servers
 */
public record RosterContext(
        ProtocolContext shared,
        OpenStreams streams,
        StreamLimits limits,
        NativeDecoder decoder,
        long maxGracePeriodMs,
        Executor waiting) {

    /** The addresses of the servers of the cluster to which a client can connect now.
     *
     * @param port the port that it uses: a firewall may pass only the main ports */
    public List<String> servers(int port) {
        List<MemberView> all = shared.operator().server().members().all();
        boolean isMain = !all.isEmpty() && all.get(0).info().port() == port;
        return all.stream()
                .filter(MemberView::isUsable)
                .map(member -> isMain
                        ? Text.address(member.info().host(), member.info().port())
                        : member.grpcAddress())
                .toList();
    }

    /** Converts the {@code have} of a request to the argument of {@link Outbox#subscribe}. */
    public long have(boolean isPresent, Have have) {
        if (!isPresent) {
            return Outbox.HAVE_NOTHING;
        }
        if (have.getEpoch() == shared.registry().epoch()) {
            return have.getRevision() >= 0 ? have.getRevision() : Outbox.HAVE_NOTHING;
        }
        return shared.startupGrace().isOver() ? Outbox.HAVE_NOTHING : Outbox.HAVE_EARLIER_EPOCH;
    }
}
