// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.dns;

import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ListConsumer.Dialect;
import io.roster.server.core.model.TrafficShare;
import io.roster.server.text.Host;
import io.roster.server.text.Text;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
    static final Set<Integer> TYPES = Set.of(Type.A, Type.AAAA, Type.CNAME, Type.SRV, Type.TXT);

    private static final int MAX_TEXT_BYTES = 255;

    /** Half of the longest answer. */
    private static final int MAX_RECORD_BYTES = 32_768;

    /** The TXT records of one service. A response has room for a sixteenth of them. */
    private static final int MAX_SERVICE_BYTES = 1 << 20;

    /** HAProxy divides SRV weights by 256 and rounds up. So it gets 200, and is exact in steps of half a percent. */
    private static final int LARGEST_WEIGHT = 200 * 256;

    /** The dialect of the list from which the records of a type are made. */
    static Dialect dialectOf(int type) {
        return switch (type) {
            case Type.SRV -> Dialect.DNS_SRV;
            case Type.TXT -> Dialect.ROSTER;
            default -> Dialect.DNS_ADDRESS;
        };
    }

    /**
     * The records of a type; empty if the service has none.
     *
     * @param listed the instances for {@link #dialectOf} the type
     */
    RecordSet of(List<Instance> listed, int type) {
        List<Instance> instances =
                listed.stream().filter(instance -> instance.weight() > 0).toList();
        return switch (type) {
            case Type.A, Type.AAAA -> addresses(instances, type);
            case Type.CNAME -> aliases(instances);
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

    /** A name can have only one alias, so each response names one host. */
    private RecordSet aliases(List<Instance> instances) {
        return RecordSet.oneOf(instances.stream()
                .filter(instance -> Host.address(instance.key().ip()) == null)
                .map(instance -> new RecordSet.Entry(
                        instance.weight(),
                        new CNAMERecord(
                                Name.root,
                                DClass.IN,
                                settings.ttlSeconds(),
                                host(instance.key().ip()))))
                .toList());
    }

    private RecordSet locations(List<Instance> instances) {
        List<RecordSet.Entry> entries = new ArrayList<>();
        for (TrafficShare share : TrafficShare.of(instances, LARGEST_WEIGHT)) {
            InstanceKey key = share.instance().key();
            InetAddress address = Host.address(key.ip());
            Name target = address == null ? host(key.ip()) : zones.host(address);
            Record record =
                    new SRVRecord(Name.root, DClass.IN, settings.ttlSeconds(), 0, share.weight(), key.port(), target);
            entries.add(new RecordSet.Entry(
                    share.instance().weight(), record, address == null ? null : address(target, address)));
        }
        return new RecordSet(entries);
    }

    /** For each instance its address and its metadata, as far as they fit. */
    private RecordSet texts(List<Instance> instances) {
        List<RecordSet.Entry> entries = new ArrayList<>();
        int bytes = 0;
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
            bytes += MAX_RECORD_BYTES - room;
            if (bytes >= MAX_SERVICE_BYTES) {
                break;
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
                int value = each & 0xff;
                escaped.append('\\').append(value / 100).append(value / 10 % 10).append(value % 10);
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

    private static Name host(String text) {
        try {
            return Name.fromString(text, Name.root);
        } catch (TextParseException notAName) {
            throw new IllegalStateException("lists for DNS have only valid host names", notAName);
        }
    }
}
