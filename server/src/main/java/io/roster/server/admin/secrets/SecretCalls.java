// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.secrets;

import com.google.common.base.CharMatcher;
import io.roster.proto.v1.MemberKeys;
import io.roster.proto.v1.ResealRequest;
import io.roster.proto.v1.ResealResponse;
import io.roster.proto.v1.ResealValueRequest;
import io.roster.proto.v1.SealRequest;
import io.roster.proto.v1.SealResponse;
import io.roster.proto.v1.SecretsGrpc;
import io.roster.proto.v1.SecretsStatus;
import io.roster.server.admin.api.Feature;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.admin.configs.KeysOfMembers;
import io.roster.server.admin.configs.MissingGrants;
import io.roster.server.cluster.member.Answers;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.secret.SealedValue;
import io.roster.server.config.secret.SealedValues;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.config.secret.SecretScope;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Permission;
import io.roster.server.security.principal.Role;
import io.roster.server.text.ErrorText;
import io.roster.server.transport.grpc.ProtectedService;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The Secrets service. A request is checked before it waits for a thread. Thread: any. */
public final class SecretCalls implements Feature {

    private static final String SEAL = "Secrets.Seal";
    private static final String RESEAL_VALUE = "Secrets.ResealValue";

    /** These wait for the answers of the other members. */
    private static final Purpose SEALS = Purpose.operatorCalls("secret-seals");

    /** These wait for the Raft log, once for each version. */
    private static final Purpose RESEALS = Purpose.operatorCalls("secret-reseals");

    /** These read all stored contents. */
    private static final Purpose STATUS = new Purpose("secret-status", "searches", 2, 1_000);

    private final UnaryMethods methods;
    private final AccessControl access;
    private final NativeDecoder decoder;
    private final ConfigStore store;
    private final KeysOfMembers keysOfMembers;
    private final MissingGrants missingGrants;
    private final KeyRotation rotation;
    private final Lane seals;
    private final Lane reseals;
    private final Lane statusReads;

    /** @param methods builds the Secrets service */
    public SecretCalls(
            UnaryMethods methods,
            AccessControl access,
            NativeDecoder decoder,
            ConfigStore store,
            KeysOfMembers keysOfMembers,
            MissingGrants missingGrants,
            KeyRotation rotation,
            Workers workers) {
        this.methods = methods;
        this.access = access;
        this.decoder = decoder;
        this.store = store;
        this.keysOfMembers = keysOfMembers;
        this.missingGrants = missingGrants;
        this.rotation = rotation;
        this.seals = workers.open(SEALS);
        this.reseals = workers.open(RESEALS);
        this.statusReads = workers.open(STATUS);
    }

    @Override
    public List<ProtectedService> definitions() {
        methods.later(SecretsGrpc.getSealMethod(), this::seal);
        methods.later(SecretsGrpc.getResealValueMethod(), this::resealValue);
        methods.later(SecretsGrpc.getResealMethod(), this::reseal);
        methods.later(SecretsGrpc.getGetSecretsStatusMethod(), (request, caller) -> {
            access.authorizeAll(caller, Role.OPERATE, "Secrets.GetSecretsStatus");
            return statusReads.submit(this::status).thenCompose(this::withMissingGrants);
        });
        return List.of(new ProtectedService(methods.service().build(), Permission.READ_ANY));
    }

    private CompletableFuture<SealResponse> seal(SealRequest request, Caller caller) {
        String namespace = decoder.limits().namespace(request.getNamespace());
        access.authorizeSomeConfig(caller, Role.WRITE, namespace, SEAL);
        SecretScope scope = scope(namespace, request);
        int bytes = request.getValueBytes().size();
        if (bytes == 0 || bytes > SealedValue.MAX_BYTES) {
            throw RegistryException.invalid(
                    "value", ErrorText.BYTES.of(bytes), ErrorText.RANGE.of(1, SealedValue.MAX_BYTES));
        }
        String value = request.getValue();
        if (SealedValues.occurIn(value)) {
            throw RegistryException.invalid("value", "sealed already", "plain text");
        }
        return encrypt(caller, SEAL, scope, keys -> keys.seal(value, scope));
    }

    private static SecretScope scope(String namespace, SealRequest request) {
        String name =
                request.hasPrefix() ? CharMatcher.is('*').trimTrailingFrom(request.getPrefix()) : request.getConfig();
        String[] parts = name.split("/", 2);
        if (parts.length == 2 && !parts[1].isEmpty()) {
            var unused = ConfigRules.key(namespace, parts[0], parts[1]);
        } else if (!request.hasPrefix()) {
            throw RegistryException.invalid("config", name, "group/dataId, or a prefix instead");
        } else if (!name.isEmpty()) {
            ConfigRules.group(parts[0]);
        }
        return new SecretScope(namespace, name, request.hasPrefix());
    }

    private CompletableFuture<SealResponse> resealValue(ResealValueRequest request, Caller caller) {
        access.authorizeAny(caller, Role.WRITE, RESEAL_VALUE);
        SealedValue value = SealedValue.parse(request.getSealed());
        return encrypt(caller, RESEAL_VALUE, value.scope(), keys -> keys.reseal(value));
    }

    private CompletableFuture<SealResponse> encrypt(
            Caller caller, String action, SecretScope scope, Function<SecretKeys, SealedValue> encryption) {
        access.authorizeConfig(caller, Role.WRITE, scope.namespace(), scope.name(), action);
        return seals.submit(caller.budgetName(), () -> {
            SealedValue sealed = encryption.apply(keysOfMembers.confirmed());
            access.auditAccess(caller, action, scope.toString(), "OK");
            return SealResponse.newBuilder()
                    .setSealed(sealed.text())
                    .setKeyId(sealed.keyId())
                    .build();
        });
    }

    private CompletableFuture<ResealResponse> reseal(ResealRequest request, Caller caller) {
        access.authorizeAll(caller, Role.OPERATE, KeyRotation.RESEAL);
        Collection<ConfigEntry> entries = request.getNamespace().isEmpty()
                ? store.configs().all()
                : store.configs().ofNamespace(decoder.limits().namespace(request.getNamespace()));
        if (entries.isEmpty() && !request.getNamespace().isEmpty()) {
            throw RegistryException.invalid("namespace", request.getNamespace(), "one that has configurations");
        }
        boolean isDryRun = request.getCheckOnly();
        return reseals.submit(() -> rotation.reseal(keysOfMembers.confirmed(), caller, entries, isDryRun));
    }

    private SecretsStatus status() {
        Answers<MemberKeys> members = keysOfMembers.all();
        return rotation.usage(keysOfMembers.here())
                .addAllMembers(members.values())
                .setProblem(members.problem())
                .build();
    }

    private CompletableFuture<SecretsStatus> withMissingGrants(SecretsStatus status) {
        return missingGrants
                .denied()
                .thenApply(denied -> status.toBuilder()
                        .addAllMissingGrants(denied.configs())
                        .addAllUnknownListenersAt(denied.silentMembers())
                        .build());
    }
}
