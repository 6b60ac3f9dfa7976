// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.writes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Splitter;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.config.secret.SecretScope;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/** Sends the requests of one row as the table writes them. Each must succeed. Thread: the test's. */
final class Requests implements AutoCloseable {

    private final TableServer server;
    private final String namespace;
    private @Nullable Streams streams;

    Requests(TableServer server, String namespace) {
        this.server = server;
        this.namespace = namespace;
    }

    void send(String call, String request) throws Exception {
        String text = expand(request);
        if (call.startsWith(WritingCalls.CONNECT)) {
            streams().sendNative(call.substring(WritingCalls.CONNECT.length()), text);
        } else if (call.startsWith(WritingCalls.NACOS)) {
            streams().sendNacos(call.substring(WritingCalls.NACOS.length()), text);
        } else if (call.contains(" /")) {
            sendToRoute(call, text);
        } else {
            server.call(call, text);
        }
    }

    /** Replaces the variables that the table describes. */
    String expand(String request) throws IOException {
        String text = request.replace("$NS", namespace).replace('\'', '"');
        if (text.contains("$FIRST")) {
            text = text.replace("$FIRST", firstRevision());
        }
        if (text.contains("$SEALED")) {
            SecretScope scope = new SecretScope(namespace, "", true);
            text = text.replace(
                    "$SEALED",
                    SecretKeys.parse(server.olderKey).seal("secret", scope).text());
        }
        return text.replace("$ZIP", Base64.getEncoder().encodeToString(archive()));
    }

    @Override
    public void close() {
        if (streams != null) {
            streams.close();
        }
    }

    private Streams streams() {
        if (streams == null) {
            streams = new Streams(server);
        }
        return streams;
    }

    private void sendToRoute(String route, String request) throws IOException {
        List<String> parts = Splitter.on(" with ").splitToList(request);
        String target = route + '?' + encode(parts.get(0));
        if (parts.size() == 1) {
            server.send(target, TableServer.FORM, "");
        } else if (parts.get(1).startsWith("[")) {
            server.send(target, "application/json", parts.get(1));
        } else {
            String file = new String(Base64.getDecoder().decode(parts.get(1)), ISO_8859_1);
            String head = "--part\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.zip\"\r\n\r\n";
            server.send(target, "multipart/form-data; boundary=part", head + file + "\r\n--part--\r\n");
        }
    }

    private static String encode(String query) {
        return Splitter.on('&')
                .splitToStream(query)
                .map(parameter -> parameter.split("=", 2))
                .map(pair -> pair[0] + '=' + URLEncoder.encode(pair[1], UTF_8))
                .collect(Collectors.joining("&"));
    }

    private String firstRevision() throws IOException {
        JsonNode versions = server.call("Config/History", "{'key':{'namespace':'" + namespace + "','dataId':'app'}}")
                .get("versions");
        return versions.get(versions.size() - 1).get("revision").asText();
    }

    private static byte[] archive() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            zip.putNextEntry(new ZipEntry("DEFAULT_GROUP/app"));
            zip.write("a=imported".getBytes(UTF_8));
        }
        return bytes.toByteArray();
    }
}
