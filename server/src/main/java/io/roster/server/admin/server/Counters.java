// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.server;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.roster.proto.v1.ServerSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The counters of the server, read at one moment. Each entry of {@link ServiceCounters} and {@link LimitCounters} names
 * its metric, its field of {@link ServerSummary}, and whether the values of several servers add up. Used by one thread.
 */
public final class Counters {

    private final ServerSummary.Builder summary = ServerSummary.newBuilder();
    private final List<FieldDescriptor> summed = new ArrayList<>();
    private final Exporter exporter;

    /** Receives the counters as metrics. */
    @FunctionalInterface
    public interface Exporter {
        Exporter NONE = (name, help, isGauge) -> (value, labels) -> {};

        /** Begins a metric. The result takes each value with its labels: names and values in turn. */
        BiConsumer<Number, String[]> metric(String name, String help, boolean isGauge);
    }

    Counters(Exporter exporter) {
        this.exporter = exporter;
    }

    /** The counters of this server, plus those that were added. */
    public ServerSummary.Builder summary() {
        return summary;
    }

    /** Adds the counts of another server. */
    void add(ServerSummary other) {
        summed.forEach(field -> summary.setField(field, (long) summary.getField(field) + (long) other.getField(field)));
    }

    Row gauge(String name, String help) {
        return new Row(exporter.metric(name, help, /* isGauge= */ true));
    }

    Row counter(String name, String help) {
        return new Row(exporter.metric(name, help, /* isGauge= */ false));
    }

    /** Fields of the summary that have no metric. */
    Row withoutMetric() {
        return new Row((value, labels) -> {});
    }

    /** A gauge whose field is in milliseconds. */
    Row seconds(String name, String help) {
        Row gauge = gauge(name, help);
        return new Row((ms, labels) -> gauge.metric.accept(ms.doubleValue() / 1e3, labels));
    }

    /** The values of one metric. */
    final class Row {
        private final BiConsumer<Number, String[]> metric;

        Row(BiConsumer<Number, String[]> metric) {
            this.metric = metric;
        }

        Row summed(String field, long value, String... labels) {
            summed.add(ServerSummary.getDescriptor().findFieldByName(field));
            return own(field, value, labels);
        }

        /** A value that does not add up: every server has the same data, or its own limit. */
        Row own(String field, long value, String... labels) {
            summary.setField(ServerSummary.getDescriptor().findFieldByName(field), value);
            return derived(value, labels);
        }

        /** A fraction, which has no field. */
        void ratio(double value, String... labels) {
            metric.accept(value, labels);
        }

        /** A value without a field. */
        Row derived(long value, String... labels) {
            metric.accept(value, labels);
            return this;
        }
    }
}
