// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.lookup;

import io.roster.client.InstanceList;
import io.roster.client.RosterException;
import io.roster.client.ServiceName;
import io.roster.client.ServicePage;
import io.roster.client.internal.cache.CacheKey;
import io.roster.client.internal.cache.LocalCache;
import io.roster.client.internal.loop.EventLoop;
import io.roster.client.internal.session.Call;
import io.roster.client.internal.session.Calls;
import io.roster.client.internal.session.ProtoMapper;
import io.roster.client.internal.session.Session;
import io.roster.client.internal.session.SnapshotParts;
import io.roster.client.internal.session.SubscriptionKey;
import io.roster.client.internal.session.UnaryCall;
import io.roster.client.internal.subscription.Digest;
import io.roster.proto.v1.ListServicesRequest;
import io.roster.proto.v1.ListServicesResponse;
import io.roster.proto.v1.ListState;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.Snapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Single queries for instances and services. Any thread. */
public final class Lookups {
    /** The largest page that the server allows. */
    private static final int MAX_PAGE = 1_000;

    /** Limits the memory for the names of a namespace. */
    private static final int MAX_SERVICES = 1_000_000;

    /** As many services as the client remembers lookups of. Entries that are dropped are built again from those. */
    private static final int MAX_KEPT = 1_000;

    /** Empty unless the server's lists are incomplete. Loop only. */
    private final Map<SubscriptionKey, KeptInstances> kept = new HashMap<>();

    private final LookupHint hint;
    private final Calls calls;
    private final LocalCache cache;
    private final long timeoutMs;
    private final String namespace;

    /**
     * @param namespace the namespace whose services are listed
     */
    public Lookups(EventLoop loop, Calls calls, LocalCache cache, long timeoutMs, String namespace) {
        this.hint = new LookupHint(loop);
        this.calls = calls;
        this.cache = cache;
        this.timeoutMs = timeoutMs;
        this.namespace = namespace;
    }

    /**
     * The list of a service.
     *
     * @param onCurrent gets the result before the future does, on the loop, unless it is stale
     */
    public CompletableFuture<InstanceList> list(SubscriptionKey key, Consumer<InstanceList> onCurrent) {
        return calls.submit(new InstanceQuery(key, onCurrent)).answer();
    }

    /** One page of services; an empty token asks for the first one. */
    public CompletableFuture<ServicePage> page(String prefix, int size, String token) {
        return calls.submit(new ServiceQuery(prefix, size, token, size)).answer();
    }

    /** All services whose names start with a prefix. */
    public CompletableFuture<List<ServiceName>> all(String prefix) {
        return calls.submit(new ServiceQuery(prefix, MAX_PAGE, "", MAX_SERVICES))
                .answer()
                .thenApply(ServicePage::services);
    }

    private final class InstanceQuery extends Call<InstanceList> {
        private final SubscriptionKey key;
        private final Consumer<InstanceList> onCurrent;
        private final CacheKey<Snapshot> cacheKey;

        InstanceQuery(SubscriptionKey key, Consumer<InstanceList> onCurrent) {
            super("getAllInstances " + key);
            this.key = key;
            this.onCurrent = onCurrent;
            this.cacheKey = CacheKey.instances(key.service(), key.view());
        }

        @Override
        protected boolean isRead() {
            return true;
        }

        @Override
        protected void sendOn(Session session) {
            hint.onLookup(key.service());
            SnapshotParts parts = new SnapshotParts();
            session.send(ProtoMapper.query(key), reply -> onPart(parts, reply));
        }

        private void onPart(SnapshotParts parts, Reply reply) {
            // A late response still updates the cache, or a slow server would never do so.
            if (answer().isCompletedExceptionally() && isSuccess(reply)) {
                return;
            }
            try {
                Snapshot whole = parts.add(reply.getSnapshot());
                if (whole == null) {
                    return;
                }
                if (whole.getInstancesCount() == reply.getSnapshot().getInstancesCount()) {
                    onReply(reply);
                } else if (digest(whole) == whole.getDigest()) {
                    onReply(reply.toBuilder().setSnapshot(whole).build());
                } else {
                    fail(new RosterException(
                            RosterException.Code.INTERNAL,
                            operation() + ": the list of revision " + whole.getRevision()
                                    + " does not match its digest"));
                }
            } catch (SnapshotParts.TooLongException tooLong) {
                fail(new RosterException(
                        RosterException.Code.RESOURCE_EXHAUSTED, operation() + ": " + tooLong.getMessage()));
            }
        }

        private static long digest(Snapshot list) {
            return list.getInstancesList().stream()
                    .map(ProtoMapper::instance)
                    .mapToLong(Digest::of)
                    .sum();
        }

        @Override
        protected InstanceList accepted(Reply reply) {
            Snapshot snapshot = reply.getSnapshot();
            InstanceList list = instances(snapshot);
            if (snapshot.getState() == ListState.LIST_STATE_STALE) {
                return cache.fromMemoryOr(cacheKey, list);
            }
            boolean isIncomplete = snapshot.getState() == ListState.LIST_STATE_INCOMPLETE;
            if (isIncomplete) {
                list = keptFor(snapshot.getEpoch()).addTo(list, snapshot);
            } else {
                kept.clear();
            }
            boolean isWorthSaving = !list.isStale() && !(isIncomplete && list.isEmpty());
            if (cache.keepInMemory(cacheKey, snapshot.getEpoch(), snapshot.getRevision(), list) && isWorthSaving) {
                cache.save(cacheKey, () -> snapshot);
            }
            if (!list.isStale()) {
                onCurrent.accept(list);
            }
            return list;
        }

        private KeptInstances keptFor(long epoch) {
            KeptInstances instances = kept.get(key);
            if (instances == null || instances.epoch() != epoch) {
                InstanceList last = cache.fromMemory(cacheKey);
                instances = new KeptInstances(epoch, last == null ? List.of() : last);
                if (kept.size() >= MAX_KEPT) {
                    kept.clear();
                }
                kept.put(key, instances);
            }
            return instances;
        }

        @Override
        protected void answerFromMemory() {
            InstanceList last = cache.fromMemory(cacheKey);
            if (last != null) {
                answer().complete(last);
            }
        }

        @Override
        protected void answerFromCache(Runnable then) {
            cache.load(
                    cacheKey,
                    this,
                    saved -> answer().complete(instances(saved.value()).cachedAt(saved.at())),
                    then);
        }

        @Override
        protected void onDenied() {
            cache.onDenied(cacheKey);
        }

        private static InstanceList instances(Snapshot snapshot) {
            return new InstanceList(
                    snapshot.getInstancesList().stream()
                            .map(ProtoMapper::instance)
                            .toList(),
                    ProtoMapper.conditions(snapshot.getProtected(), snapshot.getSelfPreservation()));
        }
    }

    /** Requests one page after the other until it has enough services. On a new session it starts from the first page. */
    private final class ServiceQuery extends UnaryCall<ServicePage> {
        private final String prefix;
        private final int pageSize;
        private final String firstToken;
        private final int enough;

        ServiceQuery(String prefix, int pageSize, String firstToken, int enough) {
            super("getServices \"" + prefix + "\"", timeoutMs);
            this.prefix = prefix;
            this.pageSize = pageSize;
            this.firstToken = firstToken;
            this.enough = enough;
        }

        @Override
        protected boolean isRead() {
            return true;
        }

        @Override
        protected void sendOn(Session session) {
            request(session, firstToken, new ArrayList<>());
        }

        @Override
        protected void answerFromCache(Runnable then) {
            if (wantsAll()) {
                cache.load(
                        CacheKey.services(prefix),
                        this,
                        saved -> answer().complete(new ServicePage(names(saved.value()), null)),
                        then);
            } else {
                then.run();
            }
        }

        @Override
        protected void onDenied() {
            cache.onDenied(CacheKey.services(prefix));
        }

        private boolean wantsAll() {
            return enough > pageSize;
        }

        private List<ServiceName> names(ListServicesResponse page) {
            return page.getServicesList().stream()
                    .map(service -> ProtoMapper.service(service.getService(), namespace))
                    .toList();
        }

        private static ListServicesResponse toCache(List<ServiceName> names) {
            ListServicesResponse.Builder all = ListServicesResponse.newBuilder();
            names.forEach(name -> all.addServicesBuilder().setService(ProtoMapper.ref(name)));
            return all.build();
        }

        private void request(Session session, String token, List<ServiceName> found) {
            ListServicesRequest request = ListServicesRequest.newBuilder()
                    .setNamespace(namespace)
                    .setNamePrefix(prefix)
                    .setPageSize(pageSize)
                    .setPageToken(token)
                    .build();
            request(session, RegistryGrpc.getListServicesMethod(), request, page -> onPage(session, page, found));
        }

        private void onPage(Session session, ListServicesResponse page, List<ServiceName> found) {
            found.addAll(names(page));
            String next = page.getNextPageToken();
            if (next.isEmpty() || found.size() >= enough) {
                if (wantsAll()) {
                    cache.save(CacheKey.services(prefix), () -> toCache(found));
                }
                answer().complete(new ServicePage(found, next.isEmpty() ? null : next));
            } else if (!answer().isDone()) {
                request(session, next, found);
            }
        }
    }
}
