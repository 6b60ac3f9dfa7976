// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.cluster.v1.FeedMessage;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.state.RegistryShard;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.TestRegistry;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FollowerTest {

    private static final int KEYS = 5_000;

    /** The changes of so many services take more memory than a follower may use. */
    private static final long SERVICES = Follower.MEMBER_BYTES / Follower.ENTRY_BYTES / KEYS + 1;

    private final TestRegistry node = TestRegistry.withOneLoop();
    private final Member member = new Member();
    private final Set<InstanceKey> keys = IntStream.range(0, KEYS)
            .mapToObj(port -> new InstanceKey("10.0.0.1", port, InstanceKey.DEFAULT_CLUSTER))
            .collect(Collectors.toSet());

    private static final class Member implements Follower.Stream {
        private boolean isReading;
        private String ending = "";

        @Override
        public boolean isReady() {
            return isReading;
        }

        @Override
        public void send(FeedMessage message) {}

        @Override
        public void end(String reason) {
            ending = reason;
        }
    }

    @Test
    void aMemberThatDoesNotReadMustStartAnewWhenItsChangesTakeTooMuchMemory() {
        change();

        assertThat(member.ending).startsWith("too many instances have changed");
    }

    @Test
    void changesThatWereSentTakeNoMemory() {
        member.isReading = true;
        change();

        assertThat(member.ending).isEmpty();
    }

    private void change() {
        RegistryShard shard = node.registry().shards().get(0);
        shard.loop().execute(() -> {
            Follower follower = new Follower(shard, member, 1, 1);
            for (int i = 0; i < SERVICES; i++) {
                follower.add(Map.of(InstanceText.service("s" + i), keys));
                follower.flush();
            }
        });
        node.settle();
    }
}
