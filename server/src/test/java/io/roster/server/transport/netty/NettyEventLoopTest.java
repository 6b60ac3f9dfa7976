// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.loop.EventLoop;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class NettyEventLoopTest {

    /** Health checks are such tasks: one error must not end them for good. */
    @Test
    void aPeriodicTaskThatThrowsRunsAgain() throws InterruptedException {
        try (NettyEventLoops loops = new NettyEventLoops(1, 10)) {
            NettyEventLoop loop = loops.all().get(0);
            CountDownLatch runs = new CountDownLatch(3);
            EventLoop.Timer timer = loop.every(1, () -> {
                runs.countDown();
                throw new IllegalStateException("thrown by the test");
            });
            assertThat(runs.await(1, TimeUnit.MINUTES)).isTrue();
            timer.cancel();
            assertThat(loop.failedTasks()).isGreaterThanOrEqualTo(2);
        }
    }
}
