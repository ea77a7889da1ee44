package synod.distribution;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.kernel.JsonPart;

/**
 * Stands in for the kubelets of all nodes and for the DNS, because the real ones change the host. It runs the scheduled pods of the
 * namespace synod with the image of the release, restarts them, probes their readiness, and runs preStop before SIGTERM.
 */
final class Kubelet {
    /** A pod with this image runs the last release. */
    static final String FORMER_IMAGE = "synod:former";

    private static final String API = "/api/v1/namespaces/synod/";

    /** The pod of one object. */
    private static final class Running {
        final Pod pod;
        final Path files;
        String status = "";

        @Nullable
        Process preStop;

        boolean isTerminated;

        Running(Pod pod, Path files) {
            this.pod = pod;
            this.files = files;
        }
    }

    private final PodTestCase test;
    private final ControlPlane plane;
    private final Map<String, Running> byId = new HashMap<>();
    private final Map<String, Pod> byName = new HashMap<>();
    private final Set<String> held = new HashSet<>();

    Kubelet(PodTestCase test, ControlPlane plane) {
        this.test = test;
        this.plane = plane;
    }

    /** Returns the newest pod with this name. */
    synchronized Pod pod(String name) {
        return java.util.Objects.requireNonNull(byName.get(name), name);
    }

    /** Kills a pod and keeps it down, as a broken node does. */
    synchronized void hold(String name) {
        held.add(name);
        pod(name).kill();
    }

    synchronized void release(String name) {
        held.remove(name);
    }

    /** Takes the next step for each pod. */
    synchronized void sync() throws IOException, InterruptedException {
        for (JsonPart object : plane.call("GET", API + "pods", "").at("items").list()) {
            Running running = byId.get(object.at("metadata", "uid").text());
            if (object.at("metadata").has("deletionTimestamp")) {
                delete(object, running);
            } else if (running != null) {
                watch(object, running);
            } else if (object.at("spec").has("nodeName")) {
                create(object);
            }
        }
    }

    private static String nameOf(JsonPart object) {
        return object.at("metadata", "name").text();
    }

    private static JsonPart containerOf(JsonPart object) {
        return object.at("spec", "containers").list().get(0);
    }

    private void create(JsonPart object) throws IOException {
        String id = object.at("metadata", "uid").text();
        Path files = Files.createDirectories(test.folder.resolve(id));
        if (!updateVolumes(object, files)) {
            return;
        }
        Pod pod = containerOf(object).is("image", FORMER_IMAGE)
                ? FormerRelease.last().pod(test, nameOf(object))
                : test.pod(nameOf(object));
        pod.user("1001:1001").readOnly();
        pod.env("KUBERNETES_SERVICE_HOST=" + plane.host.address).env("KUBERNETES_SERVICE_PORT=6443");
        for (JsonPart variable : containerOf(object).at("env").list()) {
            String value =
                    switch (variable.at("valueFrom", "fieldRef", "fieldPath").text()) {
                        case "metadata.name" -> nameOf(object);
                        case "status.podIP" -> pod.address;
                        default -> variable.at("value").text();
                    };
            pod.env(variable.at("name").text() + "=" + value);
        }
        for (JsonPart mount : containerOf(object).at("volumeMounts").list()) {
            // In the image, /var/run is an absolute link, which would lead out of the root before the start.
            String target = mount.at("mountPath").text().replaceFirst("^/var/run/", "/run/");
            pod.mountWritable(files.resolve(mount.at("name").text()).toRealPath(), target);
        }
        test.name(nameOf(object) + "." + object.at("spec", "subdomain").text() + ".synod.svc.cluster.local", pod);
        byId.put(id, new Running(pod, files));
        byName.put(nameOf(object), pod);
        start(object, pod);
    }

    private void start(JsonPart object, Pod pod) throws IOException {
        if (!held.contains(nameOf(object))) {
            pod.start(containerOf(object).at("command").texts().toArray(String[]::new));
        }
    }

    /** Writes the volumes. Returns false if the object of one is missing. */
    private boolean updateVolumes(JsonPart object, Path files) throws IOException {
        for (JsonPart volume : object.at("spec", "volumes").list()) {
            Path folder = files.resolve(volume.at("name").text());
            if (!Files.exists(folder)) {
                createVolume(object, volume, folder);
            }
            boolean isSecret = volume.has("secret");
            if (isSecret || volume.has("configMap")) {
                String path = isSecret
                        ? "secrets/" + volume.at("secret", "secretName").text()
                        : "configmaps/" + volume.at("configMap", "name").text();
                JsonPart source = plane.call("GET", API + path, "");
                if (!source.has("data")) {
                    return false;
                }
                for (Map.Entry<String, String> entry : source.at("data").map().entrySet()) {
                    byte[] content = isSecret
                            ? Base64.getDecoder().decode(entry.getValue())
                            : entry.getValue().getBytes(StandardCharsets.UTF_8);
                    Files.move(
                            Files.write(folder.resolve(".next"), content),
                            folder.resolve(entry.getKey()),
                            StandardCopyOption.ATOMIC_MOVE);
                }
            }
        }
        return true;
    }

    private void createVolume(JsonPart object, JsonPart volume, Path folder) throws IOException {
        if (volume.has("persistentVolumeClaim")) {
            String claim = volume.at("persistentVolumeClaim", "claimName").text();
            Files.createSymbolicLink(folder, Files.createDirectories(test.folder.resolve(claim)));
        } else {
            Files.createDirectory(folder);
        }
        Files.setAttribute(folder, "unix:uid", 1001);
        if (volume.has("projected")) {
            String account = object.at("spec", "serviceAccountName").text();
            JsonPart token = plane.call("POST", API + "serviceaccounts/" + account + "/token", "{\"spec\":{}}");
            Files.writeString(
                    folder.resolve("token"), token.at("status", "token").text());
            Files.writeString(folder.resolve("namespace"), "synod");
            Files.copy(plane.authority(), folder.resolve("ca.crt"));
        }
    }

    private void watch(JsonPart object, Running running) throws IOException, InterruptedException {
        updateVolumes(object, running.files);
        Pod pod = running.pod;
        String phase = "Running";
        boolean isReady = false;
        if (pod.isRunning()) {
            String path =
                    containerOf(object).at("readinessProbe", "httpGet", "path").text();
            // The probe runs outside the pod, which can end at any time.
            String probe = "exec 3<>/dev/tcp/" + pod.address + "/8080; printf 'GET " + path
                    + " HTTP/1.0\\r\\n\\r\\n' >&3; read -t 2 _ status _ <&3; test $status = 200";
            isReady = !path.isEmpty() && plane.exec(probe).code() == 0;
        } else if (object.at("spec").is("restartPolicy", "Never")) {
            phase = pod.awaitEnd().code() == 0 ? "Succeeded" : "Failed";
        } else {
            start(object, pod);
        }
        String status = "{\"status\":{\"phase\":\"" + phase + "\",\"podIP\":\"" + pod.address
                + "\",\"conditions\":[{\"type\":\"Ready\",\"status\":\"" + (isReady ? "True" : "False") + "\"}]}}";
        if (!status.equals(running.status)) {
            running.status = status;
            plane.call("PATCH", API + "pods/" + nameOf(object) + "/status", status);
        }
    }

    private void delete(JsonPart object, @Nullable Running running) throws IOException {
        if (running == null || !running.pod.isRunning()) {
            String id = object.at("metadata", "uid").text();
            plane.call(
                    "DELETE",
                    API + "pods/" + nameOf(object),
                    "{\"gracePeriodSeconds\":0,\"preconditions\":{\"uid\":\"" + id + "\"}}");
        } else if (running.preStop == null) {
            String command = containerOf(object).at("lifecycle", "preStop", "exec", "command").texts().stream()
                    .collect(Collectors.joining(" "));
            running.preStop = running.pod.spawn(command, preStopLog(nameOf(object)));
        } else if (!running.preStop.isAlive() && !running.isTerminated) {
            running.isTerminated = true;
            running.pod.terminate();
        }
    }

    /** Returns the file with the output of the last preStop of a pod. */
    Path preStopLog(String name) {
        return test.folder.resolve(name + "-preStop.log");
    }
}
