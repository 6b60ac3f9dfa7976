// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.micro;

import io.roster.server.client.ClientInfo;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.core.command.EphemeralCommand.RegisterInstances;
import io.roster.server.core.command.HealthDecision;
import io.roster.server.core.command.RegistrationRequest;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Lease;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.TrafficSettings;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.RegistryShard;
import io.roster.server.outcome.Ack;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** One health check of all registrations that have a lease; no lease has expired. Used by one thread. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Warmup(iterations = 3, time = 2)
@Measurement(iterations = 5, time = 2)
@Fork(value = 1, jvmArgsAppend = "-Xmx3g")
public class HealthCheckBenchmark {

    private static final int INSTANCES_EACH = 10;

    /** The number of services; each has ten instances. */
    @Param({"10000", "100000"})
    public int services;

    private final ManualLoop loop = new ManualLoop();
    private final Registry registry = new Registry(List.of(loop), Limits.DEFAULT, TrafficSettings.NONE, 1);
    private final RegistryShard shard = registry.shards().get(0);

    /** Registers the instances of all services. */
    @Setup
    public void registerAll() {
        ConnectionBasedClient client =
                new ConnectionBasedClient("bench", new ClientInfo("bench", "127.0.0.1:1", "", "", Map.of(), 0), 0);
        Lease lease = new Lease(0);
        for (int service = 0; service < services; service++) {
            List<RegistrationRequest> requests = new ArrayList<>();
            for (int i = 0; i < INSTANCES_EACH; i++) {
                InstanceKey key = new InstanceKey("10.1.1." + (100 + i), service % 60_000 + 1, "DEFAULT");
                requests.add(new RegistrationRequest(client, new Instance(key, 1, true, true, Map.of()), lease));
            }
            ServiceName name =
                    new ServiceName(ServiceName.DEFAULT_NAMESPACE, ServiceName.DEFAULT_GROUP, "bench-" + service);
            registry.apply(new RegisterInstances(name, requests), Ack.ignored());
            loop.runPosted();
        }
    }

    /** Checks every registration once. */
    @Benchmark
    public void checkHeartbeats() {
        shard.checkHeartbeats((limits, silenceMs) -> silenceMs > 0 ? HealthDecision.REMOVE : HealthDecision.KEEP);
        loop.runPosted();
    }
}
