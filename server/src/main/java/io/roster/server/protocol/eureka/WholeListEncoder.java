// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * Encodes whole lists in sections of a few applications, and compresses only the sections that have changed. The names
 * decide where a section begins, so a new application changes only its own section. Thread: any.
 */
final class WholeListEncoder {

    /** On average. Shorter sections would compress less well. */
    private static final int APPLICATIONS_PER_SECTION = 16;

    private static final int MAX_SECTIONS = 10_000;

    private final Cache<Place, Section> sections =
            CacheBuilder.newBuilder().maximumSize(MAX_SECTIONS).softValues().build();

    private record Place(EurekaFormat format, String zone, String firstApplication) {}

    private record Section(List<ListedApplication> applications, GzipPart encoded) {}

    /** The list, compressed with gzip. */
    byte[] encode(EurekaDocuments documents, Collection<ListedApplication> applications) {
        EurekaFormat format = documents.format();
        byte[] frame = format.bytes(documents.frame(applications));
        int gap = frame.length - format.listEnd.length();
        GzipPart separator = new GzipPart(format.separator.getBytes(StandardCharsets.US_ASCII));
        List<GzipPart> parts = new ArrayList<>(List.of(new GzipPart(Arrays.copyOf(frame, gap))));
        for (List<ListedApplication> section : split(applications)) {
            if (parts.size() > 1) {
                parts.add(separator);
            }
            parts.add(encodeSection(documents, section));
        }
        parts.add(new GzipPart(Arrays.copyOfRange(frame, gap, frame.length)));
        return GzipPart.join(parts);
    }

    private static List<List<ListedApplication>> split(Collection<ListedApplication> applications) {
        List<List<ListedApplication>> all = new ArrayList<>();
        for (ListedApplication each : applications) {
            if (all.isEmpty() || each.name().hashCode() % APPLICATIONS_PER_SECTION == 0) {
                all.add(new ArrayList<>());
            }
            all.get(all.size() - 1).add(each);
        }
        return all;
    }

    /** Clients with other grants can have other applications at the same place, so the content decides. */
    private GzipPart encodeSection(EurekaDocuments documents, List<ListedApplication> applications) {
        ListedApplication first = applications.get(0);
        Place place = new Place(documents.format(), first.zone(), first.name());
        Section section = sections.getIfPresent(place);
        if (section == null || !section.applications().equals(applications)) {
            byte[] plain = documents.format().elements("application", documents.elements(applications));
            section = new Section(applications, new GzipPart(plain));
            sections.put(place, section);
        }
        return section.encoded();
    }
}
