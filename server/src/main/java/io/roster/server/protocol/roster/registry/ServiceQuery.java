// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import io.roster.proto.v1.ListServicesRequest;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.RegistryException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The filter of a ListServices call and the start of its page.
 *
 * @param namespace the namespace, or null for all
 * @param group the group, or empty for all
 * @param prefix the beginning of the names
 * @param after the last name of the previous page, or null
 */
record ServiceQuery(
        @Nullable String namespace,
        String group,
        String prefix,
        @Nullable ServiceName after) {

    /** The number of names that an event loop checks at once. This takes a few milliseconds. */
    private static final int SLICE = 20_000;

    private static final char SEPARATOR = '/';

    static ServiceQuery of(ListServicesRequest request, NativeDecoder decoder) {
        String namespace =
                "*".equals(request.getNamespace()) ? null : decoder.limits().namespace(request.getNamespace());
        String group = request.getGroup().isEmpty() ? "" : decoder.limits().group(request.getGroup());
        return new ServiceQuery(namespace, group, request.getNamePrefix(), name(request.getPageToken()));
    }

    /** The name that a page token contains, or null for an empty one. */
    static @Nullable ServiceName name(String token) {
        if (token.isEmpty()) {
            return null;
        }
        int first = token.indexOf(SEPARATOR);
        int second = token.indexOf(SEPARATOR, first + 1);
        if (first < 0 || second < 0) {
            throw RegistryException.invalid("page_token", token, "the next_page_token of the previous page");
        }
        return new ServiceName(
                token.substring(0, first), token.substring(first + 1, second), token.substring(second + 1));
    }

    private static String token(ServiceName name) {
        return name.namespace() + SEPARATOR + name.group() + SEPARATOR + name.name();
    }

    /**
     * The names of one page.
     *
     * @param names sorted
     * @param nextToken where the next page starts, or empty after the last one
     */
    record Page(List<ServiceName> names, String nextToken) {}

    /**
     * Finds the names of one page. Its token is the last of them: another name could be one that the caller may not see.
     *
     * @param loop checks the names
     * @param readable which names the caller may see
     */
    CompletableFuture<Page> page(Registry registry, EventLoop loop, int size, Predicate<ServiceName> readable) {
        CompletableFuture<Page> result = new CompletableFuture<>();
        List<ServiceName> page = new ArrayList<>();
        Iterator<ServiceName> names = registry.inheritance().names(namespace, null, after);
        loop.run(() -> loop.forEachInSlices(
                new Iterator<ServiceName>() {
                    @Override
                    public boolean hasNext() {
                        return page.size() < size && names.hasNext();
                    }

                    @Override
                    public ServiceName next() {
                        return names.next();
                    }
                },
                SLICE,
                name -> {
                    if (isWanted(name) && readable.test(name)) {
                        page.add(name);
                    }
                },
                () -> result.complete(new Page(page, page.size() < size ? "" : token(page.get(size - 1))))));
        return result;
    }

    private boolean isWanted(ServiceName name) {
        return (group.isEmpty() || name.group().equals(group)) && name.name().startsWith(prefix);
    }
}
