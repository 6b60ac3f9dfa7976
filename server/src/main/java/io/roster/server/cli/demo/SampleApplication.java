// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.demo;

import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ServiceRef;
import java.util.List;

/**
 * An application of the sample shop. Its service and its configuration have its name.
 *
 * @param failing how many of its instances fail their health check
 * @param dependencies the services that it subscribes to
 */
record SampleApplication(String namespace, String name, int instances, int failing, List<String> dependencies) {

    ServiceRef service(String service) {
        return ServiceRef.newBuilder().setNamespace(namespace).setName(service).build();
    }

    ConfigKey config() {
        return ConfigKey.newBuilder()
                .setNamespace(namespace)
                .setDataId(name + ".yaml")
                .build();
    }
}
