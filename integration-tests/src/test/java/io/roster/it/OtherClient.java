// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The Nacos clients of other languages than Java. {@code build-client-programs} makes the programs for Go and Python. */
public enum OtherClient {
    GO_1_1("nacos-go-1.1"),
    GO_2_2("nacos-go-2.2"),
    GO_2_3("nacos-go-2.3"),
    PYTHON_2_0("nacos-python-2.0"),
    PYTHON_3_2("nacos-python-3.2"),
    /** Through its binding for Node.js. */
    RUST(""),
    NPM("");

    /** What the build has made for it. */
    private final String made;

    OtherClient(String made) {
        this.made = made;
    }

    /** The path of something that the build makes. The test is skipped if it is missing. */
    public static String program(String name) {
        assumeTrue(Files.exists(path(name)), () -> name + " was not built (expected: Go, and Python with pip)");
        return path(name).toString();
    }

    private static Path path(String name) {
        return ProgramHome.PROGRAMS.resolve("client-programs").resolve(name).toAbsolutePath();
    }

    List<String> command() {
        return switch (this) {
            case GO_1_1, GO_2_2, GO_2_3 -> List.of(program(made));
            case PYTHON_2_0 -> python("over_http.py");
            case PYTHON_3_2 -> python("over_grpc.py");
            case RUST -> node("rust");
            case NPM -> node("npm");
        };
    }

    private List<String> python(String script) {
        return List.of("env", "PYTHONPATH=" + program(made), "python3", "-B", "src/test/python/" + script);
    }

    private static List<String> node(String kind) {
        TestTools.assumeNodePackage("nacos");
        return List.of("node", "src/test/js/client.mjs", kind);
    }

    boolean usesGrpc() {
        return this != GO_1_1 && this != PYTHON_2_0 && this != NPM;
    }

    /** The others need one to five minutes after a lost connection, with any server. */
    boolean listensAgainAtOnce() {
        return this != GO_2_2 && this != RUST;
    }
}
