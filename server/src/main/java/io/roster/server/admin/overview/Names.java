// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.overview;

import io.roster.proto.v1.ServiceRef;
import io.roster.server.config.ConfigKey;
import io.roster.server.core.model.ServiceName;

/** The names in the answers of members, which need no check. Stateless; thread: any. */
final class Names {

    private Names() {}

    static ServiceName of(ServiceRef service) {
        return new ServiceName(service.getNamespace(), service.getGroup(), service.getName());
    }

    static ConfigKey of(io.roster.proto.v1.ConfigKey key) {
        return new ConfigKey(key.getNamespace(), key.getGroup(), key.getDataId());
    }

    static io.roster.proto.v1.ConfigKey message(ConfigKey key) {
        return io.roster.proto.v1.ConfigKey.newBuilder()
                .setNamespace(key.namespace())
                .setGroup(key.group())
                .setDataId(key.dataId())
                .build();
    }
}
