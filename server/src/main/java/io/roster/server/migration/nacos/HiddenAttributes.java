// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.nacos;

import static io.roster.server.migration.nacos.NacosHttp.text;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.server.config.ConfigAttribute;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.migration.source.ConfigReader.Version;
import java.util.Map;

/**
 * The attributes that Nacos 3 stores and replaces with each write, but leaves out when a configuration is read. Only
 * the history shows them, once they have been replaced or deleted. Stateless.
 */
final class HiddenAttributes {

    /** With their names in the field extInfo of a change. */
    private static final Map<ConfigAttribute, String> NAMES =
            Map.of(ConfigAttribute.USE, "c_use", ConfigAttribute.EFFECT, "effect", ConfigAttribute.SCHEMA, "c_schema");

    private HiddenAttributes() {}

    /** The version with those that it lacks and an entry of the history has. */
    static Version restore(Version version, JsonNode change) {
        JsonNode former = NacosHttp.parse(text(change, "extInfo"));
        ConfigAttributes merged = ConfigAttributes.of(attribute -> {
            String own = version.attributes().get(attribute);
            String name = NAMES.get(attribute);
            return own.isEmpty() && name != null ? text(former, name) : own;
        });
        return new Version(version.content(), merged, version.rule(), version.change());
    }
}
