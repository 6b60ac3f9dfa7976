// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.jvm;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The archive of loaded classes that the build makes beside the server's jar. With it, a start takes half the time. */
public final class ClassArchive {

    private static final Logger log = LoggerFactory.getLogger(ClassArchive.class);

    private static final String JAR = ".jar";

    /** The JVM option that names the archive. */
    private static final String OPTION = "SharedArchiveFile";

    private ClassArchive() {}

    /** Logs how the next start can be faster if the JVM was started without an archive. */
    public static void report() {
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        Path jar = Path.of(URI.create(ClassArchive.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString()));
        String name = String.valueOf(jar.getFileName());
        if (!name.endsWith(JAR)) {
            return;
        }
        Path archive = jar.resolveSibling(name.substring(0, name.length() - JAR.length()) + ".jsa");
        try {
            if (!jvm.getVMOption(OPTION).getValue().isEmpty()) {
                return;
            }
            if (Files.isRegularFile(archive)) {
                log.info(
                        "to halve the startup time, use the CDS archive with the JVM option -XX:{}={}",
                        OPTION,
                        archive);
            } else if (!System.getProperty("os.name", "").startsWith("Windows")) {
                log.info(
                        "to halve the startup time, run roster --train-cds once, and start the server with the roster script");
            }
        } catch (IllegalArgumentException unsupported) {
            log.debug("this JVM uses no CDS archive: {}", unsupported.getMessage());
        }
    }
}
