// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.writelog;

import com.google.common.collect.Iterables;
import io.roster.proto.v1.ListSourceWritesRequest;
import io.roster.proto.v1.ListSourceWritesResponse;
import io.roster.proto.v1.SourceWrite;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.Encoding;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.Question;
import io.roster.server.migration.local.Blocking;
import io.roster.server.migration.plan.SharedPlan;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.Text;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.time.Instant;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists the write logs of all members. The caller must be authorized. Thread: any that may wait. */
public final class SourceWrites {
    static final int PAGE = 1_000;

    private static final String METHOD = "roster.cluster.v1.SourceWrites";
    private static final Pattern ID = Pattern.compile("[0-9a-f]{0,14}");
    private static final Pattern PAGE_TOKEN = Pattern.compile("[0-9a-f]{0,64}");
    private static final Comparator<SourceWrite> NEWEST_FIRST = Comparator.comparingLong(SourceWrite::getAtMs)
            .thenComparing(SourceWrite::getId)
            .reversed();

    /** Other members must not wait for an operator's call. Each of their calls asks for one page at a time. */
    private static final Purpose ANSWERS = new Purpose("migration-write-log", "migration requests", 2, 100);

    private final WriteLog log;
    private final Question<ListSourceWritesRequest, ListSourceWritesResponse> listing;
    private final LongSupplier joinedAtMs;

    /**
     * Answers the other members from now on.
     *
     * @param joinedAtMs see {@link SharedPlan#joinedMs}
     */
    public SourceWrites(WriteLog log, LongSupplier joinedAtMs, OtherServers others, Workers workers) {
        this.log = log;
        this.joinedAtMs = joinedAtMs;
        Lane lane = workers.open(ANSWERS);
        this.listing = new Question<>(
                others,
                METHOD,
                Encoding.of(ListSourceWritesRequest.parser()),
                Encoding.of(ListSourceWritesResponse.parser()),
                request -> lane.submit(() -> listOwn(request)));
    }

    public ListSourceWritesResponse list(ListSourceWritesRequest request) {
        if (!ID.matcher(request.getId()).matches()) {
            throw RegistryException.invalid("id", Text.shown(request.getId()), "an id from roster migrate writes");
        }
        checkPageToken(request.getPageToken());
        Answers<ListSourceWritesResponse> answers =
                Blocking.await(listing.askOthers(request)).withOwn(listOwn(request));
        ListSourceWritesResponse.Builder response = ListSourceWritesResponse.newBuilder();
        // Members that began with copies of one directory have the same writes.
        Set<SourceWrite> all = new TreeSet<>(NEWEST_FIRST);
        answers.byServer().forEach((member, answer) -> {
            answer.getWritesList()
                    .forEach(each -> all.add(each.toBuilder().setMember(member).build()));
            answer.getGapsList().forEach(gap -> response.addGaps(member.isEmpty() ? gap : member + ": " + gap));
        });
        if (!answers.problem().isEmpty()) {
            response.addGaps(answers.problem());
        }
        if (!request.getId().isEmpty()) {
            if (all.isEmpty()) {
                throw RegistryException.notFound("no write has the id " + request.getId()
                        + (response.getGapsCount() == 0 ? "" : " as far as is known: ")
                        + String.join("; ", response.getGapsList()));
            }
            response.clearGaps();
        }
        response.addAllWrites(Iterables.limit(all, PAGE));
        return response.setNextPageToken(all.size() < PAGE ? "" : pageToken(response.getWrites(PAGE - 1)))
                .build();
    }

    static void checkPageToken(String token) {
        if (!PAGE_TOKEN.matcher(token).matches()) {
            throw RegistryException.invalid("page_token", Text.shown(token), "that of the previous response");
        }
    }

    private ListSourceWritesResponse listOwn(ListSourceWritesRequest request) {
        ListSourceWritesResponse.Builder response = ListSourceWritesResponse.newBuilder();
        String token = request.getPageToken();
        try {
            Stream<SourceWrite> writes = request.getId().isEmpty()
                    ? log.since(request.getSinceMs()).stream()
                    : Stream.ofNullable(log.find(request.getId()));
            writes.filter(each -> token.isEmpty() || pageToken(each).compareTo(token) < 0)
                    .sorted(NEWEST_FIRST)
                    .limit(PAGE)
                    .forEach(response::addWrites);
            response.addAllGaps(log.gaps(request.getSinceMs()));
            long joinedMs = joinedAtMs.getAsLong();
            if (joinedMs > request.getSinceMs()) {
                response.addGaps("it joined the migration with an empty directory at " + Instant.ofEpochMilli(joinedMs)
                        + "; if it replaced a disk or a member, their writes are missing");
            }
        } catch (RegistryException unusable) {
            response.addGaps(unusable.text());
        }
        return response.build();
    }

    private static String pageToken(SourceWrite write) {
        return HexFormat.of().toHexDigits(write.getAtMs()) + write.getId();
    }
}
