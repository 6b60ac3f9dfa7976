// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.convergence.ChurnRequests;
import io.roster.bench.convergence.ListChangeListener;
import io.roster.bench.convergence.SubscriberList;
import io.roster.bench.convergence.Violations;
import io.roster.bench.load.BenchClient;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.load.RequestStats;
import io.roster.bench.result.Figure;
import io.roster.bench.result.Measurement;
import io.roster.bench.result.Round;
import io.roster.bench.wire.Address;
import io.roster.bench.wire.Lifetime;
import io.roster.bench.wire.ListUpdate;
import io.roster.bench.wire.Listed;
import io.roster.bench.wire.WireProtocol;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Restarts all programs, one after the other. Each has one instance and calls five other services. It deregisters, and ends when it has
 * the answer; then its successor connects, subscribes and registers. The latency is the time until a caller sees a new instance.
 */
final class RollingWorkload implements Workload {

    private static final int CALLED = 5;

    @Override
    public String name() {
        return "rolling";
    }

    @Override
    public boolean hasPushes() {
        return true;
    }

    @Override
    public boolean hasCeiling() {
        return false;
    }

    @Override
    public int warmup(Plan plan) {
        return 0;
    }

    @Override
    public int rounds() {
        return 1;
    }

    @Override
    public Trial prepare(MeasuredServer server, Plan plan) {
        int services = plan.services(500);
        return new Programs(server, services, services * plan.instances(10), plan.seconds(30));
    }

    private static final class Programs implements Trial {

        private final MeasuredServer server;
        private final ClientGroup group;
        private final WireProtocol wire;
        private final int services;
        private final double seconds;
        private final List<BenchClient> programs;
        private final Violations violations = new Violations();
        private final AtomicInteger shortest = new AtomicInteger();
        private volatile RequestStats seen;
        private int generation;

        Programs(MeasuredServer server, int services, int count, double seconds) {
            this.server = server;
            this.group = server.newClientGroup();
            this.wire = group.wire();
            this.services = services;
            this.seconds = seconds;
            this.seen = new RequestStats(wire);
            this.programs = new ArrayList<>(group.connect(count, Lifetime.CONNECTION));
            List<byte[]> registrations = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                registrations.add(wire.register(service(i), address(i, 0), Names.version(0)));
            }
            SubscribingPublishers.requestAll(group, programs, registrations);
            for (int i = 0; i < count; i++) {
                CountDownLatch subscribed = new CountDownLatch(1);
                subscribe(programs.get(i), i, subscribed::countDown);
                group.await(subscribed, "subscriptions");
            }
            QuietPeriod.await();
        }

        private String service(int program) {
            return Names.service(program % services);
        }

        private Address address(int program, int ofGeneration) {
            return Address.of(ofGeneration * programs.size() + program);
        }

        private void subscribe(BenchClient client, int program, Runnable done) {
            Map<String, SubscriberList> lists = new HashMap<>();
            client.setPushListener((receiver, message) -> {
                ListUpdate update = wire.decodeList(message);
                if (update != null) {
                    apply(client, lists.computeIfAbsent(update.service(), SubscriberList::new), update);
                }
            });
            int called = Math.min(CALLED, services);
            AtomicInteger missing = new AtomicInteger(called);
            for (int i = 1; i <= called; i++) {
                group.request(client, wire.subscribe(service(program + i)), () -> {
                    if (missing.decrementAndGet() == 0) {
                        done.run();
                    }
                });
            }
        }

        private void apply(BenchClient client, SubscriberList list, ListUpdate update) {
            boolean isFirst = !list.isInitialized();
            list.apply(update, new ListChangeListener() {
                @Override
                public void onChanged(Address address, @Nullable Listed former, @Nullable Listed next) {
                    long dueNs = next == null ? Long.MIN_VALUE : ChurnRequests.dueNs(next.version());
                    if (!isFirst && dueNs != Long.MIN_VALUE) {
                        seen.forLoopOf(client.transport()).recordEvent(System.nanoTime() - dueNs);
                    }
                }

                @Override
                public void onViolation(String violation) {
                    violations.add(violation);
                }
            });
            shortest.accumulateAndGet(list.instances().size(), Math::min);
        }

        @Override
        public Round run() {
            generation++;
            seen = new RequestStats(wire);
            shortest.set(Integer.MAX_VALUE);
            CountDownLatch restarted = new CountDownLatch(programs.size());
            Measurement measurement = server.measurement(group);
            measurement.start();
            long startNs = System.nanoTime();
            for (int i = 0; i < programs.size(); i++) {
                LockSupport.parkNanos(startNs + (long) (seconds * 1e9 * i / programs.size()) - System.nanoTime());
                restart(i, generation, restarted);
            }
            group.await(restarted, "restarts");
            measurement.stop();
            QuietPeriod.await();
            violations.first().forEach(violation -> System.err.println("rolling: " + violation));
            return measurement
                    .round(seen, programs.size())
                    .with(Figure.SHORTEST_LIST, shortest.get())
                    .with(Figure.VIOLATIONS, (double) violations.count());
        }

        private void restart(int program, int next, CountDownLatch restarted) {
            BenchClient former = programs.get(program);
            BenchClient successor = group.open();
            programs.set(program, successor);
            Address address = address(program, next);
            Runnable register = () -> group.request(
                    successor, wire.register(service(program), address, "t" + System.nanoTime()), restarted::countDown);
            group.request(former, wire.deregister(service(program), address(program, next - 1)), () -> {
                former.close();
                group.request(
                        successor, wire.hello(Lifetime.CONNECTION), () -> subscribe(successor, program, register));
            });
        }

        @Override
        public void close() {
            group.close();
        }
    }
}
