// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import io.roster.it.fixture.ProgramHome;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The directory of a Nacos distribution, which is only read. Tests restart Nacos often, so its jar is unpacked into the
 * build directory, where it can have a CDS archive. Thread: any; several runs may share the unpacked files.
 */
public record NacosDownload(Path directory) {

    /** Those of {@code -Droster.nacos}. */
    public static List<NacosDownload> given() {
        return Stream.of(System.getProperty("roster.nacos").split(",", -1))
                .map(each -> new NacosDownload(Path.of(each).toAbsolutePath()))
                .toList();
    }

    public Path conf() {
        return directory.resolve("conf");
    }

    public boolean isVersion3() throws IOException {
        return Files.readString(conf().resolve("application.properties")).contains("nacos.server.main.port");
    }

    /** It exists after the first graceful stop of a server. */
    Path cdsArchive() throws IOException {
        return unpacked().resolve("nacos.jsa");
    }

    /** The class path and the main class, as arguments of the JVM. */
    List<String> program() throws IOException {
        Path unpacked = unpacked();
        try (JarFile jar = new JarFile(jar().toFile())) {
            if (!Files.exists(unpacked)) {
                unpack(jar, unpacked);
            }
            String classPath = Stream.concat(
                            Stream.of("classes.jar"),
                            jar.stream().filter(NacosDownload::isLibrary).map(NacosDownload::fileName))
                    .map(name -> unpacked.resolve(name).toString())
                    .collect(Collectors.joining(File.pathSeparator));
            return List.of(
                    "-cp", classPath, jar.getManifest().getMainAttributes().getValue("Start-Class"));
        }
    }

    @Override
    public String toString() {
        return directory.getFileName().toString();
    }

    private Path jar() {
        return directory.resolve("target/nacos-server.jar");
    }

    private Path unpacked() throws IOException {
        return Files.createDirectories(
                        ProgramHome.PROGRAMS.resolve("nacos-servers").toAbsolutePath())
                .resolve(this + "-" + Files.size(jar()));
    }

    private static void unpack(JarFile jar, Path target) throws IOException {
        Path draft = Files.createTempDirectory(target.getParent(), "draft-");
        Set<String> names = new HashSet<>(Set.of(""));
        try (JarOutputStream classes = new JarOutputStream(Files.newOutputStream(draft.resolve("classes.jar")))) {
            for (JarEntry entry : jar.stream().toList()) {
                String name = entry.getName().replace("BOOT-INF/classes/", "");
                if (isLibrary(entry)) {
                    Files.copy(jar.getInputStream(entry), draft.resolve(fileName(entry)));
                } else if (names.add(name)) {
                    classes.putNextEntry(new JarEntry(name));
                    jar.getInputStream(entry).transferTo(classes);
                }
            }
        }
        if (!draft.toFile().renameTo(target.toFile()) && !Files.exists(target)) {
            throw new IOException("could not rename " + draft + " to " + target);
        }
    }

    private static boolean isLibrary(JarEntry entry) {
        return entry.getName().endsWith(".jar");
    }

    private static String fileName(JarEntry entry) {
        return Path.of(entry.getName()).getFileName().toString();
    }
}
