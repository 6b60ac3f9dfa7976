// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.dns;

import io.roster.server.client.ClientHosts;
import io.roster.server.core.model.ListConsumer.Dialect;
import io.roster.server.core.model.ListState;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.View;
import io.roster.server.core.state.ListStates;
import io.roster.server.core.state.Registry;
import io.roster.server.push.Propagation;
import io.roster.server.security.AccessControl;
import io.roster.server.text.ListingText;
import io.roster.server.text.Sentence;
import io.roster.server.transport.dns.DnsHandler;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.HINFORecord;
import org.xbill.DNS.Message;
import org.xbill.DNS.NSRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.PTRRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * Answers DNS queries with what the registry lists at this moment. Only healthy instances are in the answers, except while
 * the protection threshold applies. Names of other zones are refused. Thread: any.
 */
public final class DnsServer implements DnsHandler {

    private static final View VIEW = View.of(List.of(), true);

    private static final int HEADER_BYTES = 12;
    private static final int MAX_STREAM_BYTES = 65_535;

    /** The first bit of the third byte: the message is an answer. Answering it could go on for ever. */
    private static final int IS_ANSWER = 0x80;

    private final Registry registry;
    private final DnsSettings settings;
    private final ServiceIndex services;
    private final DnsZones zones;
    private final ServiceRecords records;
    private final ResolverCaches caches;
    private final AnswerLimit limit;
    private final LongAdder queries;

    /** The cached records of a type. */
    private record RecordsKey(int type) {}

    /**
     * @param self the address of this server
     * @param queries counts the queries
     */
    public DnsServer(
            Registry registry,
            Propagation propagation,
            AccessControl access,
            DnsSettings settings,
            InetAddress self,
            LongAdder queries) {
        this.services = new ServiceIndex(settings.shownNamespaces(), access);
        this.registry = registry;
        this.settings = settings;
        this.zones = new DnsZones(settings.zone(), services, self);
        this.records = new ServiceRecords(zones, settings);
        this.caches = new ResolverCaches(registry, propagation, settings);
        this.limit = new AnswerLimit(settings.answersPerSecond(), System::nanoTime);
        this.queries = queries;
        services.follow(registry);
        propagation.addCaches(caches::expiryOf);
        // The first answer would otherwise take 100 ms, because the classes are loaded then.
        var unused = respond(
                Message.newQuery(Record.newRecord(zones.server(), Type.A, DClass.IN))
                        .toWire(),
                self,
                false);
    }

    /** Says by which DNS name a service is found. */
    public Sentence describe(ServiceName service) {
        String name = zones.nameOf(service);
        if (!settings.shownNamespaces().test(service.namespace())) {
            return ListingText.HIDDEN_FROM_DNS.of();
        } else if (name == null) {
            return ListingText.TOO_LONG_FOR_DNS.of();
        }
        return services.isDisplaced(service) ? ListingText.DNS_NAME_SHARED.of(name) : ListingText.DNS_NAME.of(name);
    }

    @Override
    public byte @Nullable [] answer(byte[] message, InetAddress from, boolean isDatagram) {
        if (message.length < HEADER_BYTES || (message[2] & IS_ANSWER) != 0) {
            return null;
        }
        queries.increment();
        return respond(message, from, isDatagram);
    }

    private byte @Nullable [] respond(byte[] message, InetAddress from, boolean isDatagram) {
        AnswerLimit.Decision decision = isDatagram ? limit.decide(from) : AnswerLimit.Decision.ANSWER;
        if (decision == AnswerLimit.Decision.IGNORE) {
            return null;
        }
        if (settings.clients().stream().noneMatch(network -> network.contains(from))) {
            return AnswerWriter.refusal(message, Rcode.REFUSED);
        }
        DnsQuery query;
        try {
            query = DnsQuery.read(message);
        } catch (DnsQuery.Refusal refusal) {
            return AnswerWriter.refusal(message, refusal.rcode());
        }
        int maxBytes = isDatagram ? Math.min(query.datagramBytes(), settings.maxUdpBytes()) : MAX_STREAM_BYTES;
        AnswerWriter answer = new AnswerWriter(query, maxBytes);
        if (decision == AnswerLimit.Decision.TRUNCATE) {
            answer.truncated();
            return answer.finish(Rcode.NOERROR);
        }
        return answer.finish(answer(query, answer, from));
    }

    /** Adds the records and returns the code. */
    private int answer(DnsQuery query, AnswerWriter answer, InetAddress from) {
        if (query.edns() > 0) {
            return Rcode.BADVERS;
        }
        Name zone = zones.zoneOf(query.name());
        boolean isTransfer = query.type() == Type.AXFR || query.type() == Type.IXFR;
        if (zone == null || isTransfer || query.dclass() != DClass.IN) {
            return Rcode.REFUSED;
        }
        ListStates lists = registry.lists().states();
        DnsNode node = zones.find(query.name(), zone);
        if (lists.current() == ListState.STALE || (node == DnsNode.Other.MISSING && lists.mayLackServices())) {
            // Resolvers would remember that the name does not exist. Now they ask another server, or use what they
            // have.
            return Rcode.SERVFAIL;
        }
        RecordSet found = records(node, query.type(), from);
        if (found.isEmpty()) {
            answer.add(Section.AUTHORITY, start(zone).toWireCanonical());
        } else {
            found.writeTo(answer);
        }
        return node == DnsNode.Other.MISSING ? Rcode.NXDOMAIN : Rcode.NOERROR;
    }

    private RecordSet records(DnsNode node, int type, InetAddress from) {
        if (node == DnsNode.Other.MISSING) {
            return RecordSet.EMPTY;
        } else if (type == Type.ANY) {
            // RFC 8482: all records of a name would be a long answer, which attackers like.
            return one(new HINFORecord(Name.root, DClass.IN, settings.ttlSeconds(), "RFC8482", ""));
        } else if (node instanceof DnsNode.Service service && ServiceRecords.TYPES.contains(type)) {
            return recorded(service, type, from);
        } else if (node instanceof DnsNode.Address address && type == ServiceRecords.typeOf(address.address())) {
            return one(records.address(Name.root, address.address()));
        } else if (node instanceof DnsNode.Reverse reverse && type == Type.PTR) {
            return one(new PTRRecord(Name.root, DClass.IN, settings.ttlSeconds(), reverse.host()));
        } else if (node == DnsNode.Other.ZONE && type == Type.SOA) {
            return one(start(Name.root));
        } else if (node == DnsNode.Other.ZONE && type == Type.NS) {
            return one(new NSRecord(Name.root, DClass.IN, settings.ttlSeconds(), zones.server()));
        }
        return RecordSet.EMPTY;
    }

    /** The records of a service. Drains wait for their TTL. */
    private RecordSet recorded(DnsNode.Service service, int type, InetAddress from) {
        ServiceSnapshot list = registry.snapshot(service.name());
        RecordSet found = ofService(service, type, from);
        if (found.isEmpty() || caches.onResponse(list)) {
            return found;
        }
        // The list has just changed, and its drain may have missed this response. So the response gets the new list.
        return ofService(service, type, from);
    }

    private RecordSet ofService(DnsNode.Service service, int type, InetAddress from) {
        ServiceSnapshot addresses = list(service, Dialect.DNS_ADDRESS, from);
        // An alias can have no other records (RFC 2181, 10.1).
        RecordSet alias = service.isLocation() ? RecordSet.EMPTY : ofList(addresses, Type.CNAME);
        if (!alias.isEmpty() || type == Type.CNAME) {
            return alias;
        }
        Dialect dialect = ServiceRecords.dialectOf(type);
        return ofList(dialect == Dialect.DNS_ADDRESS ? addresses : list(service, dialect, from), type);
    }

    private ServiceSnapshot list(DnsNode.Service service, Dialect dialect, InetAddress from) {
        return registry.lists().query(service.name(), VIEW, dialect, () -> ClientHosts.of(from.getHostAddress()));
    }

    private RecordSet ofList(ServiceSnapshot list, int type) {
        ServiceSnapshot origin = list.origin();
        if (origin != null && !settings.shownNamespaces().test(origin.service().namespace())) {
            return RecordSet.EMPTY;
        }
        return list.derived(VIEW)
                .get(new RecordsKey(type), () -> records.of(list.select(VIEW).instances(), type));
    }

    private static RecordSet one(Record record) {
        return new RecordSet(List.of(new RecordSet.Entry(1, record)));
    }

    /** The record that describes a zone. Its last number is how long resolvers may remember that a name does not exist. */
    private Record start(Name owner) {
        int ttl = settings.ttlSeconds();
        // Higher than in an earlier run, unless that had more changes than seconds.
        long firstSerial =
                TimeUnit.MILLISECONDS.toSeconds(registry.clock().rising().startMs());
        long serial = (firstSerial + registry.changes()) & 0xffff_ffffL;
        return new SOARecord(owner, DClass.IN, ttl, zones.server(), zones.operator(), serial, 3_600, 600, 86_400, ttl);
    }
}
