package synod.it.differential;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Allowed differences from Apache ZooKeeper, from the file {@code differential-allowed.txt}. Each line has four parts,
 * separated by bars. The first is the number of servers: {@code all}, {@code x1} for standalone or {@code x3} for three
 * servers. The second is the scene. The third is the name of the step; a star at the end matches one or more steps. The last
 * is the reason. Every step that a line names must really differ.
 */
final class AllowedDifferences {
    private static final String RESOURCE = "/differential-allowed.txt";

    private final List<Entry> lines;

    private AllowedDifferences(List<Entry> lines) {
        this.lines = lines;
    }

    record Entry(String where, String scene, String step, String reason) {
        boolean names(int size, String inScene, String name) {
            return (where.equals("all") || where.equals("x" + size))
                    && scene.equals(inScene)
                    && (step.endsWith("*") ? name.startsWith(step.substring(0, step.length() - 1)) : name.equals(step));
        }
    }

    static AllowedDifferences read() throws IOException {
        List<Entry> lines = new ArrayList<>();
        try (InputStream file = AllowedDifferences.class.getResourceAsStream(RESOURCE)) {
            String text = new String(Objects.requireNonNull(file).readAllBytes(), StandardCharsets.UTF_8);
            for (String line : text.lines().toList()) {
                if (line.isBlank() || line.startsWith("#")) {
                    continue;
                }
                String[] parts = line.split(" \\| ", -1);
                if (parts.length != 4 || !List.of("all", "x1", "x3").contains(parts[0])) {
                    throw new IllegalStateException(RESOURCE + ": '" + line + "' has not the four parts");
                }
                lines.add(new Entry(parts[0], parts[1], parts[2], parts[3]));
            }
        }
        return new AllowedDifferences(lines);
    }

    List<Entry> lines() {
        return lines;
    }

    boolean names(int size, Scene scene, Step step) {
        return lines.stream().anyMatch(line -> line.names(size, scene.name(), step.name()));
    }
}
