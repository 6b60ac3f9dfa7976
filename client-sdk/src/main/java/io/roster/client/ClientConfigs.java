// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import io.grpc.Status;
import io.roster.client.internal.config.ConfigBinding;
import io.roster.client.internal.config.ConfigCache;
import io.roster.client.internal.config.ConfigListing;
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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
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

    /** The failure of a method that an application's own implementation does not override. */
    static RosterException unimplemented(Object implementation, String method) {
        return new RosterException(
                RosterException.Code.UNIMPLEMENTED,
                implementation.getClass().getName() + " does not implement " + method);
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
    public List<ConfigName> list(ConfigName prefix) {
        return answers.await(calls.submit(new ConfigListing(prefix.within(namespace), timeoutMs)));
    }

    @Override
    public CompletableFuture<List<ConfigName>> listAsync(ConfigName prefix) {
        return answers.handOff(calls.submit(new ConfigListing(prefix.within(namespace), timeoutMs)));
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

    @Override
    public long publish(ConfigName name, String content, PublishOptions options) {
        return answers.await(submitChecked(name, content, options));
    }

    @Override
    public CompletableFuture<Long> publishAsync(ConfigName name, String content, PublishOptions options) {
        return answers.handOff(submitChecked(name, content, options));
    }

    private Call<Long> submitPublish(ConfigName name, String content, @Nullable Long expectedRevision, String message) {
        return calls.submit(new Publish(name.within(namespace), content, expectedRevision, message, null));
    }

    private Call<Long> submitChecked(ConfigName name, String content, PublishOptions options) {
        OptionalLong expected = options.expectedRevision();
        Long expectedRevision = expected.isPresent() ? expected.getAsLong() : null;
        return calls.submit(new Publish(name.within(namespace), content, expectedRevision, options.message(), options));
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

    @Override
    public <T> BoundConfig<T> bind(ConfigName name, Function<String, ? extends T> parser) {
        return this.<T>submitBind(name, parser, null).await();
    }

    @Override
    public <T> CompletableFuture<BoundConfig<T>> bindAsync(ConfigName name, Function<String, ? extends T> parser) {
        return this.<T>submitBind(name, parser, null).handOff();
    }

    @Override
    public <T> BoundConfig<T> bind(ConfigName name, Function<String, ? extends T> parser, T defaultValue) {
        return submitBind(name, parser, Objects.requireNonNull(defaultValue, "defaultValue"))
                .await();
    }

    @Override
    public <T> CompletableFuture<BoundConfig<T>> bindAsync(
            ConfigName name, Function<String, ? extends T> parser, T defaultValue) {
        return submitBind(name, parser, Objects.requireNonNull(defaultValue, "defaultValue"))
                .handOff();
    }

    private <T> Opening<BoundConfig<T>> submitBind(
            ConfigName name, Function<String, ? extends T> parser, @Nullable T defaultValue) {
        ConfigBinding<T> binding = new ConfigBinding<>(name.within(namespace), parser, defaultValue, ciphertext);
        Call<Void> call = subscriptions.bind(binding);
        BoundConfig<T> bound = Watches.bound(binding::value, Watches.endedBy(() -> unsubscribe(name, binding)));
        return new Opening<>(
                answers,
                call,
                call.answer()
                        .thenCompose(known -> subscriptions.firstValue(binding))
                        .thenApply(accepted -> bound));
    }

    @Override
    public Subscription watchPrefix(ConfigName prefix, ConfigPrefixListener listener) {
        return submitWatch(prefix.within(namespace), listener).await();
    }

    @Override
    public CompletableFuture<Subscription> watchPrefixAsync(ConfigName prefix, ConfigPrefixListener listener) {
        return submitWatch(prefix.within(namespace), listener).handOff();
    }

    private Opening<Subscription> submitWatch(ConfigName prefix, ConfigPrefixListener listener) {
        ConfigPrefixListener unique = Watches.uniqueForPrefix(listener);
        Call<Void> call = subscriptions.watchPrefix(prefix, unique);
        Subscription subscription = Watches.endedBy(() -> answers.await(subscriptions.endPrefixWatch(prefix, unique)));
        return new Opening<>(answers, call, call.answer().thenApply(ready -> subscription));
    }

    /** A subscription that is being opened. The call is taken back if the application does not get the result. */
    private record Opening<S>(Answers answers, Call<Void> call, CompletableFuture<S> result) {
        S await() {
            return answers.await(call, result);
        }

        CompletableFuture<S> handOff() {
            return answers.handOff(call, result);
        }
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
        /** Null if a syntax error is only a warning. */
        private final @Nullable PublishOptions check;

        private boolean isSent;

        Publish(
                ConfigName name,
                String content,
                @Nullable Long expectedRevision,
                String message,
                @Nullable PublishOptions check) {
            super("publish the configuration " + name, timeoutMs);
            this.name = name;
            this.content = content;
            this.expectedRevision = expectedRevision;
            this.message = message;
            this.check = check;
        }

        @Override
        protected void sendOn(Session session) {
            PublishConfigRequest.Builder request = PublishConfigRequest.newBuilder()
                    .setKey(ConfigMessages.key(name))
                    .setContent(content)
                    .setMessage(message)
                    .setRequestKey(requestKey());
            if (check != null) {
                request.setStrict(true);
                check.type().ifPresent(request::setType);
            }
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
