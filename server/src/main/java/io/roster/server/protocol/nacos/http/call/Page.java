// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.call;

import io.roster.server.transport.http.Parameters;
import java.util.List;

/**
 * A page of a long list.
 *
 * @param number from 1
 * @param size at most {@value #MAX_SIZE}; a larger requested size is reduced to this
 */
public record Page(int number, int size) {

    /** Clients request a size of 2,147,483,647 to get everything. The response contains the total count, too. */
    public static final int MAX_SIZE = 50_000;

    /** A page whose number and size are required parameters. */
    public static Page required(Parameters parameters) {
        parameters.required("pageNo");
        parameters.required("pageSize");
        return of(parameters, 1);
    }

    /** The first page has the number 1; as in Nacos, 0 and negative numbers mean the first page, too. */
    public static Page of(Parameters parameters, int otherwiseSize) {
        int number = Math.max(1, parameters.number("pageNo", 1, Integer.MIN_VALUE, Integer.MAX_VALUE));
        int size = parameters.number("pageSize", otherwiseSize, 1, Integer.MAX_VALUE);
        return new Page(number, Math.min(size, MAX_SIZE));
    }

    public <T> List<T> cut(List<T> all) {
        long from = Math.min((number - 1L) * size, all.size());
        long to = Math.min(from + size, all.size());
        return all.subList((int) from, (int) to);
    }

    /** How many pages of this size there are. */
    public int countFor(int total) {
        return (int) ((total + (long) size - 1) / size);
    }

    /** A page of a longer list in the format of version 3. */
    public record PageOf<T>(int totalCount, int pageNumber, int pagesAvailable, List<T> pageItems) {

        public static <T> PageOf<T> of(Page page, int total, List<T> items) {
            return new PageOf<>(total, page.number(), page.countFor(total), items);
        }
    }
}
