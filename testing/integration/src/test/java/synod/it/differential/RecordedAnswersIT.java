package synod.it.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.Shape;

/**
 * Compares a single Synod server with recorded answers of Apache ZooKeeper. {@link DifferentialIT} compares more scenes, and
 * runs both products.
 */
@ExtendWith(ClusterLogs.class)
@Tag("full")
class RecordedAnswersIT {
    private static final List<Scene> SCENES = Scenes.recorded();

    @Test
    void synodAnswersAsRecorded() throws IOException {
        compare(DifferentialIT.AS_THE_REFERENCE);
    }

    @Test
    void synodWithoutFlowControlAnswersAsRecorded() throws IOException {
        List<String> settings = new ArrayList<>(DifferentialIT.AS_THE_REFERENCE);
        settings.add("synod.flow=off");
        compare(settings);
    }

    private static void compare(List<String> settings) throws IOException {
        Recording recording = Recording.read();
        try (Cluster tested = Cluster.start(new Shape(Product.SYNOD, 1), 500, settings)) {
            Comparison comparison = new Comparison(1, recording::answers, tested);
            for (Scene scene : SCENES) {
                comparison.play(scene);
            }
            comparison.assertSame();
        }
    }

    /** Checks that the file still contains the answers of Apache ZooKeeper. With -Dsynod.rewrite=true it writes the file. */
    @Test
    void apacheAnswersAsRecorded() throws IOException {
        try (Cluster apache =
                Cluster.start(new Shape(Product.APACHE, 1), 500, List.of(), DifferentialIT.REFERENCE_OPTIONS)) {
            String text = Recording.of(apache, SCENES).text(SCENES);
            if (Boolean.getBoolean("synod.rewrite")) {
                Files.createDirectories(Recording.FILE.getParent());
                Files.writeString(Recording.FILE, text);
            }
            assertThat(Recording.FILE).hasContent(text);
        }
    }
}
