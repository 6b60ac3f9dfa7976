// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.client.ClientHosts;
import io.roster.server.config.ConfigClient;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.GrayRule;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Caller;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Text;
import java.util.Map;

/** Checks and decodes the parts that several requests of the Config service have. Stateless; thread: any. */
public final class ConfigDecoder {

    private ConfigDecoder() {}

    /** Checks and decodes the client of a read or a watch. */
    public static ConfigClient client(Caller caller, String ip, String process, Map<String, String> sentLabels) {
        Map<String, String> labels = NativeDecoder.labels(sentLabels);
        return new ConfigClient(
                caller.authenticatedName(),
                Text.shown(labels.getOrDefault("app", "")),
                ClientHosts.of(Text.host(caller.from()), ip),
                Text.shown(process),
                labels);
    }

    /** Checks and decodes the rule of a gray version. */
    public static GrayRule rule(String name, io.roster.proto.v1.GrayRule rule) {
        return ConfigRules.gray(name, rule(rule));
    }

    static GrayRule rule(io.roster.proto.v1.GrayRule rule) {
        return switch (rule.getClientsCase()) {
            case ADDRESSES ->
                new GrayRule(GrayRule.Kind.ADDRESS, ConfigRules.expression(rule.getAddresses()), rule.getPriority());
            case TAG -> new GrayRule(GrayRule.Kind.TAG, rule.getTag(), rule.getPriority());
            case LABEL -> new GrayRule(GrayRule.Kind.LABEL, rule.getLabel(), rule.getPriority());
            case PERCENT ->
                new GrayRule(GrayRule.Kind.PERCENT, Integer.toString(rule.getPercent()), rule.getPriority());
            case CLIENTS_NOT_SET -> throw RegistryException.invalid("rule", "none", ErrorText.GRAY_RULE.of());
        };
    }
}
