// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.api;

import io.roster.proto.v1.Instance;
import java.util.Map;

/** An instance of a request, with its defaults. {@link NativeDecoder} checks the values. */
public record InstanceFields(
        String ip,
        int port,
        String cluster,
        double weight,
        boolean isEnabled,
        boolean isHealthy,
        boolean isPersistent,
        Map<String, String> metadata) {

    public static InstanceFields of(Instance instance) {
        return new InstanceFields(
                instance.getIp(),
                instance.getPort(),
                instance.getCluster(),
                instance.hasWeight() ? instance.getWeight() : 1,
                !instance.hasEnabled() || instance.getEnabled(),
                !instance.hasHealthy() || instance.getHealthy(),
                NativeDecoder.isPersistent(instance.hasEphemeral(), instance.getEphemeral()),
                instance.getMetadataMap());
    }
}
