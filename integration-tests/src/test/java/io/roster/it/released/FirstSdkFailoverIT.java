// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.cluster.ClusterProcesses;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** The SDK of 0.1 cannot resume its session at another member. It registers there, and closes its old stream at once. */
@Tag("upgrade")
@Isolated("a member waits only half a second for the others")
class FirstSdkFailoverIT {

    private static final int MEMBERS = 3;

    /** Clients choose their first server at random, so several are needed to have one on the member that stops. */
    private static final int CLIENTS_PER_MEMBER = 4;

    @Test
    void itsInstancesStayListedWhenAMemberStopsAndReplicationIsSlowerThanTheClient() throws Exception {
        Class<?> released = new ReleasedClasses(ReleasedState.of("0.1").client()).reload(BusyProgram.class);
        try (ClusterProcesses cluster = new ClusterProcesses(MEMBERS, true);
                AutoCloseable first = start(released, "first", cluster);
                // The member keeps running until these clients have moved.
                AutoCloseable current = start(BusyProgram.class, "current", cluster)) {
            cluster.links().link(0, 1).delay(50);
            cluster.links().link(0, 2).delay(50);

            ProcessHandle.of(cluster.server(0).pid()).orElseThrow().destroy();
            cluster.server(0).exitCode();

            assertThat(((Callable<?>) first).call()).isEqualTo(Set.of());
            assertThat(((Callable<?>) current).call()).isEqualTo(Set.of());
        }
    }

    private static AutoCloseable start(Class<?> program, String service, ClusterProcesses cluster)
            throws ReflectiveOperationException {
        List<String> addresses = Collections.nCopies(CLIENTS_PER_MEMBER, cluster.ports()).stream()
                .flatMap(List::stream)
                .map(port -> "127.0.0.1:" + (port + 1_000))
                .toList();
        return (AutoCloseable) program.getConstructor(String.class, List.class).newInstance(service, addresses);
    }
}
