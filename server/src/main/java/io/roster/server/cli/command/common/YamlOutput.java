// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import java.io.IOException;
import java.io.PrintWriter;

/**
 * The standard output of a command with {@code -o yaml}. The command prints JSON, one object with each call of
 * {@link #println(String)}, and this writer turns each object into a YAML document. So both formats have the same data. Other
 * output passes unchanged. Used by one thread at a time.
 */
final class YamlOutput extends PrintWriter {

    private boolean hasDocument;

    YamlOutput(PrintWriter out) {
        super(out);
    }

    @Override
    public void println(String line) {
        super.println(line.startsWith("{") && line.endsWith("}") ? document(line) : line);
    }

    private String document(String json) {
        try {
            String document = (hasDocument ? "---\n" : "") + YamlDocument.of(json);
            hasDocument = true;
            return document;
        } catch (IOException notJson) {
            return json;
        }
    }
}
