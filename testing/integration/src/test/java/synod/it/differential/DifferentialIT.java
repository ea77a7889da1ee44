package synod.it.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.Shape;

/**
 * Sends the same requests to Apache ZooKeeper 3.9 and 3.10, and to each tested product, with one server and with three. Everything in the
 * replies except times must be equal. {@link AllowedDifferences} lists the exceptions.
 *
 * <p>{@code -Dsynod.it.scripts=N} runs N random scripts instead of a few. {@code -Dsynod.it.scenes=TEXT} runs only the scenes
 * whose names start with the text. {@code -Dsynod.it.releases=3.10} compares with only one release.
 */
@Tag("full")
@ParameterizedClass
@MethodSource("comparisons")
@ExtendWith(ClusterLogs.class)
class DifferentialIT {
    private static final int SCRIPTS = Integer.getInteger("synod.it.scripts", 5);
    private static final int LENGTH = 400;
    private static final String SCENES = System.getProperty("synod.it.scenes", "");

    /** Each server would remove empty containers at its own times, which changes zxids in the middle of a scene. */
    private static final String NO_CONTAINER_CHECKS = "znode.container.checkIntervalMs=86400000";

    /** Also disables the events that only Synod sends after a reconnect. {@code MissedEventsIT} tests them. */
    static final List<String> AS_THE_REFERENCE = List.of(NO_CONTAINER_CHECKS, "synod.keptChanges=0");

    /** ZooKeeper reads this setting only as a system property. */
    static final List<String> REFERENCE_OPTIONS = List.of("-D" + NO_CONTAINER_CHECKS);

    private static final List<String> EXTENDED =
            List.of("-Dzookeeper.extendedTypesEnabled=true", "-Dzookeeper.enforceQuota=true");

    /** Expected error codes of each operation, except those for a lost session or leader. */
    private static final List<String> ANSWERS = Stream.of(
                    codes("create", 0, -5, -6, -8, -101, -102, -108, -110, -114),
                    codes("create2", 0, -5, -8, -101, -102, -108, -110, -114),
                    codes("createContainer", 0, -5, -8, -101, -102, -108, -110),
                    codes("createTTL", -6, -8),
                    codes("delete", 0, -5, -8, -101, -102, -103, -111),
                    codes("exists", 0, -5, -8, -101, -102),
                    codes("getData", 0, -5, -101, -102),
                    codes("setData", 0, -5, -8, -101, -102, -103),
                    codes("getACL", 0, -5, -101, -102),
                    codes("setACL", 0, -5, -8, -101, -102, -103, -114),
                    codes("getChildren", 0, -5, -101, -102),
                    codes("getChildren2", 0, -5, -101, -102),
                    codes("getAllChildrenNumber", 0, -5, -101, -102),
                    codes("getEphemerals", 0, -5),
                    codes("sync", 0, -5),
                    codes("ping", 0),
                    codes("check", -6),
                    codes("multi", 0, -5),
                    codes("part of multi", 0, -2, -8, -101, -102, -103, -108, -110, -111, -114),
                    codes("multiRead", 0, -5),
                    codes("part of multiRead", -101, -102),
                    codes("reconfig", -123),
                    codes("addWatch", 0, -5),
                    codes("checkWatches", 0, -5, -121),
                    codes("removeWatches", 0, -5, -121),
                    codes("setWatches", 0, -5),
                    codes("setWatches2", 0, -5),
                    codes("auth", 0, -115),
                    codes("whoAmI", 0),
                    codes("closeSession", 0))
            .flatMap(List::stream)
            .toList();

    private final Shape shape;
    private final String release;

    DifferentialIT(Shape shape, String release) {
        this.shape = shape;
        this.release = release;
    }

    static Stream<Arguments> comparisons() {
        return Stream.of(System.getProperty("synod.it.releases", "3.9,3.10").split(",", -1))
                .flatMap(release -> Shape.all().stream().map(shape -> Arguments.of(shape, release)));
    }

    private static List<String> codes(String operation, int... codes) {
        return Arrays.stream(codes).mapToObj(code -> operation + " " + code).toList();
    }

    private Cluster reference(List<String> javaOptions) {
        Cluster cluster = Cluster.prepare(new Shape(Product.APACHE, shape.size()), List.of());
        cluster.servers().forEach(server -> server.addJavaOptions(REFERENCE_OPTIONS));
        cluster.servers().forEach(server -> server.addJavaOptions(javaOptions));
        return cluster.useApacheRelease(release).startAndWait();
    }

    @Test
    void everyNamedOperationIsAnsweredAsTheReferenceAnswersIt() throws IOException {
        try (Cluster reference = reference(List.of());
                Cluster tested = Cluster.start(shape, 500, AS_THE_REFERENCE)) {
            Comparison comparison = new Comparison(reference, release, tested);
            List<Scene> scenes = new ArrayList<>(Scenes.usual());
            if (shape.size() == 1) {
                scenes.addAll(Scenes.alone());
            }
            for (Scene scene : scenes) {
                if (scene.name().startsWith(SCENES)) {
                    comparison.play(scene);
                }
            }
            comparison.assertSame();
            if (SCENES.isEmpty()) {
                assertThat(comparison.withoutZxid())
                        .as("refused writes that took no zxid, for which the transcripts make up")
                        .isPositive();
                // Scenes with unreadable requests run only on a single server.
                assertThat(comparison.errorCodes())
                        .containsAll(ANSWERS.stream()
                                .filter(answer -> shape.size() == 1 || !answer.endsWith(" -5"))
                                .toList());
            }
        }
    }

    @Test
    void timesToLiveAndQuotasToo() throws IOException {
        try (Cluster reference = reference(EXTENDED);
                Cluster tested = Cluster.start(shape, 500, AS_THE_REFERENCE, EXTENDED)) {
            Comparison comparison = new Comparison(reference, release, tested);
            for (Scene scene : Scenes.extended()) {
                comparison.play(scene);
            }
            comparison.assertSame();
            assertThat(comparison.errorCodes())
                    .contains("createTTL 0", "create2 -125", "setData -125", "part of multi -125");
        }
    }

    @Test
    void randomRequestsAreAnsweredAsTheReferenceAnswersThem() throws IOException {
        try (Cluster reference = reference(List.of());
                Cluster tested = Cluster.start(shape, 500, AS_THE_REFERENCE)) {
            Comparison comparison = new Comparison(reference, release, tested);
            for (int seed : IntStream.rangeClosed(1, SCRIPTS).toArray()) {
                comparison.play(Script.of(seed, LENGTH));
            }
            comparison.assertSame();
        }
    }
}
