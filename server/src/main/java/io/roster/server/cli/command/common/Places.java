// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import io.roster.server.core.model.ServiceName;
import java.util.List;
import java.util.function.Function;

/** The sentences that tell where something exists, and which option chooses that place. Stateless. */
final class Places {

    private static final int MAX_NAMED = 5;

    /** A group in a namespace. */
    record Place(String namespace, String group) {

        String text() {
            return "namespace " + namespace + (group.equals(ServiceName.DEFAULT_GROUP) ? "" : ", group " + group);
        }
    }

    private Places() {}

    /** Names the places that differ least from the one that was searched. Empty, or it begins with a space. */
    static String hint(Place searched, List<Place> places) {
        List<Place> others =
                places.stream().filter(each -> !each.equals(searched)).toList();
        List<String> groups = names(
                others.stream()
                        .filter(each -> each.namespace().equals(searched.namespace()))
                        .toList(),
                each -> "group " + each.group());
        List<String> namespaces = names(
                others.stream()
                        .filter(each -> each.group().equals(searched.group()))
                        .toList(),
                Place::namespace);
        if (groups.isEmpty() && namespaces.isEmpty()) {
            return sentence(names(others, each -> each.namespace() + " (group " + each.group() + ')'), "-n and -g");
        }
        return sentence(groups, "-g") + sentence(namespaces, "-n");
    }

    static String clusterHint(List<String> clusters) {
        return sentence(clusters.stream().map(each -> "cluster " + each).toList(), "--cluster");
    }

    private static List<String> names(List<Place> places, Function<Place, String> name) {
        return places.stream().map(name).distinct().sorted().toList();
    }

    private static String sentence(List<String> names, String options) {
        if (names.isEmpty()) {
            return "";
        }
        if (names.size() == 1) {
            return " It exists in " + names.get(0) + "; choose it with " + options + '.';
        }
        int named = Math.min(MAX_NAMED, names.size() - 1);
        String last = named == names.size() - 1 ? names.get(named) : (names.size() - named) + " more";
        return " It exists in " + String.join(", ", names.subList(0, named)) + " and " + last + "; choose one with "
                + options + '.';
    }
}
