// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import io.grpc.Status;
import io.roster.client.internal.config.ConfigCache;
import io.roster.client.internal.config.ConfigMessages;
import io.roster.client.internal.config.ConfigSubscriptions;
import io.roster.client.internal.config.SecretsGrant;
import io.roster.client.internal.session.Call;
import io.roster.client.internal.session.Calls;
import io.roster.client.internal.session.Session;
import io.roster.client.internal.session.UnaryCall;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.DeleteConfigRequest;
import io.roster.proto.v1.PublishConfigRequest;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The configurations of the server of one client. Any thread. */
final class ClientConfigs implements Configs, AsyncConfigs {
    private static final Logger log = LoggerFactory.getLogger(ClientConfigs.class);

    private final Answers answers;
    private final Calls calls;
    private final ConfigCache cache;
    private final ConfigSubscriptions subscriptions;
    private final String namespace;
    private final Map<String, String> labels;
    private final CiphertextPolicy ciphertext;
    private final long timeoutMs;

    ClientConfigs(
            Answers answers,
            Calls calls,
            ConfigCache cache,
            ConfigSubscriptions subscriptions,
            ClientSettings settings) {
        this.answers = answers;
        this.calls = calls;
        this.cache = cache;
        this.subscriptions = subscriptions;
        this.namespace = settings.namespace();
        this.labels = settings.configLabels();
        this.ciphertext = settings.ciphertext();
        this.timeoutMs = settings.timeoutMs();
    }

    @Override
    public Optional<Config> get(ConfigName name) {
        return answers.await(calls.submit(new Get(name.within(namespace))));
    }

    @Override
    public CompletableFuture<Optional<Config>> getAsync(ConfigName name) {
        return answers.handOff(calls.submit(new Get(name.within(namespace))));
    }

    @Override
    public Optional<Duration> cacheAge(ConfigName name) {
        return cache.age(name.within(namespace));
    }

    @Override
    public long publish(ConfigName name, String content) {
        return answers.await(submitPublish(name, content, null, ""));
    }

    @Override
    public CompletableFuture<Long> publishAsync(ConfigName name, String content) {
        return answers.handOff(submitPublish(name, content, null, ""));
    }

    @Override
    public long publish(ConfigName name, String content, String message) {
        return answers.await(submitPublish(name, content, null, message));
    }

    @Override
    public CompletableFuture<Long> publishAsync(ConfigName name, String content, String message) {
        return answers.handOff(submitPublish(name, content, null, message));
    }

    @Override
    public long publish(ConfigName name, String content, long expectedRevision) {
        return answers.await(submitPublish(name, content, expectedRevision, ""));
    }

    @Override
    public CompletableFuture<Long> publishAsync(ConfigName name, String content, long expectedRevision) {
        return answers.handOff(submitPublish(name, content, expectedRevision, ""));
    }

    @Override
    public long publish(ConfigName name, String content, long expectedRevision, String message) {
        return answers.await(submitPublish(name, content, expectedRevision, message));
    }

    @Override
    public CompletableFuture<Long> publishAsync(
            ConfigName name, String content, long expectedRevision, String message) {
        return answers.handOff(submitPublish(name, content, expectedRevision, message));
    }

    private Call<Long> submitPublish(ConfigName name, String content, @Nullable Long expectedRevision, String message) {
        return calls.submit(new Publish(name.within(namespace), content, expectedRevision, message));
    }

    @Override
    public void delete(ConfigName name) {
        answers.await(calls.submit(new Delete(name.within(namespace))));
    }

    @Override
    public CompletableFuture<Void> deleteAsync(ConfigName name) {
        return answers.handOff(calls.submit(new Delete(name.within(namespace))));
    }

    @Override
    public void subscribe(ConfigName name, ConfigListener listener) {
        answers.await(subscriptions.subscribe(name.within(namespace), listener));
    }

    @Override
    public CompletableFuture<Void> subscribeAsync(ConfigName name, ConfigListener listener) {
        return answers.handOff(subscriptions.subscribe(name.within(namespace), listener));
    }

    @Override
    public void unsubscribe(ConfigName name, ConfigListener listener) {
        answers.await(subscriptions.unsubscribe(name.within(namespace), listener));
    }

    @Override
    public CompletableFuture<Void> unsubscribeAsync(ConfigName name, ConfigListener listener) {
        return answers.handOff(subscriptions.unsubscribe(name.within(namespace), listener));
    }

    private final class Get extends UnaryCall<Optional<Config>> {
        private final ConfigName name;

        Get(ConfigName name) {
            super("get the configuration " + name, timeoutMs);
            this.name = name;
        }

        @Override
        protected boolean isRead() {
            return true;
        }

        @Override
        protected void sendOn(Session session) {
            request(
                    session,
                    ConfigGrpc.getGetMethod(),
                    ConfigMessages.get(name, labels, session),
                    found -> onReceived(subscriptions.marked(name, found, session)));
        }

        private void onReceived(Configuration version) {
            if (isDenied(version)) {
                fail(SecretsGrant.denial(operation()));
                return;
            }
            if (answer().isDone()) {
                return;
            }
            cache.onReceived(name, version);
            subscriptions.onRead(name, version);
            answer().complete(ConfigMessages.config(version));
        }

        private boolean isDenied(Configuration version) {
            return version.getLacksSecretsGrant() && ciphertext != CiphertextPolicy.IGNORE;
        }

        @Override
        protected void answerFromMemory() {
            Configuration watched = subscriptions.fallback(name);
            if (watched != null && !isDenied(watched)) {
                answer().complete(ConfigMessages.config(watched));
            }
        }

        @Override
        protected void answerFromCache(Runnable then) {
            cache.load(name, this, saved -> answer().complete(ConfigMessages.config(saved)), then);
        }

        @Override
        protected void onDenied() {
            cache.onDenied(name);
            subscriptions.onReadDenied(name);
        }

        @Override
        protected void onRefusal(Status status, long retryAfterMs) {
            if (status.getCode() == Status.Code.NOT_FOUND) {
                onReceived(ConfigMessages.ABSENT);
            } else {
                super.onRefusal(status, retryAfterMs);
            }
        }
    }

    private final class Publish extends UnaryCall<Long> {
        private final ConfigName name;
        private final String content;
        private final @Nullable Long expectedRevision;
        private final String message;
        private boolean isSent;

        Publish(ConfigName name, String content, @Nullable Long expectedRevision, String message) {
            super("publish the configuration " + name, timeoutMs);
            this.name = name;
            this.content = content;
            this.expectedRevision = expectedRevision;
            this.message = message;
        }

        @Override
        protected void sendOn(Session session) {
            PublishConfigRequest.Builder request = PublishConfigRequest.newBuilder()
                    .setKey(ConfigMessages.key(name))
                    .setContent(content)
                    .setMessage(message)
                    .setRequestKey(requestKey());
            if (expectedRevision != null) {
                if (isSent) {
                    // A server that knows no request keys would refuse it if the first request has taken effect.
                    fail(new RosterException(
                            RosterException.Code.TIMEOUT,
                            operation() + ": no response arrived, so it may or may not have been published"
                                    + lastError()));
                    return;
                }
                isSent = true;
                request.setExpectedRevision(expectedRevision);
            }
            request(session, ConfigGrpc.getPublishMethod(), request.build(), response -> {
                response.getCheck()
                        .getWarningsList()
                        .forEach(warning -> log.warn("{} was published with a warning: {}", name, warning));
                answer().complete(response.getRevision());
            });
        }
    }

    private final class Delete extends UnaryCall<@Nullable Void> {
        private final ConfigName name;

        Delete(ConfigName name) {
            super("delete the configuration " + name, timeoutMs);
            this.name = name;
        }

        @Override
        protected void sendOn(Session session) {
            DeleteConfigRequest request = DeleteConfigRequest.newBuilder()
                    .setRequestKey(requestKey())
                    .setKey(ConfigMessages.key(name))
                    .build();
            request(session, ConfigGrpc.getDeleteMethod(), request, response -> answer().complete(null));
        }
    }
}
