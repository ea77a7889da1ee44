package synod.it.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.cli.status.KubernetesChecks;
import synod.server.json.JsonReader;

/** Items 103 and 104: the output of the chart. With {@code -Dsynod.rewrite=true} the test writes the kept files. */
@Tag("full")
final class ChartTest {
    static final Path PAGE = Path.of("../../docs/install/kubernetes.md");

    private static final Path MANIFESTS = Path.of("../../deploy/kubernetes/synod.yaml");
    private static final Path KEPT = Path.of("src/test/resources/chart");
    private static final String OWN_SECRET = "adminSecret: synod-admin\n";

    private static void compare(Path file, String text) throws IOException {
        if (Boolean.getBoolean("synod.rewrite")) {
            Files.writeString(file, text);
        }
        assertThat(text).as("%s; -Dsynod.rewrite=true writes it", file).isEqualTo(Files.readString(file));
    }

    @Test
    void plainManifestsAreTheChartWithoutItsHook() throws IOException {
        String objects = Stream.of(RenderedChart.of(OWN_SECRET).text().split("(?m)^---\n", -1))
                .filter(object -> !object.isBlank() && !object.contains("helm.sh/hook"))
                .map(object ->
                        "---\n" + object.replaceAll("(?m)^# Source: .*\n", "").strip() + "\n")
                .collect(Collectors.joining());
        compare(
                MANIFESTS,
                "# Three servers in the namespace synod: see docs/install/kubernetes.md.\n"
                        + "# This is the output of deploy/helm/synod. ChartTest keeps both equal.\n" + objects);
    }

    /** Keeps only the values that differ from the defaults, one per line. */
    @Test
    void switchesChangeTheKeptValues() throws IOException {
        List<String> defaults = lines(RenderedChart.of(OWN_SECRET));
        List<String> all = lines(RenderedChart.of(Files.readString(KEPT.resolve("all-values.yaml"))));
        Stream<String> removed =
                defaults.stream().filter(line -> !all.contains(line)).map(line -> "- " + line + "\n");
        Stream<String> added =
                all.stream().filter(line -> !defaults.contains(line)).map(line -> "+ " + line + "\n");
        compare(KEPT.resolve("all-changes.txt"), Stream.concat(removed, added).collect(Collectors.joining()));
    }

    private static List<String> lines(RenderedChart chart) {
        List<String> lines = new ArrayList<>();
        for (JsonNode object : chart.objects()) {
            flatten(
                    object.at("/kind").asText() + "/"
                            + object.at("/metadata/name").asText() + " ",
                    object,
                    lines);
        }
        return lines;
    }

    private static void flatten(String path, JsonNode node, List<String> lines) {
        if (node.isTextual()) {
            node.asText().lines().forEach(line -> lines.add(path + " " + line));
        } else if (node.isValueNode() || node.toString().length() < 150) {
            lines.add(path + " " + node);
        } else if (node.isArray()) {
            node.forEach(element -> flatten(path + "[]", element, lines));
        } else {
            node.fields().forEachRemaining(field -> flatten(path + "." + field.getKey(), field.getValue(), lines));
        }
    }

    @Test
    void probesBudgetServicesAndGraceFitAnEnsemble() throws IOException {
        RenderedChart chart = RenderedChart.of("");
        JsonNode set = chart.servers().at("/spec");
        JsonNode container = set.at("/template/spec/containers/0");
        assertThat(set.at("/podManagementPolicy").asText()).isEqualTo("Parallel");
        assertThat(set.at("/persistentVolumeClaimRetentionPolicy/whenScaled").asText())
                .isEqualTo("Retain");
        assertThat(set.at("/template/spec/terminationGracePeriodSeconds").asInt())
                .isEqualTo(660);
        assertThat(container.findValuesAsText("path"))
                .containsExactly("/health/started", "/health/live", "/health/ready");
        assertThat(container.at("/startupProbe/periodSeconds").asInt()
                        * container.at("/startupProbe/failureThreshold").asInt())
                .isEqualTo(3600);
        assertThat(chart.object("Service", set.at("/serviceName").asText())
                        .at("/spec/publishNotReadyAddresses")
                        .asBoolean())
                .isTrue();
        assertThat(chart.object("Service", "synod").at("/spec").has("publishNotReadyAddresses"))
                .isFalse();
        JsonNode budget = chart.object("PodDisruptionBudget", "synod").at("/spec");
        assertThat(budget.fieldNames()).toIterable().containsExactly("maxUnavailable", "selector");
        assertThat(budget.at("/maxUnavailable").asInt()).isOne();
        assertThat(budget.at("/selector/matchLabels")).isEqualTo(set.at("/template/metadata/labels"));
        assertThat(chart.text()).doesNotContain("pre-upgrade", "pre-rollback");
        assertThat(KubernetesChecks.of(JsonReader.parse(chart.json()), 20_000).findings())
                .isEmpty();
        LintResult lint = new Helm(RenderedChart.CHART).lint().strict().call();
        assertThat(lint.isFailed()).as("%s", lint.getMessages()).isFalse();
    }

    @Test
    void alertsAndDashboardAreThoseOfTheRelease() throws IOException {
        RenderedChart chart = RenderedChart.of("{prometheusRule: true, dashboard: true}");
        assertThat(chart.object("PrometheusRule", "synod")
                        .at("/spec/groups/0/rules")
                        .findValuesAsText("alert"))
                .isEqualTo(matches(
                        "- alert: (\\w+)", Files.readString(Path.of("../../deploy/prometheus/synod-rules.yaml"))));
        assertThat(chart.object("ConfigMap", "synod-dashboard")
                        .at("/data/synod.json")
                        .asText())
                .isEqualTo(Files.readString(Path.of("../../deploy/grafana/synod.json")));
    }

    @Test
    void nonsenseIsRefusedWithASentence() {
        Map.of(
                        "replicas: 4", "'/replicas': value must be one of 1, 3, 5, 7, 9",
                        "replicaCount: 3", "additional properties 'replicaCount' not allowed",
                        "storage: {size: 10}", "'/storage/size': got number, want string",
                        "ports: {client: 80}", "'/ports/client': minimum: got 80, want 1,024",
                        "ports: {client: 8080}", "the values of ports must differ",
                        "tls: {servers: true}", "set either tls.secret or tls.issuer.name",
                        "tls: {plainClients: false}", "no client could connect",
                        "config: {server.4: 'a:1:2'}", "config must not have server.4",
                        "config: {dataDir: /x}", "config must not have dataDir")
                .forEach((values, sentence) ->
                        assertThatThrownBy(() -> RenderedChart.of(values)).hasMessageContaining(sentence));
    }

    @Test
    void backupJobNeedsARemoteAndLeavesTheServersAlone() throws IOException {
        for (String values : List.of(
                "schedule: '@daily'",
                "destination: 'a:b', secret: s",
                "schedule: '@daily', destination: bucket/a, secret: s")) {
            assertThatThrownBy(() -> RenderedChart.of("backup: {" + values + "}"))
                    .hasMessageContaining("REMOTE:PATH");
        }
        RenderedChart chart = RenderedChart.of("backup: {schedule: '@daily', destination: 'a:b', secret: s}");
        assertThat(chart.servers()).isEqualTo(RenderedChart.of("").servers());
        JsonNode pod = chart.object("CronJob", "synod-backup").at("/spec/jobTemplate/spec/template/spec");
        assertThat(pod.at("/automountServiceAccountToken")).hasToString("false");
        assertThat(pod.at("/initContainers/0/args/2").asText())
                .isEqualTo("synod-2.synod-servers.synod.svc.cluster.local:8080");
    }

    @ParameterizedTest
    @ValueSource(strings = {"servers: true, secret: keys", "clients: true, secret: keys"})
    void backupJobUsesTlsAndGetsNoKey(String tls) throws IOException {
        String values = "backup: {schedule: '@daily', destination: 'a:b', secret: s}\ntls: {" + tls + "}\n";
        RenderedChart chart = RenderedChart.of(values);

        JsonNode pod = chart.object("CronJob", "synod-backup").at("/spec/jobTemplate/spec/template/spec");
        assertThat(pod.at("/initContainers/0/env").toString())
                .contains("\"SYNOD_TLS_TRUST\",\"value\":\"/etc/synod-tls/ca.pem\"");
        assertThat(pod.at("/initContainers/0/volumeMounts").findValuesAsText("mountPath"))
                .contains("/etc/synod-tls");
        assertThat(pod.at("/volumes").toString())
                .contains("\"keys\",\"items\":[{\"key\":\"ca.crt\",\"path\":\"ca.pem\"}]");
        assertThat(chart.object("ConfigMap", "synod").at("/data/zoo.cfg").asText())
                .contains("admin.portUnification=true\n", "ssl.quorum.keyStore.location=/tmp/keys.pem\n");
        for (String setting : List.of("admin.portUnification: false", "admin.needClientAuth: true")) {
            assertThatThrownBy(() -> RenderedChart.of(values + "config: {" + setting + "}"))
                    .hasMessageContaining(setting.substring(0, setting.indexOf(':')));
        }
    }

    /** With {@code --reuse-values}, the value {@code peerPort} is missing. */
    @ParameterizedTest
    @ValueSource(strings = {"", "networkPolicy: {peerPort: null}"})
    void defaultPolicyRestrictsOnlyThePeerPort(String values) throws IOException {
        RenderedChart chart = RenderedChart.of(values);
        JsonNode rules = chart.object("NetworkPolicy", "synod").at("/spec/ingress");

        assertThat(rules).hasSize(2);
        assertThat(rules.at("/0/ports")).hasToString("[{\"port\":2888}]");
        assertThat(rules.at("/0/from/0/podSelector")).isEqualTo(chart.servers().at("/spec/selector"));
        assertThat(rules.at("/1").toString().replace("\"", ""))
                .isEqualTo("{ports:[{port:2181},{port:2281},{port:8080},{port:1,endPort:2887},"
                        + "{port:2889,endPort:65535},{protocol:UDP}]}");
    }

    @Test
    void defaultPolicyCanBeOmitted() throws IOException {
        assertThat(RenderedChart.of("networkPolicy: {peerPort: false}").text()).doesNotContain("NetworkPolicy");
    }

    @Test
    void usualSpellingsOfValuesWork() throws IOException {
        RenderedChart chart = RenderedChart.of("{storage: {size: 1.5Gi}, image: {tag: 20260101}, config: null}");
        assertThat(chart.servers().findValuesAsText("storage")).containsExactly("1.5Gi");
        assertThat(chart.servers().findValuesAsText("image")).containsExactly("synod:20260101");
        assertThat(new Helm(RenderedChart.CHART)
                        .template()
                        .withName("synod")
                        .set("image.tag", 1)
                        .call())
                .contains("image: \"synod:1\"");
    }

    @Test
    void imageHasTheTagOfTheBuild() throws IOException {
        String version = matches("<version>(.*)</version>", Files.readString(Path.of("../../pom.xml")))
                .get(0);
        assertThat(RenderedChart.of("").servers().findValuesAsText("image")).containsExactly("synod:" + version);
    }

    @Test
    void heapMustBeBelowTheMemoryLimit() throws IOException {
        for (String values : List.of(
                "javaOptions: -Xmx2g",
                "javaOptions: -Xmx1536M",
                "javaOptions: -Xmx1g -XX:MaxHeapSize=2000000000",
                "{javaOptions: '', resources: {limits: {memory: 1G}}}",
                "{javaOptions: '', extraEnv: [{name: JAVA_TOOL_OPTIONS, value: -Xmx2g}]}",
                "resources: {limits: {memory: 1000000000}}",
                "resources: {limits: {memory: 0.5Gi}}")) {
            assertThatThrownBy(() -> RenderedChart.of(values), values)
                    .hasMessageContaining("does not fit into resources.limits.memory");
        }
        for (String values : List.of(
                "javaOptions: -Xmx4g -Xmx1g",
                "{javaOptions: '-XX:MaxRAMPercentage=70', resources: {limits: {memory: 512Mi}}}",
                "{javaOptions: -Xmx8g, resources: {limits: null}}")) {
            assertThat(RenderedChart.of(values).text()).contains("kind: StatefulSet");
        }
    }

    @Test
    void additionsCannotReplacePartsOfTheChart() {
        Map.of(
                        "podLabels: {app.kubernetes.io/name: x}", "it selects the pods",
                        "extraEnv: [{name: SYNOD_OPTS, value: x}]", "extraEnv must not have SYNOD_OPTS",
                        "extraVolumes: [{name: data}]", "extraVolumes must not have the name data",
                        "{ports: {locks: 2182}, config: {synod.locks.port: 2183}}", "together with ports.locks")
                .forEach((values, sentence) ->
                        assertThatThrownBy(() -> RenderedChart.of(values)).hasMessageContaining(sentence));
    }

    /** Kubernetes refuses an upgrade that changes one of these fields. */
    @Test
    void labelsAndOtherAdditionsKeepTheFixedFieldsOfAStatefulSet() throws IOException {
        JsonNode before = RenderedChart.of("").servers();
        String values = Files.readString(KEPT.resolve("all-values.yaml")).replaceAll("(?m)^storage:.*", "");
        RenderedChart after = RenderedChart.of(values);
        for (String field : List.of("selector", "serviceName", "podManagementPolicy", "volumeClaimTemplates")) {
            assertThat(after.servers().at("/spec/" + field)).isEqualTo(before.at("/spec/" + field));
        }
        assertThat(after.objects())
                .allSatisfy(object ->
                        assertThat(object.at("/metadata/labels/owner").asText()).isEqualTo("platform"));
    }

    /** With {@code --reuse-values}, a release of an earlier chart lacks the newer values. Null removes a default. */
    @Test
    void newerValuesMayBeMissing() throws IOException {
        String missing = Stream.of(("nameOverride fullnameOverride commonLabels service serviceAccount updateStrategy"
                                + " backup quorumWaitSeconds affinity podLabels extraEnv extraVolumes extraVolumeMounts")
                        .split(" ", -1))
                .map(key -> key + ": null\n")
                .collect(Collectors.joining("", "image: {digest: null}\nports: {locks: null}\n", OWN_SECRET));
        assertThat(RenderedChart.of(missing).objects())
                .isEqualTo(RenderedChart.of(OWN_SECRET).objects());
    }

    @Test
    void namesDigestAndAffinityReplaceThoseOfTheChart() throws IOException {
        String digest = "sha256:" + "a".repeat(64);
        RenderedChart chart = RenderedChart.of("{nameOverride: zk, fullnameOverride: coord, serviceMonitor: true,"
                + " affinity: {podAntiAffinity: {}}, config: {synod.locks.port: 2182}, image: {digest: '" + digest
                + "'}}");
        JsonNode set = chart.object("StatefulSet", "coord");
        assertThat(set.at("/spec/selector/matchLabels/app.kubernetes.io~1name").asText())
                .isEqualTo("zk");
        assertThat(set.findValuesAsText("image")).containsExactly("synod@" + digest);
        assertThat(set.at("/spec/template/spec/affinity")).hasToString("{\"podAntiAffinity\":{}}");
        assertThat(chart.object("Service", "coord").at("/spec/ports").findValuesAsText("port"))
                .containsExactly("2181", "2182");
        assertThat(chart.object("ServiceMonitor", "coord").findValuesAsText("replacement"))
                .containsExactly("synod/coord-synod");
        assertThat(RenderedChart.of("nameOverride: zk").text()).contains("name: synod-zk-servers");
    }

    @Test
    void theCheckOfServersCannotBeWeakenedWhileClientsHaveCertificates() {
        for (String line :
                List.of("hostnameVerification: false", "clientHostnameVerification: false", "clientAuth: want")) {
            String values = "tls: {servers: true, clients: true, secret: keys}\nconfig: {ssl.quorum." + line + "}";
            assertThatThrownBy(() -> RenderedChart.of(values)).hasMessageContaining("would pass as a server's");
        }
    }

    /** Renders the chart with the values of each Helm command and example. KubernetesIT runs the commands in pods. */
    @Test
    void valuesOfThePageAreValid() throws IOException {
        String page = Files.readString(PAGE);
        List<String> examples = matches("(?s)```yaml\n(.*?)```", page);
        assertThat(examples).isNotEmpty();
        for (String values : examples) {
            assertThat(RenderedChart.of(values).servers())
                    .isNotEqualTo(RenderedChart.of("").servers());
        }
        List<String> commands = matches("(?m)^helm (?:install|upgrade|template) synod (.*)$", page);
        assertThat(commands).hasSizeGreaterThan(2);
        for (String command : commands) {
            var template = new Helm(Path.of("../..", command.split(" ", -1)[0]))
                    .template()
                    .withName("synod");
            for (String value : matches("--set (\\S+)", command)) {
                template.set(value.split("=", 2)[0], value.split("=", 2)[1]);
            }
            assertThat(template.call()).contains("kind: StatefulSet");
        }
        assertThat(matches("(deploy/[\\w/.]*\\w)", page))
                .allSatisfy(path -> assertThat(Path.of("../..", path)).exists());
    }

    private static List<String> matches(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map((MatchResult match) -> match.group(1))
                .toList();
    }
}
