package synod.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import synod.kernel.JsonPart;
import synod.server.json.JsonReader;

/** The real API server, controllers and scheduler of Kubernetes, in the network of one pod. */
final class ControlPlane implements AutoCloseable {
    /** {@code .ci/install kubernetes} puts them there. */
    static final Path PROGRAMS = BuiltRelease.PROJECT.resolve("server/distribution/target/kubernetes/bin");

    final Pod host;
    private final Path folder;
    private final Process process;

    ControlPlane(Pod host, Path folder) throws IOException {
        this.host = host;
        this.folder = Files.createDirectories(folder);
        this.process = program(
                        folder.resolve("plane.log"),
                        "bash",
                        PodTestCase.RESOURCES + "/machine/control-plane.sh",
                        folder.toString(),
                        host.address)
                .start();
    }

    private ProcessBuilder program(Path output, String... command) {
        ProcessBuilder builder = new ProcessBuilder(host.inNetwork(command))
                .directory(BuiltRelease.PROJECT.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().clear();
        builder.environment().put("PATH", PROGRAMS + ":/usr/sbin:/usr/bin");
        builder.environment().put("HOME", folder.toString());
        builder.environment().put("KUBECONFIG", folder.resolve("kubeconfig").toString());
        return builder;
    }

    boolean isReady() throws IOException {
        assertThat(process.isAlive())
                .as(Files.readString(folder.resolve("plane.log")))
                .isTrue();
        return Files.exists(folder.resolve("api.socket"));
    }

    Path authority() {
        return folder.resolve("certificates/apiserver.crt");
    }

    /** Runs a script with helm and kubectl, in the folder of the project. */
    Pod.Result exec(String script) throws IOException, InterruptedException {
        Path output = Files.createTempFile(folder, "exec", ".log");
        Process running = program(output, "bash", "-ec", script).start();
        boolean hasEnded = running.waitFor(2 * PodTestCase.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        running.destroyForcibly();
        assertThat(hasEnded).as("%s: %s", script, Files.readString(output)).isTrue();
        return new Pod.Result(running.exitValue(), Files.readString(output));
    }

    /** Sends a request to the API server, and returns its object, which is a Status after a refusal. */
    JsonPart call(String method, String path, String body) throws IOException {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
        try (SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(folder.resolve("api.socket")))) {
            Channels.newOutputStream(socket)
                    .write((method + " " + path + " HTTP/1.0\r\nHost: localhost\r\nContent-Type: " + type
                                    + "\r\nContent-Length: " + bytes.length + "\r\n\r\n" + body)
                            .getBytes(StandardCharsets.UTF_8));
            String answer = new String(Channels.newInputStream(socket).readAllBytes(), StandardCharsets.UTF_8);
            return new JsonPart(JsonReader.parse(answer.substring(answer.indexOf("\r\n\r\n"))));
        }
    }

    @Override
    public void close() throws IOException {
        process.getOutputStream().close();
        process.onExit().join();
    }
}
