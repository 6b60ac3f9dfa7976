// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.roster.server.fixture.client.EurekaRequests;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.audit.AuditLog;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Metadata can have passwords, so the log has none of its values, at any level. */
@Tag("security")
@Isolated("it changes the levels of this JVM's loggers")
class LoggedMetadataTest extends Sites {

    private static final String SECRET = "hunter2";

    private final Peer client = Peer.at("127.0.0.1");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'user.password':'hunter2'}",
                "{'user.password':'hunter2\\u0001'}",
                "{'user.password':hunter2}",
                "{'roster.check':'http:/;header=Authorization hunter2'}",
                "{'roster.slow-start':'hunter2'}"
            })
    void neitherAcceptedNorRejectedValuesAreLogged(String metadata) throws Exception {
        ApiToken admin = ApiToken.random();
        Path users = new UsersText()
                .token(admin, "admin", "operate *")
                .anonymous("write *")
                .in(folder.resolve("users.json"));
        Site site = site("data", Map.of(Setting.USERS, users, Setting.EUREKA_NAMESPACE, "public"))
                .as(admin);
        NacosPeer nacos = new NacosPeer(opened(client.grpc(site.port())).channel(), client.host());
        EurekaRequests.to(site).register(EurekaRequests.instance("cart", "first", 1));
        String query = "?serviceName=orders&ip=127.0.0.1&port=1&metadata="
                + URLEncoder.encode(metadata.replace('\'', '"'), StandardCharsets.UTF_8);

        String log = logOf(() -> {
            // The third rejection is logged.
            for (String token : List.of("", "", "", "&accessToken=" + admin.secret())) {
                for (String route : List.of(
                        "POST instance",
                        "PUT instance",
                        "PATCH instance",
                        "PUT instance/metadata/batch",
                        "PUT service")) {
                    client.http(site.port(), route.replace(" ", " /nacos/v1/ns/") + query + token);
                }
                nacos.ask(
                        "InstanceRequest",
                        "{'serviceName':'stock','type':'registerInstance','instance':{'ip':'127.0.0.1','port':1,'metadata':"
                                + metadata + "}}");
            }
            client.http(site.port(), "PUT /eureka/apps/CART/first/metadata?password=" + SECRET);
        });

        assertThat(log).containsAnyOf("SwapOverride", "cannot register").doesNotContain(SECRET);
    }

    private static String logOf(Runnable requests) {
        Map<Logger, @Nullable Level> levels = new HashMap<>();
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        for (String name : List.of("io.roster.server", AuditLog.LOGGER)) {
            Logger logger = (Logger) LoggerFactory.getLogger(name);
            levels.put(logger, logger.getLevel());
            logger.addAppender(log);
            logger.setLevel(Level.TRACE);
        }
        try {
            requests.run();
        } finally {
            levels.forEach((logger, level) -> {
                logger.setLevel(level);
                logger.detachAppender(log);
            });
        }
        return log.list.toString();
    }
}
