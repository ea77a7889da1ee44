package synod.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Item 107: the chart and the image, under Helm and the control plane of Kubernetes. */
// The first method sets the fields.
@SuppressWarnings("NullAway.Init")
final class KubernetesIT extends PodTestCase {
    private static final String CHART = " synod deploy/helm/synod -n synod ";
    private static final String INSTALL = "helm install" + CHART + "--create-namespace";
    private static final String SMALL = " --set javaOptions='-Xmx128m -XX:TieredStopAtLevel=1' ";
    private static final String CLUSTER = """
            kubectl create -f - <<END
            ---
            {apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: kubernetes.io/no-provisioner, allowVolumeExpansion: true,
             metadata: {name: disks, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}}
            END
            for n in 1 2 3 4 5; do kubectl create -f - <<END
            ---
            {apiVersion: v1, kind: Node, metadata: {name: node$n, labels: {kubernetes.io/hostname: node$n}},
             status: {allocatable: {cpu: "8", memory: 16Gi, pods: "9"}, capacity: {cpu: "8", memory: 16Gi, pods: "9"}}}
            ---
            {apiVersion: v1, kind: PersistentVolume, metadata: {name: volume$n},
             spec: {storageClassName: disks, capacity: {storage: 100Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /unused}}}
            END
            done
            """;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final List<String> written = new ArrayList<>();
    private ControlPlane plane;
    private Kubelet kubelet;
    private Future<?> syncing;

    @BeforeEach
    void startCluster() throws Exception {
        assumeTrue(Files.exists(ControlPlane.PROGRAMS), "needs .ci/install kubernetes");
        plane = new ControlPlane(pod("control"), folder.resolve("plane"));
        await("the API server", plane::isReady);
        run(CLUSTER);
        kubelet = new Kubelet(this, plane);
        syncing = thread.scheduleWithFixedDelay(this::sync, 0, 1, TimeUnit.SECONDS);
    }

    private void sync() {
        try {
            kubelet.sync();
        } catch (Exception e) {
            throw new IllegalStateException("the kubelet has failed", e);
        }
    }

    @AfterEach
    void stopCluster() throws Exception {
        boolean hasFailed = syncing != null && syncing.isDone();
        thread.shutdown();
        assertThat(thread.awaitTermination(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        if (plane != null) {
            plane.close();
        }
        if (hasFailed) {
            syncing.get();
        }
    }

    private String run(String script) throws Exception {
        Pod.Result result = plane.exec(script);
        assertThat(result.code())
                .as("%s: %s%n%s", script, result.output(), logs())
                .isZero();
        return result.output();
    }

    private String upgrade(String options) throws Exception {
        return run("helm upgrade" + CHART + "--reuse-values " + options);
    }

    private void awaitPods(int count) {
        String get = "kubectl -n synod get sts synod -o jsonpath='{.metadata.generation} {.status.observedGeneration}"
                + " {.status.replicas} {.status.readyReplicas} {.status.updatedReplicas}'";
        String wanted = "([0-9]+) \\1" + (" " + count).repeat(3);
        await(count + " ready pods", () -> plane.exec(get).output().matches(wanted));
    }

    /** Requires exactly these pods and voters, writes at the first pod, and finds all earlier writes at the last one. */
    private void check(int replicas) throws Exception {
        awaitPods(replicas);
        awaitProbe(
                kubelet.pod("synod-0"),
                "synod member list | grep ' of " + replicas + " voters. May fail now: " + (replicas - 1) / 2 + "'");
        written.add("step" + written.size());
        kubelet.pod("synod-0").succeed("synod create /" + written.get(written.size() - 1));
        assertThat(kubelet.pod("synod-" + (replicas - 1)).succeed("printf 'sync /\\nls /\\n' | synod shell"))
                .contains(written);
    }

    @Test
    void theMembersFollowTheReplicasWhoeverChangesThem() throws Exception {
        run(INSTALL + SMALL);
        check(3);
        Pod first = kubelet.pod("synod-0");

        // Kubernetes refuses this StatefulSet, but Helm has changed the ConfigMap.
        assertThat(plane.exec("helm upgrade" + CHART + "--reuse-values --set replicas=1,storage.size=50Gi")
                        .code())
                .isNotZero();
        run("helm rollback synod -n synod");
        check(3);

        upgrade("--set replicas=5");
        check(5);
        kubelet.hold("synod-4");
        upgrade("--set replicas=3");
        check(3);
        run("kubectl -n synod scale sts synod --replicas 1");
        check(1);
        run("kubectl -n synod scale sts synod --replicas 3");
        check(3);
        assertThat(kubelet.pod("synod-0"))
                .as("a change of replicas restarts no pod")
                .isSameAs(first);

        run("kubectl -n synod scale sts synod --replicas 0");
        awaitNoPods();
        run("kubectl -n synod scale sts synod --replicas 3");
        check(3);
    }

    @Test
    void commandsOfThePageWork() throws Exception {
        follow("Install");
        check(3);
        Pod first = kubelet.pod("synod-0");
        follow("Grow the volumes");
        follow("Change the number of servers");
        check(5);
        assertThat(kubelet.pod("synod-0")).as("a larger volume restarts no pod").isSameAs(first);
        assertThat(run("kubectl -n synod get pvc -o jsonpath='{..spec.resources.requests.storage}'"))
                .isEqualTo("50Gi 50Gi 50Gi 50Gi 50Gi");
    }

    @Test
    void plainManifestsWork() throws Exception {
        follow("Without Helm");
        check(3);
    }

    /** Runs the commands of a section. The stand-in for the kubelet has no {@code kubectl exec}. */
    private void follow(String heading) throws Exception {
        PageSection section = PageSection.of("kubernetes.md", heading);
        StringBuilder output = new StringBuilder();
        for (String command : section.commands()) {
            String[] inPod = command.split(" exec synod-0 -- ", 2);
            if (inPod.length == 2) {
                name("synod", kubelet.pod("synod-0"));
                output.append(kubelet.pod("synod-0").succeed(inPod[1]));
            } else {
                output.append(run(
                        command.replace("REGISTRY", "registry.example").replace("VERSION", release.contents.version())
                                + (command.startsWith("helm install") ? SMALL : "")));
            }
        }
        section.assertShownIn(output.toString());
    }

    private void awaitNoPods() {
        await(
                "no pods",
                () -> plane.exec("kubectl -n synod get pods -o name").output().isEmpty());
    }

    /** Argo CD applies the rendered objects, and would run the hooks of an upgrade before the first sync too. */
    @Test
    void renderedManifestsWithSecretsShrinkDuringAnUpdate() throws Exception {
        String apply = "helm template" + CHART + SMALL + "--set adminSecret=token,configSecret=more"
                + " --set tls.servers=true,tls.secret=keys --set %s | kubectl -n synod apply -f -";
        run("""
                kubectl create namespace synod
                cd "$HOME"
                key='-newkey rsa:2048 -nodes -days 1'
                openssl req -x509 $key -subj /CN=chart -keyout ca.key -out ca.crt
                openssl req -x509 $key -subj /CN=synod -keyout tls.key -out tls.crt -CA ca.crt -CAkey ca.key \\
                    -addext 'subjectAltName=DNS:*.synod-servers.synod.svc.cluster.local'
                openssl req -x509 $key -subj /CN=client -keyout client.key -out client.crt -CA ca.crt -CAkey ca.key \\
                    -addext subjectAltName=DNS:control.zk-headless.test
                kubectl -n synod create secret generic keys --from-file tls.key --from-file tls.crt --from-file ca.crt
                kubectl -n synod create secret generic token --from-literal token=$(openssl rand -hex 32)
                kubectl -n synod create secret generic more --from-literal zoo.cfg=synod.zone=secret-zone
                """);
        run(apply.formatted("replicas=3"));
        check(3);
        Pod first = kubelet.pod("synod-0");
        assertThat(get(first, 8080, "/doctor"))
                .contains("secret-zone", "\"chain\"")
                .doesNotContain("\"severity\" : \"error\"", "certificate-not-trusted");
        // The DNS of the pods has the name in this certificate for the address from which it connects.
        plane.exec("cd \"$HOME\"; timeout 5 openssl s_client -quiet -cert client.crt -key client.key -connect "
                + first.address + ":2888 </dev/null");
        await("the refusal", () -> first.log().contains("CN=client names neither the host of a server line"));

        run(apply.formatted("replicas=1,config.tickTime=3000"));
        check(1);
        assertThat(kubelet.pod("synod-0")).isNotSameAs(first);
    }

    @Test
    void noSecondPodStopsWhileOneIsDownUnlessAllGo() throws Exception {
        run(INSTALL + SMALL);
        check(3);
        kubelet.hold("synod-0");
        awaitProbe(kubelet.pod("synod-2"), "synod member list | grep 'May fail now: 0'");
        Pod last = kubelet.pod("synod-2");
        upgrade("--set config.tickTime=3000");
        await(
                "the wait",
                () -> Files.exists(kubelet.preStopLog("synod-2"))
                        && Files.readString(kubelet.preStopLog("synod-2")).contains("because the quorum needs it"));
        assertThat(last.succeed("synod create /meanwhile; synod member list")).contains("of 3 voters");
        kubelet.release("synod-0");
        check(3);

        kubelet.hold("synod-0");
        awaitProbe(kubelet.pod("synod-2"), "synod member list | grep 'May fail now: 0'");
        run("helm uninstall synod -n synod");
        awaitNoPods();
    }

    @Test
    void aRollbackRepairsASingleServerWithAWrongValue() throws Exception {
        run(INSTALL + SMALL + "--set replicas=1");
        check(1);
        upgrade("--set config.tickTime=slow");
        await("the refusal", () -> kubelet.pod("synod-0").log().contains("slow"));
        run("helm rollback synod -n synod");
        check(1);
    }

    @Test
    void theLastReleaseIsUpgradedAndComesBack() throws Exception {
        run("helm install synod " + FormerRelease.last().files()
                + "/deploy/helm/synod -n synod --create-namespace --set image.tag=former" + SMALL);
        check(3);
        List<String> former = versions();
        follow("Upgrade");
        check(3);
        assertThat(versions()).doesNotContainAnyElementsOf(former);
        run("helm rollback synod 1 -n synod");
        check(3);
        assertThat(versions()).isEqualTo(former);

        follow("Upgrade");
        check(3);
        follow("Finish the upgrade");
        upgrade("--set replicas=1");
        check(1);
    }

    private List<String> versions() throws Exception {
        List<String> versions = new ArrayList<>();
        for (String name : List.of("synod-0", "synod-1", "synod-2")) {
            versions.add(kubelet.pod(name).succeed("printf srvr | nc localhost 2181 | grep version:"));
        }
        return versions;
    }
}
