// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import io.roster.proto.v1.AddressProblem;
import io.roster.server.admin.api.Sentences;
import io.roster.server.text.DiagnosisText;
import io.roster.server.text.Host;
import io.roster.server.text.Sentence;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Recognizes proxies and NAT among the address problems of all members: the clients of several instance addresses connect
 * from one address. A correction would send all their calls there. Stateless; thread: any.
 */
final class SharedAddresses {
    private SharedAddresses() {}

    /**
     * The problems with one entry for each shared address, the unreachable instances first. Each member reports a
     * persistent instance, which is listed once.
     */
    static List<AddressProblem> merge(Stream<AddressProblem> problems) {
        return problems
                .distinct()
                .collect(Collectors.groupingBy(
                        AddressProblem::getConnectedFrom, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .flatMap(SharedAddresses::ofOneAddress)
                .sorted(Comparator.comparing(each -> !each.getUnreachable()))
                .toList();
    }

    private static Stream<AddressProblem> ofOneAddress(List<AddressProblem> problems) {
        List<AddressProblem> different =
                problems.stream().filter(each -> !each.getUnreachable()).toList();
        if (different.stream()
                        .map(each -> Host.of(each.getInstance().getIp()))
                        .distinct()
                        .count()
                < 2) {
            return problems.stream();
        }
        AddressProblem.Builder shared = different.get(0).toBuilder().setSharedBy(different.size());
        withText(shared, DiagnosisText.ADDRESS_SHARED.of(different.size(), shared.getConnectedFrom()));
        Stream<AddressProblem.Builder> unreachable = problems.stream()
                .filter(AddressProblem::getUnreachable)
                .map(each -> Host.isUnusable(each.getInstance().getIp())
                        ? each.toBuilder()
                        : withText(each.toBuilder(), DiagnosisText.ADDRESS_UNREACHABLE.of()));
        return Stream.concat(unreachable, Stream.of(shared))
                .map(each -> each.clearLikelyIp().build());
    }

    private static AddressProblem.Builder withText(AddressProblem.Builder problem, Sentence text) {
        return problem.setText(text.text()).setCodedText(Sentences.encode(text));
    }
}
