// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.roster.server.protocol.nacos.model.JsonReader;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The fields of a request about configurations. The values are not checked yet. Does not change after it was read. */
final class ConfigBody {

    String dataId = "";
    String group = "";

    /** The namespace as the client writes it. */
    String tenant = "";

    String tag = "";
    String content = "";
    String casMd5 = "";
    private String md5 = "";
    Map<String, String> additions = Map.of();
    boolean isListening = true;
    List<Listened> listened = List.of();

    /**
     * A configuration that a client listens to.
     *
     * @param tenant the namespace as the client writes it
     * @param md5 the MD5 of the content that the client has; empty if it has none
     */
    record Listened(String dataId, String group, String tenant, String md5) {

        private static final int MD5_LENGTH = 32;

        /** A longer text is no MD5, so it differs from each content. It would be kept as long as the client listens. */
        Listened {
            md5 = md5.length() > MD5_LENGTH ? "?" : md5;
        }

        /** The key under which the client keeps the configuration. */
        String groupKey() {
            return dataId + '+' + group + (tenant.isEmpty() ? "" : '+' + tenant);
        }
    }

    void field(String name, JsonReader json, int maxElements) throws IOException {
        switch (name) {
            case "dataId" -> dataId = json.text();
            case "group" -> group = json.text();
            case "tenant" -> tenant = json.text();
            case "tag" -> tag = json.text();
            case "content" -> content = json.text();
            case "casMd5" -> casMd5 = json.text();
            case "additionMap" -> additions = json.texts();
            case "listen" -> isListening = json.bool(true);
            case "md5" -> md5 = json.text();
            case "configListenContexts" -> listened = json.list(maxElements, ConfigBody::listened);
            default -> json.skip();
        }
    }

    private static Listened listened(JsonReader json) throws IOException {
        ConfigBody one = new ConfigBody();
        json.object((name, value) -> one.field(name, value, 0));
        return new Listened(one.dataId, one.group, one.tenant, one.md5);
    }

    /** An entry of the additions; empty texts count as absent. */
    @Nullable
    String addition(String name) {
        String value = additions.get(name);
        return value == null || value.isEmpty() ? null : value;
    }
}
