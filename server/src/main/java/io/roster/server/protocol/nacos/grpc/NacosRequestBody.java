// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.roster.server.protocol.nacos.model.InstanceBody;
import io.roster.server.protocol.nacos.model.JsonReader;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a request of any type. A field has the same meaning in all types that have it. The values are not
 * checked yet. Does not change after {@link #read}.
 */
final class NacosRequestBody {

    private static final ConfigBody NO_CONFIG = new ConfigBody();

    String namespace = "";
    String group = "";
    String service = "";
    String type = "";

    @Nullable
    InstanceBody instance;

    List<InstanceBody> instances = List.of();

    /** The clusters to select, separated by commas; empty for all. */
    String clusters = "";

    boolean healthyOnly;
    boolean subscribe;
    int pageNo = 1;
    int pageSize;

    /** As JSON; empty if there is none. */
    String selector = "";

    String pattern = "";
    List<String> receivedKeys = List.of();
    String watchType = "";
    boolean initializing;

    /** Only set in requests about configurations. */
    ConfigBody config = NO_CONFIG;

    private final int maxElements;

    private NacosRequestBody(int maxElements) {
        this.maxElements = maxElements;
    }

    /**
     * Reads a request.
     *
     * @param maxElements the longest list; a longer one is refused before it is read completely
     */
    static NacosRequestBody read(byte[] utf8, int maxElements) throws IOException {
        NacosRequestBody body = new NacosRequestBody(maxElements);
        JsonReader.read(utf8, body::field);
        return body;
    }

    /** Reads a request about configurations; see {@link #read}. */
    static NacosRequestBody readConfig(byte[] utf8, int maxElements) throws IOException {
        NacosRequestBody body = new NacosRequestBody(maxElements);
        ConfigBody config = new ConfigBody();
        body.config = config;
        JsonReader.readContents(utf8, (name, json) -> {
            if (!body.isOfFuzzyWatch(name, json)) {
                config.field(name, json, maxElements);
            }
        });
        return body;
    }

    private void field(String name, JsonReader json) throws IOException {
        switch (name) {
            case "namespace" -> namespace = json.text();
            case "groupName" -> group = json.text();
            case "serviceName" -> service = json.text();
            case "type" -> type = json.text();
            case "instance" -> instance = json.isNull() ? null : InstanceBody.read(json);
            case "instances" -> instances = json.list(maxElements, InstanceBody::read);
            case "cluster", "clusters" -> clusters = json.text();
            case "healthyOnly" -> healthyOnly = json.bool(false);
            case "subscribe" -> subscribe = json.bool(false);
            case "pageNo" -> pageNo = json.integer(1);
            case "selector" -> selector = json.text();
            case "pageSize" -> pageSize = json.integer(0);
            default -> {
                if (!isOfFuzzyWatch(name, json)) {
                    json.skip();
                }
            }
        }
    }

    /** Reads a field if it is one of a fuzzy watch. They are the same for services and configurations. */
    private boolean isOfFuzzyWatch(String name, JsonReader json) throws IOException {
        switch (name) {
            case "groupKeyPattern" -> pattern = json.text();
            case "receivedGroupKeys" -> receivedKeys = json.list(maxElements, JsonReader::text);
            case "watchType" -> watchType = json.text();
            case "initializing" -> initializing = json.bool(false);
            default -> {
                return false;
            }
        }
        return true;
    }
}
