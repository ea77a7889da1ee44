package synod.it.chart;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.it.browser.ConsoleServers;
import synod.server.files.ShellWord;
import synod.server.http.AdminRole;
import synod.testkit.Await;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Http;
import synod.testkit.JavaCommand;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Runs the manual's rclone recipe and the commands of the chart's CronJob against a local S3 server, and restores from each upload. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
final class OffSiteBackupIT {
    private static final Path PROGRAMS = Path.of("target/s3/bin").toAbsolutePath();
    private static final Path PAGE = Path.of("../../docs/operate/backup.md");
    private static final String REGION = "eu-central-1";

    @TempDir
    Path folder;

    private @Nullable Process s3;

    @BeforeEach
    void startS3() throws Exception {
        Assumptions.assumeTrue(
                Files.exists(PROGRAMS.resolve("weed")), "skipped: '.ci/install s3' installs rclone and SeaweedFS");
        Files.writeString(folder.resolve("s3.json"), """
        {"identities": [{"name": "test", "actions": ["Admin"], "credentials": [{"accessKey": "ACCESS-KEY", "secretKey": "SECRET-KEY"}]}]}
        """);
        int port = Ports.free();
        List<String> command = new ArrayList<>(List.of(
                PROGRAMS.resolve("weed").toString(),
                "-logtostderr",
                "server",
                "-dir=.",
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=16",
                "-volume.max=50",
                "-s3",
                "-s3.config=s3.json",
                "-s3.port.iceberg=0"));
        for (String part : List.of("master", "volume", "filer", "s3")) {
            command.add("-" + part + ".port=" + (part.equals("s3") ? port : Ports.free()));
            command.add("-" + part + ".port.grpc=" + Ports.free());
        }
        s3 = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("s3.log").toFile())
                .start();
        Files.writeString(
                folder.resolve("rclone.conf"),
                block("ini", "[offsite]")
                        .replaceFirst("endpoint = .*", "endpoint = http://127.0.0.1:" + port)
                        .replace("REGION", REGION));
        assertThat(folder.resolve("rclone.conf"))
                .as("rclone would otherwise call AWS")
                .content()
                .contains("127.0.0.1");
        Path synod = Files.writeString(
                folder.resolve("synod"),
                "#!/bin/sh\nexec '" + String.join("' '", JavaCommand.ofSynod()) + "' \"$@\"\n");
        assertThat(synod.toFile().setExecutable(true)).isTrue();
        Await.await("the S3 server")
                .untilAsserted(() ->
                        shell("rclone mkdir offsite:my-bucket --config rclone.conf --retries 1 --low-level-retries 1"));
    }

    @AfterEach
    void stopS3() throws InterruptedException {
        if (s3 != null) {
            s3.destroyForcibly().waitFor();
        }
    }

    @Test
    void scheduledBackupSurvivesTheLossOfAllServers() throws Exception {
        Path backups = Files.createDirectory(folder.resolve("backups"));
        try (ConsoleServers servers = startWithData()) {
            servers.first().stop();
            servers.first().configure("synod.backup.dir=" + backups);
            servers.first().start();
            Await.until(() -> servers.first().countInLog("saved the backup") > 0);
        }
        Files.writeString(backups.resolve("half.backup.unfinished"), "not yet");
        String upload = cronCommand();
        uploadAndCheckRequests(upload);
        // A replaced server has an empty directory, and must not delete the uploads.
        shell(upload + "rm backups/*\n" + upload);
        restoreAndCheck();
    }

    @Test
    void jobOfTheChartSkipsADeadServer() throws Exception {
        JsonNode pod = RenderedChart.of(block("yaml", "backup:"))
                .object("CronJob", "synod-backup")
                .at("/spec/jobTemplate/spec/template/spec");
        Files.createDirectory(folder.resolve("backups"));
        try (ConsoleServers servers = startWithData()) {
            String token = servers.token("chart", AdminRole.ADMIN);
            String admin = servers.address(servers.first());
            Files.writeString(folder.resolve("token"), token);
            Await.until(() ->
                    Http.at(admin).as("Bearer " + token).get("/api/v1/now").statusCode() == 200);
            String save = commandOf(pod.at("/initContainers/0")) + " 127.0.0.1:" + Ports.free();
            shell("! " + save);
            shell(save + " " + admin);
        }
        uploadAndCheckRequests(commandOf(pod.at("/containers/0")));
        restoreAndCheck();
    }

    @Test
    void expiredBackupOfAFormerLeaderIsNotUploadedAgain() throws Exception {
        shell("mkdir backups; echo old >backups/old.backup\n" + cronCommand());
        // This is the effect of the shortest lifecycle rule, which is one day.
        shell(
                "touch -d '25 hours ago' backups/old.backup; rclone deletefile offsite:my-bucket/synod/old.backup --config rclone.conf");
        shell("echo late >backups/late.backup; touch -d '23 hours ago' backups/late.backup\n" + cronCommand());

        assertThat(shell("rclone lsf offsite:my-bucket/synod --config rclone.conf"))
                .isEqualTo("late.backup\n");
    }

    private static String cronCommand() throws IOException {
        return block("cron", "rclone copy").split(" synod ", 2)[1].replace("/var/backups/synod", "backups");
    }

    /** SeaweedFS accepts two things that AWS rejects: a signature for another region, and CreateBucket without a location. */
    private void uploadAndCheckRequests(String command) throws IOException, InterruptedException {
        String requests = shell(command.strip() + " -vv --dump auth 2>&1");
        assertThat(requests.lines().filter(line -> line.startsWith("Authorization:")))
                .isNotEmpty()
                .allMatch(line -> line.contains("/" + REGION + "/s3/"));
        assertThat(requests).contains("PUT /my-bucket/synod/").doesNotContain("PUT /my-bucket HTTP");
    }

    private ConsoleServers startWithData() throws Exception {
        ConsoleServers servers = new ConsoleServers(folder, 1);
        shell("synod create /kept precious --server " + servers.first().address());
        return servers;
    }

    private void restoreAndCheck() throws Exception {
        String[] steps = block("sh", "rclone lsl").split("\n", 2);
        String listed = shell(steps[0]).strip();
        assertThat(listed).hasLineCount(1).endsWith(".backup");
        shell(steps[1].replace("NAME", listed.substring(listed.lastIndexOf(' ') + 1)));
        try (Cluster restored = Cluster.prepare(new Shape(Product.SYNOD, 3), List.of())) {
            for (ServerProcess server : restored.servers()) {
                shell("synod seed --from monday.backup --data-dir "
                        + ShellWord.of(
                                server.folder().resolve("data").toAbsolutePath().toString()));
            }
            assertThat(shell("synod get /kept --server "
                            + restored.startAndWait().connectString()))
                    .contains("precious");
        }
    }

    private static String commandOf(JsonNode container) {
        List<String> words = new ArrayList<>();
        container
                .at("/command")
                .forEach(word -> words.add(ShellWord.of(word.asText().replace("/backups", "backups"))));
        return String.join(" ", words);
    }

    private static String block(String language, String part) throws IOException {
        return Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(Files.readString(PAGE))
                .results()
                .map(match -> match.group(1))
                .filter(text -> text.contains(part))
                .findFirst()
                .orElseThrow();
    }

    /** Runs commands that must succeed. Their files in {@code /etc} are in the working directory. */
    private String shell(String script) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("bash", "-ec", script.replaceAll("/etc/[a-z-]+/", ""))
                .directory(folder.toFile())
                .redirectError(folder.resolve("err").toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("AWS_") || name.startsWith("RCLONE_"));
        builder.environment().put("PATH", folder + ":" + PROGRAMS + ":" + System.getenv("PATH"));
        Process process = builder.start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor())
                .as("%s: %s", script, Files.readString(folder.resolve("err")))
                .isZero();
        return out;
    }
}
