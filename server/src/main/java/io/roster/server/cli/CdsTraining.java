// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import ch.qos.logback.classic.Level;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.roster.server.RosterServer;
import io.roster.server.cli.jvm.NettyProperties;
import io.roster.server.cli.logging.Logging;
import java.io.IOException;
import java.io.InputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/**
 * Starts a server on free ports, registers instances and stops the server, so that the JVM can record the loaded classes in
 * an archive ({@code -XX:ArchiveClassesAtExit}). With this archive ({@code -XX:SharedArchiveFile}) a start takes half the
 * time, and so does the first registration. The build and the script {@code roster} run this program.
 */
final class CdsTraining {

    private static final int TIMEOUT_MS = 30_000;
    private static final int MAX_DATAGRAM = 65_535;

    private CdsTraining() {}

    /** The argument is the directory for the archive of the commands. */
    public static void main(String[] args) throws Exception {
        Path directory = Path.of(args[0]);
        Path data = Files.createTempDirectory(directory, "data");
        CommandLine.ParseResult options =
                new CommandLine(CommandLineConfig.spec()).parseArgs("--port=0", "--data-dir=" + data);
        Logging.start(Level.INFO);
        NettyProperties.set();
        try (RosterServer server = RosterServer.builder()
                .config(CommandLineConfig.gather(options, Map.of(), System.err::println))
                .start()) {
            String address = "http://127.0.0.1:" + server.port();
            request("GET", address + "/health/ready");
            String instances = address + "/nacos/v1/ns/instance";
            subscribeAndRegister(instances);
            GrpcTraining.run(server.grpcPort());
            String persistent = instances + "?serviceName=persistent&ip=127.0.0.1&port=1&ephemeral=false";
            request("POST", persistent);
            request("DELETE", persistent);
            trainCommands(address, directory);
        } finally {
            Logging.stop();
            MoreFiles.deleteRecursively(data, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }

    private static void subscribeAndRegister(String instances) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (DatagramSocket subscriber = new DatagramSocket(new InetSocketAddress(loopback, 0))) {
            subscriber.setSoTimeout(TIMEOUT_MS);
            request("GET", instances + "/list?serviceName=any&clientIP=127.0.0.1&udpPort=" + subscriber.getLocalPort());
            request("POST", instances + "?serviceName=any&ip=127.0.0.1&port=1");
            subscriber.receive(new DatagramPacket(new byte[MAX_DATAGRAM], MAX_DATAGRAM));
            request("DELETE", instances + "?serviceName=any&ip=127.0.0.1&port=1");
        }
    }

    private static void request(String method, String url) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url).toURL().openConnection();
        connection.setRequestMethod(method);
        connection.setReadTimeout(TIMEOUT_MS);
        try (InputStream response = connection.getInputStream()) {
            response.readAllBytes();
        }
    }

    /** Makes the archive for commands. It needs two steps: an archive made at the exit lacks the classes of picocli. */
    private static void trainCommands(String address, Path directory) throws IOException, InterruptedException {
        Path jar = Path.of(System.getProperty("java.class.path"));
        Path classes = directory.resolve("roster-commands.classes");
        runJava("-XX:DumpLoadedClassList=" + classes, "-cp", jar.toString(), CommandTraining.class.getName(), address);
        runJava(
                "-Xshare:dump",
                "-XX:SharedClassListFile=" + classes,
                "-XX:SharedArchiveFile=" + directory.resolve("roster-commands.jsa"),
                "-cp",
                jar.toString());
        Files.delete(classes);
    }

    private static void runJava(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseG1GC",
                "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of(arguments));
        ProcessBuilder java = new ProcessBuilder(command).inheritIO();
        java.environment().keySet().removeIf(name -> name.startsWith("ROSTER_"));
        if (java.start().waitFor() != 0) {
            throw new IOException("failed: " + command);
        }
    }
}
