// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.roster.it.fixture.DebianProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * An operator's HTTPS requests to a member or a proxy. They are made with curl, because the {@link Firewall} keeps the
 * test's own process from the members. Each has a new connection, verifies the certificate, and must succeed.
 */
record Workstation(String url, Path ca, String token) {

    private static final JsonMapper JSON = new JsonMapper();

    String get(String path) throws IOException {
        return curl(url + path);
    }

    /** Makes a unary call. The request is JSON with single quotes. */
    JsonNode call(String method, String request) throws IOException {
        return JSON.readTree(curl("--json", request.replace('\'', '"'), url + "/roster.v1." + method));
    }

    private String curl(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(DebianProgram.find("curl"), "-sS", "--fail-with-body"));
        command.addAll(List.of("--noproxy", "*", "--max-time", "30", "--cacert", ca.toString()));
        command.addAll(List.of("-H", "Authorization: Bearer " + token));
        command.addAll(List.of(arguments));
        return Commands.outputOf(new ProcessBuilder(Firewall.on(Firewall.WORKSTATION, command)));
    }
}
