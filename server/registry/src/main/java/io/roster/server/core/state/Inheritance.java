// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.listener.ServiceNamesListener;
import io.roster.server.core.listener.SnapshotListener;
import io.roster.server.core.model.Lineage;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.loop.EventLoop;
import io.roster.server.loop.RisingClock;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives a service without instances the list of the same service in the parent namespace. While the service has listeners, it
 * listens to its parent and publishes that list under revisions of its own. Without listeners, a query looks the list up.
 *
 * <p>Thread: any, except for {@link #follow}.
 */
public final class Inheritance {

    /** Services or names in one slice of a loop's work. */
    private static final int SLICE = 2_000;

    private final Registry registry;
    private final List<Consumer<ServiceName>> namesListeners = new CopyOnWriteArrayList<>();
    private volatile Lineage lineage = Lineage.NONE;

    Inheritance(Registry registry) {
        this.registry = registry;
    }

    public Lineage lineage() {
        return lineage;
    }

    /** Namespaces have other parents from now on. Called by one thread at a time. */
    public void use(Lineage next) {
        Lineage before = lineage;
        registry.histories().onParents(next);
        lineage = next;
        if (before.isEmpty() && next.isEmpty()) {
            return;
        }
        for (RegistryShard shard : registry.shards()) {
            shard.loop()
                    .execute(() -> shard.loop()
                            .forEachInSlices(
                                    shard.services().all().iterator(), SLICE, each -> follow(shard, each), () -> {}));
        }
        EventLoop loop = registry.shards().get(0).loop();
        next.forEachChanged(
                before,
                (heir, ancestor) -> loop.execute(() -> loop.forEachInSlices(
                        registry.names(ancestor, null, null),
                        SLICE,
                        name -> namesListeners.forEach(listener -> listener.accept(name.in(heir))),
                        () -> {})));
    }

    /** A list as readers get it. */
    ServiceSnapshot orInherited(ServiceSnapshot own) {
        String parent = lineage.isEmpty() || own.all().total() > 0 || own.origin() != null
                ? null
                : lineage.parentOf(own.service().namespace());
        return parent == null
                ? own
                : own.inherit(registry.snapshot(own.service().in(parent)));
    }

    /** Lets a service listen to its parent while it has listeners itself. Called on the loop of the shard. */
    void follow(RegistryShard shard, ServiceState service) {
        PublishedList list = service.list();
        ParentList before = list.parent;
        String wanted = lineage.isEmpty() || list.listeners().isEmpty()
                ? null
                : lineage.parentOf(service.name().namespace());
        if (before == null
                ? wanted == null
                : before.name.namespace().equals(wanted) && before.isImplicit == service.isImplicit) {
            return;
        }
        ParentList next = wanted == null
                ? null
                : new ParentList(
                        shard.loop(), list, registry.snapshot(service.name().in(wanted)), service.isImplicit);
        list.parent = next;
        list.changes();
        if (before != null) {
            registry.unsubscribe(before.name, before);
        }
        if (next != null) {
            registry.listen(next.name, next);
        }
    }

    /** The latest list of a service's parent. Confined to the loop of the child, except for {@link #onSnapshot}. */
    static final class ParentList implements SnapshotListener {

        private final EventLoop loop;
        private final PublishedList child;
        private final ServiceName name;
        private final boolean isImplicit;
        private ServiceSnapshot latest;

        /** Whether the child has not published {@link #latest} yet. */
        private boolean isNew = true;

        private ParentList(EventLoop loop, PublishedList child, ServiceSnapshot latest, boolean isImplicit) {
            this.loop = loop;
            this.child = child;
            this.name = latest.service();
            this.isImplicit = isImplicit;
            this.latest = latest;
        }

        @Override
        public boolean isImplicit() {
            return isImplicit;
        }

        @Override
        public void onSnapshot(ServiceSnapshot snapshot) {
            loop.execute(() -> {
                if (equals(child.parent) && snapshot.revision() > latest.revision()) {
                    latest = snapshot;
                    isNew = true;
                    child.changes();
                }
            });
        }

        /** The next list of a child that has no instances. */
        ServiceSnapshot replace(ServiceSnapshot present, RisingClock clock) {
            boolean isChanged = isNew || present.origin() == null;
            isNew = false;
            return isChanged ? present.inheritNext(latest, clock) : present;
        }
    }

    /** The services of other namespaces whose consumers get the list of this one now. */
    public List<ServiceName> heirs(ServiceName service) {
        List<String> descendants = lineage.descendants(service.namespace());
        return descendants.isEmpty()
                ? List.of()
                : descendants.stream()
                        .map(service::in)
                        .filter(heir -> {
                            ServiceSnapshot origin = registry.snapshot(heir).origin();
                            // An empty list is passed on from further up.
                            return origin != null
                                    && (origin.service().equals(service)
                                            || registry.snapshot(service).origin() != null);
                        })
                        .toList();
    }

    /** The service whose instances and settings consumers get under a name; without any, the nearest that exists. */
    public ServiceName source(ServiceName service) {
        ServiceSnapshot origin = registry.snapshot(service).origin();
        return origin != null && origin.all().total() > 0
                ? origin.service()
                : lineage.withAncestors(service.namespace()).stream()
                        .map(service::in)
                        .filter(registry::exists)
                        .findFirst()
                        .orElse(service);
    }

    /** The claims that a lookup finds in a service, followed by the enabled ones that it inherits. */
    public CompletableFuture<List<ClaimView>> claims(
            ServiceName service, Function<ServiceName, CompletableFuture<List<ClaimView>>> lookup) {
        ServiceName source = source(service);
        return source.equals(service)
                ? lookup.apply(service)
                : lookup.apply(service)
                        .thenCombine(
                                lookup.apply(source),
                                (own, inherited) -> Stream.concat(
                                                own.stream(),
                                                inherited.stream()
                                                        .filter(claim -> claim.effective()
                                                                .isEnabled()))
                                        .toList());
    }

    /** Whether a service exists in its namespace or in one of its ancestors. */
    public boolean exists(ServiceName service) {
        return lineage.withAncestors(service.namespace()).stream().anyMatch(each -> registry.exists(service.in(each)));
    }

    /** As {@link Registry#names}, with the names that a namespace inherits. */
    public Iterator<ServiceName> names(
            @Nullable String namespace, @Nullable String group, @Nullable ServiceName after) {
        if (namespace == null || lineage.parentOf(namespace) == null) {
            return registry.names(namespace, group, after);
        }
        return ServiceNames.merged(lineage.withAncestors(namespace).stream()
                        .map(each -> ServiceNames.stream(
                                        registry.names(each, group, after == null ? null : after.in(each)))
                                .map(name -> name.in(namespace))
                                .iterator())
                        .toList())
                .iterator();
    }

    /** Calls a listener for each name for which {@link #exists} may have changed. */
    public void onNames(Consumer<ServiceName> listener) {
        namesListeners.add(listener);
        registry.onServiceNames(new ServiceNamesListener() {
            @Override
            public void onListed(ServiceName service) {
                listener.accept(service);
                lineage.descendants(service.namespace()).forEach(heir -> listener.accept(service.in(heir)));
            }

            @Override
            public void onUnlisted(ServiceName service) {
                onListed(service);
            }
        });
    }
}
