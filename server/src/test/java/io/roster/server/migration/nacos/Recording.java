// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.nacos;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Multimap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The responses of a real Nacos during one test, as a file with one JSON object per line.
 *
 * <p>Requests that change something are steps, which a replay expects in order. Of each other request, the last response
 * between two steps is kept, so that it does not matter how often a test reads. Thread: any.
 */
final class Recording {
    private final List<Step> steps = new ArrayList<>();
    private int position;

    /** @param status the HTTP status, or the type of a gRPC message */
    record Message(String status, JsonNode body) {
        String text() {
            return body.isTextual() ? body.asText() : body.toString();
        }
    }

    /** @param pushes by the number of their stream */
    record Step(String request, Message response, Map<String, Message> reads, Multimap<String, Message> pushes) {}

    Recording() {
        addStep("", new Message("", NacosLink.body()));
    }

    static Recording read(Path file) throws IOException {
        Recording recording = new Recording();
        for (String text : Files.readAllLines(file)) {
            JsonNode line = NacosHttp.JSON.readTree(text);
            Message message = new Message(line.path("status").asText(), line.path("body"));
            if (line.has("step")) {
                recording.addStep(line.path("step").asText(), message);
            } else if (line.has("read")) {
                recording.addRead(line.path("read").asText(), message);
            } else {
                recording.addPush(line.path("push").asText(), message);
            }
        }
        recording.position = 0;
        return recording;
    }

    synchronized void addStep(String request, Message response) {
        position = steps.size();
        steps.add(new Step(request, response, new TreeMap<>(), LinkedListMultimap.create()));
    }

    synchronized void addRead(String request, Message response) {
        steps.get(position).reads().remove(request);
        if (!response.equals(find(request))) {
            steps.get(position).reads().put(request, response);
        }
    }

    synchronized void addPush(String stream, Message push) {
        steps.get(position).pushes().put(stream, push);
    }

    /** The latest response up to the current step; null if there is none. */
    synchronized @Nullable Message find(String request) {
        return Lists.reverse(steps.subList(0, position + 1)).stream()
                .map(step -> step.reads().get(request))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Null if the next step is another request. */
    synchronized @Nullable Step advance(String request) {
        return remaining().indexOf(request) == 0 ? steps.get(++position) : null;
    }

    synchronized List<String> remaining() {
        return steps.stream().skip(position + 1L).map(Step::request).toList();
    }

    synchronized void write(Path file) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Step step : steps) {
            lines.add(line("step", step.request(), step.response()));
            step.pushes().forEach((stream, push) -> lines.add(line("push", stream, push)));
            step.reads().forEach((request, response) -> lines.add(line("read", request, response)));
        }
        Files.createDirectories(file.getParent());
        Files.write(file, lines.subList(1, lines.size()));
    }

    private static String line(String kind, String request, Message message) {
        return NacosLink.body()
                .put(kind, request)
                .put("status", message.status())
                .set("body", message.body())
                .toString();
    }
}
