// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.access;

import io.roster.proto.cluster.v1.UsersFileEntry;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.Encoding;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.Members;
import io.roster.server.cluster.member.Question;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.authentication.FileEntry;
import io.roster.server.security.authentication.MemberFiles;
import io.roster.server.text.ErrorText;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Asks the members what their users files have under a name, and answers them. Thread: any. */
final class UsersFileQuestion implements MemberFiles {

    private static final long TIMEOUT_MS = 2_000;
    private static final String USERS_SETTING = "users";

    private final Members members;
    private final Question<String, UsersFileEntry> question;

    UsersFileQuestion(AccessControl access, Members members) {
        this.members = members;
        this.question = new Question<>(
                members.others(),
                "FindInUsersFile",
                Encoding.TEXT,
                Encoding.of(UsersFileEntry.parser()),
                name -> CompletableFuture.completedFuture(answer(access, name)));
    }

    @Override
    public CompletableFuture<Map<String, FileEntry>> find(String name) {
        return question.askHere(name)
                .thenCombine(
                        question.askOthersWithin(name, TIMEOUT_MS), (here, others) -> entries(others.withOwn(here)));
    }

    private static UsersFileEntry answer(AccessControl access, String name) {
        FileEntry entry = access.isOn() ? access.editor().findInFile(name) : null;
        return entry == null
                ? UsersFileEntry.getDefaultInstance()
                : UsersFileEntry.newBuilder()
                        .setPath(entry.path())
                        .setTokenSha256(entry.tokenSha256())
                        .build();
    }

    private Map<String, FileEntry> entries(Answers<UsersFileEntry> answers) {
        String self = "";
        for (MemberView member : members.all()) {
            if (member.state() == MemberView.State.SELF) {
                self = member.name();
            } else if (answers.failed().contains(member.name())
                    && member.differentSettings().contains(USERS_SETTING)) {
                // A member of 0.9 never answers. If its file is the same as this server's, it does not have to.
                throw RegistryException.unavailable(ErrorText.USERS_FILE_UNKNOWN.of(member.name()));
            }
        }
        Map<String, FileEntry> entries = new TreeMap<>();
        for (var answer : answers.byServer().entrySet()) {
            UsersFileEntry entry = answer.getValue();
            if (!entry.getPath().isEmpty()) {
                entries.put(
                        answer.getKey().isEmpty() ? self : answer.getKey(),
                        new FileEntry(entry.getPath(), entry.getTokenSha256()));
            }
        }
        return entries;
    }
}
