// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.micro;

import io.roster.server.client.ClientInfo;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.core.command.EphemeralCommand.RegisterInstances;
import io.roster.server.core.command.RegistrationRequest;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceDiff;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.TrafficSettings;
import io.roster.server.core.model.View;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Ack;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

/**
 * One change of one service that has a subscriber: the registry applies it, computes the difference to the list before and
 * encodes the difference. Used by one thread.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class CoreBenchmark {

    private static final ServiceName SERVICE =
            new ServiceName(ServiceName.DEFAULT_NAMESPACE, ServiceName.DEFAULT_GROUP, "bench");

    /** The number of instances in the list. */
    @Param({"10", "100", "1000"})
    public int instances;

    private final ManualLoop loop = new ManualLoop();
    private final Registry registry = new Registry(List.of(loop), Limits.DEFAULT, TrafficSettings.NONE, 1);
    private final ConnectionBasedClient client =
            new ConnectionBasedClient("bench", new ClientInfo("bench", "127.0.0.1:1", "", "", Map.of(), 0), 0);
    private int changes;

    /** Registers all instances of the service. */
    @Setup
    public void registerAll() {
        registry.listen(SERVICE, snapshot -> {});
        for (int i = 0; i < instances; i++) {
            register(i);
        }
        loop.runPosted();
    }

    private void register(int number) {
        registry.apply(
                new RegisterInstances(SERVICE, List.of(new RegistrationRequest(client, instance(number), null))),
                Ack.ignored());
    }

    private Instance instance(int number) {
        InstanceKey key =
                new InstanceKey("10.1." + (100 + number / 100) + '.' + (100 + number % 100), 8_080, "DEFAULT");
        return new Instance(key, 1, true, true, Map.of("version", String.valueOf(++changes)));
    }

    /** Applies a registration that changes the list, until the new list is published. */
    @Benchmark
    public ServiceSnapshot apply() {
        register(changes % instances);
        loop.runPosted();
        return registry.snapshot(SERVICE);
    }

    /** Applies a registration and computes the difference to the list before. */
    @Benchmark
    public ServiceDiff applyAndDiff() {
        ServiceSnapshot now = apply();
        return Objects.requireNonNull(now.since(now.revision() - 1, View.ALL));
    }

    /** Applies a registration, computes the difference and encodes it. */
    @Benchmark
    public byte[] applyDiffAndEncode() {
        return ProtoEncoding.diff(applyAndDiff());
    }

    /** Applies a registration and encodes the full list. */
    @Benchmark
    public byte[] applyAndEncodeList() {
        return ProtoEncoding.full(apply());
    }

    /** Creates an instance, as a decoder does, and computes its digest. */
    @Benchmark
    public long digest() {
        return instance(changes % instances).digest();
    }
}
