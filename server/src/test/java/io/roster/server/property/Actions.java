// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.property;

import io.roster.server.core.model.Instance;
import io.roster.server.core.model.View;
import io.roster.server.fixture.InstanceText;
import java.util.Map;
import java.util.function.Consumer;

/** The random actions of {@link InterleavingTest}, each with a description for the report of a failure. */
final class Actions {

    private final Generator values;

    Actions(Generator values) {
        this.values = values;
    }

    /** One action. */
    record Action(String description, Consumer<ModelComparison> act) {

        void on(ModelComparison comparison) {
            act.accept(comparison);
        }

        @Override
        public String toString() {
            return description;
        }
    }

    Action next() {
        return switch (values.weighted(6, 3, 2, 4, 2, 3, 3, 6, 2)) {
            case 0 -> register();
            case 1 -> deregister();
            case 2 -> reconnect();
            case 3 -> heartbeat();
            case 4 -> override();
            case 5 -> subscription();
            case 6 -> read();
            case 7 -> steps();
            default -> passedTime();
        };
    }

    private String service() {
        return values.pick(ModelComparison.SERVICES);
    }

    private String address() {
        return values.pick(ModelComparison.ADDRESSES);
    }

    /** Some instances have other metadata, some are unhealthy or disabled. */
    private Instance instance() {
        String address = address();
        return switch (values.nextInt(5)) {
            case 0 -> InstanceText.at(address).withHealthy(false);
            case 1 -> InstanceText.at(address).withEnabled(false);
            case 2 -> InstanceText.at(address, Map.of("version", "2"));
            default -> InstanceText.at(address);
        };
    }

    private Action register() {
        int client = values.nextInt(3);
        String service = service();
        Instance instance = instance();
        return new Action(
                "p" + client + " registers " + service + ' ' + instance,
                comparison -> comparison.register(client, service, instance));
    }

    private Action deregister() {
        int client = values.nextInt(3);
        String service = service();
        String address = address();
        return new Action(
                "p" + client + " deregisters " + service + ' ' + address,
                comparison -> comparison.deregister(client, service, address));
    }

    private Action reconnect() {
        int client = values.nextInt(3);
        return new Action("p" + client + " reconnects", comparison -> comparison.reconnect(client));
    }

    private Action heartbeat() {
        String service = service();
        Instance instance = instance();
        String address = InstanceText.text(instance.key());
        return switch (values.nextInt(4)) {
            case 0 ->
                new Action(
                        "b sends a heartbeat for " + service + ' ' + address,
                        comparison -> comparison.sendHeartbeat(service, address));
            case 1 ->
                new Action(
                        "b deregisters " + service + ' ' + address,
                        comparison -> comparison.deregisterWithHeartbeats(service, address));
            default ->
                new Action(
                        "b registers " + service + ' ' + instance,
                        comparison -> comparison.registerWithHeartbeats(service, instance));
        };
    }

    private Action override() {
        int kind = values.nextInt(3);
        String service = service();
        String address = address();
        return kind == 0
                ? new Action(
                        "operator removes override of " + service + ' ' + address,
                        comparison -> comparison.removeOverride(service, address))
                : new Action(
                        "operator overrides " + service + ' ' + address + ' ' + (kind == 1),
                        comparison -> comparison.override(service, address, kind == 1));
    }

    private Action subscription() {
        int client = values.nextInt(Subscribers.SIZE);
        String service = service();
        View view = ModelComparison.view(values.nextInt(4));
        return values.nextInt(4) == 0
                ? new Action(
                        "r" + client + " unsubscribes " + service + ' ' + view,
                        comparison -> comparison.subscribers().unsubscribe(client, service, view))
                : new Action(
                        "r" + client + " subscribes " + service + ' ' + view,
                        comparison -> comparison.subscribers().subscribe(client, service, view));
    }

    private Action read() {
        int client = values.nextInt(Subscribers.SIZE);
        return switch (values.nextInt(4)) {
            case 0 ->
                new Action(
                        "r" + client + " stalls",
                        comparison -> comparison.subscribers().stall(client));
            case 1 ->
                new Action(
                        "r" + client + " reads one message",
                        comparison -> comparison.subscribers().read(client, 1));
            case 2 ->
                new Action(
                        "r" + client + " reconnects",
                        comparison -> comparison.subscribers().reconnect(client));
            default ->
                new Action(
                        "r" + client + " reads",
                        comparison -> comparison.subscribers().read(client));
        };
    }

    private Action steps() {
        int times = values.nextInt(6);
        return times == 0
                ? new Action("all commands run", ModelComparison::settle)
                : new Action(times + " steps", comparison -> comparison.step(times));
    }

    private Action passedTime() {
        int seconds = values.nextInt(1, 21);
        return new Action(seconds + " s pass", comparison -> comparison.advance(seconds * 1_000L));
    }
}
