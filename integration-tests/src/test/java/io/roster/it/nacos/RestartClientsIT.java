// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.nacos;

import static io.roster.it.fixture.witness.RestartWitness.inParallel;

import io.roster.it.fixture.TestNetwork;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.nacos.OtherClientSteps;
import io.roster.it.fixture.security.Secured;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.witness.ConfigClients;
import io.roster.it.fixture.witness.ConfigWitness;
import io.roster.it.fixture.witness.NacosWitness;
import io.roster.it.fixture.witness.OtherClientsWitness;
import io.roster.it.fixture.witness.RestartWitness;
import io.roster.it.fixture.witness.RestartWitness.End;
import io.roster.it.fixture.witness.SdkWitness;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Clients of all kinds share a standalone server that is stopped and started again, and then killed and started again. */
@Tag("reconnects")
@Execution(ExecutionMode.CONCURRENT)
class RestartClientsIT {

    /** On a busy machine, so many clients need more than the default 10 s to return. */
    private static final String STARTUP_GRACE = "--startup-grace=30000";

    private final int port = RosterProcess.freePorts();
    private final String address = "127.0.0.1:" + port;
    private final List<RestartWitness> witnesses = new ArrayList<>();
    private final List<RosterProcess> servers = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        witnesses.forEach(RestartWitness::close);
        servers.forEach(RosterProcess::close);
    }

    @Test
    void anonymousClientsLoseNothing() throws Exception {
        Runnable start = () -> start(Map.of(), "--data-dir=" + data());
        start.run();
        server().openLog();
        for (NacosVersion version : versions()) {
            witnesses.add(new NacosWitness(version, List.of(), address));
        }
        witnesses.add(new SdkWitness(server().client(), this::server));

        restartTwice(start);
    }

    /** The server keeps the key of its login tokens on disk, so clients need not log in again. */
    @Test
    void clientsWithTlsLoseNothing() throws Exception {
        Secured secured = new Secured(folder);
        Runnable start = () -> start(Map.of(), secured.options(data()));
        start.run();
        secured.openLog(server(), true);
        witnesses.add(new ConfigWitness(ConfigClients.overTls(port, secured)));
        List<String> options = new ArrayList<>(NacosWitness.LOGIN);
        options.addAll(secured.nacosTls());
        for (NacosVersion version : NacosVersion.representatives()) {
            if (version.speaksTls()) {
                witnesses.add(new NacosWitness(version, options, "https://" + address));
            }
        }
        witnesses.add(new SdkWitness(
                server().client().tls(secured.authority()).credentials("deployer", Secured.PASSWORD), this::server));

        restartTwice(start);
    }

    /** The Python client needs a {@link TestNetwork}, which clients in the test's JVM cannot reach. */
    @Test
    void clientsWithAPasswordInPlainTextLoseNothing() throws Exception {
        String[] security = OtherClientSteps.security(folder);
        try (TestNetwork network = new TestNetwork()) {
            Runnable start = () -> start(network.ofServer(), security[0], security[1], "--data-dir=" + data());
            start.run();
            OtherClientsWitness others = new OtherClientsWitness(network, this::server);
            witnesses.add(others);
            witnesses.add(new NacosWitness(NacosVersion.V2_1_2, NacosWitness.LOGIN, address, network::inside));

            restartTwice(start);

            // A container without a volume.
            server().kill();
            start(network.ofServer(), security[0], security[1], "--data-dir=" + folder.resolve("empty"));
            others.checkEmptyServer();
        }
    }

    private void restartTwice(Runnable start) throws InterruptedException {
        for (End end : List.of(End.STOP, End.KILL)) {
            inParallel(witnesses, "before the " + end, each -> each.prepare(end));
            RosterProcess.awaitSavedState(data());
            if (end == End.STOP) {
                server().stop();
            } else {
                server().kill();
            }
            inParallel(witnesses, "without a server after the " + end, each -> each.checkOutage(end));
            start.run();
            RestartWitness.checkAll(witnesses, end, List.of(server()));
        }
    }

    private static Set<NacosVersion> versions() {
        Set<NacosVersion> versions = EnumSet.of(NacosVersion.V2_5_1);
        versions.addAll(NacosVersion.representatives());
        return versions;
    }

    private void start(Map<String, String> environment, String... options) {
        List<String> all = new ArrayList<>(List.of(options));
        all.add(STARTUP_GRACE);
        servers.add(RosterProcess.startOn(port, environment, all.toArray(String[]::new)));
    }

    private RosterProcess server() {
        return servers.get(servers.size() - 1);
    }

    private Path data() {
        return folder.resolve("data");
    }
}
