// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.writes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Runs rows, each in a new namespace: sets the fields, makes the change, and compares the state. Thread: the test's. */
final class Trial {

    private final TableServer server;
    private final Map<List<Row.Given>, Map<String, String>> startingStates = new HashMap<>();
    private int rows;

    /** The change of a row. */
    @FunctionalInterface
    interface Change {
        void make(Requests requests) throws Exception;
    }

    Trial(TableServer server) {
        this.server = server;
    }

    void run(Row row, Change change) throws Exception {
        String namespace = "row%03d".formatted(++rows);
        try (Requests requests = new Requests(server, namespace)) {
            for (Row.Given given : row.givens()) {
                requests.send(given.call(), given.request());
            }
            Map<String, String> before = stateAfter(row.givens(), namespace);
            String login = before.containsKey("account.dev-" + namespace + ".name") ? logIn(namespace) : "";
            addLogin(before, login);

            change.make(requests);

            Map<String, String> after = StoredState.read(server, namespace);
            addLogin(after, login);
            Map<String, String> expected = expected(before, requests.expand(row.changes()), after);
            assertThat(Maps.difference(expected, after))
                    .as("%s: expected on the left, stored on the right", row)
                    .hasToString("equal");
        }
    }

    /** Rows with the same givens start with the same state, so only the first of them reads it. */
    private Map<String, String> stateAfter(List<Row.Given> givens, String namespace) throws IOException {
        if (!startingStates.containsKey(givens)) {
            startingStates.put(givens, renamed(StoredState.read(server, namespace), namespace, "$NS"));
        }
        return renamed(startingStates.get(givens), "$NS", namespace);
    }

    private static Map<String, String> renamed(Map<String, String> state, String from, String to) {
        Map<String, String> renamed = new TreeMap<>();
        state.forEach((path, value) -> renamed.put(path.replace(from, to), value.replace(from, to)));
        return renamed;
    }

    private String logIn(String namespace) throws IOException {
        return server.call("Auth/Login", "{'user':'dev-" + namespace + "','password':'first'}")
                .get("accessToken")
                .asText();
    }

    /** No call returns a password, but a login is valid only as long as its password stays. */
    private void addLogin(Map<String, String> state, String login) throws IOException {
        if (login.isEmpty()) {
            return;
        }
        int status = server.sendAs(login, "POST /roster.v1.Registry/ListServices", "application/json", "{}")
                .statusCode();
        if (status != HttpURLConnection.HTTP_UNAUTHORIZED) {
            state.put("login", "valid");
        }
    }

    /** The earlier state with these changes. Each must be a change: otherwise the row would pass without an effect. */
    private static Map<String, String> expected(Map<String, String> before, String changes, Map<String, String> after) {
        Map<String, String> expected = new TreeMap<>(before);
        if (changes.equals("nothing")) {
            return expected;
        }
        for (String change : Splitter.on(' ').split(changes)) {
            String path = change.substring(1);
            if (change.startsWith("-")) {
                assertThat(below(before, path)).as("%s before", change).isNotEmpty();
                below(expected, path).clear();
            } else if (change.startsWith("+")) {
                assertThat(below(after, path))
                        .as("%s afterwards", change)
                        .isNotEmpty()
                        .isNotEqualTo(below(before, path));
                assertThat(below(expected, path)).as("%s before", change).isEmpty();
                expected.putAll(below(after, path));
            } else {
                String[] field = change.split("=", 2);
                assertThat(before).as("%s before", change).doesNotContainEntry(field[0], field[1]);
                expected.put(field[0], field[1]);
            }
        }
        return expected;
    }

    private static Map<String, String> below(Map<String, String> state, String path) {
        return Maps.filterKeys(state, key -> key.equals(path) || key.startsWith(path + '.'));
    }
}
