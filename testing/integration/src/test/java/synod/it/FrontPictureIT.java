package synod.it;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.JavaCommand;
import synod.testkit.Product;
import synod.testkit.Shape;

/** Runs the commands in the picture of the quick start, and compares their output with it. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
final class FrontPictureIT {
    private static final Pattern LINE = Pattern.compile("<text [^>]*>([^#<][^<]*)</text>");

    @Test
    void pictureShowsARealRun() throws Exception {
        List<String> lines = LINE.matcher(Files.readString(Path.of("../../docs/at-work.svg")))
                .results()
                .map(line -> line.group(1))
                .toList();
        assertThat(lines).anyMatch(line -> line.startsWith("$ kill -9"));
        try (Cluster cluster = Cluster.start(new Shape(Product.SYNOD, 3))) {
            for (int i = 0; i < lines.size(); i++) {
                String command = lines.get(i);
                List<String> shown = comparable(lines.stream().skip(i + 1L).takeWhile(line -> !line.startsWith("$ ")));
                if (command.startsWith("$ kill -9")) {
                    cluster.awaitLeader().kill();
                    cluster.awaitLeader();
                } else if (command.equals("$ bin/synod status")) {
                    // A follower may be behind for a moment.
                    await().untilAsserted(
                                    () -> assertThat(run(cluster, command)).isEqualTo(shown));
                } else if (command.startsWith("$ ")) {
                    assertThat(run(cluster, command)).isEqualTo(shown);
                }
            }
        }
    }

    private static List<String> run(Cluster cluster, String command) throws Exception {
        List<String> words = new ArrayList<>(JavaCommand.of("-Xmx128m", "synod.cli.Main"));
        words.addAll(List.of(command.substring("$ bin/synod ".length()).split(" ", -1)));
        ProcessBuilder builder = new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().put("SYNOD_SERVER", cluster.connectString());
        Process process = builder.start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return comparable(output.lines());
    }

    /** Removes the parts that differ between runs: ports, zxids, releases, and the place of the leader. */
    private static List<String> comparable(Stream<String> lines) {
        return lines.map(line -> line.replaceAll(":[0-9]+|0x[0-9a-f]+|(?<= )\\d+\\.\\d+\\.\\d+\\S*$", "#")
                        .replaceAll(" +", " ")
                        .strip())
                .sorted()
                .toList();
    }
}
