// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.peer;

import io.roster.bench.process.ServerProcess;
import io.roster.bench.wire.WireProtocol;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A registry in the comparison. Thread: any. */
public interface Peer {

    /**
     * The registries that a user could choose instead of Roster.
     *
     * @param programs the files of programs by the names of their registries; the others are looked for on the PATH
     */
    static List<Peer> others(Map<String, Path> programs) {
        PeerProgram nacos = new PeerProgram("nacos", "nacos-server.jar", programs);
        return List.of(
                new NacosPeer(nacos, true),
                new NacosPeer(nacos, false),
                new RnacosPeer(new PeerProgram("r-nacos", "rnacos", programs)),
                new EtcdPeer(new PeerProgram("etcd", "etcd", programs)));
    }

    /** The name of its column. */
    default String name() {
        return wire().name();
    }

    /** The protocol of its clients. */
    WireProtocol wire();

    /** How to install the registry if it is missing, or an empty text. */
    String missing();

    /**
     * Starts servers with empty data directories, without waiting until they listen. The caller must stop them. Their
     * settings are those that the documentation advises for the registration of services.
     *
     * @param nodes how many form a cluster; 1 unless the registry offers durable work
     */
    List<ServerProcess> launch(int nodes);

    /** Sorts the servers of a cluster, which all listen, so that a follower is first. That one is measured. */
    default List<ServerProcess> followerFirst(List<ServerProcess> members) {
        return members;
    }

    /** What happens instead if the registry does not do the work of a workload, or an empty text if it does. */
    default String substitute(String workload) {
        return "";
    }
}
