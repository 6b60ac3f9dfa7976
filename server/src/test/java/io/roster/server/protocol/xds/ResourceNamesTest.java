// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.xds;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.property.Property;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResourceNamesTest {

    @Test
    void aListIsSentOnlyUnderNamesThatMeanItsService() {
        Property.check(1_000, values -> {
            ServiceName service = values.show(Limits.DEFAULT.service(
                    values.pick(List.of("", "a", "Public")),
                    values.pick(List.of("", "a", "public")),
                    values.text("aA/.,:%", 1, 5)));

            assertThat(ResourceNames.all(service))
                    .contains(ResourceNames.of(service))
                    .allMatch(name -> service.equals(ResourceNames.service(name, Limits.DEFAULT)));
        });
    }
}
