package synod.cli.status;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.feature.doctor.CheckArea;
import synod.feature.doctor.DoctorFinding;
import synod.feature.doctor.DoctorReport;
import synod.feature.doctor.FindingKind;
import synod.feature.doctor.Fix;
import synod.kernel.JsonPart;
import synod.server.files.ShellWord;

/** Checks of the StatefulSets and Services that run an ensemble in Kubernetes. */
public final class KubernetesChecks {
    private static final long DEFAULT_GRACE_SECONDS = 30;

    /** After the polite stop, the server still has to write its journal and to end. */
    private static final long ENDING_SECONDS = 5;

    private KubernetesChecks() {}

    /**
     * Checks the output of {@code kubectl get statefulsets,services -o json}.
     *
     * @param patienceMillis the value of {@code synod.stop.patienceMillis}
     * @throws IllegalArgumentException if there is no StatefulSet
     */
    public static DoctorReport of(Map<String, ? extends @Nullable Object> json, long patienceMillis) {
        JsonPart root = new JsonPart(json);
        List<JsonPart> items = root.at("items").value() == null
                ? List.of(root)
                : root.at("items").list();
        List<JsonPart> sets = ofKind(items, "StatefulSet");
        if (sets.isEmpty()) {
            throw new IllegalArgumentException("it has no StatefulSet");
        }
        List<DoctorFinding> findings = new ArrayList<>();
        for (JsonPart set : sets) {
            for (JsonPart service : ofKind(items, "Service")) {
                if (name(service).equals(set.at("spec", "serviceName").text())
                        && !service.at("spec", "publishNotReadyAddresses")
                                .text()
                                .equals("true")) {
                    findings.add(FindingKind.UNREADY_PODS_HIDDEN.of(
                            "The service " + name(service) + " publishes DNS names only for ready pods.",
                            "",
                            patch(service, "/spec/publishNotReadyAddresses", "true")));
                }
            }
            checkPods(set, patienceMillis, findings);
        }
        return new DoctorReport(List.of(CheckArea.KUBERNETES), findings);
    }

    private static void checkPods(JsonPart set, long patienceMillis, List<DoctorFinding> findings) {
        JsonPart pod = set.at("spec", "template", "spec");
        long grace = pod.at("terminationGracePeriodSeconds").number(DEFAULT_GRACE_SECONDS);
        long needed = patienceMillis / 1_000 + ENDING_SECONDS;
        if (grace < needed) {
            findings.add(FindingKind.SHORT_GRACE.of(
                    "The pods of " + name(set) + " have " + grace + " s to stop, and a server may need " + needed
                            + " s.",
                    "",
                    patch(set, "/spec/template/spec/terminationGracePeriodSeconds", "" + Math.max(60, needed))));
        }
        List<JsonPart> containers = pod.at("containers").list();
        for (int i = 0; i < containers.size(); i++) {
            String command =
                    containers.get(i).at("readinessProbe", "exec", "command").text();
            // Bitnami's script sends ruok.
            if (command.contains("ruok") || command.contains("healthcheck.sh")) {
                findings.add(FindingKind.RUOK_AS_READINESS.of(
                        "The readiness probe of " + name(set) + " sends ruok.",
                        "Ask the admin port instead. Correct the port if admin.serverPort is not 8080.",
                        patch(
                                set,
                                "/spec/template/spec/containers/" + i + "/readinessProbe",
                                "{\"httpGet\":{\"path\":\"/health/ready\",\"port\":8080}}")));
            }
        }
    }

    private static List<JsonPart> ofKind(List<JsonPart> items, String kind) {
        return items.stream()
                .filter(item -> item.at("kind").text().equals(kind))
                .toList();
    }

    private static String name(JsonPart item) {
        return item.at("metadata", "name").text();
    }

    private static Fix patch(JsonPart item, String path, String value) {
        String namespace = item.at("metadata", "namespace").text();
        return Fix.run("kubectl patch " + (namespace.isEmpty() ? "" : "-n " + ShellWord.of(namespace) + " ")
                + ShellWord.of(item.at("kind").text() + "/" + name(item))
                + " --type=json -p '[{\"op\":\"add\",\"path\":\""
                + path + "\",\"value\":" + value + "}]'");
    }
}
