// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;

import at.favre.lib.crypto.bcrypt.BCrypt;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.roster.proto.v1.AuthGrpc;
import io.roster.proto.v1.ChangePasswordRequest;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.CreateTokenRequest;
import io.roster.proto.v1.DeleteTokenRequest;
import io.roster.proto.v1.DeleteUserRequest;
import io.roster.proto.v1.GetServerRequest;
import io.roster.proto.v1.Grant;
import io.roster.proto.v1.LoginRequest;
import io.roster.proto.v1.SealRequest;
import io.roster.proto.v1.SecretsGrpc;
import io.roster.proto.v1.SetUserRequest;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.fixture.BearerToken;
import io.roster.server.fixture.TestCertificates;
import io.roster.server.fixture.client.AllStreams;
import io.roster.server.fixture.client.ReceivedStream;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.OneUserDirectory;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every kind of credential against every kind of stream. */
@Tag("security")
class OldCredentialsTest extends Sites {

    private static final String GRANTS = "'grants':[{'role':'operate','namespace':'*','secrets':true}]";
    private static final String USERS = """
            {'users':[{'name':'ann','password':'%s',GRANTS}],
             'tokens':[{'name':'orders','sha256':'%s',GRANTS},
                       {'name':'operator','sha256':'%s','grants':[{'role':'operate','namespace':'*'}]}],
             'certificates':[{'name':'gateway','subject':'CN=gateway',GRANTS}],
             'issuers':[{'name':'k8s','issuer':'urn:cluster','audience':'roster','keysFile':'jwks.json',
                         'rules':[{'claim':'sub','value':'pod',GRANTS}]}],
             'ldap':{'name':'corp','urls':['%s'],'caFile':'ca.pem','bindDn':'cn=roster','bindPassword':'search',
                     'userBase':'dc=example','rules':[{'group':'cn=staff',GRANTS}]}}""".replace("GRANTS", GRANTS);

    private final TestCertificates ca = new TestCertificates("ca");
    private final ApiToken operator = ApiToken.random();
    private final ApiToken orders = ApiToken.random();
    private ECKey issuerKey;
    private String users;
    private Site site;

    enum Proof {
        TOKEN,
        STORED_TOKEN,
        CERTIFICATE,
        LOGIN,
        STORED_LOGIN,
        LDAP_LOGIN,
        JWT
    }

    enum Revocation {
        TOKEN_REPLACED(Proof.TOKEN),
        TOKEN_REMOVED(Proof.TOKEN),
        STORED_TOKEN_DELETED(Proof.STORED_TOKEN),
        SUBJECT_REPLACED(Proof.CERTIFICATE),
        CERTIFICATE_REMOVED(Proof.CERTIFICATE),
        USER_REMOVED(Proof.LOGIN),
        STORED_USER_DELETED(Proof.STORED_LOGIN),
        LOGINS_REVOKED(Proof.LOGIN),
        STORED_LOGINS_REVOKED(Proof.STORED_LOGIN),
        LDAP_USER_REVOKED(Proof.LDAP_LOGIN),
        LDAP_REVOKED(Proof.LDAP_LOGIN),
        SUBJECT_OF_ISSUER_REVOKED(Proof.JWT),
        ISSUER_REVOKED(Proof.JWT);

        private final Proof proof;

        Revocation(Proof proof) {
            this.proof = proof;
        }
    }

    /** Stored users cannot have the secrets grant. {@code StandingTest} lets logins expire. */
    enum RoutineChange {
        HASH_REPLACED(Proof.LOGIN),
        PASSWORD_CHANGED(Proof.LOGIN),
        KEY_RETIRED(Proof.JWT);

        private final Proof proof;

        RoutineChange(Proof proof) {
            this.proof = proof;
        }
    }

    @BeforeEach
    void start() throws Exception {
        Path caFile = ca.certificateIn(folder.resolve("ca.pem"));
        TestCertificates.Issued own = ca.issue("CN=roster");
        issuerKey = newIssuerKey();
        users = USERS.formatted(
                UsersText.SECRET,
                orders.sha256(),
                operator.sha256(),
                opened(new OneUserDirectory(ca)).url());
        replace("users.json", users.replace('\'', '"'));
        replace("keys", SecretKeys.newKey());
        replace("token", operator.secret());
        site = site(
                        "data",
                        Map.of(
                                Setting.USERS, folder.resolve("users.json"),
                                Setting.SECRET_KEYS, folder.resolve("keys"),
                                Setting.TLS_CERT, own.certificateIn(folder.resolve("server.pem")),
                                Setting.TLS_KEY, own.keyIn(folder.resolve("server.key")),
                                Setting.TLS_CLIENT_CA, caFile,
                                Setting.TLS_CLIENT_AUTH, "optional",
                                Setting.ALLOW_PLAIN_TEXT, true))
                .as(operator);
        publishSecret("first-secret");
        site.publish(AllStreams.PLAIN, "first");
        site.publish("large.txt", "x".repeat(4 * AllStreams.WINDOW_BYTES));
    }

    @ParameterizedTest
    @EnumSource
    void aRevokedCredentialEndsAllOfItsStreams(Revocation revocation) throws Exception {
        AllStreams streams = open(revocation.proof);

        revoke(revocation);

        assertThat(streams.longPoll.get(20, TimeUnit.SECONDS).statusCode()).isEqualTo(403);
        for (var stream : streams.grpc().entrySet()) {
            assertThat(stream.getValue().end().getCode()).as(stream.getKey()).isEqualTo(Status.Code.UNAUTHENTICATED);
        }
        streams.resumeBackup();
        assertThat(streams.backup.end().getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
        streams.events.get(20, TimeUnit.SECONDS);
        assertThat(streams.statusOf("/ui/events")).isIn(401, 403);
        Site.eventually(() -> assertThat(site.operator()
                        .getServer(GetServerRequest.getDefaultInstance())
                        .getSubscriptions())
                .as("also that of UDP")
                .isZero());
        site.awaitPorts(AllStreams.SERVICE);
    }

    private void revoke(Revocation revocation) throws IOException {
        switch (revocation) {
            case TOKEN_REPLACED -> editUsers(orders.sha256(), ApiToken.random().sha256());
            case TOKEN_REMOVED -> editUsers("{'name':'orders','sha256':'" + orders.sha256() + "'," + GRANTS + "},", "");
            case STORED_TOKEN_DELETED ->
                site.operator()
                        .deleteToken(
                                DeleteTokenRequest.newBuilder().setName("ci").build());
            case SUBJECT_REPLACED -> editUsers("CN=gateway", "CN=gateway-2");
            case CERTIFICATE_REMOVED -> editUsers("{'name':'gateway','subject':'CN=gateway'," + GRANTS + '}', "");
            case USER_REMOVED -> editUsers("'ann'", "'another'");
            case STORED_USER_DELETED ->
                site.operator()
                        .deleteUser(
                                DeleteUserRequest.newBuilder().setName("bob").build());
            case LOGINS_REVOKED -> asOperator("user", "revoke", "ann");
            case STORED_LOGINS_REVOKED -> asOperator("user", "revoke", "bob");
            case LDAP_USER_REVOKED -> asOperator("user", "revoke", "corp#Developer");
            case LDAP_REVOKED -> asOperator("user", "revoke", "--provider=corp");
            case SUBJECT_OF_ISSUER_REVOKED -> asOperator("user", "revoke", "k8s#pod");
            case ISSUER_REVOKED -> asOperator("user", "revoke", "--provider=k8s");
        }
    }

    @ParameterizedTest
    @EnumSource
    void anOutdatedCredentialKeepsItsStreamsAndGetsNoNewSecret(RoutineChange change) throws Exception {
        AllStreams streams = open(change.proof);

        String renewed = switch (change) {
            case HASH_REPLACED -> {
                editUsers(UsersText.SECRET, BCrypt.withDefaults().hashToString(4, "other".toCharArray()));
                awaitRejection(streams);
                yield logIn("ann", "other");
            }
            case PASSWORD_CHANGED -> {
                changeAnnsPassword();
                yield logIn("ann", "other");
            }
            case KEY_RETIRED -> {
                issuerKey = newIssuerKey();
                yield jwt();
            }
        };
        awaitRejection(streams);
        publishSecret("second-secret");

        assertThat(streams.watchOfBoth.until(event -> event.hasFailure() || event.hasConfig()))
                .noneMatch(ConfigEvent::hasConfig)
                .last()
                .matches(event -> event.getFailure().getLoginOutdated());
        assertThat(streams.watchOfSecret.end().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(streams.watchOfSecret.unread()).noneMatch(ConfigEvent::hasConfig);
        assertThat(streams.nacos.awaitPush("ConfigChangeNotifyRequest")).contains(AllStreams.SECRET);
        assertThat(streams.listenWithNacos(AllStreams.SECRET, "0".repeat(32))).contains("\"changedConfigs\":[]");
        assertThat(streams.readWithNacos(AllStreams.SECRET))
                .contains("\"errorCode\":403")
                .doesNotContain("second-secret", "roster-sealed");
        assertThat(streams.readWithNacos("large.txt"))
                .as("it does not listen to this one")
                .contains("\"errorCode\":403");

        String longerThanAnEvent = "second" + " ".repeat(70_000);
        site.publish(AllStreams.PLAIN, longerThanAnEvent);
        assertThat(streams.watchOfBoth.until(ConfigEvent::hasConfig))
                .last()
                .matches(event -> event.getConfig().getContent().equals(longerThanAnEvent));
        assertThat(streams.listenWithNacos(AllStreams.PLAIN, "0".repeat(32))).contains(AllStreams.PLAIN);
        assertThat(streams.readWithNacos(AllStreams.PLAIN)).contains(longerThanAnEvent);

        site.register(AllStreams.SERVICE, 7777);
        streams.session.until(message -> message.toString().contains("port: 7777"));
        streams.serviceWatch.until(message -> message.toString().contains("port: 7777"));
        streams.nacos
                .pushes()
                .until(push -> push.getBody().getValue().toStringUtf8().contains("\"port\":7777"));
        assertThat(site.ports(AllStreams.SERVICE)).containsExactlyInAnyOrder(1, 2, 7777);
        streams.grpc()
                .forEach((name, stream) ->
                        assertThat(stream.isOpen()).as(name).isEqualTo(!name.equals("watch of the secret")));
        streams.resumeBackup();
        assertThat(streams.backup.end().getCode()).isEqualTo(Status.Code.OK);
        assertThat(asOperator("status"))
                .containsPattern("Outdated logins +([89]|10) streams with a former password or key");

        streams.nacos.sending(renewed);
        assertThat(streams.readWithNacos(AllStreams.SECRET)).contains("second-secret");
    }

    @Test
    void aWatchThatEndedForItsLoginIsNoListenerOnceItsConnectionIsClosed() throws Exception {
        ManagedChannel connection = NettyChannelBuilder.forAddress(
                        "127.0.0.1", site.server().grpcPort())
                .sslContext(GrpcSslContexts.forClient()
                        .trustManager(folder.resolve("ca.pem").toFile())
                        .build())
                .build();
        try {
            ReceivedStream<ConfigEvent> watch = new ReceivedStream<>();
            WatchConfigsRequest.Builder request =
                    WatchConfigsRequest.newBuilder().setDecrypt(true);
            request.putLabels("app", "stopping").addSelectorsBuilder().setDataId(AllStreams.SECRET);
            ConfigGrpc.newStub(BearerToken.showing("Bearer " + logIn("ann", "secret"), connection))
                    .watch(request.build(), watch);
            watch.until(ConfigEvent::hasConfig);
            changeAnnsPassword();

            publishSecret("second-secret");

            assertThat(watch.end().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            assertThat(asOperator("config", "listeners", AllStreams.SECRET)).contains("stopping");
        } finally {
            connection.shutdownNow();
        }
        Site.eventually(() ->
                assertThat(asOperator("config", "listeners", AllStreams.SECRET)).doesNotContain("stopping"));
    }

    @Test
    void keysThatCannotBeLoadedChangeNothing() throws Exception {
        AllStreams streams = open(Proof.JWT);

        replace("jwks.json", "{");
        Site.eventually(() -> assertThat(asOperator("status")).contains("cannot use an identity provider"));
        publishSecret("second-secret");

        streams.watchOfSecret.until(event -> event.getConfig().getContent().equals("second-secret"));
        assertThat(streams.grpc().values()).allMatch(ReceivedStream::isOpen);
        assertThat(asOperator("status")).doesNotContain("Outdated logins");
    }

    private AllStreams open(Proof proof) throws Exception {
        Grant everything = Grant.newBuilder()
                .setRole(Grant.Role.ROLE_OPERATE)
                .setNamespace("*")
                .build();
        String token = switch (proof) {
            case TOKEN -> orders.secret();
            case STORED_TOKEN ->
                site.operator()
                        .createToken(CreateTokenRequest.newBuilder()
                                .setName("ci")
                                .addGrants(everything)
                                .build())
                        .getToken();
            case CERTIFICATE -> "";
            case LOGIN -> logIn("ann", "secret");
            case STORED_LOGIN -> {
                site.operator()
                        .setUser(SetUserRequest.newBuilder()
                                .setName("bob")
                                .setPassword("secret")
                                .addGrants(everything)
                                .build());
                yield logIn("bob", "secret");
            }
            case LDAP_LOGIN -> logIn("developer", "secret");
            case JWT -> jwt();
        };
        return opened(new AllStreams(
                site, ca, folder.resolve("ca.pem"), token, token.isEmpty() ? ca.issue("CN=gateway") : null));
    }

    private String logIn(String user, String password) {
        return AuthGrpc.newBlockingStub(site.configs().getChannel())
                .login(LoginRequest.newBuilder()
                        .setUser(user)
                        .setPassword(password)
                        .build())
                .getAccessToken();
    }

    private void changeAnnsPassword() {
        AuthGrpc.newBlockingStub(site.configs().getChannel())
                .changePassword(ChangePasswordRequest.newBuilder()
                        .setUser("ann")
                        .setOldPassword("secret")
                        .setNewPassword("other")
                        .build());
    }

    private ECKey newIssuerKey() throws JOSEException, IOException {
        ECKey key = new ECKeyGenerator(Curve.P_256)
                .keyID(UUID.randomUUID().toString())
                .generate();
        replace("jwks.json", new JWKSet(key).toString());
        return key;
    }

    private String jwt() throws JOSEException {
        long nowS = Instant.now().getEpochSecond();
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256)
                        .keyID(issuerKey.getKeyID())
                        .build(),
                new JWTClaimsSet.Builder()
                        .issuer("urn:cluster")
                        .audience("roster")
                        .subject("pod")
                        .claim("iat", nowS)
                        .claim("exp", nowS + 3_600)
                        .build());
        token.sign(new ECDSASigner(issuerKey));
        return token.serialize();
    }

    private void publishSecret(String value) {
        site.publish(
                AllStreams.SECRET,
                SecretsGrpc.newBlockingStub(site.configs().getChannel())
                        .seal(SealRequest.newBuilder()
                                .setConfig("DEFAULT_GROUP/" + AllStreams.SECRET)
                                .setValue(value)
                                .build())
                        .getSealed());
    }

    private static void awaitRejection(AllStreams streams) {
        Site.eventually(() -> assertThat(streams.nacos.ask("ServiceQueryRequest", "{'serviceName':'any'}"))
                .doesNotContain("\"resultCode\":200"));
    }

    private String asOperator(String... words) {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.add("--token-file=" + folder.resolve("token"));
        return site.roster(arguments.toArray(new String[0]));
    }

    private void editUsers(String before, String after) throws IOException {
        assertThat(users).contains(before);
        replace("users.json", users.replace(before, after).replace('\'', '"'));
    }

    private void replace(String file, String content) throws IOException {
        Files.move(
                Files.writeString(folder.resolve("next"), content),
                folder.resolve(file),
                StandardCopyOption.ATOMIC_MOVE);
    }
}
