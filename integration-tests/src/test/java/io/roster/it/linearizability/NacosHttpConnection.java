// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.linearizability;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Long polls, as the clients of Nacos 1 send them. */
record NacosHttpConnection(Member member) implements NacosConnection {

    private static final int POLL_MS = 2_000;
    private static final int TIMEOUT_MS = 10_000;

    @Override
    public Collection<String> listen(Map<String, String> md5s) throws IOException {
        HttpURLConnection request = open("/listener");
        request.setRequestProperty("Long-Pulling-Timeout", Integer.toString(POLL_MS));
        request.setDoOutput(true);
        String form = md5s.entrySet().stream()
                .map(each -> each.getKey() + "%02DEFAULT_GROUP%02" + each.getValue() + "%01")
                .collect(Collectors.joining("", "Listening-Configs=", ""));
        request.getOutputStream().write(form.getBytes(StandardCharsets.UTF_8));
        return Stream.of(body(request).strip().split("%01", -1))
                .filter(entry -> !entry.isEmpty())
                .map(entry -> entry.substring(0, entry.indexOf("%02")))
                .toList();
    }

    @Override
    public String read(String key) throws IOException {
        HttpURLConnection request = open("?group=DEFAULT_GROUP&dataId=" + key);
        return request.getResponseCode() == HttpURLConnection.HTTP_NOT_FOUND ? Effect.ABSENT : body(request);
    }

    @Override
    public void close() {}

    private HttpURLConnection open(String rest) throws IOException {
        HttpURLConnection request = (HttpURLConnection)
                URI.create("http://" + Network.HOST + ':' + member.port() + "/nacos/v1/cs/configs" + rest)
                        .toURL()
                        .openConnection(Proxy.NO_PROXY);
        request.setReadTimeout(TIMEOUT_MS);
        return request;
    }

    private static String body(HttpURLConnection request) throws IOException {
        try (InputStream body = request.getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
