// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say which server a command asks, and as whom. Credentials are never options: other users could see them. */
public final class ConnectionOptions {

    private static final String TOKEN = "ROSTER_TOKEN";
    private static final String PASSWORD = "ROSTER_PASSWORD";
    private static final String LOCAL = "127.0.0.1:8848,127.0.0.1:9848";

    @Option(
            names = "--server",
            paramLabel = "ADDRESS",
            description = "HOST:PORT or a URL, with the main port or the gRPC port. Separate several with commas. "
                    + "Default: the server saved by roster login, else 127.0.0.1:8848.")
    private String server = "";

    @Option(names = "--tls", description = "Connect with TLS. The JDK must trust the server's certificate.")
    private boolean isEncrypted;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description = "Connect with TLS, and trust the CA certificates in this file (PEM).")
    private @Nullable InputFile authorities;

    @Option(
            names = "--cert",
            paramLabel = "FILE",
            description = "Connect with mutual TLS, and present the certificate chain in this file (PEM). Needs --key.")
    private @Nullable InputFile certificate;

    @Option(names = "--key", paramLabel = "FILE", description = "The private key for --cert (PEM, unencrypted).")
    private @Nullable InputFile key;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description =
                    "A file with a token. Default: the token in ROSTER_TOKEN, else the one saved by roster " + "login.")
    private @Nullable InputFile tokenFile;

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description =
                    "Log in as this user. The password is read from the variable ROSTER_PASSWORD or the terminal.")
    private @Nullable String user;

    /** A command that reconnects asks only once. */
    private @Nullable String knownPassword;

    /** A command that reconnects keeps its token while the file is being replaced. */
    private @Nullable TokenFile knownToken;

    /** Those of the options, or of the saved login once its server is among the addresses. */
    private @Nullable CertificateFiles knownCertificate;

    /** The servers for an error message, once {@link #open} has accepted them. */
    String address() {
        return addresses().map(ServerAddress::shown).collect(Collectors.joining(","));
    }

    private Stream<String> addresses() {
        return Stream.of((server.isBlank() ? LOCAL : server).split(",", -1));
    }

    /** All servers that the user has named, once {@link #open} has accepted them. */
    public List<ServerAddress> servers(Connection opened) {
        SavedLogin saved = SavedLogin.read();
        // The two default addresses are ports of one server.
        return server.isBlank()
                ? List.of(opened.address())
                : addresses().map(each -> address(each, saved)).toList();
    }

    public boolean logsIn() {
        return user != null;
    }

    /** Connects, and logs in if there is a user. */
    public Connection open() throws IOException {
        if ((certificate == null) != (key == null)) {
            throw new CommandException(
                    "--cert and --key work only together. Give both, or ROSTER_CERT and ROSTER_KEY.");
        }
        SavedLogin saved = SavedLogin.read();
        if (server.isBlank()) {
            server = saved.server();
        }
        Connection connection = connect(saved);
        if (user != null) {
            knownPassword = knownPassword == null ? password(user) : knownPassword;
            connection.logIn(user, knownPassword);
        } else if (tokenFile != null) {
            knownToken = knownToken == null ? new TokenFile(tokenFile) : knownToken;
            connection.use(knownToken);
        } else {
            connection.use(Objects.requireNonNullElse(System.getenv(TOKEN), savedToken(connection.address(), saved))
                    .strip());
        }
        return connection;
    }

    /** Connects to the servers of a saved login, whatever the variables say. Calls have no token. */
    public static Connection openSaved(SavedLogin saved) {
        ConnectionOptions options = new ConnectionOptions();
        options.server = saved.server();
        return options.connect(saved);
    }

    private Connection connect(SavedLogin saved) {
        return Connection.open(addresses()
                .flatMap(each -> address(each, saved).candidates().stream())
                .toList());
    }

    /** No other server gets the saved token. Nor does it go with another certificate, whose subject it would replace. */
    private String savedToken(ServerAddress address, SavedLogin saved) {
        boolean hasSameCertificate = certificate == null || certificate.isSavedAs(saved.certificate());
        return hasSameCertificate && saved.servers().contains(url(address)) ? saved.token() : "";
    }

    private ServerAddress address(String text, SavedLogin saved) {
        ServerAddress address = ServerAddress.of(text, isEncrypted || certificate != null, authorities);
        if (authorities == null && hasTlsOf(saved, address)) {
            address = ServerAddress.of(
                    text, true, saved.authorities().isEmpty() ? null : new InputFile(saved.authorities()));
        }
        CertificateFiles files = certificateFor(address, saved);
        return files == null ? address : address.presenting(files.current());
    }

    /** No other server gets the saved certificate. */
    private @Nullable CertificateFiles certificateFor(ServerAddress address, SavedLogin saved) {
        if (certificate != null && key != null) {
            return known(certificate, key);
        }
        return hasTlsOf(saved, address) && !saved.certificate().isEmpty()
                ? known(new InputFile(saved.certificate()), new InputFile(saved.key()))
                : null;
    }

    private CertificateFiles known(InputFile certificateFile, InputFile keyFile) {
        knownCertificate = knownCertificate == null ? new CertificateFiles(certificateFile, keyFile) : knownCertificate;
        return knownCertificate;
    }

    /** All sub-paths of a port have the same certificate. */
    private static boolean hasTlsOf(SavedLogin saved, ServerAddress address) {
        return saved.servers().stream()
                .anyMatch(each -> (each + '/').startsWith("https://" + address.hostPort() + '/'));
    }

    private static String url(ServerAddress address) {
        return (address.trust() == null ? "http://" : "https://") + address.hostPort() + address.path();
    }

    /** What later commands need to connect in the same way. */
    public SavedLogin toSave(Connection connection) {
        SavedLogin before = SavedLogin.read();
        // The other members of a cluster accept the same login, and take over while this one is down.
        String urls = addresses()
                .map(each -> address(each, before).candidates())
                .flatMap(found -> found.stream().anyMatch(each -> url(each).equals(url(connection.address())))
                        ? Stream.of(connection.address())
                        : found.stream())
                .map(ConnectionOptions::url)
                .distinct()
                .collect(Collectors.joining(","));
        String kept = hasTlsOf(before, connection.address()) ? before.authorities() : "";
        CertificateFiles files = certificateFor(connection.address(), before);
        return new SavedLogin(
                urls,
                authorities == null ? kept : authorities.nameToSave("--ca"),
                files == null ? "" : files.certificate().nameToSave("--cert"),
                files == null ? "" : files.key().nameToSave("--key"),
                connection.token());
    }

    private static String password(String user) throws IOException {
        String password = System.getenv(PASSWORD);
        if (password == null && !Terminal.isPresent()) {
            throw new CommandException(
                    "--user needs a password, but there is no terminal to ask for it. Set the variable " + PASSWORD
                            + '.');
        }
        return password == null ? Terminal.password("Password for " + user) : password;
    }
}
