// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import io.roster.server.core.model.EurekaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * An application with some of its instances, as it stands in a document. It is cut into pieces of bounded size. Mostly the
 * IDs decide where, so that a changed instance changes only its own piece. Immutable.
 */
final class ApplicationElement {

    /** See {@link EurekaInstance#weight}. That is about 70 ordinary instances. */
    static final long MAX_WEIGHT = 256 << 10;

    /** On average. */
    private static final int INSTANCES_PER_PIECE = 128;

    final String name;
    final List<Piece> pieces = new ArrayList<>(1);

    private final List<EurekaInstance> instances;
    private final List<Multiset.Entry<EurekaStatus>> statuses;

    record Piece(String application, boolean isFirst, boolean isLast, long weight, List<EurekaInstance> instances) {}

    ApplicationElement(String name, List<EurekaInstance> instances) {
        this.name = name;
        this.instances = instances;
        this.statuses = ImmutableMultiset.copyOf(Lists.transform(instances, EurekaInstance::status)).entrySet().stream()
                .toList();
        int from = 0;
        long weight = 0;
        for (int to = 1; to <= instances.size(); to++) {
            EurekaInstance last = instances.get(to - 1);
            weight += last.weight();
            if (to == instances.size() || weight >= MAX_WEIGHT || last.id().hashCode() % INSTANCES_PER_PIECE == 0) {
                pieces.add(new Piece(
                        name, from == 0, to == instances.size(), weight, List.copyOf(instances.subList(from, to))));
                from = to;
                weight = 0;
            }
        }
    }

    /** Eureka's hash only counts the instances in each state, in alphabetical order: {@code DOWN_1_UP_5_}. */
    static String hash(List<ApplicationElement> applications) {
        Multiset<EurekaStatus> counts = EnumMultiset.create(EurekaStatus.class);
        for (ApplicationElement application : applications) {
            for (Multiset.Entry<EurekaStatus> each : application.statuses) {
                counts.add(each.getElement(), each.getCount());
            }
        }
        return counts.elementSet().stream()
                .map(each -> each.name() + '_' + counts.count(each) + '_')
                .sorted()
                .collect(Collectors.joining());
    }

    ApplicationElement filter(Predicate<EurekaInstance> isKept) {
        return new ApplicationElement(name, instances.stream().filter(isKept).toList());
    }
}
