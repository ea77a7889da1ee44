package synod.it.chart;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import synod.testkit.Await;
import synod.testkit.Cluster;
import synod.testkit.Http;
import synod.testkit.JavaCommand;
import synod.testkit.Ports;

/**
 * Does the work of Kubernetes and Helm for rendered objects. A pod is a process with the rendered command and environment.
 * Its mounts are folders, whose paths replace the mount paths in all texts. Each start of a pod gets a new loopback address,
 * and a hosts file is the DNS. The {@code PATH} has only {@code bash} and {@code synod}.
 */
final class LocalPods implements AutoCloseable {
    /** A running pod. */
    private record Pod(Process process, String address, JsonNode template) {}

    final int clientPort = Ports.free();
    final int adminPort = Ports.free();

    /** Secrets that the operator has created, by name. */
    final Map<String, Map<String, String>> secrets = new HashMap<>();

    final int peerPort = Ports.free();
    private final Path folder;
    private final String common;
    private final SortedMap<Integer, Pod> pods = new TreeMap<>();
    private final List<ProcessHandle> started = new ArrayList<>();
    private RenderedChart chart;
    private int addresses = 1;

    /** @param values values for all revisions of the release */
    LocalPods(Path folder, String values) throws IOException {
        this.folder = folder;
        this.common =
                values + "\nports: {client: " + clientPort + ", admin: " + adminPort + ", peer: " + peerPort + "}\n";
        this.chart = RenderedChart.of(common);
        // Only the installation creates the token.
        byte[] token = Base64.getDecoder()
                .decode(chart.object("Secret", "synod-admin").at("/data/token").asText());
        secrets.put("synod-admin", Map.of("token", new String(token, StandardCharsets.UTF_8)));
        Path bin = Files.createDirectories(folder.resolve("bin"));
        Files.copy(Path.of("/bin/bash"), bin.resolve("bash"));
        List<String> java =
                JavaCommand.of("-Xmx128m", "-Djdk.net.hosts.file=" + folder.resolve("hosts"), "synod.cli.Main");
        // All pods share one network here, so a server must not listen on all addresses.
        Files.writeString(bin.resolve("synod"), """
                #!/bin/bash
                if [ "$1" = server ]; then
                  printf '%%s\\n' quorumListenOnAllIPs=false clientPortAddress=$POD_IP admin.serverAddress=$POD_IP >>"$2"
                fi
                exec '%s' "$@"
                """.formatted(String.join("' '", java)));
        assertThat(bin.resolve("synod").toFile().setExecutable(true)).isTrue();
    }

    RenderedChart render(String values) throws IOException {
        return RenderedChart.of(common + values);
    }

    /** Runs the hook and applies the objects, as {@code helm upgrade --wait} does. */
    void upgrade(String values) throws Exception {
        RenderedChart next = render(values);
        assertThat(await(startHook(next))).as(logs()).isZero();
        apply(next);
    }

    /** Starts the hook of a new revision. It sees the ConfigMap of the present one. */
    Process startHook(RenderedChart next) throws IOException {
        return start("hook", next.object("Job", "synod-shrink").at("/spec/template"), "");
    }

    int await(Process process) throws InterruptedException {
        assertThat(process.waitFor(Cluster.MAX_WAIT.toSeconds() * 2, TimeUnit.SECONDS))
                .as(logs())
                .isTrue();
        return process.exitValue();
    }

    /** Changes the pods as the controller of a StatefulSet does, and waits until all are ready. */
    void apply(RenderedChart next) throws Exception {
        chart = next;
        int replicas = chart.servers().at("/spec/replicas").asInt();
        JsonNode template = chart.servers().at("/spec/template");
        for (int ordinal : List.copyOf(pods.tailMap(replicas).keySet())) {
            delete(ordinal);
        }
        for (int ordinal = 0; ordinal < replicas; ordinal++) {
            if (pods.containsKey(ordinal)) {
                mount("synod-" + ordinal, pod(ordinal).template);
            } else {
                create(ordinal);
            }
        }
        pods.keySet().forEach(this::awaitReady);
        for (int ordinal = replicas - 1; ordinal >= 0; ordinal--) {
            if (!pod(ordinal).template.equals(template)) {
                delete(ordinal);
                create(ordinal);
                awaitReady(ordinal);
            }
        }
    }

    private Pod pod(int ordinal) {
        Pod pod = pods.get(ordinal);
        if (pod == null) {
            throw new AssertionError("there is no pod " + ordinal);
        }
        return pod;
    }

    String address(int ordinal) {
        return pod(ordinal).address;
    }

    List<Long> processIds() {
        return pods.values().stream().map(pod -> pod.process.pid()).toList();
    }

    void create(int ordinal) throws IOException {
        String address = "127.0.0." + ++addresses;
        JsonNode template = chart.servers().at("/spec/template");
        pods.put(ordinal, new Pod(start("synod-" + ordinal, template, address), address, template));
        publishNames();
    }

    /** Starts the command that precedes the SIGTERM of a deleted pod. */
    Process startPreStop(int ordinal) throws IOException {
        Pod pod = pod(ordinal);
        return run("synod-" + ordinal, pod.template, pod.address, "/lifecycle/preStop/exec/command");
    }

    /** Ends a pod as the failure of its node does. */
    void crash(int ordinal) throws IOException {
        kill(pod(ordinal).process.toHandle());
        pods.remove(ordinal);
        publishNames();
    }

    /** Runs preStop, sends SIGTERM, and requires the end within the grace period. */
    void delete(int ordinal) throws Exception {
        Pod pod = pod(ordinal);
        assertThat(await(startPreStop(ordinal))).as(logs()).isZero();
        List<ProcessHandle> others = pod.process.descendants().toList();
        pod.process.destroy();
        assertThat(pod.process.waitFor(
                        pod.template.at("/spec/terminationGracePeriodSeconds").asInt(), TimeUnit.SECONDS))
                .as(logs())
                .isTrue();
        others.forEach(ProcessHandle::destroyForcibly);
        pods.remove(ordinal);
        publishNames();
    }

    private void publishNames() throws IOException {
        String service = chart.servers().at("/spec/serviceName").asText();
        StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
        pods.forEach((ordinal, pod) ->
                hosts.append(pod.address + " synod-" + ordinal + "." + service + ".synod.svc.cluster.local\n"));
        replace(folder.resolve("hosts"), hosts.toString());
    }

    private static void replace(Path file, String text) throws IOException {
        Files.move(Files.writeString(Path.of(file + ".new"), text), file, StandardCopyOption.ATOMIC_MOVE);
    }

    private Process start(String name, JsonNode template, String address) throws IOException {
        mount(name, template);
        return run(name, template, address, "/command");
    }

    /** Runs the command at a JSON pointer of the container. */
    private Process run(String name, JsonNode template, String address, String pointer) throws IOException {
        JsonNode container = template.at("/spec/containers/0");
        List<String> command = new ArrayList<>();
        container.at(pointer).forEach(word -> command.add(local(name, word.asText())));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        folder.resolve(name + ".log").toFile()));
        builder.environment().clear();
        builder.environment().put("PATH", folder.resolve("bin").toString());
        Map<String, String> fields = Map.of("metadata.name", name, "status.podIP", address);
        for (JsonNode variable : container.at("/env")) {
            String field = variable.at("/valueFrom/fieldRef/fieldPath").asText();
            builder.environment()
                    .put(
                            variable.at("/name").asText(),
                            fields.getOrDefault(field, variable.at("/value").asText()));
        }
        Process process = builder.start();
        started.add(process.toHandle());
        return process;
    }

    /** Returns a text with the folders of a pod in place of the paths in its container. */
    private String local(String pod, String text) {
        return Pattern.compile("/(data|tmp|etc/synod-[a-z]+)\\b")
                .matcher(text)
                .replaceAll(path -> Matcher.quoteReplacement(folder.resolve(pod) + path.group()));
    }

    private void mount(String pod, JsonNode template) throws IOException {
        for (JsonNode mount : template.at("/spec/containers/0/volumeMounts")) {
            Path target = Files.createDirectories(
                    Path.of(local(pod, mount.at("/mountPath").asText())));
            for (JsonNode volume : template.at("/spec/volumes")) {
                if (volume.at("/name").equals(mount.at("/name"))) {
                    for (Map.Entry<String, String> file : content(pod, volume).entrySet()) {
                        replace(target.resolve(file.getKey()), file.getValue());
                    }
                }
            }
        }
    }

    private Map<String, String> content(String pod, JsonNode volume) {
        Map<String, String> files = new HashMap<>(
                secrets.getOrDefault(volume.at("/secret/secretName").asText(), Map.of()));
        if (volume.has("configMap")) {
            chart.object("ConfigMap", volume.at("/configMap/name").asText())
                    .at("/data")
                    .fields()
                    .forEachRemaining(file ->
                            files.put(file.getKey(), local(pod, file.getValue().asText())));
        }
        return files;
    }

    /** Sends a rendered probe, such as {@code livenessProbe}. */
    boolean passes(int ordinal, String probe) {
        JsonNode container = pod(ordinal).template.at("/spec/containers/0");
        JsonNode request = container.at("/" + probe + "/httpGet");
        for (JsonNode port : container.at("/ports")) {
            if (port.at("/name").equals(request.at("/port"))) {
                try {
                    return get(
                                            ordinal,
                                            port.at("/containerPort").asInt(),
                                            request.at("/path").asText())
                                    .statusCode()
                            == 200;
                } catch (IOException e) {
                    return false;
                }
            }
        }
        throw new AssertionError(probe + " names no port of the container");
    }

    HttpResponse<String> get(int ordinal, int port, String path) throws IOException {
        return Http.at(address(ordinal) + ":" + port).get(path);
    }

    void awaitReady(int ordinal) {
        try {
            Await.await()
                    .until(() -> !pod(ordinal).process.isAlive()
                            || (passes(ordinal, "startupProbe") && passes(ordinal, "readinessProbe")));
        } catch (ConditionTimeoutException e) {
            throw new AssertionError("pod " + ordinal + " is not ready" + logs(), e);
        }
        assertThat(passes(ordinal, "livenessProbe")).as(logs()).isTrue();
    }

    /** Runs a command in a pod, as {@code kubectl exec} does, and returns its output. */
    String exec(int ordinal, String script) throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder("bash", "-ec", local("synod-" + ordinal, script)).redirectErrorStream(true);
        builder.environment().put("PATH", folder.resolve("bin").toString());
        for (JsonNode variable : pod(ordinal).template.at("/spec/containers/0/env")) {
            builder.environment()
                    .put(variable.at("/name").asText(), variable.at("/value").asText());
        }
        Process process = builder.start();
        started.add(process.toHandle());
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(await(process)).as("%s: %s", script, output).isZero();
        return output;
    }

    String log(String name) {
        try {
            Path file = folder.resolve(name + ".log");
            return Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the ends of all logs. */
    String logs() {
        return Stream.of("hook", "synod-0", "synod-1", "synod-2", "synod-3", "synod-4")
                .map(name -> "\n== " + name + "\n"
                        + log(name).substring(Math.max(0, log(name).length() - 2_500)))
                .collect(Collectors.joining())
                .replace("%", "%%");
    }

    /** Ends a process with all its children at once, as the end of a container does. */
    static void kill(ProcessHandle process) {
        List<ProcessHandle> all =
                Stream.concat(Stream.of(process), process.descendants()).toList();
        all.forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }

    @Override
    public void close() {
        started.stream().filter(ProcessHandle::isAlive).forEach(LocalPods::kill);
    }
}
