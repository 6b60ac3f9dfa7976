// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Generates {@code chart-values.md} from the chart's defaults and their comments. */
final class ChartValuesPage {

    private ChartValuesPage() {}

    static String text() throws IOException {
        String values = Files.readString(Path.of("release/chart/values.yaml")).replaceFirst("(# SPDX.*\n)+\n", "");
        return """
        # Helm chart values

        These are all values of the [Helm chart](kubernetes.md), with their defaults. To change some of them, put those in a
        file, and pass it to `helm install` or `helm upgrade` with `--values`.

        ```yaml
        %s```
        """.formatted(values);
    }
}
