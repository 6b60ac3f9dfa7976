// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Judges each list and each content that any consumer gets. Thread: any; guarded by this object's monitor. */
final class Oracle {

    /** Stands for the weight where a protocol has none, or only relative ones. */
    static final double NO_WEIGHT = -1;

    private final String network;
    private final List<Provider> providers = new ArrayList<>();
    private final List<View> views = new ArrayList<>();

    /** With the time at which each was first seen. */
    private final Map<String, Instant> violations = new LinkedHashMap<>();

    private boolean isSplit;

    Oracle() {
        this("127.3.");
    }

    /** @param network the first two numbers of the providers' addresses */
    Oracle(String network) {
        this.network = network;
    }

    /** What one consumer has. */
    final class View {

        private final String name;
        final ClientKind kind;
        private final Map<Provider, Instant> dropped = new HashMap<>();
        private @Nullable Map<String, Double> list;
        private long content = -1;

        private View(String name, ClientKind kind) {
            this.name = name;
            this.kind = kind;
        }

        /** Takes the weights of the instances that the consumer would call, by IP address. */
        void onList(Map<String, Double> next) {
            synchronized (Oracle.this) {
                if (views.contains(this)) {
                    providers.forEach(provider -> judge(provider, next));
                    list = next;
                }
            }
        }

        private void judge(Provider provider, Map<String, Double> next) {
            boolean had = list != null && list.containsKey(provider.ip);
            boolean has = next.containsKey(provider.ip);
            // Nacos 1.4 gets pushes from all members, which may have a change at different moments.
            boolean keepsNews = isSplit ? kind.staysAtItsMember() : kind != ClientKind.NACOS_1;
            Provider.State state = provider.state;
            boolean isWrong = switch (state) {
                case LISTED, HIDDEN -> !isRight(provider, next);
                case JOINING -> keepsNews && had && !has;
                case LEAVING -> keepsNews && has && dropped.containsKey(provider);
            };
            if (isWrong) {
                report(name + (has ? " has " : " lacks ") + provider + ", which is " + state);
            } else if (had && !has && state == Provider.State.LEAVING) {
                dropped.put(provider, Instant.now());
            }
        }

        void onContent(String text) {
            synchronized (Oracle.this) {
                long next = text.matches("[0-9]+") ? Long.parseLong(text) : -1;
                if (next < content) {
                    onError("its content went back from " + content + " to " + text);
                }
                content = next;
            }
        }

        /** A consumer that has had a list must keep working. */
        void onError(String error) {
            synchronized (Oracle.this) {
                if (isJudged()) {
                    report(name + ": " + error);
                }
            }
        }

        boolean isJudged() {
            synchronized (Oracle.this) {
                return list != null && views.contains(this);
            }
        }

        /** When a leaving provider has left this consumer's list. */
        Optional<Instant> droppedAt(Provider provider) {
            synchronized (Oracle.this) {
                return Optional.ofNullable(dropped.get(provider));
            }
        }

        boolean hasList() {
            synchronized (Oracle.this) {
                return list != null;
            }
        }

        void end() {
            synchronized (Oracle.this) {
                views.remove(this);
            }
        }

        @Override
        public String toString() {
            return name;
        }
    }

    synchronized View newView(String name, ClientKind kind) {
        View view = new View(name, kind);
        views.add(view);
        return view;
    }

    synchronized Provider newProvider(String name) throws IOException {
        Provider provider = new Provider(network, providers.size(), name);
        providers.add(provider);
        return provider;
    }

    /**
     * The weaker result of a partition, until {@link #settle}: news stays on its side, so a consumer that changes sides
     * can lose it. What all consumers had before still holds.
     */
    synchronized void allowSplitNews() {
        isSplit = true;
    }

    /** What has not reached a consumer yet. */
    synchronized List<String> pendingLists() {
        List<String> pending = new ArrayList<>();
        for (View view : views) {
            Map<String, Double> list = view.list;
            if (list == null) {
                pending.add(view + " has no list");
            } else {
                providers.stream()
                        .filter(each -> !isRight(each, list))
                        .forEach(each -> pending.add(view + " does not know that " + each + " is " + each.state));
            }
        }
        return pending;
    }

    synchronized List<View> listenersBehind(long content) {
        return views.stream()
                .filter(view -> view.kind.listensToConfigs() && view.content < content)
                .toList();
    }

    /** All consumers have all news, so none may lose it from now on. */
    synchronized void settle() {
        isSplit = false;
        providers.forEach(each -> each.state = isWanted(each) ? Provider.State.LISTED : Provider.State.HIDDEN);
    }

    synchronized void report(String violation) {
        violations.putIfAbsent(violation, Instant.now());
    }

    synchronized List<String> takeViolations() {
        List<String> taken = violations.entrySet().stream()
                .map(each -> each.getValue() + " " + each.getKey())
                .toList();
        violations.clear();
        return taken;
    }

    synchronized void closeProviders() throws IOException {
        for (Provider provider : providers) {
            provider.close();
        }
    }

    private static boolean isWanted(Provider provider) {
        return provider.state == Provider.State.JOINING || provider.state == Provider.State.LISTED;
    }

    private static boolean isRight(Provider provider, Map<String, Double> list) {
        Double weight = list.get(provider.ip);
        return weight == null
                ? !isWanted(provider)
                : isWanted(provider) && (weight == NO_WEIGHT || weight == provider.weight);
    }
}
