// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.cluster.v1.MembersReport;
import io.roster.proto.storage.v1.StoredMembers;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Which servers the server {@code a} works with. Each letter is a server. */
class KnownMembersTest {

    private StoredMembers applied = StoredMembers.getDefaultInstance();

    @Test
    void theMembersOfAnotherLogAreIgnored() {
        KnownMembers known = withLog("abc", false);
        MembersReport beforeRecovery = report("old log", stored(7, "bcd").addRemoved("a:1"));

        known.onQuestion(beforeRecovery);
        known.onAnswers(Map.of("b:1", beforeRecovery));

        assertThat(known.refresh().members().names()).hasSameElementsAs(names("abc"));
        assertThat(known.present().isRemoved()).isFalse();
    }

    @Test
    void aServerWithoutALogBelievesOnlyThoseThatItAsks() {
        KnownMembers known = new KnownMembers(list("abc", 3), false, StoredMembers::getDefaultInstance, () -> false);
        MembersReport report = report("log", stored(7, "abcde"));

        known.onQuestion(report);
        assertThat(known.refresh().members().size()).isEqualTo(3);

        known.onAnswers(Map.of("b:1", report));
        assertThat(known.refresh().members().size()).isEqualTo(5);
    }

    @Test
    void aServerThatWasDownLearnsOfItsRemoval() {
        applied = stored(1, "abc").build();
        KnownMembers known = withLog("abc", false);

        known.onAnswers(Map.of("b:1", report("log", stored(2, "bc").addRemoved("a:1"))));

        assertThat(known.refresh().isRemoved()).isTrue();
    }

    @Test
    void aCopyOfADataDirectoryLeavesItsOriginAlone() {
        applied = stored(1, "xyz").build();

        KnownMembers.Present present = withLog("abc", false).refresh();

        assertThat(present.peers().names()).hasSameElementsAs(names("abc"));
        assertThat(present.isRemoved()).isFalse();
    }

    /** Beside a server of 0.4, the log holds no members. */
    @Test
    void withoutMembersInTheLogDifferingListsRemoveNobody() {
        KnownMembers known = withLog("abc", false);
        assertThat(known.keepsCopy("d:1")).as("before it has asked").isTrue();

        known.onAnswers(Map.of("b:1", listing("abcd")));
        assertThat(known.keepsCopy("d:1")).isTrue();

        known.onAnswers(Map.of("b:1", listing("abc")));
        assertThat(known.keepsCopy("d:1")).isFalse();
    }

    @Test
    void newAddressesInDnsExchangeRegistrationsBeforeTheyAreMembers() {
        applied = stored(1, "abc").build();

        KnownMembers.Present present = withLog("axy", true).refresh();

        assertThat(present.members().names()).hasSameElementsAs(names("abc"));
        assertThat(present.peers().names()).hasSameElementsAs(names("abcxy"));
        assertThat(present.peers().size()).isEqualTo(3);
    }

    @Test
    void aServerThatDnsHasDroppedStaysWhileItRuns() {
        KnownMembers known = withLog("abcd", true);
        assertThat(known.report(names("bcd")).getListList()).isEqualTo(names("abcd"));

        known.onList(list("abc", 3));
        assertThat(known.report(names("bcd")).getListList()).isEqualTo(names("abcd"));
        assertThat(known.report(names("bc")).getListList()).isEqualTo(names("abc"));

        known.onList(list("ab", 3));
        assertThat(known.report(names("b")).getListList()).as("incomplete").isEmpty();
    }

    private KnownMembers withLog(String list, boolean isFoundByDns) {
        KnownMembers known = new KnownMembers(list(list, list.length()), isFoundByDns, () -> applied, () -> true);
        known.onLogId("log");
        return known;
    }

    private static List<String> names(String letters) {
        return letters.chars()
                .mapToObj(letter -> Character.toString(letter) + ":1")
                .toList();
    }

    private static MemberList list(String letters, int size) {
        List<Member> all = names(letters).stream()
                .map(name -> Member.parse(name).orElseThrow())
                .toList();
        return new MemberList(all.get(0), all.subList(1, all.size()), size);
    }

    private static StoredMembers.Builder stored(long revision, String members) {
        return StoredMembers.newBuilder()
                .setRevision(revision)
                .addAllMembers(names(members))
                .addAllList(names(members));
    }

    private static MembersReport report(String logId, StoredMembers.Builder agreed) {
        return MembersReport.newBuilder().setLogId(logId).setAgreed(agreed).build();
    }

    private static MembersReport listing(String list) {
        return MembersReport.newBuilder().addAllList(names(list)).build();
    }
}
