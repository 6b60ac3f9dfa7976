// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package com.example.orders;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/**
 * Notes what happens during a refresh: the events, the beans that are written, and each value that a request could read.
 * It reads on a thread of its own, and also after each call of a setter, so that it needs no luck to see a reset.
 */
@Component
class Witness implements Probe, AutoCloseable {

    /** Static, because the starter may create properties beans without injection. */
    private static volatile Witness current;

    private final OrdersProperties orders;
    private final PayProperties pay;
    private final Set<String> notes = new TreeSet<>();

    Witness(OrdersProperties orders, PayProperties pay) {
        this.orders = orders;
        this.pay = pay;
    }

    static void onWrite(Object bean) {
        Witness witness = current;
        if (witness != null) {
            if (bean == witness.pay) {
                witness.note("rebound=pay");
            } else if (bean == witness.orders || bean == witness.orders.getShipping()) {
                witness.note("rebound=orders");
            }
            witness.read();
        }
    }

    void start() {
        current = this;
        new Thread(() -> {
                    while (current == this) {
                        read();
                        LockSupport.parkNanos(5_000_000);
                    }
                })
                .start();
    }

    @EventListener
    void onChange(EnvironmentChangeEvent event) {
        event.getKeys().forEach(key -> note("changed=" + key));
    }

    @EventListener
    void onRefresh(RefreshScopeRefreshedEvent event) {
        note("refreshed=scope");
    }

    @Override
    public void observe(Map<String, Object> behavior) {
        behavior.put("orders.discount", orders.getDiscount());
        behavior.put("orders.currency", orders.getCurrency());
        behavior.put("orders.region", orders.getRegion());
        behavior.put("orders.warehouse", orders.getWarehouse());
        behavior.put("orders.blocked", orders.getBlocked());
        behavior.put("orders.api-keys.ann", orders.getApiKeys().get("ann"));
        behavior.put("orders.api-keys.bob", orders.getApiKeys().get("bob"));
        behavior.put("orders.shipping.days", orders.getShipping().getDays());
        behavior.put("orders.shipping.carrier", orders.getShipping().getCarrier());
        behavior.put("pay.account", pay.getAccount());
        behavior.put("pay.timeout", pay.getTimeout());
    }

    /** Returns the notes since the last call. */
    synchronized List<String> take() {
        List<String> taken = List.copyOf(notes);
        notes.clear();
        return taken;
    }

    @Override
    public void close() {
        current = null;
    }

    private synchronized void read() {
        Map<String, Object> values = new HashMap<>();
        try {
            observe(values);
            values.forEach((name, value) -> note("read=" + name + '=' + value));
        } catch (RuntimeException failure) {
            note("read=failure=" + failure);
        }
    }

    private synchronized void note(String note) {
        notes.add(note);
    }
}
