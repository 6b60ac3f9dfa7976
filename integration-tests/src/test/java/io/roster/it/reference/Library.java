// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import io.roster.bench.process.ServerProcess;
import io.roster.it.fixture.ProgramHome;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.nacos.OtherClient;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The client library of an application. */
enum Library {
    SDK,
    NACOS_JAVA,
    GO,
    PYTHON;

    /** The command of its {@link ApplicationProgram}, without the arguments. The test is skipped if it was not built. */
    List<String> command(Path home) {
        List<String> command = new ArrayList<>(List.of("env", "HOME=" + home, "no_grpc_proxy=127.0.0.1"));
        command.addAll(
                switch (this) {
                    case SDK -> java(home, System.getProperty("java.class.path"), SdkApplicationProgram.class);
                    case NACOS_JAVA -> java(home, nacosClassPath(), NacosApplicationProgram.class);
                    case GO -> List.of(OtherClient.program("application-go"));
                    case PYTHON ->
                        List.of(
                                "PYTHONPATH=" + OtherClient.program("nacos-python-3.2"),
                                "python3",
                                "-B",
                                "src/test/python/application.py");
                });
        return command;
    }

    private static List<String> java(Path home, String classPath, Class<?> main) {
        return List.of(
                ServerProcess.java(),
                "-Xmx128m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Duser.home=" + home,
                "-cp",
                classPath,
                main.getName());
    }

    private static String nacosClassPath() {
        return ProgramHome.PROGRAMS.resolve("test-classes")
                + File.pathSeparator
                + ProgramHome.PROGRAMS.resolve(NacosVersion.V3_2_1.jars()).resolve("*");
    }
}
