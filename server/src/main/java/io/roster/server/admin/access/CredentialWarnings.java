// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.access;

import io.roster.proto.v1.CredentialWarning;
import io.roster.server.admin.api.Sentences;
import io.roster.server.security.AccessControl;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Sentence;
import java.util.List;
import java.util.stream.Stream;

/** Adds the warnings about what a completed change of credentials has left valid on each server. Thread: any. */
public record CredentialWarnings(AccessControl access) {

    /** For the change or deletion of a durable user or token, which the users file may hide. */
    List<Sentence> ofAccount(String name, List<Sentence> others) {
        return access.editor().isInFile(name) ? and(others, ErrorText.HIDDEN_BY_USERS_FILE.of(name)) : others;
    }

    /** For a new password. */
    List<Sentence> ofPassword(String user) {
        return access.authenticator().acceptsNacosTokensFor(user)
                ? List.of(ErrorText.NACOS_TOKENS_STAY.of(user))
                : List.of();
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

    private static List<Sentence> and(List<Sentence> warnings, Sentence another) {
        return Stream.concat(warnings.stream(), Stream.of(another)).toList();
    }
}
