// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.dns;

import io.roster.server.core.model.Instance;
import io.roster.server.text.Host;
import io.roster.server.text.Text;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

/** Makes the records of a service from its instances. Instances of weight 0 get none. Thread: any. */
record ServiceRecords(DnsZones zones, DnsSettings settings) {

    /** The types of the records that a service can have. */
    static final Set<Integer> TYPES = Set.of(Type.A, Type.AAAA, Type.SRV, Type.TXT);

    private static final int MAX_TEXT_BYTES = 255;

    /** Half of the longest answer. */
    private static final int MAX_RECORD_BYTES = 32_768;

    /** SRV records have whole weights: these are hundredths, or less if a service has a very large weight. */
    private static final double PARTS_OF_WEIGHT = 100;

    private static final int MAX_WEIGHT = 65_535;

    /** The records of a type; empty if the service has none. */
    RecordSet of(List<Instance> listed, int type, boolean isLocation) {
        List<Instance> instances =
                listed.stream().filter(instance -> instance.weight() > 0).toList();
        // An alias can have no other records (RFC 2181, 10.1).
        if (!isLocation
                && instances.stream()
                        .allMatch(instance -> Host.address(instance.key().ip()) == null)) {
            return aliases(instances);
        }
        return switch (type) {
            case Type.A, Type.AAAA -> addresses(instances, type);
            case Type.SRV -> locations(instances);
            case Type.TXT -> settings.hasMetadata() ? texts(instances) : RecordSet.EMPTY;
            default -> RecordSet.EMPTY;
        };
    }

    /** One record for each address, however many instances it has. */
    private RecordSet addresses(List<Instance> instances, int type) {
        Map<InetAddress, Double> weights = new LinkedHashMap<>();

        for (Instance instance : instances) {
            InetAddress address = Host.address(instance.key().ip());

            if (address != null && type == typeOf(address)) {
                weights.merge(address, instance.weight(), Double::sum);
            }
        }

        List<RecordSet.Entry> entries = new ArrayList<>();
        weights.forEach((address, weight) -> entries.add(new RecordSet.Entry(weight, address(Name.root, address))));
        return new RecordSet(entries);
    }

    /** A service whose instances all have host names is an alias of the first one: a name can have only one alias. */
    private RecordSet aliases(List<Instance> instances) {
        return instances.stream()
                .map(instance -> host(instance.key().ip()))
                .filter(Objects::nonNull)
                .findFirst()
                .map(host -> new RecordSet(List.of(
                        new RecordSet.Entry(1, new CNAMERecord(Name.root, DClass.IN, settings.ttlSeconds(), host)))))
                .orElse(RecordSet.EMPTY);
    }

    private RecordSet locations(List<Instance> instances) {
        double largest = instances.stream().mapToDouble(Instance::weight).max().orElse(1);
        double parts = Math.min(PARTS_OF_WEIGHT, MAX_WEIGHT / largest);
        List<RecordSet.Entry> entries = new ArrayList<>();
        for (Instance instance : instances) {
            InetAddress address = Host.address(instance.key().ip());
            Name target = address == null ? host(instance.key().ip()) : zones.host(address);
            if (target != null) {
                int weight = (int) Math.max(1, Math.round(instance.weight() * parts));
                Record record = new SRVRecord(
                        Name.root,
                        DClass.IN,
                        settings.ttlSeconds(),
                        0,
                        weight,
                        instance.key().port(),
                        target);
                entries.add(new RecordSet.Entry(
                        instance.weight(), record, address == null ? null : address(target, address)));
            }
        }
        return new RecordSet(entries);
    }

    /** For each instance its address and its metadata, as far as they fit. */
    private RecordSet texts(List<Instance> instances) {
        List<RecordSet.Entry> entries = new ArrayList<>();
        for (Instance instance : instances) {
            List<String> texts = new ArrayList<>();
            int room = MAX_RECORD_BYTES;
            room -= add(
                    texts,
                    room,
                    "address",
                    Text.address(instance.key().ip(), instance.key().port()));
            for (Map.Entry<String, String> entry : instance.metadata().entrySet()) {
                room -= add(texts, room, entry.getKey(), entry.getValue());
            }
            if (!texts.isEmpty()) {
                entries.add(new RecordSet.Entry(
                        instance.weight(), new TXTRecord(Name.root, DClass.IN, settings.ttlSeconds(), texts)));
            }
        }
        return new RecordSet(entries);
    }

    /** Adds a text if it fits; returns the bytes that it takes. */
    private static int add(List<String> texts, int room, String key, String value) {
        byte[] text = (key + '=' + value).getBytes(StandardCharsets.UTF_8);
        if (text.length > MAX_TEXT_BYTES || text.length >= room) {
            return 0;
        }
        texts.add(escaped(text));
        return text.length + 1;
    }

    /** Writes bytes as the library reads them: a backslash and three digits stand for any byte. */
    private static String escaped(byte[] text) {
        StringBuilder escaped = new StringBuilder(text.length);
        for (byte each : text) {
            if (each >= ' ' && each < 127 && each != '\\') {
                escaped.append((char) each);
            } else {
                escaped.append(String.format("\\%03d", each & 0xff));
            }
        }
        return escaped.toString();
    }

    /** The record of an address. */
    Record address(Name name, InetAddress address) {
        return address instanceof Inet4Address
                ? new ARecord(name, DClass.IN, settings.ttlSeconds(), address)
                : new AAAARecord(name, DClass.IN, settings.ttlSeconds(), address);
    }

    static int typeOf(InetAddress address) {
        return address instanceof Inet4Address ? Type.A : Type.AAAA;
    }

    /** A host name of an instance; null if it is too long for DNS. */
    private static @Nullable Name host(String text) {
        try {
            return Name.fromString(text, Name.root);
        } catch (TextParseException notAName) {
            return null;
        }
    }
}
