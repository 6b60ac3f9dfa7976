// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Deregister;
import io.roster.proto.v1.Have;
import io.roster.proto.v1.InstanceRef;
import io.roster.proto.v1.Query;
import io.roster.proto.v1.Receipt;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.Snapshot;
import io.roster.proto.v1.Subscribe;
import io.roster.proto.v1.Unsubscribe;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.client.Client;
import io.roster.server.client.CloseReason;
import io.roster.server.core.command.DurableCommand.DeregisterPersistentInstances;
import io.roster.server.core.command.DurableCommand.RegisterPersistentInstances;
import io.roster.server.core.command.EphemeralCommand.DeregisterInstances;
import io.roster.server.core.command.EphemeralCommand.RegisterInstances;
import io.roster.server.core.command.InstanceMatch;
import io.roster.server.core.command.RegistryCommand;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ListState;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.View;
import io.roster.server.core.state.CallerLists;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.RegistryException;
import io.roster.server.push.Outbox;
import io.roster.server.push.SubscriptionKind;
import io.roster.server.push.SubscriptionView;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Handles the messages of one client on its stream, from the handshake to the end. Confined to the stream's loop. */
final class ConnectSession {

    private final ConnectParts parts;
    private final Caller caller;
    private final Client client;
    private final StreamRegistrations registrations;
    private final Outbox outbox;
    private final NativeEncoder encoder;
    private final ReplyWriter replies;
    private final StreamReceipts receipts;

    /** The namespace of services whose reference has none. */
    private final String defaultNamespace;

    private boolean isComplete;

    ConnectSession(
            ConnectParts parts,
            Caller caller,
            Client client,
            StreamRegistrations registrations,
            Outbox outbox,
            NativeEncoder encoder,
            ReplyWriter replies,
            StreamReceipts receipts,
            String defaultNamespace) {
        this.parts = parts;
        this.caller = caller;
        this.client = client;
        this.registrations = registrations;
        this.outbox = outbox;
        this.encoder = encoder;
        this.replies = replies;
        this.receipts = receipts;
        this.defaultNamespace = defaultNamespace;
    }

    /**
     * Handles one message after the handshake.
     *
     * @throws RegistryException if it is refused at once
     */
    void handle(InboundMessage inbound) {
        client.touch(parts.registry().nowMs());
        if (inbound instanceof InboundMessage.RegisterFields register) {
            within("register", () -> register(register));
        } else {
            handle(((InboundMessage.Decoded) inbound).message());
        }
    }

    private void handle(ClientMessage message) {
        long id = message.getRequestId();
        switch (message.getBodyCase()) {
            case DEREGISTER -> within("deregister", () -> deregister(id, message.getDeregister()));
            case REGISTRATIONS_COMPLETE -> complete(id);
            case HEARTBEAT -> heartbeat(id);
            case SUBSCRIBE -> within("subscribe", () -> subscribe(id, message.getSubscribe()));
            case UNSUBSCRIBE -> within("unsubscribe", () -> unsubscribe(id, message.getUnsubscribe()));
            case QUERY -> within("query", () -> query(id, message.getQuery()));
            case RECEIPT -> within("receipt", () -> onReceipt(message.getReceipt()));
            case HELLO, REGISTER, BODY_NOT_SET ->
                throw RegistryException.invalid(
                        "body", "none", "register, deregister, heartbeat, subscribe, unsubscribe, query or receipt");
        }
    }

    /** Runs a step; if it refuses a field, the refusal names the field's path in the whole message. */
    private static void within(String path, Runnable step) {
        try {
            step.run();
        } catch (RegistryException refusal) {
            throw refusal.field().isEmpty() ? refusal : refusal.within(path);
        }
    }

    private void register(InboundMessage.RegisterFields register) {
        ServiceName service = null;
        try {
            Ack.Level level = NativeDecoder.level(register.ackLevel());
            service =
                    parts.decoder().service(register.namespace(), register.group(), register.name(), defaultNamespace);
            register(register, service, level);
        } catch (RegistryException refusal) {
            parts.access().rejected().onResult(caller, service, refusal);
            throw refusal;
        }
    }

    private void register(InboundMessage.RegisterFields register, ServiceName service, Ack.Level level) {
        long id = register.requestId();
        parts.commands().authorize(caller, RegisterInstances.class, service);
        List<Instance> instances = parts.decoder().instances(register.instances());
        if (instances.get(0).isPersistent()) {
            parts.commands()
                    .executeIfAuthorized(
                            caller,
                            new RegisterPersistentInstances(service, instances, InstanceMatch.KEY),
                            NativeDecoder.requestKey(register.requestKey(), service.toString()),
                            reported(service, replies.answering(id, () -> {})));
            return;
        }
        RegisterInstances command = registrations.register(service, instances, register.isRepeated());
        parts.commands()
                .executeIfAuthorized(
                        caller,
                        command,
                        Ack.at(
                                level,
                                reported(
                                        service,
                                        replies.answering(id, () -> registrations.onRegistered(service, instances)))));
    }

    private Ack<@Nullable Void> reported(ServiceName service, Ack<@Nullable Void> answer) {
        return outcome -> {
            parts.access().rejected().onResult(caller, service, outcome.refusal());
            answer.done(outcome);
        };
    }

    private void deregister(long id, Deregister deregister) {
        Ack.Level level = NativeDecoder.level(deregister.getAckLevel());
        ServiceName service = parts.decoder().service(deregister.getService(), defaultNamespace);
        parts.commands().authorize(caller, DeregisterInstances.class, service);
        List<InstanceKey> keys = parts.decoder().keys(deregister.getInstancesList());
        if (NativeDecoder.isPersistent(deregister.hasEphemeral(), deregister.getEphemeral())) {
            if (keys.isEmpty()) {
                throw RegistryException.invalid("instances", "none", "the persistent instances to remove");
            }
            parts.commands()
                    .executeIfAuthorized(
                            caller,
                            new DeregisterPersistentInstances(
                                    service,
                                    parts.spellings().persistent(service, keys, InstanceMatch.KEY),
                                    InstanceMatch.KEY),
                            NativeDecoder.requestKey(deregister.getRequestKey(), service.toString()),
                            deregistered(id, service, level));
            return;
        }
        RegistryCommand<@Nullable Void> command = registrations.deregister(service, keys);
        Ack<@Nullable Void> answer = deregistered(id, service, level);
        // The stream takes note at once: its client may register the instance again before it has the answer.
        replies.expect();
        parts.commands()
                .executeIfAuthorized(
                        caller,
                        command,
                        Ack.at(
                                level,
                                outcome -> replies.complete(() -> {
                                    if (outcome.isApplied()) {
                                        registrations.onDeregistered(service, keys);
                                    }
                                    answer.done(outcome);
                                })));
    }

    private Ack<@Nullable Void> deregistered(long id, ServiceName service, Ack.Level level) {
        if (level == Ack.Level.LOCAL) {
            return replies.answering(id, () -> {});
        }
        replies.expect();
        return outcome -> {
            var unused = parts.deregistrations()
                    .await(caller, service, outcome)
                    .thenAccept(isConfirmed -> replies.complete(
                            () -> replies.send(ReplyWriter.replyTo(id, outcome).setUnconfirmed(!isConfirmed))));
        };
    }

    /** Only the first such message of a stream can remove anything, and each would look at all its registrations. */
    private void complete(long id) {
        if (isComplete) {
            replies.ok(id, 0);
            return;
        }
        isComplete = true;
        replies.expect();
        parts.registry().complete(client, () -> replies.complete(() -> replies.ok(id, 0)));
    }

    private void onReceipt(Receipt receipt) {
        if (receipt.hasService()) {
            ServiceName service = parts.decoder().service(receipt.getService(), defaultNamespace);
            receipts.onReceipt(receipt.getNumber(), service, receipt.getDelayed());
        } else {
            receipts.onReceipt(receipt.getNumber());
        }
        outbox.onReceipt();
    }

    private void heartbeat(long id) {
        replies.expect();
        registrations.heartbeat(missing -> replies.complete(() -> answerHeartbeat(id, missing)));
    }

    private void answerHeartbeat(long id, List<StreamRegistrations.Missing> missing) {
        if (missing.isEmpty()) {
            replies.ok(id, 0);
            return;
        }
        Reply.Builder reply = Reply.newBuilder()
                .setRequestId(id)
                .setCode(Reply.Code.CODE_NOT_FOUND)
                .setMessage("not registered, register again: " + missing.size() + " instances");
        missing.forEach(each -> reply.addNotRegistered(InstanceRef.newBuilder()
                .setService(NativeEncoder.ref(each.service()))
                .setInstance(NativeEncoder.key(each.key()))));
        replies.send(reply);
    }

    private void subscribe(long id, Subscribe subscribe) {
        ServiceName service = parts.decoder().service(subscribe.getService(), defaultNamespace);
        parts.access().authorize(caller, Role.READ, service, "subscribe");
        View view = parts.decoder().view(subscribe.getView());
        long have = parts.have(subscribe.hasHave(), subscribe.getHave());
        SubscriptionKind kind = subscribe.getImplicit() ? SubscriptionKind.IMPLICIT : SubscriptionKind.EXPLICIT;
        outbox.subscribe(service, view, kind, have, subscribe.getHave().getDigest(), (revision, known) -> {
            if (known >= 0) {
                replies.send(Reply.newBuilder()
                        .setRequestId(id)
                        .setCode(Reply.Code.CODE_OK)
                        .setRevision(revision)
                        .setHave(Have.newBuilder()
                                .setEpoch(parts.registry().epoch())
                                .setRevision(known)));
            } else {
                replies.ok(id, revision);
            }
        });
    }

    private void unsubscribe(long id, Unsubscribe unsubscribe) {
        ServiceName service = parts.decoder().service(unsubscribe.getService(), defaultNamespace);
        if (!outbox.unsubscribe(service, parts.decoder().view(unsubscribe.getView()))) {
            throw RegistryException.notFound("this stream has no matching subscription to " + service);
        }
        replies.ok(id, 0);
    }

    private void query(long id, Query query) {
        ServiceName service = parts.decoder().service(query.getService(), defaultNamespace);
        parts.access().authorize(caller, Role.READ, service, "query");
        View view = parts.decoder().view(query.getView());
        CallerLists lists = parts.registry().lists();
        ListState state = lists.states().current();
        ServiceSnapshot list = lists.query(service, view, client);
        replies.sendIfRoom(encoder.reply(id, list, view, state, lists.removedFrom(list, view)));
        parts.queries().overRoster().increment();
    }

    /**
     * Checks that the caller may still read what it is subscribed to. An implicit subscription without permission ends.
     *
     * @throws RegistryException if the caller may not keep another one
     */
    void reauthorize() {
        outbox.subscriptions(SubscriptionKind.IMPLICIT).forEach(this::endUnlessPermitted);
        outbox.services().forEach(service -> parts.access().authorize(caller, Role.READ, service, "subscribe"));
    }

    private void endUnlessPermitted(SubscriptionView subscription) {
        try {
            parts.access().authorize(caller, Role.READ, subscription.service(), "subscribe");
        } catch (RegistryException denial) {
            outbox.unsubscribe(subscription.service(), subscription.view());
            replies.sendEncoded(ServerMessage.newBuilder()
                    .setSnapshot(Snapshot.newBuilder()
                            .setService(NativeEncoder.ref(subscription.service()))
                            .setView(NativeEncoder.view(subscription.view()))
                            .setDenied(true))
                    .build());
        }
    }

    void onWritable() {
        outbox.onReady();
    }

    /** Ends all subscriptions. */
    void end(CloseReason reason) {
        outbox.close(reason);
        registrations.end();
    }
}
