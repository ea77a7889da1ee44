package synod.it.differential;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import synod.testkit.Cluster;

/**
 * Recorded answers of a single Apache ZooKeeper server. A test compares Synod with them without starting Apache ZooKeeper.
 *
 * <p>In the file, a line {@code == NAME} starts a scene. Each step of the scene has a line with its name and an indented line
 * with the answer and the events of all sessions, as {@link SceneRun} returns them.
 */
final class Recording {
    /** The folder names the version of Apache ZooKeeper in the root {@code pom.xml}. */
    static final Path FILE = Path.of("src", "test", "resources", "apache-3.9.6", "answers.txt");

    private static final String SCENE = "== ";
    private static final String ANSWER = "    ";

    private final Map<String, List<String>> answers = new LinkedHashMap<>();

    private Recording() {}

    /** Runs these scenes on a cluster. */
    static Recording of(Cluster cluster, List<Scene> scenes) throws IOException {
        Recording recording = new Recording();
        for (Scene scene : scenes) {
            try (SceneRun run = new SceneRun(cluster, scene)) {
                recording.answers.put(scene.name(), run.perform());
            }
        }
        return recording;
    }

    /** Reads the file. */
    static Recording read() throws IOException {
        Recording recording = new Recording();
        List<String> current = new ArrayList<>();
        for (String line : Files.readAllLines(FILE, StandardCharsets.UTF_8)) {
            if (line.startsWith(SCENE)) {
                current = new ArrayList<>();
                recording.answers.put(line.substring(SCENE.length()), current);
            } else if (line.startsWith(ANSWER)) {
                current.add(line.substring(ANSWER.length()));
            }
        }
        return recording;
    }

    /** Returns one answer for each step, or an empty list if the scene is not recorded. */
    List<String> answers(Scene scene) {
        return answers.getOrDefault(scene.name(), List.of());
    }

    /** Returns the text of the file. */
    String text(List<Scene> scenes) {
        StringBuilder text = new StringBuilder();
        for (Scene scene : scenes) {
            text.append(SCENE).append(scene.name()).append('\n');
            List<String> own = answers(scene);
            for (int i = 0; i < own.size(); i++) {
                text.append(scene.steps().get(i).name()).append('\n');
                text.append(ANSWER).append(own.get(i)).append('\n');
            }
        }
        return text.toString();
    }
}
