// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How lists and commands change the members. Each letter is a server; {@code A=ABC} is the list of A. */
class AgreedMembersTest {

    private AgreedMembers agreed = AgreedMembers.NONE;

    @Test
    void theFirstMembersAreTheListOfAMajority() {
        report("ABC", "A=ABC", "B=AB");
        assertThat(agreed.isInLog()).isFalse();

        report("ABC", "A=ABC", "B=AB", "C=ABC");
        assertMembers("ABC");
    }

    @Test
    void aListTakesEffectWhenAMajorityOfVotersHasChangedToIt() {
        begin("ABC");
        report("ABC", "A=ABCDE", "B=ABC", "D=ABCDE", "E=ABCDE");
        assertMembers("ABC");

        report("ABC", "A=ABCDE", "B=ABCDE");
        assertMembers("ABCDE");

        report("ABCDE", "A=ABC", "B=ABC", "C=ABCDE");
        assertMembers("ABCDE");
    }

    @Test
    void aClusterGoesFromThreeToFiveToThreeToFive() {
        begin("ABC");
        report("ABC", "A=ABCDE", "B=ABCDE", "C=ABCDE");
        report("ABCDE", "A=ABC", "B=ABC", "C=ABC");
        assertMembers("ABC");
        assertThat(agreed.removed()).containsExactly("D", "E");

        report("ABC", "A=ABCDE", "B=ABCDE", "C=ABC");
        assertMembers("ABCDE");
        assertThat(agreed.removed()).isEmpty();
    }

    @Test
    void aChangedListAppliesOnlyItsDifference() {
        begin("ABC");
        command("ABD");

        report("AB", "A=ABCE", "B=ABCE");

        assertMembers("ABDE");
    }

    @Test
    void theUnchangedListsOfNewVotersBringNoRemovedServerBack() {
        begin("ABC");
        command("ABCDEF");
        report("ABCDE", "D=ABCDEF", "E=ABCDEF");
        command("CDE");

        report("CDE", "C=ABC", "D=ABCDEF", "E=ABCDEF");

        assertMembers("CDE");
    }

    @Test
    void filesThatMissedAnAdditionDoNotUndoItWhenALaterCommandRewritesThem() {
        begin("ABCXY");
        command("ABCDXY");
        report("ABCXY", "A=ABCDXY", "X=ABCDXY", "Y=ABCDXY");
        command("ABCD");

        report("ABC", "A=ABCD", "B=ABC", "C=ABC");

        assertMembers("ABCD");
    }

    @Test
    void aServerThatChangesItsListLateDoesNotUndoARemoval() {
        begin("ABC");
        report("ABC", "A=ABCD", "B=ABCD");
        command("ABC");

        report("ABC", "A=ABCD", "B=ABCD", "C=ABCD");

        assertMembers("ABC");
    }

    @Test
    void theOnlyVoterCanReturnAtAnotherAddress() {
        begin("A");

        report("X", "X=XYZ");

        assertMembers("XYZ");
    }

    @Test
    void onlyTheLatestRemovalsAreKept() {
        begin("A");
        IntStream.range(0, 100).forEach(i -> store(agreed.with(Set.of("A", "pod-" + i))));

        assertThat(agreed.removed()).hasSize(AgreedMembers.MAX_REMOVED).endsWith("pod-98");
    }

    private static Set<String> servers(String letters) {
        return letters.chars().mapToObj(Character::toString).collect(Collectors.toSet());
    }

    private void begin(String members) {
        report(
                members,
                servers(members).stream().map(each -> each + '=' + members).toArray(String[]::new));
    }

    private void command(String members) {
        store(agreed.with(servers(members)));
    }

    private void report(String voters, String... lists) {
        Map<String, Set<String>> present = Stream.of(lists)
                .collect(Collectors.toMap(each -> each.substring(0, 1), each -> servers(each.substring(2))));
        if (agreed.hasNews(present)) {
            store(agreed.after(present, List.copyOf(servers(voters))));
        }
    }

    private void store(AgreedMembers next) {
        agreed = next.equals(agreed) ? agreed : AgreedMembers.of(next.storedAsNext());
    }

    private void assertMembers(String expected) {
        assertThat(agreed.members()).isEqualTo(servers(expected));
    }
}
