// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.server.cluster.member.MemberInfo;
import io.roster.server.fixture.TestNode;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** The ways in which clients lose the first member of a {@link TestCluster}. */
enum ServerEnd {
    STANDALONE_RESTART,
    RESTART,
    /** The other members are all that knows its clients. */
    RESTART_WITHOUT_STATE,
    STOP,
    KILL,
    PARTITION;

    TestCluster newCluster() {
        return new TestCluster(this == STANDALONE_RESTART ? 1 : 3, new Random(1));
    }

    void apply(TestCluster cluster) {
        cluster.settle();
        switch (this) {
            case STANDALONE_RESTART, RESTART, RESTART_WITHOUT_STATE -> {
                TestCluster.Disk disk = this == RESTART_WITHOUT_STATE ? TestCluster.Disk.EMPTY : cluster.save(0);
                cluster.kill(0);
                cluster.start(0, disk);
            }
            case STOP -> {
                cluster.membership(0).phase(MemberInfo.Phase.LEAVING);
                cluster.node(0).node().close();
                cluster.membership(0).close();
                cluster.settle();
                cluster.kill(0);
            }
            case KILL -> cluster.kill(0);
            case PARTITION -> {
                cluster.cut(0, 1, true);
                cluster.cut(0, 2, true);
            }
        }
        cluster.settle();
    }

    boolean restoresState() {
        return this == STANDALONE_RESTART || this == RESTART;
    }

    /** The servers that must list the instances afterwards. */
    List<TestNode> survivors(TestCluster cluster) {
        return IntStream.range(restoresState() ? 0 : 1, cluster.size())
                .mapToObj(cluster::node)
                .toList();
    }
}
