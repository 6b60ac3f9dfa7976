// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.config.ConfigState;
import io.roster.server.core.model.Digest;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.OverrideOrigins;
import io.roster.server.core.model.TrafficPolicy;
import io.roster.server.security.authentication.Accounts;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Digests of durable data, which servers of different versions compare. So they never change: a new property counts only if it
 * is set. Stateless; thread: any.
 */
final class StateDigest {

    private StateDigest() {}

    /**
     * The digest of some values.
     *
     * @param values texts, numbers, booleans, sets and maps of texts and null: the JDK specifies their hash codes
     */
    static long of(@Nullable Object... values) {
        return Digest.mix(Objects.hash(values));
    }

    /** The digest of what is not in services and configurations. The revisions of accounts stand for their permissions. */
    static long of(Collection<Namespace> namespaces, Accounts accounts, ConfigState configs) {
        long digest = 0;
        for (Namespace namespace : namespaces) {
            digest += of("namespace", namespace.id(), namespace.name(), namespace.description());
            digest += namespace.parent().isEmpty() ? 0 : of("parent", namespace.id(), namespace.parent());
        }
        for (var account : accounts.all()) {
            digest += of("account", account.name(), account.kind().name(), account.secret(), account.revision());
        }
        for (var role : accounts.roles()) {
            digest += of("role", role.name(), role.revision());
        }
        for (var revocation : accounts.revocations().all()) {
            digest += of("revocation", revocation.name(), revocation.mark(), revocation.atMs());
        }
        for (var logout : accounts.logouts().all()) {
            digest += of("logout", logout.login(), logout.untilMs());
        }
        for (String sha256 : accounts.revokedTokens().all()) {
            digest += of("revoked token", sha256);
        }
        for (var quota : configs.quotas()) {
            digest += of("quota", quota.namespace(), quota.group(), quota.configs(), quota.contentBytes());
        }
        return digest;
    }

    /** The digest of drains with their revision. */
    static long ofDrains(List<Drain> drains, long revision) {
        long digest = revision;
        for (Drain drain : drains) {
            Drain.Scope scope = drain.scope();
            digest += of(
                    drain.selector().by().name(),
                    drain.selector().text(),
                    scope.namespace(),
                    scope.group(),
                    scope.cluster(),
                    drain.author(),
                    drain.reason(),
                    drain.sinceMs(),
                    drain.isHeld(),
                    drain.keepsListed());
        }
        return digest;
    }

    static long ofOrigins(InstanceKey key, OverrideOrigins origins) {
        return origins.equals(OverrideOrigins.OPERATOR)
                ? 0
                : of(
                        key.ip(),
                        key.port(),
                        key.cluster(),
                        origins.written(),
                        origins.copied(),
                        origins.isDisabledInSource());
    }

    static long ofPolicy(TrafficPolicy policy) {
        return policy.written().entrySet().stream()
                .mapToLong(rule -> of(rule.getKey().key(), rule.getValue()))
                .sum();
    }
}
