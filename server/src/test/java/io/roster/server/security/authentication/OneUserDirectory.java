// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.roster.server.fixture.TestCertificates;
import io.roster.server.loop.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Enumerated;
import org.bouncycastle.asn1.ASN1InputStream;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.asn1.BERTags;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.DERSet;
import org.bouncycastle.asn1.DERTaggedObject;

/**
 * An LDAP server (RFC 4511) for tests that have only a JDK. At first it accepts every bind, and every search finds the
 * user {@code developer} in the group {@code cn=staff}. LdapIT uses a real directory.
 */
public final class OneUserDirectory implements AutoCloseable {

    private static final int BIND_REQUEST = 0;
    private static final int BIND_RESPONSE = 1;
    private static final int SEARCH_REQUEST = 3;
    private static final int SEARCH_ENTRY = 4;
    private static final int SEARCH_DONE = 5;

    private static final ASN1Sequence SUCCESS = sequence(new ASN1Enumerated(0), string(""), string(""));
    private static final ASN1Sequence INVALID_CREDENTIALS = sequence(new ASN1Enumerated(49), string(""), string(""));
    private static final ASN1Sequence UNAVAILABLE = sequence(new ASN1Enumerated(52), string(""), string(""));
    private static final ASN1Sequence USER_WITHOUT_GROUP =
            sequence(string("uid=developer,dc=example"), sequence(attribute("uid", "developer")));
    private static final ASN1Sequence USER = sequence(
            string("uid=developer,dc=example"),
            sequence(attribute("uid", "developer"), attribute("memberOf", "cn=staff")));

    private final Executor threads = Threads.oneEach("directory");
    private final ServerSocket server;
    private final AtomicInteger userBinds = new AtomicInteger();
    private volatile State state = State.WORKING;

    /** What has happened to the user or to the directory. */
    public enum State {
        WORKING,
        USER_LOCKED,
        USER_DELETED,
        USER_LEFT_GROUP,
        DOWN
    }

    public OneUserDirectory(TestCertificates ca) throws IOException {
        server = ca.clientContext(ca.issue("CN=directory"))
                .getServerSocketFactory()
                .createServerSocket(0, 0, InetAddress.getLoopbackAddress());
        acceptNext();
    }

    public String url() {
        return "ldaps://127.0.0.1:" + server.getLocalPort();
    }

    public void set(State next) {
        state = next;
    }

    /** How often the user's password was tried. */
    public int userBinds() {
        return userBinds.get();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }

    private void acceptNext() {
        threads.execute(new FutureTask<>(() -> {
            try (Socket connection = server.accept()) {
                acceptNext();
                serve(connection);
                return null;
            }
        }));
    }

    private void serve(Socket connection) throws IOException {
        ASN1InputStream requests = new ASN1InputStream(connection.getInputStream());
        while (requests.readObject() instanceof ASN1Sequence request) {
            for (ASN1Encodable response : responses((ASN1TaggedObject) request.getObjectAt(1))) {
                connection
                        .getOutputStream()
                        .write(sequence(request.getObjectAt(0), response).getEncoded());
            }
        }
    }

    private List<ASN1Encodable> responses(ASN1TaggedObject request) throws IOException {
        return switch (request.getTagNo()) {
            case BIND_REQUEST -> List.of(operation(BIND_RESPONSE, bind(request)));
            case SEARCH_REQUEST -> search();
            default -> List.of();
        };
    }

    private ASN1Sequence bind(ASN1TaggedObject request) throws IOException {
        if (state == State.DOWN) {
            return UNAVAILABLE;
        }
        if (!new String(request.getEncoded(), UTF_8).contains("uid=developer")) {
            return SUCCESS;
        }
        userBinds.incrementAndGet();
        return state == State.USER_LOCKED ? INVALID_CREDENTIALS : SUCCESS;
    }

    private List<ASN1Encodable> search() {
        ASN1Encodable done = operation(SEARCH_DONE, SUCCESS);
        if (state == State.USER_DELETED) {
            return List.of(done);
        }
        return List.of(operation(SEARCH_ENTRY, state == State.USER_LEFT_GROUP ? USER_WITHOUT_GROUP : USER), done);
    }

    private static ASN1Encodable operation(int tag, ASN1Sequence fields) {
        return new DERTaggedObject(false, BERTags.APPLICATION, tag, fields);
    }

    private static ASN1Sequence attribute(String name, String value) {
        return sequence(string(name), new DERSet(string(value)));
    }

    private static ASN1Sequence sequence(ASN1Encodable... fields) {
        return new DERSequence(fields);
    }

    private static ASN1Encodable string(String value) {
        return new DEROctetString(value.getBytes(UTF_8));
    }
}
