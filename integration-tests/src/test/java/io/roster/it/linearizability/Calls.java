// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.linearizability;

import static io.roster.it.linearizability.Effect.ABSENT;

import com.google.common.collect.Lists;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.AppliedConfig;
import io.roster.proto.v1.ApplyConfigsRequest;
import io.roster.proto.v1.ApplyConfigsResponse;
import io.roster.proto.v1.ConfigFile;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigHistoryRequest;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.DeleteConfigRequest;
import io.roster.proto.v1.DrainAllRequest;
import io.roster.proto.v1.DrainsGrpc;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.InstanceSelector;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.RegisterInstanceRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.RehearseRequest;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.UndrainRequest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Calls to one member, each as an {@link Effect} on a register. The value of a configuration is its content. A key about
 * drains names a service with one instance, and has the value {@link #DRAINED} or none. Thread: any.
 *
 * @param message goes into the history of a configuration
 */
record Calls(Member member, long timeoutMs, String message) {

    static final String DRAINED = "drained";

    Effect publish(String key, String content) {
        configs().publish(publication(key, content).build());
        return Effect.write(content);
    }

    /** Each content must be published only once, so that it stands for its revision. */
    Effect compareAndSet(String key, Configuration expected, String content) {
        return or(Status.Code.ABORTED, Effect.conflict(expected.getContent()), () -> {
            configs()
                    .publish(publication(key, content)
                            .setExpectedRevision(expected.getRevision())
                            .build());
            return Effect.swap(expected.getContent(), content);
        });
    }

    Effect delete(String key) {
        configs()
                .delete(DeleteConfigRequest.newBuilder()
                        .setKey(config(key))
                        .setMessage(message)
                        .build());
        return Effect.write(ABSENT);
    }

    /** Whatever it does, it reports the content that it has compared. */
    Effect apply(String key, String content, boolean isDryRun) {
        ApplyConfigsResponse response = configs()
                .apply(ApplyConfigsRequest.newBuilder()
                        .setOwner(key)
                        .addFiles(ConfigFile.newBuilder().setDataId(key).setContent(content))
                        .setOverwrite(true)
                        .setWithPreviousContents(true)
                        .setCheckOnly(isDryRun)
                        .setMessage(message)
                        .build());
        AppliedConfig applied = response.getConfigs(0);
        return switch (applied.getEffect()) {
            case EFFECT_UNCHANGED, EFFECT_ADOPT -> Effect.read(content);
            case EFFECT_ADD, EFFECT_REPLACE ->
                isDryRun || response.getRejected()
                        ? Effect.read(applied.getPreviousContent())
                        : Effect.swap(applied.getPreviousContent(), content);
            default -> throw new AssertionError("an apply of one file has responded " + response);
        };
    }

    Effect readLinearizably(String key) {
        return Effect.read(get(GetConfigRequest.newBuilder().setKey(config(key)).setLinearizable(true))
                .getContent());
    }

    Effect read(PlainRead way, String key) {
        return way.read(member, key, timeoutMs);
    }

    /** A plain read, which may be stale. A missing configuration has no content and the revision 0. */
    Configuration peek(String key) {
        return get(GetConfigRequest.newBuilder().setKey(config(key)));
    }

    /** With their contents, the oldest first. */
    List<Configuration> versions(String key) {
        List<Configuration> listed = or(
                Status.Code.NOT_FOUND,
                List.of(),
                () -> configs()
                        .history(ConfigHistoryRequest.newBuilder()
                                .setLinearizable(true)
                                .setKey(config(key))
                                .build())
                        .getVersionsList());
        return Lists.reverse(listed).stream()
                .map(version -> version.getRemoved()
                        ? version
                        : get(GetConfigRequest.newBuilder().setKey(config(key)).setRevision(version.getRevision())))
                .toList();
    }

    void registerInstance(String key) {
        RegistryGrpc.newBlockingStub(member.channel())
                .withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS)
                .registerInstance(RegisterInstanceRequest.newBuilder()
                        .setService(ServiceRef.newBuilder().setName(key))
                        .setInstance(Instance.newBuilder()
                                .setIp(selector(key).getIp())
                                .setPort(80)
                                .setEphemeral(false)
                                .putMetadata("roster.check", "none"))
                        .build());
    }

    Effect drain(String key) {
        drains().drain(DrainAllRequest.newBuilder()
                .setSelector(selector(key))
                .setForce(true)
                .setTimeoutMs(1)
                .build());
        return Effect.write(DRAINED);
    }

    Effect undrain(String key) {
        return or(Status.Code.NOT_FOUND, Effect.conflict(DRAINED), () -> {
            drains().undrain(UndrainRequest.newBuilder()
                    .setSelector(selector(key))
                    .build());
            return Effect.swap(DRAINED, ABSENT);
        });
    }

    Effect dryRunDrain(String key) {
        int healthy = drains().rehearse(
                        RehearseRequest.newBuilder().setSelector(selector(key)).build())
                .getServices(0)
                .getHealthyBefore();
        return Effect.read(healthy == 0 ? DRAINED : ABSENT);
    }

    private Configuration get(GetConfigRequest.Builder request) {
        return or(
                Status.Code.NOT_FOUND,
                Configuration.getDefaultInstance(),
                () -> configs().get(request.build()));
    }

    /** Returns the result of a call, or the alternative if it fails with this code. */
    private static <T> T or(Status.Code code, T alternative, Supplier<T> call) {
        try {
            return call.get();
        } catch (StatusRuntimeException failure) {
            if (failure.getStatus().getCode() != code) {
                throw failure;
            }
            return alternative;
        }
    }

    private PublishConfigRequest.Builder publication(String key, String content) {
        return PublishConfigRequest.newBuilder()
                .setKey(config(key))
                .setContent(content)
                .setMessage(message);
    }

    private static ConfigKey config(String key) {
        return ConfigKey.newBuilder().setDataId(key).build();
    }

    /** The address of the instance ends with the number of its key. */
    private static InstanceSelector selector(String key) {
        return InstanceSelector.newBuilder()
                .setIp("127.0.9." + key.substring(key.indexOf('-') + 1))
                .build();
    }

    private ConfigGrpc.ConfigBlockingStub configs() {
        return ConfigGrpc.newBlockingStub(member.channel()).withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS);
    }

    private DrainsGrpc.DrainsBlockingStub drains() {
        return DrainsGrpc.newBlockingStub(member.channel()).withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS);
    }
}
