// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.ldap;

import java.util.Hashtable;
import java.util.Objects;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;
import javax.net.SocketFactory;
import javax.net.ssl.SSLSocketFactory;

/**
 * Opens connections that trust given CAs. JNDI takes only the name of a class, whose {@link #getDefault} it calls on the
 * connecting thread. JNDI itself verifies the host name. Thread: any that may block.
 */
public abstract class LdapSockets extends SocketFactory {

    private static final ThreadLocal<SSLSocketFactory> CONNECTING = new ThreadLocal<>();

    private LdapSockets() {}

    /** For JNDI only. */
    public static SocketFactory getDefault() {
        return Objects.requireNonNull(CONNECTING.get(), "the connection was closed");
    }

    /** Connects and makes a simple bind. The timeout applies to the connection, the handshake and each response. */
    @SuppressWarnings("JdkObsolete") // JNDI's own type.
    static DirContext bind(String url, SSLSocketFactory tls, int timeoutMs, String dn, String password)
            throws NamingException {
        Hashtable<String, String> environment = new Hashtable<>();
        environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.ldap.LdapCtxFactory");
        environment.put(Context.PROVIDER_URL, url);
        environment.put(Context.SECURITY_AUTHENTICATION, "simple");
        environment.put(Context.SECURITY_PRINCIPAL, dn);
        environment.put(Context.SECURITY_CREDENTIALS, password);
        // A referral would send the password to a host that the users file does not name.
        environment.put(Context.REFERRAL, "ignore");
        environment.put("java.naming.ldap.derefAliases", "never");
        environment.put("java.naming.ldap.version", "3");
        environment.put("java.naming.ldap.factory.socket", LdapSockets.class.getName());
        environment.put("com.sun.jndi.ldap.connect.timeout", Integer.toString(timeoutMs));
        environment.put("com.sun.jndi.ldap.read.timeout", Integer.toString(timeoutMs));
        CONNECTING.set(tls);
        try {
            return new InitialDirContext(environment);
        } finally {
            CONNECTING.remove();
        }
    }
}
