// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.drain;

import com.google.common.base.CharMatcher;
import com.google.protobuf.Message;
import io.roster.proto.v1.DrainDetails;
import io.roster.proto.v1.DrainScope;
import io.roster.proto.v1.InstanceSelector;
import io.roster.proto.v1.ScopedSelector;
import io.roster.proto.v1.SingleInstance;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceFacts;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ScannedService;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.audit.AuditTargets;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.storage.raft.DurableDrains;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Text;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The instances that a request about drains names. Immutable.
 *
 * @param service with {@code key}, a single instance; both are null for a host, a zone or an application
 */
record Selection(
        Drain drain,
        @Nullable ServiceName service,
        @Nullable InstanceKey key) {

    private static final String ALL_NAMESPACES = "*";
    private static final int REASON_LENGTH = 256;

    /** Authorizes the caller, and decodes a selector. */
    static Selection of(
            AccessControl access, NativeDecoder decoder, Caller caller, InstanceSelector selector, String action) {
        if (selector.hasInstance()) {
            SingleInstance one = selector.getInstance();
            ServiceName service = decoder.service(one.getService());
            access.authorize(caller, Role.OPERATE, service, action);
            return new Selection(
                    new Drain(Drain.Selector.INSTANCE, Drain.Scope.ALL, "", "", 0, false, one.getKeepListed()),
                    service,
                    decoder.instanceKey(one.getKey()));
        }
        ScopedSelector scoped = selector.getScoped();
        Drain.Scope scope =
                scope(access, decoder.limits(), caller, selector.hasScoped() ? scoped.getScope() : null, action);
        Drain.Selector decoded = switch (selector.getByCase()) {
            case IP, INSTANCE, BY_NOT_SET -> new Drain.Selector(Drain.By.IP, selector.getIp());
            case ZONE -> new Drain.Selector(Drain.By.ZONE, selector.getZone());
            case APP -> new Drain.Selector(Drain.By.APP, selector.getApp());
            case ADDRESS -> address("selector.address", selector.getAddress());
            case SCOPED ->
                switch (scoped.getByCase()) {
                    case IP, BY_NOT_SET -> new Drain.Selector(Drain.By.IP, scoped.getIp());
                    case ZONE -> new Drain.Selector(Drain.By.ZONE, scoped.getZone());
                    case APP -> new Drain.Selector(Drain.By.APP, scoped.getApp());
                    case ADDRESS -> address("selector.scoped.address", scoped.getAddress());
                };
        };
        String value = decoded.value();
        if (value.isEmpty() || value.length() > Limits.IP_LENGTH || !Text.isLine(value)) {
            throw RegistryException.invalid(
                    selector.hasScoped() ? "selector.scoped" : "selector",
                    value,
                    "an ip, a zone or an app of at most " + Limits.IP_LENGTH + " characters");
        }
        return new Selection(Drain.of(decoded, scope), null, null);
    }

    private static Drain.Selector address(String field, String text) {
        Drain.Selector selector = Drain.Selector.ofAddress(text);
        if (selector == null || selector.value().length() > Limits.IP_LENGTH || !Text.isLine(text)) {
            throw RegistryException.invalid(field, text, "HOST:PORT, such as 10.0.0.7:8080 or [2001:db8::7]:8080");
        }
        return selector;
    }

    /** Decodes a scope, and checks that the caller may operate every service that can be in it. Null is all. */
    static Drain.Scope scope(
            AccessControl access, Limits limits, Caller caller, @Nullable DrainScope given, String action) {
        if (given != null && given.getNamespace().isEmpty()) {
            throw RegistryException.invalid("namespace", "", ErrorText.NAMESPACE_OR_ALL.of());
        }
        Drain.Scope scope = given == null ? Drain.Scope.ALL : decode(limits, given);
        if (scope.namespace().isEmpty()) {
            access.authorizeAll(caller, Role.OPERATE, action);
        } else {
            // Only a grant without a prefix covers the empty name.
            ServiceName any = new ServiceName(scope.namespace(), scope.group().isEmpty() ? "*" : scope.group(), "");
            access.authorize(caller, Role.OPERATE, any, action);
        }
        return scope;
    }

    private static Drain.Scope decode(Limits limits, DrainScope given) {
        return new Drain.Scope(
                given.getNamespace().equals(ALL_NAMESPACES) ? "" : limits.namespace(given.getNamespace()),
                given.getGroup().isEmpty() ? "" : limits.group(given.getGroup()),
                given.getCluster().isEmpty() ? "" : limits.cluster(given.getCluster()));
    }

    static DrainScope message(Drain.Scope scope) {
        return DrainScope.newBuilder()
                .setNamespace(scope.namespace().isEmpty() ? ALL_NAMESPACES : scope.namespace())
                .setGroup(scope.group())
                .setCluster(scope.cluster())
                .build();
    }

    InstanceSelector message() {
        InstanceSelector.Builder selector = InstanceSelector.newBuilder();
        if (service != null && key != null) {
            selector.getInstanceBuilder()
                    .setService(NativeEncoder.ref(service))
                    .setKey(NativeEncoder.key(key))
                    .setKeepListed(drain.keepsListed());
        } else {
            Message.Builder target = drain.scope().equals(Drain.Scope.ALL)
                    ? selector
                    : selector.getScopedBuilder().setScope(message(drain.scope()));
            target.setField(
                    target.getDescriptorForType()
                            .findFieldByName(
                                    drain.selector().hasPort()
                                            ? "address"
                                            : drain.selector().by().word()),
                    drain.selector().text());
        }
        return selector.build();
    }

    static DrainDetails details(Drain drain) {
        return DrainDetails.newBuilder()
                .setAuthor(drain.author())
                .setReason(drain.reason())
                .setSinceMs(drain.sinceMs())
                .setHold(drain.isHeld())
                .build();
    }

    /** This selection for a drain that starts now. */
    Selection startedBy(Caller caller, String reason, long nowMs, boolean isHeld) {
        if (reason.length() > REASON_LENGTH || !Text.isLine(reason)) {
            throw RegistryException.invalid("reason", reason, ErrorText.ONE_SHORT_LINE.of(REASON_LENGTH));
        }
        String author = caller.authenticatedName().isEmpty() ? Text.host(caller.from()) : caller.authenticatedName();
        return new Selection(
                new Drain(drain.selector(), drain.scope(), author, reason, nowMs, isHeld, drain.keepsListed()),
                service,
                key);
    }

    /** This selection with its host in the spellings that drains in its scope have; as it is if there is none. */
    List<Selection> asStored(DurableDrains drains) {
        if (drain.selector().by() != Drain.By.IP) {
            return List.of(this);
        }
        List<Selection> stored = inScope(drains)
                .map(Drain::selector)
                .filter(drain.selector()::isSame)
                .distinct()
                .map(spelled -> new Selection(drain.withSelector(spelled), null, null))
                .toList();
        return stored.isEmpty() ? List.of(this) : stored;
    }

    /** The held drains that overlap the scope, and then the drains of the instances in it. */
    Stream<Drain> inScope(DurableDrains drains) {
        return Stream.concat(
                drains.held().stream().filter(each -> each.scope().overlaps(drain.scope())),
                drains.entries(drain.scope()::has).stream()
                        .filter(entry -> drain.scope().has(entry.service(), entry.key()))
                        .flatMap(entry -> entry.drains().stream()));
    }

    boolean covers(ServiceName name) {
        return service == null ? drain.scope().has(name) : service.equals(name);
    }

    /** The selected instances of a service, without inherited ones. */
    List<InstanceFacts> in(ServiceFacts facts) {
        if (!covers(facts.service())) {
            return List.of();
        }
        return key != null
                ? facts.named(key)
                : facts.instances().stream()
                        .filter(each -> facts.matches(drain, each))
                        .toList();
    }

    /** Whether a service has selected instances, or similar ones. */
    boolean concerns(ScannedService scanned) {
        if (!covers(scanned.name())) {
            return false;
        }
        ServiceFacts facts = scanned.facts();
        return !in(facts).isEmpty() || similarIn(facts).findAny().isPresent();
    }

    /** Whether one of some drains has this selector. */
    boolean isAmong(List<Drain> drains) {
        return drains.stream().anyMatch(each -> each.selector().isSame(drain.selector()));
    }

    /** The zones or applications in a service that differ from the selected one only in case or blanks. */
    Stream<String> similarIn(ServiceFacts facts) {
        String value = drain.selector().value();
        return facts.instances().stream()
                .filter(each -> drain.scope().has(facts.service(), each.key()))
                .map(each -> switch (drain.selector().by()) {
                    case ZONE -> facts.zoneOf(each);
                    case APP -> each.application();
                    case IP, INSTANCE -> value;
                })
                .distinct()
                .filter(name -> !name.equals(value)
                        && CharMatcher.whitespace()
                                .removeFrom(name)
                                .equalsIgnoreCase(CharMatcher.whitespace().removeFrom(value)));
    }

    @Override
    public String toString() {
        return key == null || service == null ? AuditTargets.drain(drain) : AuditTargets.instance(service, key);
    }
}
