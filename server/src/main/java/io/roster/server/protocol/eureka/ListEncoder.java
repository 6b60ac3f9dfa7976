// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.roster.server.core.model.Limits;
import io.roster.server.protocol.eureka.ApplicationElement.Piece;
import java.lang.ref.SoftReference;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Encodes one kind of list in sections of a few applications, and keeps the sections for later lists. Mostly the names
 * decide where a section begins, so a change costs only its own section. Thread: any.
 */
final class ListEncoder {

    private static final int MAX_SECTIONS = 10_000;

    private final Limits limits;
    private final int applicationsPerSection;
    private final Cache<Place, Section> sections =
            CacheBuilder.newBuilder().maximumSize(MAX_SECTIONS).softValues().build();

    /** @param first a hash of the application and the ID with which the section begins */
    private record Place(EurekaFormat format, String zone, boolean beginsList, int first) {}

    /** @param applicationsPerSection on average; shorter sections compress less well */
    ListEncoder(Limits limits, int applicationsPerSection) {
        this.limits = limits;
        this.applicationsPerSection = applicationsPerSection;
    }

    EncodedList encode(
            EurekaFormat format, String zone, EurekaFormat.Frame frame, List<ApplicationElement> applications) {
        List<Supplier<GzipPart>> parts = new ArrayList<>(List.of(constant(frame.start())));
        for (List<Piece> pieces : split(applications)) {
            EurekaInstance first = pieces.get(0).instances().get(0);
            Place place = new Place(format, zone, parts.size() == 1, Objects.hash(first.app(), first.id()));
            Section section = sections.getIfPresent(place);
            // Clients with other grants can have other applications at the same place, so the content decides.
            if (section == null || !section.pieces.equals(pieces)) {
                section = new Section(place, pieces);
                sections.put(place, section);
            }
            parts.add(section);
        }
        parts.add(constant(frame.end()));
        return new EncodedList(format, parts);
    }

    private static Supplier<GzipPart> constant(String text) {
        GzipPart part = GzipPart.stored(text.getBytes(StandardCharsets.UTF_8));
        return () -> part;
    }

    private List<List<Piece>> split(List<ApplicationElement> applications) {
        List<List<Piece>> all = new ArrayList<>();
        long weight = 0;
        for (ApplicationElement application : applications) {
            for (Piece piece : application.pieces) {
                weight += piece.weight();
                if (all.isEmpty()
                        || !piece.isFirst()
                        || weight > ApplicationElement.MAX_WEIGHT
                        || application.name.hashCode() % applicationsPerSection == 0) {
                    all.add(new ArrayList<>());
                    weight = piece.weight();
                }
                all.get(all.size() - 1).add(piece);
            }
        }
        return all;
    }

    /** Is encoded when a client needs it, and again if memory has run short since. */
    private final class Section implements Supplier<GzipPart> {

        private final Place place;
        private final List<Piece> pieces;
        private @Nullable SoftReference<GzipPart> encoded;

        Section(Place place, List<Piece> pieces) {
            this.place = place;
            this.pieces = pieces;
        }

        @Override
        public synchronized GzipPart get() {
            GzipPart part = encoded == null ? null : encoded.get();
            if (part == null) {
                part = GzipPart.compressed(
                        new EurekaDocuments(place.format(), limits).pieces(pieces, place.beginsList()));
                encoded = new SoftReference<>(part);
            }
            return part;
        }
    }
}
