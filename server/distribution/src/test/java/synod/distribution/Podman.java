package synod.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** A real container engine without images, in namespaces of its own. Scripts call it {@code docker}, as the manual does. */
final class Podman {
    private final PodTestCase test;
    private final Path folder;
    private final String group;
    private final Process holder;

    Podman(PodTestCase test) throws IOException {
        assumeTrue(Files.exists(Path.of("/usr/bin/podman")), "needs Podman");
        this.test = test;
        this.folder = Files.createDirectories(test.folder.resolve("podman"));
        this.group = "synod-" + test.folder.getFileName();
        Path log = folder.resolve("log");
        String script = PodTestCase.RESOURCES + "/machine/podman.sh";
        this.holder = new ProcessBuilder(test.pod("engine")
                        .inNetwork(
                                "unshare",
                                "--mount",
                                "--pid",
                                "--fork",
                                "--mount-proc",
                                "bash",
                                script,
                                folder.toString(),
                                group))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        test.await("Podman", () -> !holder.isAlive() || Files.exists(folder.resolve("bin/docker")));
        assertThat(holder.isAlive()).as(Files.readString(log)).isTrue();
    }

    /** Runs a script of bash in the folder of the release. {@code $IMAGE} is the name of the image, and {@code $HOME} a free folder. */
    Pod.Result exec(String script) throws IOException, InterruptedException {
        Path output = Files.createTempFile(folder, "exec", ".log");
        String first = Long.toString(holder.children().findFirst().orElseThrow().pid());
        ProcessBuilder builder = new ProcessBuilder(
                        "nsenter",
                        "--target",
                        first,
                        "--all",
                        "env",
                        "-C",
                        test.release.files.toString(),
                        "bash",
                        "-ec",
                        script)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().clear();
        builder.environment().put("PATH", folder + "/bin:/usr/sbin:/usr/bin");
        builder.environment().put("HOME", folder.toString());
        builder.environment().put("TMPDIR", folder.toString());
        builder.environment().put("IMAGE", "synod:" + test.release.contents.version());
        Process running = builder.start();
        running.getOutputStream().close();
        boolean hasEnded = running.waitFor(2 * PodTestCase.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        running.destroyForcibly();
        assertThat(hasEnded).as("%s: %s", script, Files.readString(output)).isTrue();
        return new Pod.Result(running.exitValue(), Files.readString(output));
    }

    /** Runs a script that must succeed, and returns its output. */
    String succeed(String script) throws IOException, InterruptedException {
        Pod.Result result = exec(script);
        if (result.code() != 0) {
            String logs = exec("docker ps --all; for id in $(docker ps -aq); do docker logs --tail 50 $id; done")
                    .output();
            throw new AssertionError(script + ": " + result + "\n" + logs);
        }
        return result.output();
    }

    /** Removes the containers and their control groups, and ends the namespaces. */
    void remove() throws IOException, InterruptedException {
        try {
            succeed("docker rm --all --force --time 0");
            String script = "bash " + PodTestCase.RESOURCES + "/machine/remove-groups.sh " + group;
            test.await("the end of Podman's monitors", () -> exec(script).code() == 0);
        } finally {
            holder.getOutputStream().close();
            holder.onExit().join();
            // JUnit would warn about each link in the layers.
            BuiltRelease.run("rm", "-rf", folder.resolve("lib").toString());
        }
    }
}
