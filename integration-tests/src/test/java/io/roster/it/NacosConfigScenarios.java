// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.Listener;
import com.alibaba.nacos.api.exception.NacosException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** What a program does with configurations in a {@link NacosScenario}. */
final class NacosConfigScenarios {

    private static final String GROUP = "DEFAULT_GROUP";
    private static final long TIMEOUT_MS = 10_000;

    private final NacosScenario scenario;

    NacosConfigScenarios(NacosScenario scenario) {
        this.scenario = scenario;
    }

    /** Keeps the last content it has received. */
    static final class Last implements Listener {

        volatile String content = "none yet";

        @Override
        public @Nullable Executor getExecutor() {
            return null;
        }

        @Override
        public void receiveConfigInfo(String received) {
            content = String.valueOf(received);
        }
    }

    void configs() throws Exception {
        ConfigService writer = scenario.configs();
        ConfigService reader = scenario.configs();
        NacosScenario.check("nothing at first", reader.getConfig("app.yaml", GROUP, TIMEOUT_MS) == null);
        Last last = new Last();
        reader.addListener("app.yaml", GROUP, last);
        for (int i = 0; i < 20; i++) {
            String content = "größe: " + i;
            if (!writer.publishConfig("app.yaml", GROUP, content)) {
                throw new AssertionError("not published: " + content);
            }
            String read = reader.getConfig("app.yaml", GROUP, TIMEOUT_MS);
            if (!content.equals(read)) {
                throw new AssertionError("read " + read + " after " + content);
            }
        }
        System.out.println("ok: each content is read at once by another client");
        NacosScenario.await("the listener has the last content", () -> last.content.equals("größe: 19"));
        NacosScenario.check("removed", writer.removeConfig("app.yaml", GROUP));
        NacosScenario.check("gone", reader.getConfig("app.yaml", GROUP, TIMEOUT_MS) == null);
        NacosScenario.await("the listener learns of the removal", () -> last.content.equals("null"));
        writer.publishConfig("app.yaml", GROUP, "back");
        NacosScenario.await("the listener sees it again", () -> last.content.equals("back"));
        writer.shutDown();
        reader.shutDown();
    }

    void compareAndSet() throws Exception {
        ConfigService writer = scenario.configs();
        writer.publishConfig("cas", GROUP, "1");
        String md5 = "c4ca4238a0b923820dcc509a6f75849b";
        NacosScenario.check("the first writer wins", writer.publishConfigCas("cas", GROUP, "2", md5));
        NacosScenario.check("the second one does not", !writer.publishConfigCas("cas", GROUP, "3", md5));
        NacosScenario.check(
                "its content", writer.getConfig("cas", GROUP, TIMEOUT_MS).equals("2"));
        race(writer);
        writer.shutDown();
    }

    /** Two writers replace the same content at the same time. */
    private void race(ConfigService one) throws Exception {
        ConfigService other = scenario.configs();
        String md5 = "c81e728d9d4c2f636f067f89cc14862c";
        int won = 0;
        for (int i = 0; i < 5; i++) {
            one.publishConfig("cas", GROUP, "2");
            CompletableFuture<Boolean> first = CompletableFuture.supplyAsync(() -> replaces(one, "one", md5));
            boolean isSecond = replaces(other, "other", md5);
            boolean isFirst = first.join();
            // A client that repeats a request after a timeout can take its own change for that of another.
            if (isFirst && isSecond) {
                throw new AssertionError("both writers have replaced the same content");
            }
            if (isFirst || isSecond) {
                won++;
                String expected = isFirst ? "one" : "other";
                String content = one.getConfig("cas", GROUP, TIMEOUT_MS);
                if (!expected.equals(content)) {
                    throw new AssertionError("the content is " + content + ", but " + expected + " has won");
                }
            }
        }
        NacosScenario.check("one of two writers wins", won > 0);
        other.shutDown();
    }

    private static boolean replaces(ConfigService writer, String content, String md5) {
        try {
            return writer.publishConfigCas("cas", GROUP, content, md5);
        } catch (NacosException failure) {
            throw new IllegalStateException(failure);
        }
    }

    /** One listener more than a connection has, so the client opens a second one. */
    void manyListeners() throws Exception {
        ConfigService writer = scenario.configs();
        ConfigService reader = scenario.configs();
        List<Last> all = new ArrayList<>();
        for (int i = 0; i < 3_001; i++) {
            Last last = new Last();
            reader.addListener("many-" + i, GROUP, last);
            all.add(last);
        }
        for (int i : new int[] {0, 1_500, 3_000}) {
            writer.publishConfig("many-" + i, GROUP, "changed");
            NacosScenario.await("listener " + i, () -> all.get(i).content.equals("changed"));
        }
        writer.shutDown();
        reader.shutDown();
    }
}
