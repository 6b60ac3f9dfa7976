// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.ApplyConfigsRequest;
import io.roster.proto.v1.ConfigFile;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.JudgingListener;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import io.roster.server.worker.FullLanes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A write says what it did, and warns on standard error if that is likely a mistake. */
@Tag("commands")
class WriteReportsTest extends Sites {

    private static final String ORDERS = "prod/DEFAULT_GROUP/orders.yaml";
    private static final String HINT = "Did you mean " + ORDERS + '?';

    private record Printed(String out, String err) {}

    @Test
    void eachCommandNamesItsEffect() throws IOException {
        Site site = site("site");
        site.inherit("prod", "public");
        assertThat(put(site, "orders.yaml -n prod", "a: 1"))
                .isEqualTo(new Printed("Created " + ORDERS + ". Published as revision 1.\n", ""));
        assertThat(put(site, "orders.yaml -n prod", "a: 1").out()).startsWith("Unchanged " + ORDERS);
        assertThat(put(site, "orders.yaml -n prod", "a: 2").out()).startsWith("Updated " + ORDERS);
        assertThat(put(site, "orders.yaml -n prod --type text", "a: 2").out()).startsWith("Updated " + ORDERS);
        assertThat(run(site, "config rollback orders.yaml -n prod"))
                .isEqualTo(new Printed(
                        "Updated " + ORDERS + ". Rolled back to revision 2. Published as revision 5.\n", ""));
        assertThat(run(site, "config delete orders.yaml -n prod").out()).startsWith("Deleted " + ORDERS);
        assertThat(run(site, "config undelete orders.yaml -n prod").out()).startsWith("Created " + ORDERS);
        assertThat(run(site, "config copy orders.yaml -n prod --to public").err())
                .isEmpty();
        assertThat(run(site, "config copy orders.yaml --to prod").out()).startsWith("Unchanged " + ORDERS);

        String apply =
                "config apply -n prod --overwrite " + directory("a: 3", "orders.yaml", "mail-1.yaml", "mail-2.yaml");
        assertThat(run(site, 3, apply + " --dry-run").out()).doesNotContain("Created", "Updated");
        Printed applied = run(site, apply);
        assertThat(applied.out()).contains("Updated " + ORDERS, "Created prod/DEFAULT_GROUP/mail-1.yaml, prod/");
        assertThat(applied.err()).isEmpty();
        assertThat(run(site, "config import -n prod " + directory("a: 3", "orders.yaml", "db.yaml"))
                        .out())
                .contains("Unchanged " + ORDERS, "Created prod/DEFAULT_GROUP/db.yaml.");
    }

    @Test
    void aNewConfigurationBesideASimilarOneGetsAHint() throws IOException {
        Site site = site("site");
        site.publish("prod/orders.yaml", "a: 1");
        for (String name : List.of(
                "orders.yml -n prod",
                "order.yaml -n prod",
                "orders.properties -n prod",
                "orders.yaml",
                "orders.yaml -n prod -g DEFAULT")) {
            assertThat(put(site, name, "a: 2").err()).as(name).contains(HINT);
            assertThat(put(site, name, "a: 3").err()).as(name).isEmpty();
            run(site, "config delete " + name);
        }
        assertThat(put(site, "users.yaml -n prod", "a: 2").err()).isEmpty();
        assertThat(run(site, 3, "config copy users.yaml -n prod --to-name ordres.yaml --dry-run")
                        .err())
                .contains(HINT);
        assertThat(run(site, "rollout start order.yaml -n prod --detach " + file("a: 2"))
                        .err())
                .contains(HINT);
        assertThat(run(site, "config import --dry-run " + directory("a: 2", "orders.yaml"))
                        .err())
                .contains(HINT);
        assertThat(run(site, "config apply " + directory("a: 2", "orders.yaml")).err())
                .contains(HINT);
    }

    @Test
    void aHintNamesOnlyWhatTheUserMayRead() throws IOException {
        ApiToken admin = ApiToken.random();
        ApiToken developer = ApiToken.random();
        Path users = new UsersText()
                .token(admin, "admin", "operate *")
                .token(developer, "developer", "write dev")
                .in(folder.resolve("users.json"));
        Site site = site("site", Map.of(Setting.USERS, users)).as(admin);
        site.publish("prod/orders.yaml", "a: 1");
        site.publish("dev/orders.yml", "a: 1");
        String login = " --token-file " + file(developer.secret());

        assertThat(put(site, "orders.yaml -n dev" + login, "a: 2").err())
                .contains("dev/DEFAULT_GROUP/orders.yml")
                .doesNotContain("prod");
        assertThat(run(site, "service list -n dve" + login).err()).contains("namespace dve (did you mean: dev?)");
        assertThat(run(site, "config list -n prdo" + login).err()).doesNotContain("prod");
        assertThat(run(site, "service list -n dev" + login).err()).isEmpty();
    }

    @Test
    void aWriteThatEndsARolloutOrRepeatsAFailedOneWarns() throws IOException {
        Site site = site("site");
        site.publish("db.yaml", "a: 1");
        String start = "rollout start db.yaml --detach ";
        for (String write : List.of(
                "put db.yaml " + file("a: 2"),
                "rollback db.yaml 1",
                "import --existing replace " + directory("a: 3", "db.yaml"),
                "delete db.yaml")) {
            assertThat(run(site, start + file("a: 9")).err()).doesNotContain("rolled back");
            assertThat(run(site, "config " + write).err()).as(write).contains("ends its running rollout");
        }
        for (String content : List.of("a: 7", "a: 8")) {
            run(site, start + file(content));
            run(site, "rollout abort db.yaml");
        }

        assertThat(put(site, "db.yaml", "a: 7").err())
                .contains("was rolled back")
                .doesNotContain("ends");
        assertThat(put(site, "db.yaml", "a: 8").err()).contains("was rolled back");
        assertThat(put(site, "db.yaml", "a: 9").err()).as("superseded").isEmpty();
        assertThat(put(site, "db.yaml", "a: 7").err())
                .as("stable since its rollback")
                .isEmpty();
    }

    @Test
    void contentThatWasRejectedAtAnotherMemberWarnsAfterItsRollback() throws IOException {
        List<Site> members = cluster(List.of(Ports.free(), Ports.free()), Map.of());
        Site site = members.get(0);
        Site.eventually(() -> site.publish("db.yaml", "a: good"));
        JudgingListener listener = opened(new JudgingListener(members.get(1), "db.yaml", "shop"));
        run(site, 3, "config put db.yaml --wait --timeout=300 " + file("a: bad"));
        listener.close();
        assertThat(run(site, "config rollback db.yaml").err()).isEmpty();

        assertThat(run(site, "config import --existing replace --dry-run " + directory("a: bad", "db.yaml"))
                        .err())
                .contains("Listeners rejected this content");
        Printed again = run(site, "config rollback db.yaml --json");
        assertThat(again.err()).contains("Listeners rejected this content", "undoes a rollback");
        assertThat(again.out()).matches("\\{\"revision\":\"\\d+\"}\n");
    }

    @Test
    void aWriteSucceedsIfItsWarningsAreUnavailable() throws IOException {
        Site site = site("site");
        site.publish("orders.yaml", "a: 1");
        opened(new FullLanes(site.parts().workers(), "config-searches"::equals));

        assertThat(put(site, "orders.yml", "a: 2"))
                .isEqualTo(new Printed("Created public/DEFAULT_GROUP/orders.yml. Published as revision 2.\n", ""));
    }

    @Test
    void takingOutTheLastHealthyInstanceWarns() throws IOException {
        Site site = site("site");
        int services = 0;
        for (String command : List.of(
                "drain", "drain --keep-listed", "override --enabled false", "override --weight 0", "deregister")) {
            String service = "s" + ++services;
            site.register(service, 1);
            site.register(service, 2);
            site.register(service, Site.instance(3).setHealthy(false));
            run(site, "call SetService {\"service\":{\"name\":\"" + service + "\"},\"protectionThreshold\":0.9}");
            String line = command + ' ' + service + " 127.0.0.9:";
            assertThat(run(site, line + 1).err()).as(command).doesNotContain("warning");
            assertThat(run(site, line + 2).err()).as(command).contains("has no healthy instance left");
            assertThat(run(site, line + 3).err()).as(command).doesNotContain("warning");
        }
        site.register("orders", 1);
        Printed piped = run(site, "override orders 127.0.0.9:1 --weight 2");
        assertThat(piped.out()).matches("\\{.*}\n");
        assertThat(piped.err()).startsWith("Overridden.");
        site.inherit("test", "public");
        site.register("test/orders", 2);
        assertThat(run(site, "deregister orders 127.0.0.9:2 -n test").err()).contains("instances of namespace public");
        assertThat(run(site, "drain --ip 127.0.0.9 --force").err())
                .contains("orders (namespace public) has no healthy");
    }

    @Test
    void manySmallAppliesAtOnceAllSucceed() throws IOException {
        var configs = ConfigGrpc.newFutureStub(site("site").configs().getChannel());
        var applies = IntStream.range(0, 64)
                .mapToObj(i -> configs.apply(ApplyConfigsRequest.newBuilder()
                        .setNamespace("n" + i)
                        .setOwner("ci")
                        .addFiles(ConfigFile.newBuilder().setDataId("a.yaml").setContent("a: 1"))
                        .build()))
                .toList();

        assertThat(applies)
                .allSatisfy(each -> assertThat(each.get().getRevision()).isPositive());
    }

    @Test
    void instancesAndNamespacesAreCreatedOrUpdatedWithAHintAtASimilarName() throws IOException {
        Site site = site("site");

        assertThat(run(site, "register payments 127.0.0.9:1").out())
                .startsWith("Created instance 127.0.0.9:1 of payments (namespace public).");
        run(site, "drain payments 127.0.0.9:1");
        assertThat(run(site, "register payments 127.0.0.9:1").out()).startsWith("Updated instance");
        assertThat(run(site, "register payments 127.0.0.9:2").err()).isEmpty();
        assertThat(run(site, "register payment 127.0.0.9:1").err()).contains("is new. Did you mean payments?");
        assertThat(run(site, "namespace create staging").out()).startsWith("Created namespace staging.");
        assertThat(run(site, "namespace create staging").out()).startsWith("Updated namespace staging.");
        assertThat(run(site, "namespace create stagign").err()).contains("Did you mean staging?");
    }

    private Path file(String content) throws IOException {
        return Files.writeString(Files.createTempFile(folder, "content", ""), content);
    }

    private Path directory(String content, String... names) throws IOException {
        Path directory = Files.createTempDirectory(folder, "configs");
        for (String name : names) {
            Files.writeString(directory.resolve(name), content);
        }
        return directory;
    }

    private Printed put(Site site, String name, String content) throws IOException {
        return run(site, "config put " + name + ' ' + file(content));
    }

    private static Printed run(Site site, String line) {
        return run(site, 0, line);
    }

    private static Printed run(Site site, int exitCode, String line) {
        List<String> words = List.of((line + " --server=127.0.0.1:" + site.port()).split(" ", -1));
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int actual = ClientCommands.run(
                Objects.requireNonNull(ClientCommands.nameIn(words)),
                words,
                new PrintWriter(out),
                new PrintWriter(err));
        assertThat(actual).as("%s: %s%s", line, out, err).isEqualTo(exitCode);
        return new Printed(out.toString(), err.toString());
    }
}
