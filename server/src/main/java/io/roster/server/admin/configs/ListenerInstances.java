// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.roster.proto.cluster.v1.ObservedInstance;
import io.roster.proto.v1.ListenerName;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.core.model.ServiceName;
import io.roster.server.storage.format.StoredMapper;
import io.roster.server.text.Host;
import io.roster.server.text.Text;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The instances that some listeners have registered, on any member. Immutable.
 *
 * @param byListener each list is sorted by application and address; health and drains may be outdated
 * @param services those of all these instances
 * @param silentMembers the members whose instances are missing
 */
public record ListenerInstances(
        ListMultimap<ListenerIdentity, ObservedInstance> byListener,
        Set<ServiceName> services,
        List<String> silentMembers) {

    public static final ListenerInstances NONE = new ListenerInstances(ImmutableListMultimap.of(), List.of());

    public ListenerInstances(ListMultimap<ListenerIdentity, ObservedInstance> byListener, List<String> silentMembers) {
        this(
                byListener,
                byListener.values().stream()
                        .map(each -> StoredMapper.name(each.getService()))
                        .collect(Collectors.toSet()),
                silentMembers);
    }

    /** Asks all members. Needs no permission. Thread: any; does not block. */
    @FunctionalInterface
    public interface Finder {
        CompletableFuture<ListenerInstances> find(Set<ListenerIdentity> listeners);
    }

    /** Without the instances of other services, such as those that a user may not read. */
    public ListenerInstances only(Predicate<ServiceName> isShown) {
        Set<ServiceName> shown = services.stream().filter(isShown).collect(Collectors.toSet());
        if (shown.size() == services.size()) {
            return this;
        }
        return new ListenerInstances(
                ImmutableListMultimap.copyOf(Multimaps.filterValues(
                        byListener, each -> shown.contains(StoredMapper.name(each.getService())))),
                shown,
                silentMembers);
    }

    /**
     * The IP address and port of a listener's first instance. Empty if it has none, or if instances at several
     * addresses match only its host: any of them may be a neighbor's.
     */
    public static Optional<String> instanceAddress(ListenerIdentity listener, List<ObservedInstance> owned) {
        return owned.stream()
                .findFirst()
                .filter(first -> listener.isProcess(first.getClientProcess())
                        || owned.stream()
                                .allMatch(each ->
                                        each.getPort() == first.getPort() && Host.same(each.getIp(), first.getIp())))
                .map(first -> Text.address(first.getIp(), first.getPort()));
    }

    /** The address is the listener's {@link #instanceAddress}, or else its host. */
    ListenerName message(ListenerIdentity listener) {
        List<ObservedInstance> own = byListener.get(listener);
        ListenerName.Builder name =
                own.isEmpty() ? ListenerName.newBuilder().setApp(listener.app()) : named(listener, own.get(0));
        return name.setAddress(instanceAddress(listener, own).orElse(listener.address()))
                .build();
    }

    /** The application that the listener reports, else that of an instance that it seems to own. */
    public static ListenerName.Builder named(ListenerIdentity listener, ObservedInstance owned) {
        return listener.app().isEmpty()
                ? ListenerName.newBuilder()
                        .setApp(owned.getApplication())
                        .setGuessed(!listener.isProcess(owned.getClientProcess()))
                : ListenerName.newBuilder().setApp(listener.app());
    }
}
