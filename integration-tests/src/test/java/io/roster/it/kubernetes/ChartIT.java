// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.manual.Runbook;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The Helm chart as a real API server and its controllers judge it. */
@Tag("packages")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ChartIT {

    private static final String ALL_OPTIONS = """
        settings: {dns-port: 8053, port: 8080, max-registry-bytes: 500000000, dns-hidden-namespaces: [a, b], nacos: false}
        secretKeysSecret: keys
        signOnSecret: providers
        env: [{name: JAVA_OPTS, value: -Xmx512m}]
        envFrom: [{configMapRef: {name: variables}}]
        extraVolumes: [{name: ca, configMap: {name: company-ca}}]
        extraVolumeMounts: [{name: ca, mountPath: /etc/company}]
        commonLabels: {team: platform}
        podLabels: {app: other, tier: registry}
        podAnnotations: {note: "a: b # c"}
        service: {type: LoadBalancer, annotations: {internal: "true"}}
        ingress: {enabled: true, className: nginx, host: roster.example.com, tlsSecret: web, annotations: {a: b}}
        serviceMonitor: {enabled: true, tokenSecret: metrics, interval: 15s, labels: {release: prometheus}}
        """;

    private static final String POD_SETTINGS = """
        serviceAccount: {create: true, annotations: {role: registry}, automount: true}
        topologySpreadConstraints:
          - {topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule}
          - {topologyKey: rack, maxSkew: 2, labelSelector: {matchLabels: {tier: storage}}}
        affinity:
          nodeAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
              nodeSelectorTerms: [{matchExpressions: [{key: ssd, operator: Exists}]}]
        priorityClassName: system-cluster-critical
        schedulerName: other
        terminationGracePeriodSeconds: 0
        dnsPolicy: None
        dnsConfig: {nameservers: [127.0.0.53]}
        hostAliases: [{ip: 127.0.0.9, hostnames: [login.example.com]}]
        securityContext: {readOnlyRootFilesystem: false, runAsUser: 7}
        initContainers: [{name: first, image: first}]
        extraContainers: [{name: logs, image: logs}]
        """;

    /** The Prometheus Operator's kind, without its schema. */
    private static final String SERVICE_MONITOR = """
        {metadata: {name: 'servicemonitors.monitoring.coreos.com'},
         spec: {group: 'monitoring.coreos.com', scope: 'Namespaced',
           names: {plural: 'servicemonitors', kind: 'ServiceMonitor'},
           versions: [{name: 'v1', served: true, storage: true,
             schema: {openAPIV3Schema: {type: 'object', 'x-kubernetes-preserve-unknown-fields': true}}}]}}
        """;

    private ControlPlane plane;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        for (ChartVersion chart : ChartVersion.values()) {
            chart.copyTo(folder);
        }
        plane = new ControlPlane(folder);
        plane.api().call("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", SERVICE_MONITOR);
    }

    @AfterAll
    void stop() {
        if (plane != null) {
            plane.close();
        }
    }

    @Test
    void serversKeepTheirDataThroughAnUpgradeAndFromThreeToFiveToThreeReplicas(@TempDir Path folder) throws Exception {
        try (ScalingScenario scenario = new ScalingScenario(plane, folder)) {
            scenario.run();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"FIXED_MEMBERS", "WITHOUT_NAME_OVERRIDES"})
    void anUpgradeKeepsTheNamesThatIgnoredTheOverrides(ChartVersion old) throws Exception {
        new NamingScenario(Release.in(plane, "baseline")).upgradeFrom(old);
    }

    @Test
    void theManualRecoversFromLostQuorumRestoresAndDowngrades(@TempDir Path folder) throws Exception {
        Packages.assumeRoot();
        try (RecoveryScenario scenario = new RecoveryScenario(plane, folder)) {
            scenario.run();
        }
    }

    @Test
    void portsThatAlsoAcceptPlainTextAreNotDeclaredAsTls() throws Exception {
        Release release = Release.in(plane, "restricted");
        release.apply(ChartVersion.CURRENT, "--set settings.allow-plain-text=true")
                .succeeded();

        assertThat(release.get("services").findValuesAsText("appProtocol")).containsExactly("tcp", "tcp", "tls");
    }

    @Test
    void aNewReleaseTakesItsNameFromTheOverridesAndKeepsIt() throws Exception {
        Files.writeString(plane.file("all.yaml"), ALL_OPTIONS);
        new NamingScenario(Release.in(plane, "baseline")).installAndRename("-f all.yaml");
    }

    @Test
    void anUpgradeAddsTheTlsProtocolsAndTheStartupProbe() throws Exception {
        Release release = Release.in(plane, "restricted");
        release.apply(ChartVersion.WITHOUT_NAME_OVERRIDES, "").succeeded();

        assertThat(release.apply(ChartVersion.CURRENT, "").succeeded()).doesNotContain("WARNING: ");

        assertThat(release.get("services").findValuesAsText("appProtocol")).containsExactly("https", "tls", "tls");
        JsonNode container = release.get("statefulsets/roster").at("/spec/template/spec/containers/0");
        assertHas(container.at("/startupProbe/httpGet"), "{path: '/health/live', port: 8848, scheme: 'HTTPS'}");
        assertThat(container.findValuesAsText("timeoutSeconds")).containsExactly("5", "5", "5");
    }

    @Test
    void aRestrictedNamespaceAdmitsTheScheduledBackupOfTheManual() throws Exception {
        Release release = Release.in(plane, "restricted");
        List<JsonNode> objects = Runbook.backupObjects();

        release.call(
                "POST",
                "persistentvolumeclaims?fieldValidation=Strict",
                objects.get(0).toString());
        JsonNode job = release.call(
                "POST", "cronjobs?fieldValidation=Strict", objects.get(1).toString());
        JsonNode pod = job.requiredAt("/spec/jobTemplate/spec/template/spec");
        release.call("POST", "pods", "{metadata: {name: 'backup'}, spec: %s}".formatted(pod));

        assertThat(release.list("pods")).hasSize(1);
    }

    @Test
    void aServiceAccountNeedsNoPassword(@TempDir Path folder) throws Exception {
        new ServiceAccountScenario(plane.api(), folder).run();
    }

    @Test
    void aRestrictedNamespaceAdmitsThePodsOnlyWithTheCurrentChart() throws Exception {
        Release release = Release.in(plane, "restricted");
        release.apply(ChartVersion.FIXED_MEMBERS, "--set insecure=true").succeeded();
        await().atMost(Timeouts.EVENT)
                .untilAsserted(
                        () -> assertThat(release.events()).anyMatch(event -> event.contains("runAsNonRoot != true")));

        assertThat(release.apply(ChartVersion.CURRENT, "").succeeded())
                .contains("WARNING: insecure=true")
                .doesNotContain("PodSecurity");
        release.awaitPods(3);
    }

    /** Helm 3 patches on the client's side. */
    @Test
    void rootAndTwoReplicasKeepWorkingWithWarnings() throws Exception {
        Release release = Release.in(plane, "baseline");
        String options = "--server-side=false --set podSecurityContext.runAsUser=0,unused=1 --set-string replicas=2";
        release.apply(ChartVersion.FIXED_MEMBERS, options).succeeded();
        JsonNode before = release.get("statefulsets/roster");

        assertThat(release.apply(ChartVersion.CURRENT, "--reset-values " + options)
                        .succeeded())
                .contains("WARNING: replicas=2", "WARNING: runAsUser=0", "no effect: [\"unused\"]");

        JsonNode after = release.get("statefulsets/roster");
        assertThat(List.of("replicas", "selector", "volumeClaimTemplates", "template/spec/securityContext"))
                .allSatisfy(
                        field -> assertThat(after.requiredAt("/spec/" + field)).isEqualTo(before.at("/spec/" + field)));
    }

    /** OpenShift admits only the IDs of the namespace's own range, and fills in those that a pod leaves open. */
    @Test
    void theManualsLineForOpenShiftLeavesAllIdsOpenAlsoAfterAnUpgrade() throws Exception {
        String line = Document.read(Document.MANUAL.resolve("kubernetes.md")).lines().stream()
                .filter(each -> each.startsWith("--set podSecurityContext"))
                .findFirst()
                .orElseThrow();
        Release release = Release.in(plane, "baseline");

        for (String options : List.of(line, "--reuse-values --set podLabels.upgraded=yes")) {
            release.apply(ChartVersion.CURRENT, options).succeeded();

            JsonNode pod = release.get("statefulsets/roster").requiredAt("/spec/template/spec");
            assertThat(List.of("runAsUser", "runAsGroup", "fsGroup"))
                    .allSatisfy(id -> assertThat(pod.findValues(id)).as(id).isEmpty());
            assertHas(
                    pod.required("securityContext"),
                    "{fsGroupChangePolicy: 'OnRootMismatch', seccompProfile: {type: 'RuntimeDefault'}}");
        }
    }

    @Test
    void aContainerThatRunsAsRootIsNotForbiddenByItsPod() throws Exception {
        Release release = Release.in(plane, "baseline");

        assertThat(release.apply(ChartVersion.CURRENT, "--set securityContext.runAsUser=0")
                        .succeeded())
                .contains("WARNING: runAsUser=0");

        JsonNode pod = release.get("statefulsets/roster").requiredAt("/spec/template/spec/securityContext");
        assertThat(pod.has("runAsNonRoot")).isFalse();
    }

    @Test
    void aChangeOfReplicasThatTheServersCannotFollowIsRejected() throws Exception {
        Release release = Release.in(plane, "baseline");
        release.apply(ChartVersion.FIXED_MEMBERS, "").succeeded();

        assertThat(release.apply(ChartVersion.CURRENT, "--set replicas=5").failed())
                .contains("upgrade first, then scale");
        assertThat(release.apply(ChartVersion.CURRENT, "--set replicas=1").failed())
                .contains("replicas: 1 (expected: at least 2");
        assertThat(release.get("statefulsets/roster").at("/metadata/generation").asInt())
                .isOne();

        release.apply(ChartVersion.CURRENT, "--set replicas=1,forceScaling=true")
                .succeeded();
        release.awaitPods(1);
    }

    @Test
    void allOptionsTogetherAreAdmittedAndTakeEffect() throws Exception {
        Release release = Release.in(plane, "restricted");
        Files.writeString(plane.file("all.yaml"), ALL_OPTIONS);

        assertThat(release.apply(ChartVersion.CURRENT, "-f all.yaml").succeeded())
                .contains("https://roster.example.com/")
                .doesNotContain("WARNING: ", "Warning: ");

        JsonNode pod = release.awaitPods(3);
        assertHas(pod.at("/metadata/labels"), "{app: 'roster', tier: 'registry', team: 'platform'}");
        assertHas(pod.at("/metadata/annotations"), "{note: 'a: b # c'}");
        assertThat(pod.at("/metadata/annotations").has("config.linkerd.io/opaque-ports"))
                .isTrue();
        assertThat(pod.findValuesAsText("secretName")).contains("keys", "providers");
        JsonNode container = pod.at("/spec/containers/0");
        assertThat(container.path("args"))
                .map(JsonNode::asText)
                .contains("--max-registry-bytes=500000000", "--dns-hidden-namespaces=a,b", "--nacos=false");
        assertThat(container.findValuesAsText("mountPath"))
                .contains("/etc/roster/secret-keys", "/etc/roster/sign-on", "/etc/company");
        assertHas(container.at("/env/2"), "{name: 'JAVA_OPTS', value: '-Xmx512m'}");
        assertHas(container, "{envFrom: [{configMapRef: {name: 'variables'}}]}");
        assertHas(container.at("/readinessProbe/httpGet"), "{port: 8080}");
        assertThat(release.get("configmaps/roster-members").at("/data/members").asText())
                .startsWith("roster-0.roster-members:7080\n");

        JsonNode service = release.get("services/roster");
        assertHas(service.path("spec"), "{type: 'LoadBalancer'}");
        assertHas(service.at("/metadata/annotations"), "{internal: 'true', 'config.linkerd.io/opaque-ports': '9848'}");
        assertThat(service.findValuesAsText("targetPort")).containsExactly("8080", "9080");
        JsonNode dns = release.get("services/roster-dns").path("spec");
        assertHas(dns, "{type: 'ClusterIP'}");
        assertHas(dns.at("/ports/0"), "{port: 8053, protocol: 'UDP'}");
        assertHas(dns.at("/ports/1"), "{port: 8053, protocol: 'TCP'}");

        JsonNode ingress = release.get("ingresses/roster").path("spec");
        assertHas(ingress, "{ingressClassName: 'nginx', tls: [{hosts: ['roster.example.com'], secretName: 'web'}]}");
        assertHas(ingress.findPath("service"), "{name: 'roster', port: {name: 'http'}}");
        JsonNode monitor = release.get("servicemonitors/roster").path("spec");
        assertHas(
                service.at("/metadata/labels"),
                monitor.at("/selector/matchLabels").toString());
        assertHas(monitor.at("/endpoints/0"), "{port: 'http', scheme: 'https', interval: '15s'}");
        assertHas(monitor.findPath("credentials"), "{name: 'metrics', key: 'token'}");

        for (String kind : List.of(
                "services", "configmaps", "statefulsets", "poddisruptionbudgets", "ingresses", "servicemonitors")) {
            for (JsonNode object : release.list(kind)) {
                assertHas(object.at("/metadata/labels"), "{team: 'platform', 'app.kubernetes.io/version': '2.0.0'}");
            }
        }
    }

    /** The upgrade keeps the defaults of the released chart, which lack the new values. */
    @Test
    void serversPreferDifferentZonesAndNodesAlsoAfterAnUpgrade() throws Exception {
        Release release = Release.in(plane, "restricted");
        release.apply(ChartVersion.WITHOUT_POD_SETTINGS, "").succeeded();

        assertThat(release.apply(ChartVersion.CURRENT, "").succeeded()).doesNotContain("WARNING: ");

        JsonNode pod = release.get("statefulsets/roster").at("/spec/template/spec");
        assertHas(pod, """
            {terminationGracePeriodSeconds: 30, automountServiceAccountToken: false,
             topologySpreadConstraints: [{topologyKey: 'topology.kubernetes.io/zone', maxSkew: 1,
               whenUnsatisfiable: 'ScheduleAnyway', labelSelector: {matchLabels: {app: 'roster'}}}]}
            """);
        assertThat(pod.path("affinity").findValuesAsText("topologyKey")).containsExactly("kubernetes.io/hostname");
    }

    @Test
    void podSettingsTakeEffectAndKeepTheOtherDefaults() throws Exception {
        Release release = Release.in(plane, "baseline");
        Files.writeString(plane.file("pod.yaml"), POD_SETTINGS);

        assertThat(release.apply(ChartVersion.CURRENT, "-f pod.yaml").succeeded())
                .doesNotContain("WARNING: ");

        JsonNode pod = release.awaitPods(3).path("spec");
        assertHas(pod, """
            {serviceAccountName: 'roster', automountServiceAccountToken: true, priority: 2000000000,
             schedulerName: 'other', terminationGracePeriodSeconds: 0, dnsPolicy: 'None',
             dnsConfig: {nameservers: ['127.0.0.53']}, hostAliases: [{ip: '127.0.0.9', hostnames: ['login.example.com']}],
             topologySpreadConstraints: [
               {topologyKey: 'topology.kubernetes.io/zone', maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule',
                labelSelector: {matchLabels: {app: 'roster'}}},
               {topologyKey: 'rack', maxSkew: 2, whenUnsatisfiable: 'ScheduleAnyway',
                labelSelector: {matchLabels: {tier: 'storage'}}}]}
            """);
        assertThat(pod.path("affinity").fieldNames()).toIterable().containsOnly("nodeAffinity", "podAntiAffinity");
        assertThat(pod.findValuesAsText("image")).containsOnly("first", "roster:2.0.0", "logs");
        assertHas(
                pod.at("/containers/0/securityContext"),
                "{readOnlyRootFilesystem: false, runAsUser: 7, allowPrivilegeEscalation: false}");
        assertHas(release.get("serviceaccounts/roster").at("/metadata/annotations"), "{role: 'registry'}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        replica=5,image.tags=7,storage.class=a,global.a=b | no effect: ["image.tags","replica","storage.class"]. | kind: ServiceAccount
        serviceAccount.nmae=registry      | no effect: ["serviceAccount.nmae"]. | serviceAccountName
        serviceAccount.name=registry      | serviceAccountName: "registry"      | kind: ServiceAccount
        serviceAccount=registry           | serviceAccountName: "registry"      | WARNING
        insecure=true                     | scheme: HTTP                        | appProtocol: https
        insecure=true                     | appProtocol: tcp                    | appProtocol: tls
        insecure=true,settings.grpc-port=9000 | "config.linkerd.io/opaque-ports":"9000" | appProtocol: tls
        nameOverride=eu,offlineNameOverrides=true     | serviceName: roster-eu-members | WARNING
        fullnameOverride=eu,offlineNameOverrides=true | serviceName: eu-members        | roster-members
        nameOverride=eu                   | serviceName: roster-members         | roster-eu
        fullnameOverride=eu               | need offlineNameOverrides=true      | eu-members
        fullnameOverride=eu --is-upgrade  | serviceName: roster-members         | eu-members
        nameOverride=roster               | serviceName: roster-members         | roster-roster
        settings.dns-port=53,settings.dns-namespaces=public | --dns-namespaces=public | --insecure
        settings.dns-port=53,insecure=true | --dns-port=53                      | --dns-namespaces
        runtimeClassName=sandbox          | runtimeClassName: "sandbox"         | WARNING
        affinity.podAntiAffinity.a=b      | podAntiAffinity: {"a":"b"}          | kubernetes.io/hostname
        """)
    void valuesAreRendered(String values, String present, String absent) throws Exception {
        assertThat(plane.helm("template roster " + ChartVersion.CURRENT + " --set " + values)
                        .succeeded())
                .contains(present)
                .doesNotContain(absent);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        replicas=0                          | replicas: 0 (expected: 1 to 9)
        fullnameOverride=My_Registry,offlineNameOverrides=true | My_Registry (expected: a lowercase DNS label
        replicas=three                      | /replicas
        service.type=Public                 | /service/type
        ingress.enable=true                 | properties 'enable' not allowed
        settings.dns-port=70000             | /settings/dns-port
        settings.dns-port=8053              | settings.dns-namespaces: empty
        settings.dns-port=8053,settings.dns-namespaces= | settings.dns-namespaces: empty
        env[0].name=ROSTER_DNS_PORT,env[0].value=8053 | settings.dns-namespaces: empty
        ingress.enabled=true                | ingress.host: empty
        serviceMonitor.enabled=true         | serviceMonitor.tokenSecret: empty
        insecure=true,secretKeysSecret=keys | secretKeysSecret: keys (expected: none with insecure=true
        """)
    void anInvalidValueIsNamed(String values, String message) throws Exception {
        assertThat(plane.helm("template roster " + ChartVersion.CURRENT + " --set " + values)
                        .failed())
                .contains(message);
    }

    private static void assertHas(JsonNode object, String fields) throws IOException {
        assertThat(object.properties())
                .containsAll(JsonApi.JSON.readTree(fields).properties());
    }
}
