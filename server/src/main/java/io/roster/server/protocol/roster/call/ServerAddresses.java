// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.call;

import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.Members;
import io.roster.server.text.Text;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The server addresses that are sent to clients. A client keeps only its latest list, so a member that any list has
 * left out must be announced when it is usable again. Thread: any.
 */
public final class ServerAddresses {

    private final Members members;

    /** The gRPC addresses of the members that every client knows, or that are being announced. */
    private final Set<String> knownToAll = ConcurrentHashMap.newKeySet();

    public ServerAddresses(Members members) {
        this.members = members;
    }

    /**
     * The addresses of the members to which a client can connect now. The caller sends them to one client.
     *
     * @param port the port that it uses: a firewall may pass only the main ports
     */
    public List<String> listForClient(int port) {
        List<MemberView> all = members.all();
        knownToAll.retainAll(grpcAddresses(all));
        boolean isMain = !all.isEmpty() && all.get(0).info().port() == port;
        return all.stream()
                .filter(MemberView::isUsable)
                .map(member -> isMain
                        ? Text.address(member.info().host(), member.info().port())
                        : member.grpcAddress())
                .toList();
    }

    /** Sends all clients a new list if some of them may not know a usable member. */
    public void announceTo(OpenStreams streams) {
        List<String> usable = grpcAddresses(members.all());
        if (usable.size() > 1 && knownToAll.addAll(usable)) {
            streams.announce();
        }
    }

    private static List<String> grpcAddresses(List<MemberView> all) {
        return all.stream()
                .filter(MemberView::isUsable)
                .map(MemberView::grpcAddress)
                .toList();
    }
}
