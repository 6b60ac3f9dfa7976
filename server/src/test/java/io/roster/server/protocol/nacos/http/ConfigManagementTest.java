// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.server.config.archive.ConfigArchive;
import io.roster.server.fixture.Archives;
import io.roster.server.settings.Setting;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Configurations over the HTTP APIs of Nacos. */
class ConfigManagementTest {

    private static final String VERSION_1 = "/v1/cs/configs";

    @TempDir
    private static Path folder;

    private static HttpServer server;

    @BeforeAll
    static void start() {
        server = HttpServer.start(Map.of(Setting.DURABLE, true, Setting.DATA_DIR, folder, Setting.SHUTDOWN_GRACE, 0));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static String name(String id) {
        return "dataId=" + id + "&group=G&groupName=G";
    }

    private static HttpServer.Answer publish(String path, String id, String content, String... headers) {
        return server.bare("POST", "/nacos" + path, name(id) + "&content=" + content, headers);
    }

    private static String read(String id) {
        return server.get(VERSION_1 + '?' + name(id)).body();
    }

    @ParameterizedTest
    @ValueSource(strings = {VERSION_1, "/v2/cs/config", "/v3/admin/cs/config"})
    void whatIsPublishedIsReadAtOnceWithEachVersion(String path) {
        String id = path.replace('/', '.').substring(1);
        assertThat(publish(path, id, "a%3D1&type=properties").status()).isEqualTo(200);
        HttpServer.Answer plain = server.get(VERSION_1 + '?' + name(id));
        assertThat(plain.body()).isEqualTo("a=1");
        var headers = plain.whole().headers();
        assertThat(headers.firstValue("Config-Type")).contains("properties");
        assertThat(headers.firstValue("Content-MD5")).contains("3872c9ae3f427af0be0ead09d07ae2cf");
        assertThat(headers.firstValue("Encrypted-Data-Key")).contains("");
        assertThat(headers.firstValue("Last-Modified").orElse("")).endsWith("GMT");
        assertThat(server.get("/v2/cs/config?" + name(id)).data().asText()).isEqualTo("a=1");
        JsonNode ofClient = server.get("/v3/client/cs/config?" + name(id)).data();
        assertThat(ofClient.get("content").asText()).isEqualTo("a=1");
        assertThat(ofClient.get("contentType").asText()).isEqualTo("properties");
        JsonNode detail = server.get("/v3/admin/cs/config?" + name(id)).data();
        assertThat(detail.get("id").isTextual()).isTrue();
        assertThat(detail.get("groupName").asText()).isEqualTo("G");

        assertThat(server.delete(path + '?' + name(id)).status()).isEqualTo(200);
        assertThat(read(id)).isEqualTo("config data not exist");
    }

    @Test
    void allSpellingsOfTheDefaultNamespaceAreTheSame() {
        server.call("POST", VERSION_1, name("spelled") + "&tenant=&content=1");
        for (String tenant : List.of("", "&tenant=", "&tenant=public", "&namespaceId=public")) {
            assertThat(server.get(VERSION_1 + '?' + name("spelled") + tenant).body())
                    .isEqualTo("1");
        }
        assertThat(server.get(VERSION_1 + '?' + name("spelled") + "&tenant=dev").status())
                .isEqualTo(404);
    }

    @Test
    void ofTwoWritersWithTheSameMd5OneWins() {
        publish(VERSION_1, "cas", "1");
        String md5 = "c4ca4238a0b923820dcc509a6f75849b";
        assertThat(publish(VERSION_1, "cas", "2", "casMd5", md5).status()).isEqualTo(200);
        assertThat(publish(VERSION_1, "cas", "3", "casMd5", md5).status()).isEqualTo(409);
        assertThat(publish("/v3/admin/cs/config", "cas", "3", "casMd5", md5).code())
                .isEqualTo(20_005);
        assertThat(read("cas")).isEqualTo("2");
    }

    private static HttpServer.Answer poll(String id, String md5) {
        return server.bare(
                "POST",
                "/nacos" + VERSION_1 + "/listener",
                "Listening-Configs=" + id + "%02G%02" + md5 + "%02%01&",
                "Long-Pulling-Timeout",
                "30000");
    }

    @Test
    void aLongPollEndsWithTheChange() throws Exception {
        publish(VERSION_1, "polled", "1");
        assertThat(poll("polled", "").body()).isEqualTo("polled%02G%02%01");
        CompletableFuture<HttpServer.Answer> held =
                CompletableFuture.supplyAsync(() -> poll("polled", "c4ca4238a0b923820dcc509a6f75849b"));
        while (!held.isDone()) {
            publish(VERSION_1, "polled", "1");
            publish(VERSION_1, "unrelated", "2");
            TimeUnit.MILLISECONDS.sleep(50);
            if (!held.isDone()) {
                publish(VERSION_1, "polled", "2");
            }
        }
        assertThat(held.get().body()).isEqualTo("polled%02G%02%01");
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.9.9.9;127.0.0.1", "127.0.0.0/8", "127.0.0.*", "web-1,\"x\\"})
    void aBetaForWhatIsNoListOfAddressesIsRefused(String addresses) {
        HttpServer.Answer answer = publish(VERSION_1, "nobody", "1", "betaIps", addresses);

        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.body()).contains("IP addresses, separated by commas");
    }

    @Test
    void aBetaHasTheTypeOfItsConfigurationAndAllAddressesOfItsList() {
        publish(VERSION_1, "spaced", "a:+1&type=YML");
        publish(VERSION_1, "spaced", "a:+2", "betaIps", "10.9.9.9, 127.0.0.1");

        HttpServer.Answer beta = server.get(VERSION_1 + '?' + name("spaced"));
        assertThat(beta.body()).isEqualTo("a: 2");
        assertThat(beta.whole().headers().firstValue("Config-Type")).contains("yaml");
    }

    @Test
    void theCallsOfVersion1ForABetaHaveTheirOwnAnswers() {
        String beta = VERSION_1 + "?beta=true&" + name("old");
        publish(VERSION_1, "old", "1", "betaIps", "127.0.0.1");

        assertThat(server.get(beta).body())
                .contains("\"code\":200,\"message\":\"query beta ok\"", "\"betaIps\":\"127.0.0.1\"");
        assertThat(server.delete(beta).body()).isEqualTo("{\"code\":200,\"message\":\"stop beta ok\",\"data\":true}");
        assertThat(server.get(beta).body()).isEqualTo("{\"code\":200,\"message\":\"query beta ok\",\"data\":null}");
    }

    @Test
    void theDetailsOfAMissingConfigurationAreEmptyInVersion1() {
        HttpServer.Answer answer = server.get(VERSION_1 + "?show=all&" + name("missing"));

        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.body()).isEmpty();
    }

    @Test
    void aPollWithoutItsSeparatorsIsRefused() {
        assertThat(server.call("POST", VERSION_1 + "/listener", "Listening-Configs=data1^2DEFAULT_GROUP^2^1")
                        .status())
                .isEqualTo(400);
    }

    @Test
    void aNamespaceEndsWithItsLastConfiguration() {
        publish(VERSION_1, "last", "1&tenant=passing");
        assertThat(server.get("/v3/admin/core/namespace/list").body()).contains("passing");

        server.delete(VERSION_1 + "?tenant=passing&" + name("last"));

        assertThat(server.get("/v3/admin/core/namespace/list").body()).doesNotContain("passing");
    }

    @Test
    void twoValuesOfAParameterAreJoinedAndAnEmptyOneGivesWay() {
        assertThat(server.call("POST", VERSION_1 + "/?dataId=&content=a", name("twice") + "&content=b")
                        .status())
                .isEqualTo(200);

        assertThat(read("twice")).isEqualTo("a,b");
    }

    @Test
    void anExportCanSelectAnApplication() throws Exception {
        publish(VERSION_1, "ofOne", "1&tenant=apps&appName=one");
        publish(VERSION_1, "ofOther", "1&tenant=apps");

        byte[] archive = server.bytes(VERSION_1 + "?export=true&tenant=apps&group=G&appName=one&ids=");

        assertThat(ConfigArchive.read(archive).items())
                .extracting(ConfigArchive.Item::dataId)
                .containsExactly("ofOne");
    }

    @ParameterizedTest
    @ValueSource(strings = {VERSION_1 + "?export=true&", VERSION_1 + "?exportV2=true&", "/v3/admin/cs/config/export?"})
    void anExportSelectsDataIdsByPattern(String path) throws Exception {
        publish(VERSION_1, "order-api", "1&tenant=patterns");
        publish(VERSION_1, "bill-api", "1&tenant=patterns");

        assertThat(ConfigArchive.read(server.bytes(path + "tenant=patterns&dataId=order*&group=*"))
                        .items())
                .extracting(ConfigArchive.Item::dataId)
                .containsExactly("order-api");
    }

    @ParameterizedTest
    @ValueSource(strings = {VERSION_1, "/v2/cs/config/searchDetail", "/v3/admin/cs/config/list"})
    void onlyABlurredSearchHasPatternsForTagsAndNamespaces(String path) {
        publish(VERSION_1, "paying", "1&tenant=tags-a&config_tags=old,pay-core");
        publish(VERSION_1, "shipping", "1&tenant=tags-a&config_tags=ship");
        publish(VERSION_1, "billing", "1&tenant=tags-b");
        publish(VERSION_1, "other", "1&tenant=no-tags");

        assertThat(found(path + "?search=blur&tenant=tags-a&config_tags=new,pay*"))
                .containsExactly("paying");
        assertThat(found(path + "?search=accurate&tenant=tags-a&config_tags=pay*"))
                .isEmpty();
        assertThat(found(path + "?search=blur&tenant=tags-*")).containsExactly("paying", "shipping", "billing");
        assertThat(server.get(path + "?search=accurate&tenant=tags-*").status()).isEqualTo(400);
    }

    private static List<String> found(String search) {
        HttpServer.Answer page = server.get(search);
        assertThat(page.status()).as(page.body()).isEqualTo(200);
        return page.json().findValuesAsText("dataId");
    }

    @Test
    void anImportNamesWhatItHasLeftOut() throws Exception {
        String path = "/nacos" + VERSION_1 + "?import=true&namespace=packed";

        JsonNode done =
                server.upload(path, Archives.zip("G/a", "1", "README.txt", "x")).data();

        assertThat(done.get("succCount").asInt()).isEqualTo(1);
        assertThat(done.get("unrecognizedCount").asInt()).isEqualTo(1);
        assertThat(done.at("/unrecognizedData/0/itemName").asText()).isEqualTo("README.txt");
        assertThat(server.upload(path, Archives.zip("G/b", "1", ".metadata.yml", "metadata: [{group: G}]"))
                        .code())
                .isEqualTo(100_002);
    }

    @Test
    void someAddressesGetTheBetaVersion() {
        publish(VERSION_1, "beta", "1");
        publish(VERSION_1, "beta", "2", "betaIps", "127.0.0.1,10.0.0.1");
        HttpServer.Answer beta = server.get(VERSION_1 + '?' + name("beta"));
        assertThat(beta.body()).isEqualTo("2");
        assertThat(beta.whole().headers().firstValue("isBeta")).contains("true");
        assertThat(server.get("/v3/admin/cs/config/beta?" + name("beta"))
                        .data()
                        .get("grayRule")
                        .asText())
                .contains("\"expr\":\"127.0.0.1,10.0.0.1\"");
        server.delete("/v3/admin/cs/config/beta?" + name("beta"));
        assertThat(read("beta")).isEqualTo("1");
        publish(VERSION_1, "beta", "3&tag=blue");
        assertThat(server.bare("GET", "/nacos" + VERSION_1 + '?' + name("beta"), "", "Vipserver-Tag", "blue")
                        .body())
                .isEqualTo("3");
        assertThat(read("beta")).isEqualTo("1");
        assertThat(server.get(VERSION_1 + '?' + name("beta") + "&tag=green").status())
                .isEqualTo(404);
    }

    @Test
    void theHistoryHasTheContentBeforeEachChange() {
        publish(VERSION_1, "changed", "1");
        publish(VERSION_1, "changed", "2");
        server.delete(VERSION_1 + '?' + name("changed"));
        JsonNode rows = server.get("/v3/admin/cs/history/list?pageNo=1&pageSize=9&" + name("changed"))
                .data()
                .get("pageItems");
        assertThat(rows.findValuesAsText("opType")).containsExactly("D", "U", "I");
        assertThat(rows.get(0).get("content").isNull()).isTrue();
        assertThat(rows.get(0).get("createdTime").asText()).matches("[0-9-]{10}T[0-9:]{8}\\.[0-9]{3}\\+00:00");
        for (int i = 0; i < 3; i++) {
            JsonNode row = server.get("/v3/admin/cs/history?" + name("changed") + "&nid="
                            + rows.get(i).get("id").asText())
                    .data();
            assertThat(row.get("content").asText()).isEqualTo(i == 0 ? "2" : "1");
        }
    }

    @Test
    void theOldestUpdateOfAShortenedHistoryIsNoInsertion() {
        for (int i = 0; i < 103; i++) {
            publish(VERSION_1, "shortened", Integer.toString(i));
        }
        for (String path : List.of("/v1/cs/history", "/v2/cs/history/list", "/v3/admin/cs/history/list")) {
            JsonNode page =
                    server.get(path + "?pageSize=200&" + name("shortened")).json();
            assertThat(page.findValuesAsText("opType")).hasSizeLessThan(103).containsOnly("U");
            List<String> ids = page.findValuesAsText("nid");
            JsonNode oldest = server.get(
                            "/v3/admin/cs/history?" + name("shortened") + "&nid=" + ids.get(ids.size() - 1))
                    .data();
            assertThat(oldest.get("content").isNull())
                    .as("the content before it is gone")
                    .isTrue();
        }
    }

    @Test
    void theFirstBetaAndAPublishAfterADeletionAreInsertions() {
        publish(VERSION_1, "inserted", "1");
        server.delete(VERSION_1 + '?' + name("inserted"));
        publish(VERSION_1, "inserted", "2");
        publish(VERSION_1, "inserted", "3", "betaIps", "10.0.0.1");

        assertThat(server.get("/v1/cs/history?" + name("inserted")).json().findValuesAsText("opType"))
                .containsExactly("I", "I", "D", "I");
    }

    @ParameterizedTest
    @CsvSource({"'\"revision\":999999', has no content at revision 999999", "'\"gray\":\"g\"', has no gray version g"})
    void aMissingVersionIsNoMissingConfiguration(String version, String message) {
        publish(VERSION_1, "present", "1");

        HttpServer.Answer missing = server.json(
                "POST", "/roster.v1.Config/Get", "{\"key\":{\"group\":\"G\",\"dataId\":\"present\"}," + version + '}');

        assertThat(missing.status()).isEqualTo(404);
        assertThat(missing.body()).contains(message);
    }

    @Test
    void searchesHavePages() {
        for (int i = 0; i < 3; i++) {
            publish(VERSION_1, "found" + i, "1&appName=shop");
        }
        JsonNode page = server.get("/v3/admin/cs/config/list?search=blur&dataId=found*&pageNo=2&pageSize=2")
                .data();
        assertThat(page.get("totalCount").asInt()).isEqualTo(3);
        assertThat(page.get("pageItems").findValuesAsText("dataId")).containsExactly("found2");
        assertThat(server.get(VERSION_1 + "?search=accurate&dataId=found1&group=&pageNo=1&pageSize=9")
                        .json()
                        .get("pageItems"))
                .hasSize(1);
    }

    @Test
    void searchesCompareTagsAndContents() {
        publish(VERSION_1, "tagged1", "limit%3A%205&config_tags=slow,old");
        publish(VERSION_1, "tagged2", "limit%3A%206&config_tags=fast");
        String search = "/v3/admin/cs/config/list?search=blur&dataId=tagged*&pageNo=1&pageSize=9&";
        assertThat(server.get(search + "configTags=old,new").data().findValuesAsText("dataId"))
                .containsExactly("tagged1");
        assertThat(server.get(search + "configDetail=*limit*6*").data().findValuesAsText("dataId"))
                .containsExactly("tagged2");
        assertThat(server.get(VERSION_1 + "?search=accurate&dataId=tagged1&group=&pageNo=1&pageSize=9")
                        .json()
                        .findValuesAsText("content"))
                .containsExactly("limit: 5");
    }

    @Test
    void wrongValuesAreRefused() {
        assertThat(server.call("POST", VERSION_1, name("bad")).status()).isEqualTo(400);
        assertThat(publish(VERSION_1, "bad", "%20").status()).isEqualTo(400);
        assertThat(publish(VERSION_1, "b%20d", "1").status()).isEqualTo(400);
        assertThat(publish(VERSION_1, "bad", "1&config_tags=1,2,3,4,5,6").status())
                .isEqualTo(400);
        assertThat(server.get("/v3/admin/cs/config?" + name("b%20d")).code()).isEqualTo(20_008);
        assertThat(server.call("POST", VERSION_1, "dataId=bad&content=1").status())
                .isEqualTo(400);
        assertThat(read("bad")).isEqualTo("config data not exist");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a\r\nForged: 1",
                "a\tb",
                "\0 a",
                "\u001b[2J",
                "a\u0085\u009b",
                "a\u200f\u202eb",
                "a\u2028\u2029\u00a0b",
                "a\u010d\u010aForged: 1"
            })
    void attributesKeepAnyCharacterInAnExportAndForgeNoHeader(String text) throws Exception {
        String value = URLEncoder.encode(text, StandardCharsets.UTF_8);
        List<String> exported = List.of("appName", "desc", "configTags", "encryptedDataKey");
        String form = Stream.concat(exported.stream(), Stream.of("use", "effect", "schema"))
                .map(attribute -> '&' + attribute + '=' + value)
                .collect(Collectors.joining());
        assertThat(publish(VERSION_1, "any", "1" + form).status()).isEqualTo(200);

        HttpServer.Answer read = server.get(VERSION_1 + '?' + name("any"));
        assertThat(read.body()).isEqualTo("1");
        assertThat(read.whole().headers().firstValue("Forged")).isEmpty();
        assertThat(read.whole().headers().firstValue("Encrypted-Data-Key").orElseThrow())
                .doesNotContainPattern("\\p{Cc}");

        byte[] archive = server.bytes("/v3/admin/cs/config/export?ids=" + id("any"));
        server.delete(VERSION_1 + '?' + name("any"));
        assertThat(server.upload("/nacos/v3/admin/cs/config/import", archive).body())
                .contains("\"succCount\":1");
        JsonNode imported = server.get("/v3/admin/cs/config?" + name("any")).data();
        assertThat(exported)
                .allSatisfy(attribute ->
                        assertThat(imported.get(attribute).asText()).isEqualTo(text));
    }

    private static String id(String dataId) {
        return server.get("/v3/admin/cs/config?" + name(dataId))
                .data()
                .get("id")
                .asText();
    }

    @Test
    void configurationsAreExportedAndImported() throws Exception {
        publish(VERSION_1, "exported.properties", "a%3D1&type=properties&appName=shop&desc=all");
        byte[] archive = server.bytes("/v3/admin/cs/config/export?ids=" + id("exported.properties"));
        publish(VERSION_1, "exported.properties", "a%3D2");

        String path = "/nacos/v3/admin/cs/config/import?namespaceId=public&policy=";
        JsonNode refused = server.upload(path + "ABORT", archive).data();
        assertThat(refused.get("succCount").asInt()).isZero();
        assertThat(refused.get("failData").get(0).get("dataId").asText()).isEqualTo("exported.properties");
        assertThat(server.upload(path + "SKIP", archive).data().get("skipCount").asInt())
                .isEqualTo(1);
        assertThat(server.upload(path + "OVERWRITE", archive)
                        .data()
                        .get("succCount")
                        .asInt())
                .isEqualTo(1);
        assertThat(read("exported.properties")).isEqualTo("a=1");
        assertThat(server.upload(path + "SKIP", "no zip".getBytes(java.nio.charset.StandardCharsets.UTF_8))
                        .code())
                .isEqualTo(100_004);
        assertThat(server.upload("/nacos" + VERSION_1 + "?import=true&policy=SKIP", archive)
                        .body())
                .contains("\"skipCount\":0", "\"code\":200");
    }

    @Test
    void anImportGoesIntoTheNamespaceOfTheForm() throws Exception {
        publish(VERSION_1, "imported", "1");
        byte[] archive = server.bytes("/v3/admin/cs/config/export?ids=" + id("imported"));

        assertThat(server.upload("/nacos/v3/admin/cs/config/import?policy=OVERWRITE", "imports", archive)
                        .data()
                        .get("succCount")
                        .asInt())
                .isEqualTo(1);

        assertThat(server.get(VERSION_1 + '?' + name("imported") + "&tenant=imports")
                        .body())
                .isEqualTo("1");
    }

    /** A console restores both together: the content cannot be decrypted with another key. */
    @Test
    void theHistoryHasTheKeyOfEachEncryptedContent() {
        publish(VERSION_1, "encrypted", "C1&encryptedDataKey=K1");
        publish(VERSION_1, "encrypted", "C2&encryptedDataKey=K2");
        JsonNode rows = server.get("/v3/admin/cs/history/list?pageNo=1&pageSize=9&" + name("encrypted"))
                .data()
                .get("pageItems");

        JsonNode former = server.get("/v3/admin/cs/history?" + name("encrypted") + "&nid="
                        + rows.get(0).get("id").asText())
                .data();

        assertThat(former.get("content").asText()).isEqualTo("C1");
        assertThat(former.get("encryptedDataKey").asText()).isEqualTo("K1");
    }

    @Test
    void aBlankTenantIsTheDefaultNamespaceAsTheTargetOfACopy() {
        publish(VERSION_1, "from-dev", "1&tenant=dev");
        String id = server.get(VERSION_1 + "?show=all&tenant=dev&" + name("from-dev"))
                .json()
                .get("id")
                .asText();

        server.json(
                "POST",
                "/nacos" + VERSION_1 + "?clone=true&tenant=&namespaceId=dev",
                "[{\"cfgId\":" + id + ",\"group\":\"G\",\"dataId\":\"from-dev\"}]");

        assertThat(read("from-dev")).isEqualTo("1");
    }

    @Test
    void configurationsAreCopiedDescribedAndRemovedTogether() {
        publish(VERSION_1, "original", "1");
        HttpServer.Answer copied = server.json(
                "POST",
                "/nacos/v3/admin/cs/config/clone?targetNamespaceId=public&policy=SKIP",
                "[{\"configId\":" + id("original") + ",\"targetGroupName\":\"G\",\"targetDataId\":\"copy\"}]");
        assertThat(copied.data().get("succCount").asInt()).isEqualTo(1);
        assertThat(read("copy")).isEqualTo("1");

        String metadata = "/v3/admin/cs/config/metadata?" + name("copy") + "&desc=new&configTags=a";
        assertThat(server.call("PUT", metadata, "").status()).isEqualTo(200);
        JsonNode detail = server.get("/v3/admin/cs/config?" + name("copy")).data();
        assertThat(detail.get("desc").asText()).isEqualTo("new");
        assertThat(detail.get("content").asText()).isEqualTo("1");

        String ids = id("original") + "," + id("copy");
        assertThat(server.delete("/v3/admin/cs/config/batch?ids=" + ids).status())
                .isEqualTo(200);
        assertThat(read("original") + read("copy")).isEqualTo("config data not existconfig data not exist");
    }

    @Test
    void theListenersOfAConfigurationAreListed() throws Exception {
        publish(VERSION_1, "listened", "1");
        String md5 = "c4ca4238a0b923820dcc509a6f75849b";
        CompletableFuture<HttpServer.Answer> held = CompletableFuture.supplyAsync(() -> poll("listened", md5));
        String path = VERSION_1 + "/listener?" + name("listened");
        while (!server.get(path).body().contains("\"127.0.0.1\":\"" + md5 + '"')) {
            TimeUnit.MILLISECONDS.sleep(20);
        }
        assertThat(server.get("/v3/admin/cs/listener?ip=127.0.0.1")
                        .data()
                        .get("listenersStatus")
                        .get("listened+G+public")
                        .asText())
                .isEqualTo(md5);
        String elsewhere = "/v3/admin/cs/listener?ip=127.0.0.1&namespaceId=other";
        assertThat(server.get(elsewhere).body()).doesNotContain("listened+G");
        assertThat(server.get(elsewhere + "&all=true").body()).contains("listened+G");
        publish(VERSION_1, "listened", "2");
        assertThat(held.get().body()).startsWith("listened");
        // It still has the old content until it polls again.
        assertThat(server.get(path).body()).contains("\"127.0.0.1\":\"" + md5 + '"');
    }

    @Test
    void anUnknownTypeIsTextAndEmptyTagsRemoveThem() {
        publish(VERSION_1, "attributes", "1&type=word&config_tags=a,b");
        String detail = "/v3/admin/cs/config?" + name("attributes");
        assertThat(server.get(detail).data().get("type").asText()).isEqualTo("text");
        assertThat(server.get(detail).data().get("configTags").asText()).isEqualTo("a,b");
        publish(VERSION_1, "attributes", "2&config_tags=");
        assertThat(server.get(detail).data().get("configTags").asText()).isEmpty();
    }

    @Test
    void atMostTenGrayVersionsArePossible() {
        publish(VERSION_1, "gray", "1");
        for (int i = 0; i < 10; i++) {
            assertThat(publish(VERSION_1, "gray", "2&tag=t" + i).status()).isEqualTo(200);
        }
        HttpServer.Answer refused = publish("/v3/admin/cs/config", "gray", "2&tag=more");
        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.code()).isEqualTo(20_010);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/cs/capacity", "/v3/admin/cs/capacity"})
    void quotasHaveTheFieldsAndCodesOfNacos(String path) {
        String namespace = "&tenant=quota&namespaceId=quota";
        String config = "/v3/admin/cs/config";
        publish(config, "first", "1" + namespace);
        assertThat(server.post(path + "?quota=1" + namespace).status()).isEqualTo(200);
        assertThat(server.post(path + "?maxSize=3" + namespace).status()).isEqualTo(200);

        assertThat(publish(config, "second", "1" + namespace).code()).isEqualTo(5_033);
        assertThat(publish(config, "first", "1234" + namespace).code()).isEqualTo(5_034);
        assertThat(server.get(path + "?" + namespace).body()).contains("\"quota\":1,\"usage\":1,\"maxSize\":3");
        assertThat(server.post(path + "?group=G").status()).isEqualTo(400);

        assertThat(server.post(path + "?quota=0&maxSize=0" + namespace).status())
                .isEqualTo(200);
    }

    @Test
    void theServerReportsWhatANamespaceUses() {
        String namespace = "&tenant=used&namespaceId=used";
        publish(VERSION_1, "one", "1" + namespace);
        assertThat(server.get("/v3/admin/cs/capacity?namespaceId=used")
                        .data()
                        .get("usage")
                        .asInt())
                .isEqualTo(1);
        assertThat(server.get(VERSION_1 + "/catalog?" + name("one") + namespace).body())
                .contains("\"noRight\":false", "\"dataId\":\"one\"");
        assertThat(server.get("/v1/cs/health").body()).isEqualTo("UP");
        // It exists because it has a configuration.
        assertThat(server.get("/v1/console/namespaces").body()).contains("\"namespace\":\"used\"");
    }
}
