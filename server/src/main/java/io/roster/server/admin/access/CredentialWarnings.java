// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.access;

import io.roster.proto.v1.CredentialWarning;
import io.roster.server.admin.api.Sentences;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.Members;
import io.roster.server.security.AccessControl;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Sentence;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds what a change of credentials leaves valid. Ask before an account is deleted. Thread: any. */
public record CredentialWarnings(AccessControl access, Members members) {

    /** For users who change their own password, which may be in the users file. */
    public List<Sentence> ofOwnPassword(String user) {
        return withNacosTokens(user, isInFile(user) ? ofFile(user) : ofDurableChange());
    }

    /** For an operator who sets the password of a durable user. */
    public List<Sentence> ofAssignedPassword(String user) {
        return withNacosTokens(user, ofAccount(user));
    }

    /** For the change or deletion of a user or token. */
    public List<Sentence> ofAccount(String name) {
        if (!isInFile(name)) {
            return ofDurableChange();
        }
        return access.editor().accounts().find(name) == null
                ? ofFile(name)
                : List.of(ErrorText.HIDDEN_BY_USERS_FILE.of(name));
    }

    /** For anything in the Raft log. A member that is down is left out, because it serves no client. */
    public List<Sentence> ofDurableChange() {
        String lost = names(MemberView.State.LOST);
        return lost.isEmpty() ? List.of() : List.of(ErrorText.MEMBERS_KEEP_CREDENTIAL.of(lost));
    }

    /** The warnings for a response. */
    public static List<CredentialWarning> encode(List<Sentence> warnings) {
        return warnings.stream()
                .map(each -> CredentialWarning.newBuilder()
                        .setText(each.text())
                        .setCodedText(Sentences.encode(each))
                        .build())
                .toList();
    }

    private boolean isInFile(String name) {
        return access.isOn() && access.editor().isInFile(name);
    }

    private List<Sentence> ofFile(String name) {
        return members.all().size() > 1
                ? List.of(ErrorText.ONLY_THIS_USERS_FILE.of(name, names(MemberView.State.SELF)))
                : List.of();
    }

    private List<Sentence> withNacosTokens(String user, List<Sentence> others) {
        return access.authenticator().acceptsNacosTokensFor(user)
                ? Stream.concat(others.stream(), Stream.of(ErrorText.NACOS_TOKENS_STAY.of(user)))
                        .toList()
                : others;
    }

    private String names(MemberView.State state) {
        return members.all().stream()
                .filter(each -> each.state() == state)
                .map(MemberView::name)
                .collect(Collectors.joining(", "));
    }
}
