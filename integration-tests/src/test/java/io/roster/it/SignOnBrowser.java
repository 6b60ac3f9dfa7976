// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import java.nio.file.Path;

/** Chromium with a person who logs in through {@link OidcProvider}. Each login starts without cookies. Used by one thread. */
public final class SignOnBrowser implements AutoCloseable {

    /** In place of a user: cancels at the provider. */
    static final String CANCEL = "";

    private final ExternalProgram program;

    /**
     * What the console shows after a login. A string is empty if there is no such thing.
     *
     * @param token the value of the session cookie, which is also a bearer token
     */
    public record Page(String user, String error, String token, String url) {}

    /** Starts the browser in the background. */
    public SignOnBrowser() {
        program = ExternalProgram.node(Path.of("src/test/js/sign-on-browser.mjs"), DebianProgram.find("chromium"));
    }

    /** Opens the console's URL, clicks the provider's button and logs in there. */
    public Page logIn(String console, String user) {
        return logIn(console, OidcProvider.NAME, user);
    }

    Page logIn(String console, String provider, String user) {
        return page(ask("login", console, provider, user));
    }

    /** Opens the URL that {@code roster login --sso} has printed, and confirms the login. */
    public void confirmDevice(String url, String user) {
        ask("confirm", url, user);
    }

    /** Logs in at the provider, but its code does not reach the server. */
    void interruptLogin(String console, String user) {
        ask("interrupt", console, OidcProvider.NAME, user);
    }

    /** Opens the last callback at a console, with the cookies of the last interrupted login. */
    Page openCallback(String console) {
        return page(ask("callback", console, "saved"));
    }

    Page openCallbackWithoutCookies(String console) {
        return page(ask("callback", console, "none"));
    }

    /** The commands that the open page shows for its calls. */
    String commandLines() {
        return ask("commandLines");
    }

    private String ask(String... words) {
        return program.ask(String.join(" ", words), "done ");
    }

    private static Page page(String line) {
        String[] parts = line.split("\t", -1);
        return new Page(parts[0], parts[1], parts[2], parts[3]);
    }

    @Override
    public void close() {
        program.close();
    }
}
