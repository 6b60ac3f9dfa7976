// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.Hello;
import io.roster.server.fixture.Loopback;
import io.roster.server.fixture.client.Program;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.loop.Threads;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Real ports that accept connections and then drop them, as a proxy does whose application has ended. */
class PortProxyTest extends Sites {

    private static final String HOST = "127.0.0.9";

    private final Map<Setting, Object> settings =
            Map.of(Setting.MAX_GRACE_PERIOD, 600_000, Setting.SELF_PRESERVATION_WINDOW, 600_000);

    /** It keeps its first connections, and drops all beyond its limit. */
    private static final class Port implements AutoCloseable {

        final ServerSocket listener = new ServerSocket(0, 50, Loopback.address(HOST));
        final List<Socket> kept = new CopyOnWriteArrayList<>();
        final AtomicInteger dropped = new AtomicInteger();

        Port(int limit) throws IOException {
            Threads.oneEach("port").execute(() -> {
                try {
                    while (kept.size() < limit) {
                        kept.add(listener.accept());
                    }
                    while (!listener.isClosed()) {
                        listener.accept().close();
                        dropped.incrementAndGet();
                    }
                } catch (IOException closed) {
                    assertThat(listener.isClosed()).isTrue();
                }
            });
        }

        int number() {
            return listener.getLocalPort();
        }

        @Override
        public void close() throws IOException {
            listener.close();
            for (Socket socket : kept) {
                socket.close();
            }
        }
    }

    private Program provider(Site site, Port port, long gracePeriodMs) throws IOException {
        Program program = opened(new Program(site, HOST, Hello.newBuilder().setGracePeriodMs(gracePeriodMs)))
                .registers("orders", Site.instance(port.number()));
        Site.eventually(() -> assertThat(port.kept).isNotEmpty());
        assertThat(port.kept.get(0).getInputStream().read())
                .as("the end of the first probe")
                .isEqualTo(-1);
        return program;
    }

    @Test
    void anOutageKeepsAnInstanceOnlyIfItsPortStillKeepsConnections() throws Exception {
        Site site = site("data", settings);
        Port running = opened(new Port(Integer.MAX_VALUE));
        List.of(provider(site, running, 5_000), provider(site, opened(new Port(1)), 5_000))
                .forEach(Program::close);

        site.awaitPorts("orders", running.number());
        Site.eventually(() -> assertThat(site.roster("explain", "orders", HOST + ':' + running.number()))
                .contains("because of a mass disconnect"));
    }

    @Test
    void anApplicationAtItsConnectionLimitDoesNotCountAsCrashed() throws Exception {
        Site site = site("data", settings);
        Port full = opened(new Port(1));
        provider(site, full, 600_000).close();

        Site.eventually(() -> assertThat(full.dropped).hasValueGreaterThan(3));
        assertThat(site.ports("orders")).containsExactly(full.number());
        full.close();
        site.awaitPorts("orders");
    }
}
