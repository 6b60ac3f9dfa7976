// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.proto.v1.GetSecretsStatusRequest;
import io.roster.proto.v1.MemberKeys;
import io.roster.proto.v1.SecretsGrpc;
import io.roster.proto.v1.SecretsStatus;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.Question;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.outcome.RegistryException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Asks the members which secret keys they have, so that nothing is sealed that one cannot decrypt. Thread: any. */
public final class KeysOfMembers {

    /** A frozen member must not make a publish exceed the 3 s that Nacos clients wait. */
    private static final long PUBLISH_TIMEOUT_MS = 1_000;

    private final Supplier<SecretKeys> own;
    private final Question<GetSecretsStatusRequest, SecretsStatus> question;

    /** @param own the present keys of this server */
    public KeysOfMembers(OtherServers others, Supplier<SecretKeys> own) {
        this.own = own;
        this.question = Question.of(
                others,
                SecretsGrpc.getGetSecretsStatusMethod(),
                request -> CompletableFuture.completedFuture(SecretsStatus.newBuilder()
                        .addMembers(
                                MemberKeys.newBuilder().addAllKeyIds(own.get().ids()))
                        .build()));
    }

    /** The keys of this server. */
    public SecretKeys here() {
        return own.get();
    }

    /** The key IDs of all members. Waits for them. */
    public Answers<MemberKeys> all() {
        return question.askAll(GetSecretsStatusRequest.getDefaultInstance())
                .join()
                .map((member, status) ->
                        status.getMembers(0).toBuilder().setMember(member).build());
    }

    /** The keys, if every member can decrypt what the first one encrypts. Waits for the members. */
    public SecretKeys confirmed() {
        SecretKeys keys = here();
        String id = keys.firstId();
        Answers<MemberKeys> members = all();
        if (!members.problem().isEmpty()) {
            throw RegistryException.precondition(
                    members.problem() + ". Sealing needs all members to be running and to have the key " + id);
        }
        members.values().forEach(member -> checkHas(member.getMember(), member, Set.of(id)));
        return keys;
    }

    /** Fails if another member responds that it lacks one of these keys. A silent member passes. */
    CompletableFuture<?> checkOthersHave(Set<String> keyIds) {
        return question.askOthersWithin(GetSecretsStatusRequest.getDefaultInstance(), PUBLISH_TIMEOUT_MS)
                .thenAccept(keys ->
                        keys.byServer().forEach((member, status) -> checkHas(member, status.getMembers(0), keyIds)));
    }

    private static void checkHas(String member, MemberKeys keys, Set<String> ids) {
        for (String id : ids) {
            if (!keys.getKeyIdsList().contains(id)) {
                throw RegistryException.precondition(
                        "member " + member + " lacks the key " + id + ". Add it to that member's --secret-keys file");
            }
        }
    }
}
