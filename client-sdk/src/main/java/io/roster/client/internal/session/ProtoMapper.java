// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.grpc.Status;
import io.roster.client.Instance;
import io.roster.client.InstanceList;
import io.roster.client.RosterException;
import io.roster.client.ServiceName;
import io.roster.client.View;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Deregister;
import io.roster.proto.v1.Have;
import io.roster.proto.v1.Query;
import io.roster.proto.v1.Register;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.Subscribe;
import io.roster.proto.v1.Unsubscribe;
import java.util.Collection;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Converts between the client's types and the messages of {@code roster.v1}; fills in defaults that messages leave out. */
public final class ProtoMapper {
    private ProtoMapper() {}

    public static ClientMessage.Builder register(ServiceName service, Collection<Instance> instances) {
        Register.Builder register = Register.newBuilder().setService(ref(service));
        instances.forEach(instance -> register.addInstances(message(instance)));
        return ClientMessage.newBuilder().setRegister(register);
    }

    /** Registers instances again that the client had registered on an earlier session. */
    public static ClientMessage.Builder repeat(ServiceName service, Collection<Instance> instances) {
        ClientMessage.Builder message = register(service, instances);
        message.getRegisterBuilder().setRepeated(true);
        return message;
    }

    public static ClientMessage.Builder deregister(ServiceName service, InstanceKey key) {
        return ClientMessage.newBuilder()
                .setDeregister(Deregister.newBuilder().setService(ref(service)).addInstances(message(key)));
    }

    /** Deregisters all that this client has registered in a service. */
    public static ClientMessage.Builder deregisterAll(ServiceName service) {
        return ClientMessage.newBuilder().setDeregister(Deregister.newBuilder().setService(ref(service)));
    }

    /** Deregisters a persistent instance. */
    public static ClientMessage.Builder deregisterPersistent(ServiceName service, InstanceKey key) {
        ClientMessage.Builder message = deregister(service, key);
        message.getDeregisterBuilder().setEphemeral(false);
        return message;
    }

    public static ClientMessage.Builder subscribe(SubscriptionKey key, @Nullable Have have) {
        Subscribe.Builder subscribe =
                Subscribe.newBuilder().setService(ref(key.service())).setView(message(key.view()));
        if (have != null) {
            subscribe.setHave(have);
        }
        return ClientMessage.newBuilder().setSubscribe(subscribe);
    }

    public static ClientMessage.Builder unsubscribe(SubscriptionKey key) {
        return ClientMessage.newBuilder()
                .setUnsubscribe(
                        Unsubscribe.newBuilder().setService(ref(key.service())).setView(message(key.view())));
    }

    public static ClientMessage.Builder query(SubscriptionKey key) {
        Query.Builder query = Query.newBuilder().setService(ref(key.service()));
        if (!key.view().equals(View.ALL)) {
            query.setView(message(key.view()));
        }
        return ClientMessage.newBuilder().setQuery(query);
    }

    /** Whether a request has a view with metadata. */
    static boolean hasMetadataView(ClientMessage request) {
        return request.getSubscribe().getView().getMetadataCount() > 0
                || request.getUnsubscribe().getView().getMetadataCount() > 0
                || request.getQuery().getView().getMetadataCount() > 0;
    }

    public static ServiceRef ref(ServiceName service) {
        ServiceRef.Builder ref =
                ServiceRef.newBuilder().setGroup(service.group()).setName(service.name());
        if (service.namespace() != null) {
            ref.setNamespace(service.namespace());
        }
        return ref.build();
    }

    public static ServiceName service(ServiceRef ref, String defaultNamespace) {
        return new ServiceName(
                orElse(ref.getNamespace(), defaultNamespace),
                orElse(ref.getGroup(), ServiceName.DEFAULT_GROUP),
                ref.getName());
    }

    public static View view(io.roster.proto.v1.View view) {
        return new View(view.getClustersList(), view.getHealthyOnly(), view.getMetadataMap(), view.getPreferMetadata());
    }

    public static InstanceKey key(io.roster.proto.v1.InstanceKey key) {
        return new InstanceKey(key.getIp(), key.getPort(), orElse(key.getCluster(), Instance.DEFAULT_CLUSTER));
    }

    public static io.roster.proto.v1.InstanceKey message(InstanceKey key) {
        return io.roster.proto.v1.InstanceKey.newBuilder()
                .setIp(key.ip())
                .setPort(key.port())
                .setCluster(key.cluster())
                .build();
    }

    public static Set<InstanceList.Condition> conditions(boolean isProtected, boolean isSelfPreserving) {
        Set<InstanceList.Condition> conditions = EnumSet.noneOf(InstanceList.Condition.class);
        if (isProtected) {
            conditions.add(InstanceList.Condition.PROTECTED);
        }
        if (isSelfPreserving) {
            conditions.add(InstanceList.Condition.SELF_PRESERVING);
        }
        return conditions;
    }

    public static Instance instance(io.roster.proto.v1.Instance message) {
        return new Instance(
                message.getIp(),
                message.getPort(),
                orElse(message.getCluster(), Instance.DEFAULT_CLUSTER),
                message.hasWeight() ? message.getWeight() : 1,
                !message.hasEnabled() || message.getEnabled(),
                !message.hasHealthy() || message.getHealthy(),
                !message.hasEphemeral() || message.getEphemeral(),
                message.getMetadataMap());
    }

    public static io.roster.proto.v1.Instance message(Instance instance) {
        return io.roster.proto.v1.Instance.newBuilder()
                .setIp(instance.ip())
                .setPort(instance.port())
                .setCluster(instance.cluster())
                .setWeight(instance.weight())
                .setEnabled(instance.enabled())
                .setHealthy(instance.healthy())
                .setEphemeral(instance.ephemeral())
                .putAllMetadata(instance.metadata())
                .build();
    }

    /** The exception for a refused operation. */
    static RosterException exception(String operation, Reply reply) {
        String field = reply.getField().isEmpty() ? null : reply.getField();
        return new RosterException(code(codeName(reply)), operation + ": " + reply.getMessage(), field, null);
    }

    /** The code with the name of a gRPC status; INTERNAL if this client does not know it. */
    public static RosterException.Code code(String name) {
        for (RosterException.Code code : RosterException.Code.values()) {
            if (code.name().equals(name)) {
                return code;
            }
        }
        return RosterException.Code.INTERNAL;
    }

    /** Whether the name of a status code says that the server has denied access. */
    public static boolean isDenial(String code) {
        return code.equals("UNAUTHENTICATED") || code.equals("PERMISSION_DENIED");
    }

    public static boolean isDenial(Reply reply) {
        return isDenial(codeName(reply));
    }

    static boolean isDenial(Throwable failure) {
        return isDenial(Status.fromThrowable(failure).getCode().name());
    }

    /** A reply's code and message, for logs. */
    public static String text(Reply reply) {
        return codeName(reply) + " " + reply.getMessage();
    }

    private static String codeName(Reply reply) {
        return reply.getCode().name().replaceFirst("^CODE_", "");
    }

    public static io.roster.proto.v1.View message(View view) {
        return io.roster.proto.v1.View.newBuilder()
                .addAllClusters(view.clusters())
                .setHealthyOnly(view.healthyOnly())
                .putAllMetadata(view.metadata())
                .setPreferMetadata(view.prefersMetadata())
                .build();
    }

    private static String orElse(String text, String instead) {
        return text.isEmpty() ? instead : text;
    }
}
